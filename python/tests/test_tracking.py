"""A fit is logged to the active MLflow run or experiment, once, and a failure to log loses nothing."""

import json
import os
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import mlflow
import pytest
from pyspark.sql import DataFrame, SparkSession
from torch import nn

from quorumsgd import QuorumClassifier, QuorumTorch, tracking


@pytest.fixture(autouse=True)
def _store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Gives each test a store of its own, and leaves none of MLflow's global settings to later tests."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(mlflow.tracking.fluent, "_active_experiment_id", None)
    mlflow.set_tracking_uri((tmp_path / "mlruns").as_uri())
    yield
    mlflow.set_tracking_uri(None)
    for name in ("MLFLOW_TRACKING_URI", "MLFLOW_EXPERIMENT_ID"):
        os.environ.pop(name, None)


@pytest.fixture(scope="module")
def rows(spark: SparkSession) -> DataFrame:
    return spark.range(200).selectExpr("id % 17 as x", "id % 17 > 8 as label")


def _fit(rows: DataFrame, **more: Any) -> Any:
    return QuorumClassifier(features_col=["x"], agents=2, epochs=2, **more).fit(rows)


@pytest.fixture(scope="module")
def model(rows: DataFrame) -> Any:
    return _fit(rows)


def test_a_fit_is_logged_into_the_active_run(rows: DataFrame) -> None:
    with mlflow.start_run() as run:
        mlflow.log_param("epochs", "the user's own")
        model = _fit(rows)
        assert mlflow.active_run() is run
    (logged,) = mlflow.search_runs(search_all_experiments=True, output_format="list")
    assert logged.info.run_id == run.info.run_id
    assert (logged.data.params["agents"], logged.data.params["epochs"]) == ("2", "the user's own")
    assert "output.dir" not in logged.data.params
    assert logged.data.metrics["validation_loss"] == model.summary["validation_loss"]
    assert {"validation_auc", "validation_accuracy"} <= set(logged.data.metrics)
    steps = [each.step for each in mlflow.MlflowClient().get_metric_history(run.info.run_id, "train_loss")]
    assert len(steps) == len(set(steps)) > 1
    files = {each.path for each in mlflow.MlflowClient().list_artifacts(run.info.run_id, "model")}
    assert {"model/preparation.json", "model/model.json"} <= files
    expected = model.transform(rows).toPandas()
    for path in ("model", ""):
        predicted = mlflow.pyfunc.load_model(f"runs:/{run.info.run_id}/{path}").predict(expected[["x"]])
        assert predicted.prediction.dtype == bool
        assert predicted.prediction.tolist() == expected.prediction.tolist()


def _sent_by_the_commands(spark: Any, directory: Path) -> dict[str, Any]:
    """Returns what the commands' client tells a server about a run."""
    sent: dict[str, Any] = {"params": [], "metrics": [], "tags": [], "artifacts": []}

    class Server(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.command == "PUT":
                sent["artifacts"].append(self.path.rpartition("/artifacts/r/")[2])
            else:
                for name, value in json.loads(body or "{}").items():
                    sent[name] = sent.get(name, []) + value if isinstance(value, list) else value
            self.send_response(200)
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(b'{"run": {"info": {"run_id": "r", "artifact_uri": "mlflow-artifacts:/r"}}}')

        do_POST = do_PUT = do_GET

    manifest = json.loads((directory / "manifest.json").read_text())
    manifest["configuration"]["output"]["mlflow"] = True  # The fit has told the JVM not to log.
    (directory / "manifest.json").write_text(json.dumps(manifest))
    quorum = spark._jvm.org.quorumsgd
    with HTTPServer(("127.0.0.1", 0), Server) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        variables = {"MLFLOW_TRACKING_URI": f"http://127.0.0.1:{server.server_port}", "HOME": str(directory)}
        files = quorum.store.HadoopDirectory.of(spark._jsc.hadoopConfiguration(), str(directory))
        quorum.store.mlflow.MlflowTracking.of(variables).get().tryLog(files)
        server.shutdown()
    return sent


@pytest.mark.parametrize("refit", [False, True])
def test_a_fit_and_the_commands_log_the_same(spark: SparkSession, rows: DataFrame, tmp_path: Path, refit: bool) -> None:
    table = rows.withColumnRenamed("label", "has left")
    _fit(table, label_col="has left", output_dir=tmp_path / "runs", selection_refit=refit)
    (logged,) = mlflow.search_runs(search_all_experiments=True, output_format="list")
    (directory,) = (tmp_path / "runs").glob("Quorum*")

    sent = _sent_by_the_commands(spark, directory)

    assert logged.info.run_name == sent["run_name"]
    assert logged.data.params == {each["key"]: each["value"] for each in sent["params"]}
    assert logged.data.params["data.label-column"] == "has left"
    own_tags = {each["key"]: each["value"] for each in sent["tags"] if each["key"].startswith("quorum.")}
    assert (own_tags | {"quorum.directory": directory.name}).items() <= logged.data.tags.items()
    assert ("quorum.metrics_of" in own_tags) == refit
    client, run = mlflow.MlflowClient(), logged.info.run_id
    metrics = [each for key in logged.data.metrics for each in client.get_metric_history(run, key)]
    assert sorted((each.key, each.step, each.value, each.timestamp) for each in metrics) == sorted(
        (each["key"], each["step"], each["value"], each["timestamp"]) for each in sent["metrics"]
    )
    artifacts = [*client.list_artifacts(run), *client.list_artifacts(run, "model")]
    assert {each.path for each in artifacts if not each.is_dir} == set(sent["artifacts"])


def test_a_pytorch_model_is_logged_and_serves_what_transform_gives(spark: SparkSession) -> None:
    def predict(model: Any, batch: Any) -> Any:
        values = model(batch["x"][:, None])[:, 0] + batch.get("offset", 0)
        return {"value": values, "early": ["yes" if x < 0.5 else None for x in batch["x"].tolist()]}

    table = spark.range(200).selectExpr("float(id % 2 * id / 100) x", "float(id) offset", "float(id % 3) label")
    with mlflow.start_run() as run:
        model = QuorumTorch(
            model=lambda: nn.Linear(1, 1),
            loss=lambda model, batch: (predict(model, batch)["value"] - batch["label"]).square().mean(),
            predict=predict,
            metrics=lambda model, batches: {"recall@10 (%)": 1},
            agents=1,
            epochs=1,
        ).fit(table)

    metrics = mlflow.get_run(run.info.run_id).data.metrics
    assert (metrics["validation_loss"], metrics["validation_recall_at_10 ___"]) == (model.metrics["validation_loss"], 1)
    expected = model.transform(table).toPandas().query("x > 0.5").sort_values("x", ascending=False)
    served = mlflow.pyfunc.load_model(f"runs:/{run.info.run_id}/model").predict(expected[["x", "offset"]])
    assert served.index.equals(expected.index)
    assert served.value.tolist() == pytest.approx(expected.value.tolist())
    assert served.early.isna().all()


def test_a_second_fit_in_a_run_becomes_its_child(model: Any) -> None:
    with mlflow.start_run() as run:
        tracking.log_fit(model)
        tracking.log_fit(model)
    (child,) = mlflow.search_runs(filter_string=f"tags.mlflow.parentRunId = '{run.info.run_id}'", output_format="list")
    assert child.info.status == "FINISHED"
    assert child.data.metrics == mlflow.get_run(run.info.run_id).data.metrics


def test_fits_without_a_run_go_to_the_active_experiment(model: Any, tmp_path: Path) -> None:
    mlflow.set_tracking_uri(f"sqlite:///{tmp_path}/mlflow.db")
    experiment = mlflow.set_experiment("churn")
    assert tracking.is_wanted()
    tracking.log_fit(model)
    tracking.log_fit(model)
    assert mlflow.active_run() is None
    runs = mlflow.search_runs(search_all_experiments=True)
    assert runs.experiment_id.tolist() == [experiment.experiment_id] * 2
    assert set(runs.status) == {"FINISHED"}


def test_importing_mlflow_alone_logs_nothing() -> None:
    mlflow.set_tracking_uri(None)
    assert not tracking.is_wanted()


def test_a_failure_to_log_keeps_the_model_and_hides_the_password(rows, caplog):
    mlflow.set_tracking_uri("unknown://user:password@store")
    assert _fit(rows).transform(rows).count() == 200
    assert "The fit is not logged to MLflow" in caplog.text
    assert "unknown://*********@store" in caplog.text
    assert "password@" not in caplog.text

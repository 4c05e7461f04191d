"""Twelve nights of retraining, three of them on a spoilt export: unattended.py SALES.csv WORK QUORUM.jar

SALES.csv has the columns Date and Weekly_Sales, and each night gets one more week. The nights run from one file,
through pyspark's spark-submit on two executors, with an MLflow server. It fails at the first night that ends wrongly.
The delivered nights are then withdrawn one by one.
"""

import json
import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

import mlflow
import numpy as np
import pandas as pd
import pyspark

import quorumsgd

BATCH = """
name = sales, agents = 2, effort = fast, coupling.period = 300, selection.refit = true, start.from = last-night
model { preset = table, loss = squared }
data { path = sales.csv, label-column = Weekly_Sales, time-column = Date }
batch.runs = [{ label = model }]
"""
EXPORTS: dict[str, Callable[[pd.DataFrame], pd.DataFrame]] = {
    "good": lambda rows: rows,
    "shuffled labels": lambda rows: rows.assign(Weekly_Sales=np.random.default_rng(0).permutation(rows.Weekly_Sales)),
    "truncated": lambda rows: rows[: len(rows) * 2 // 3],
    "newest week in cents": lambda rows: rows.assign(
        Weekly_Sales=rows.Weekly_Sales * np.where(rows.Date == rows.Date.max(), 100, 1)
    ),
}
SPOILT = {"2011-11-18": "shuffled labels", "2011-12-09": "truncated", "2012-01-13": "newest week in cents"}


@contextmanager
def mlflow_server(work: Path) -> Iterator[str]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    options = ["--backend-store-uri=sqlite:///mlflow.db", "--host=127.0.0.1", f"--port={port}", "--workers=1"]
    with (work / "mlflow.log").open("w") as log:
        server = subprocess.Popen(
            [sys.executable, "-m", "mlflow", "server", *options],
            cwd=work,
            env={**os.environ, "MLFLOW_DISABLE_TELEMETRY": "true", "MLFLOW_SERVER_ENABLE_JOB_EXECUTION": "false"},
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
    try:
        uri = f"http://127.0.0.1:{port}"
        mlflow.MlflowClient(uri).search_experiments()  # retries until the server answers
        yield uri
    finally:
        os.killpg(server.pid, signal.SIGTERM)
        server.wait()


def submit(work: Path, jar: Path, uri: str, log_name: str, *arguments: str) -> int:
    home = work / "spark"
    spark = [f"{home}/bin/spark-submit", "--master=local-cluster[2,1,1024]", "--class=org.quorumsgd.cli.Quorum"]
    for process in ("driver", "executor"):
        spark.append(f"--conf=spark.{process}.defaultJavaOptions=--add-modules=jdk.incubator.vector")
    environment = {
        **os.environ,
        "SPARK_HOME": str(home),
        "SPARK_SCALA_VERSION": "2.12",
        "SPARK_LOCAL_IP": "127.0.0.1",
        "MLFLOW_TRACKING_URI": uri,
        "MLFLOW_REGISTERED_MODEL": "sales",
    }
    command = [*spark, str(jar), *arguments]
    with (work / f"{log_name}.log").open("w") as log:
        return subprocess.run(command, cwd=work, env=environment, stdout=log, stderr=log, check=False).returncode


def check_names(work: Path, uri: str, delivered: Sequence[str], rows: pd.DataFrame) -> float:
    """Checks that the directory and the alias both mean the last delivered model, and returns its MAE on the rows."""
    client = mlflow.MlflowClient(uri, uri)
    version = client.get_model_version_by_alias("sales", "last-good")
    assert client.get_run(str(version.run_id)).data.tags["quorum.night"] == delivered[-1]
    run = work / f"runs/sales-{delivered[-1]}/model"
    served = client.download_artifacts(str(version.run_id), "serving.onnx", str(work))
    assert Path(served).read_bytes() == (run / "final/serving.onnx").read_bytes()
    predicted = quorumsgd.load_predictor(work / "runs/sales-last-good/model").predict(rows)
    assert predicted.equals(quorumsgd.load_predictor(run).predict(rows))
    return float((predicted.prediction - rows.Weekly_Sales).abs().mean())


def retrain(rows: pd.DataFrame, work: Path, jar: Path, nights: Sequence[str], spoilt: Mapping[str, str]) -> None:
    (work / "sales.conf").write_text(BATCH)
    (work / "spark").mkdir()  # Spark's workers write into its home
    for part in ("bin", "jars"):
        (work / "spark" / part).symlink_to(Path(pyspark.__file__).parent / part)
    delivered = []
    print("| Night | Export | Exit code | Last good | MAE of the next week | Seconds | Reason |")
    with mlflow_server(work) as uri:
        for night in nights:
            export = spoilt.get(night, "good")
            EXPORTS[export](rows[rows.Date <= night]).to_csv(work / "sales.csv", index=False)
            start = time.monotonic()
            code = submit(
                work, jar, uri, night, "batch", "sales.conf", f"--date={night}", f"--notify=cat >{night}.json"
            )
            seconds = time.monotonic() - start
            reason = " ".join(json.loads((work / f"{night}.json").read_text())["problems"])
            assert (code, "Not delivered" in reason) == ((1, True) if night in spoilt else (0, False)), (night, reason)
            if code == 0:
                delivered.append(night)
            error = check_names(work, uri, delivered, rows[rows.Date == rows.Date[rows.Date > night].min()])
            print(f"| {night} | {export} | {code} | {delivered[-1]} | {error:,.0f} | {seconds:.0f} | {reason} |")
        remaining = sorted(set(delivered))
        client = mlflow.MlflowClient(uri, uri)
        assert len(client.search_model_versions()) == len(remaining)
        while remaining:
            night = remaining.pop()
            assert submit(work, jar, uri, f"withdraw-{night}", "withdraw", f"runs/sales-{night}") == 0
            if remaining:
                check_names(work, uri, remaining, rows[rows.Date == night])
        assert not client.get_registered_model("sales").aliases


def main(table: str, directory: str, jar: str) -> None:
    work = Path(directory).resolve()
    work.mkdir(parents=True)
    rows = pd.read_csv(table).drop(columns="split", errors="ignore")
    nights = sorted(rows.Date[rows.Date >= "2011-11-04"].unique())[:12]
    retrain(rows, work, Path(jar).resolve(), nights, SPOILT)


if __name__ == "__main__":
    main(*sys.argv[1:])

"""The split by time, entity or identifier, and the final training on all rows, in the estimators."""

import json
from pathlib import Path
from typing import Any

import pytest
from pyspark.sql import DataFrame, SparkSession

from quorumsgd import InvalidInputError, QuorumRegressionModel, QuorumRegressor, QuorumTorch, QuorumTorchModel

SHORT: dict[str, Any] = {"agents": 2, "epochs": 4, "batch_size": 16, "coupling_period": 4, "test_fraction": 0.2}


@pytest.fixture(scope="module")
def rows(spark: SparkSession) -> DataFrame:
    """100 days of 4 rows. The label is 0 until the test rows begin, and then 10."""
    return spark.sql("""
        select id, date_add(date'2024-01-01', int(id / 4)) `the day`, concat('c', id % 20) customer,
            float(sin(id)) x, float(if(id < 320, 0, 10) + sin(id) / 10) label
        from range(0, 400, 1, 2)""")


def regressor(**keys: Any) -> QuorumRegressor:
    return QuorumRegressor(features_col=["x"], **SHORT, **keys)


def line(**keys: Any) -> QuorumTorch:
    from torch import nn  # the environment of Spark 4 has no PyTorch

    def predict(model: Any, batch: Any) -> Any:
        return model(batch["x"][:, None])[:, 0]

    def loss(model: Any, batch: Any) -> Any:
        return nn.functional.mse_loss(predict(model, batch), batch["label"])

    functions: dict[str, Any] = {"model": lambda: nn.Linear(1, 1), "loss": loss, "predict": predict}
    return QuorumTorch(**functions, input_cols=["x"], learning_rate=0.1, validation_fraction=0.2, **SHORT, **keys)


def split(runs: Path) -> Any:
    (file,) = runs.glob("*/split.json")
    return json.loads(file.read_text())


def mean_prediction(model: Any, rows: DataFrame) -> float:
    return float(model.transform(rows).selectExpr("avg(prediction)").collect()[0][0])


@pytest.mark.parametrize(
    ("make", "kind"),
    [
        pytest.param(regressor, QuorumRegressionModel, marks=pytest.mark.spark4),
        pytest.param(line, QuorumTorchModel, marks=pytest.mark.long),
    ],
)
def test_the_figures_come_from_the_newest_rows_and_the_model_from_all(
    rows: DataFrame, tmp_path: Path, make: Any, kind: Any
) -> None:
    model = make(time_column="the day", selection_refit=True, output_dir=tmp_path / "runs").fit(rows)
    model.save(str(tmp_path / "saved"))
    loaded = kind.load(str(tmp_path / "saved"))

    assert split(tmp_path / "runs")["description"].endswith("validation from 2024-03-05, test from 2024-03-21")
    # The first model has seen only labels near 0, and the final one a mean of 2.
    assert loaded.summary["test_loss"] == model.summary["test_loss"] > 50
    assert loaded.summary["delivered"]["final_model"] == "final"
    assert mean_prediction(loaded, rows) == mean_prediction(model, rows) == pytest.approx(2, abs=1.2)


@pytest.mark.parametrize(
    "keys", [{"entity_column": "customer"}, pytest.param({"id_column": "id"}, marks=pytest.mark.long)]
)
def test_a_preset_and_a_module_have_one_split(rows: DataFrame, tmp_path: Path, keys: dict[str, str]) -> None:
    regressor(**keys, validation_fraction=0.2, output_dir=tmp_path / "preset").fit(rows)
    line(**keys, output_dir=tmp_path / "module").fit(rows)

    assert split(tmp_path / "preset") == split(tmp_path / "module")
    assert split(tmp_path / "preset")["columns"] == list(keys.values())


@pytest.mark.parametrize("make", [regressor, line])
def test_a_missing_time_column_gets_one_line(rows: DataFrame, make: Any) -> None:
    with pytest.raises(InvalidInputError, match=r"^Invalid [^\n]*the_day[^\n]*$"):
        make(time_column="the_day").fit(rows)


STILL: dict[str, Any] = {"agents": 1, "model_preset": "table", "model_hidden": [32], "rounds": 1, "learning_rate": 1e-9}
SMALL: dict[str, Any] = {"agents": 1, "model_preset": "table", "model_hidden": [32], "model_loss": "quantile"}


def test_refitted_intervals_follow_a_drift_and_every_warm_start_takes_the_final_model(
    spark: SparkSession, tmp_path: Path
) -> None:
    drifting = spark.sql("""
        select id, id % 100 day, sin(id) x, sin(id) + if(id % 100 < 80, 0, 5) + randn(1) label
        from range(0, 9000, 1, 1)""").cache()
    past, fresh = drifting.where("id < 3000"), drifting.where("id >= 3000 and day >= 90")
    keys: dict[str, Any] = {"features_col": ["x", "day"], "time_column": "day"}
    model = QuorumRegressor(**keys, **SMALL, selection_refit=True, output_dir=tmp_path).fit(past)
    (run,) = tmp_path.glob("[!.]*")

    # 600 rows calibrate and 600 are fresh, so the standard error is 0.023.
    covered = model.transform(fresh).where("label between prediction_q10 and prediction_q90").count() / fresh.count()
    assert covered == pytest.approx(0.8, abs=0.11)
    for start in ({"start_from": str(run)}, {"initial_model": model}):
        warm = QuorumRegressor(**keys, **start, **STILL, selection_refit=True).fit(past)
        assert mean_prediction(warm, fresh) == pytest.approx(5, abs=0.5)
        assert warm.metrics["rmse"] > 3  # the first models have never seen the rise


def test_a_warm_start_matches_labels_and_quantiles_by_name(spark: SparkSession) -> None:
    table = spark.sql("select sin(id) x, sin(id) + cos(7 * id) a, 1000 - 50 * sin(id) b, id c from range(300)")
    keys: dict[str, Any] = {"features_col": ["x"], "validation_fraction": 0}
    first = QuorumRegressor(**keys, **SMALL, label_col=["a", "b"], epochs=30).fit(table)
    warm = QuorumRegressor(
        **keys, **(SMALL | STILL), label_col=["c", "b", "a"], model_quantiles=[0.5, 0.9], initial_model=first
    ).fit(table.union(table.where("c < 45").withColumn("x", table.x + 3)))  # which adds bins

    for column in ("prediction_a_q90", "prediction_b_q90"):
        before, after = (model.transform(table).toPandas()[column].to_numpy() for model in (first, warm))
        assert after == pytest.approx(before, abs=1e-2)

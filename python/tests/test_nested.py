"""Lists, maps and structs through the estimators, warm starts, pandas and MLflow."""

import json

import mlflow
import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from pyspark.sql import functions as F
from test_torch_commands import quorum

from quorumsgd import InvalidInputError, QuorumRegressor

SMALL = {"agents": 2, "model_preset": "table", "model_hidden": [16], "epochs": 30, "output_mlflow": False}
ROWS = """
    SELECT *, nvl(int(array_contains(tags, 't1')), 0) + int(array_contains(basket, 3))
        + nvl(try_element_at(amounts, 'k0'), 0) / 100 + nvl(user.home.x, 0) label
    FROM (SELECT
        if(id % 20 = 0, null, array(concat('t', pmod(hash(id), {tags})), null, concat('rare', id))) tags,
        slice(array(pmod(hash(id, 1), 6), 7, 8), 1, int(id % 4)) basket,
        map(concat('k', id % 3), 100 * sin(id), 'none', null) amounts,
        if(id % 13 = 0, null, named_struct(
            'home', named_struct('x', cos(3 * id)),
            'since', string(date_add('2020-01-01', int(id % 9))),
            'events', array(named_struct('item', id)))) user
    FROM range(0, 2000, 1, 1))"""
FEATURES = ["*", "!user.events"]


@pytest.fixture(scope="module")
def rows(spark):
    return spark.sql(ROWS.format(tags=4)).cache()


@pytest.fixture(scope="module")
def model(rows):
    return QuorumRegressor(features_col=FEATURES, **SMALL).fit(rows)


def predictions(model, rows):
    return np.array([row.prediction for row in model.transform(rows).select("prediction").collect()])


def test_every_nested_column_is_learnt(model, rows):
    kinds = {"amounts": "map", "basket": "list", "tags": "list", "user.home.x": "number", "user.since": "date"}
    assert model.column_kinds == kinds
    # Without any one of the four terms, the error would be above 0.3.
    assert np.std(predictions(model, rows) - [row.label for row in rows.collect()]) < 0.15


def test_pandas_and_mlflow_agree_with_spark(spark, model, tmp_path, monkeypatch):
    new = spark.sql(ROWS.format(tags=7)).limit(60)
    expected = predictions(model, new)
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    model.save_run(tmp_path / "run")
    served = mlflow.pyfunc.load_model(str(tmp_path / "run"))
    new.write.parquet(str(tmp_path / "rows"))
    flat = new.selectExpr("tags", "basket", "amounts", "user.home.x `user.home.x`", "user.since `user.since`")
    for frame in (new.toPandas(), pd.read_parquet(tmp_path / "rows"), flat.toPandas()):
        np.testing.assert_allclose(served.predict(frame).prediction, expected, atol=1e-4)
        np.testing.assert_allclose(model.predict(frame[:2]).prediction, expected[:2], atol=1e-4)

    wrapped = new.withColumn("user", F.struct(F.col("user").alias("data")))
    with pytest.raises(InvalidInputError, match=r"user\.home\.x"):
        model.transform(wrapped)
    for predict, error in ((model.predict, InvalidInputError), (served.predict, ValueError)):
        with pytest.raises(error, match="column user: a struct with only unknown fields, such as data"):
            predict(wrapped.toPandas())
        unused, empty = (new.limit(1).toPandas().assign(user=[user]) for user in ({"events": []}, {}))
        assert predict(unused).prediction[0] == predict(empty).prediction[0]

    frame.at[0, "tags"] = ["t0"] * 10_000
    np.testing.assert_allclose(model.predict(frame).prediction[1:], expected[1:], atol=1e-4)
    new.write.json(str(tmp_path / "json"))
    np.testing.assert_array_equal(predictions(model, spark.read.json(str(tmp_path / "json"))), expected)


def test_a_warm_start_keeps_the_weights_of_known_ids(spark, model, rows):
    later = spark.sql(ROWS.format(tags=5))
    estimator = QuorumRegressor(features_col=FEATURES, initial_model=model, learning_rate=1e-9, **SMALL | {"epochs": 1})
    warm = estimator.setParams(selection_metric="mae").fit(later)  # That keeps the level.
    assert "t4" in json.loads(warm.run_file("preparation.json"))["columns"][2]["categories"]
    np.testing.assert_allclose(predictions(warm, later), predictions(model, later), atol=0.02)


def test_arrays_of_one_length_are_lists_only_if_stated(spark):
    rows = spark.sql(
        "SELECT array(id % 3, 5) a, sequence(id % 100 * 90, id % 100 * 90 + 89) b, id % 100 label FROM range(900)"
    )
    model = QuorumRegressor(features_col=["*"], column_kinds={"b": "list"}, **SMALL | {"epochs": 2}).fit(rows)
    assert model.column_kinds == {"a": "numbers", "b": "list"}
    assert "column_1_embedding" in model.run_file("model.json").decode()
    np.testing.assert_allclose(model.predict(rows.toPandas()).prediction, predictions(model, rows), atol=1e-3)


@pytest.mark.parametrize(
    ("column", "advice"),
    [("user", "transform(user.events, x -> x.item)"), ("sequence(0, 9998 + size(basket)) ids", "slice(ids, 1, 10000)")],
)
def test_an_error_shows_sql_that_works(rows, column, advice):
    table = rows.limit(30).selectExpr("label", column)
    with pytest.raises(InvalidInputError) as raised:
        QuorumRegressor(features_col=["*"], **SMALL).fit(table)
    assert advice in str(raised.value)
    assert table.selectExpr(advice).dtypes[0][1] in ("array<int>", "array<bigint>")


@pytest.mark.long
def test_nanoseconds_in_a_struct_are_a_date_and_half_floats_are_named(tmp_path):
    times = pa.array(pd.Timestamp("2025-01-01") + pd.to_timedelta(np.arange(300) * 7919 % 1000, "h"))
    columns = {"event": pa.StructArray.from_arrays([times.cast(pa.timestamp("ns"))], ["at"]), "y": np.sin(range(300))}
    pq.write_table(pa.table(columns), tmp_path / "times.parquet")
    pq.write_table(pa.table(columns | {"small": np.ones(300, np.float16)}), tmp_path / "half.parquet")

    assert "date: event.at" in quorum(tmp_path, "init", "times.parquet", "--label", "y")
    assert "column small in" in quorum(tmp_path, "init", "half.parquet", "--label", "y", expected=2)


def test_one_short_array_and_an_object_of_rare_keys_are_named(spark):
    fields = ", ".join(f"'p{key}', if(id % 60 = {key}, 1, null)" for key in range(60))
    rows = spark.range(1200).selectExpr(
        "slice(array(id % 5, id % 7, id % 9), 1, if(id = 3, 2, 3)) months",
        f"named_struct({fields}) cart",
        "sin(id) label",
    )

    said = " ".join(QuorumRegressor(features_col=["months", "cart"], **SMALL | {"epochs": 1}).fit(rows).warnings)

    assert "Column months is read as a list of ids" in said
    assert "Column cart has 60 fields that few rows have" in said


def test_repeated_coordinates_are_named_as_a_repeated_id_is(spark):
    rows = spark.range(12_000).selectExpr("id div 8 person", "rand(1) a")
    rows = rows.selectExpr("a", *(f"hash(person, {i}) / 2e9 {name}" for i, name in enumerate(["lat", "lon", "label"])))

    model = QuorumRegressor(features_col=["a", "lat", "lon"], **SMALL | {"epochs": 1}).fit(rows)

    assert any("Rows that are close in" in each for each in model.warnings)

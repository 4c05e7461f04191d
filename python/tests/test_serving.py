"""A model gives the same predictions through transform, score, and MLflow's pyfunc, spark_udf and server."""

import json
import os
import signal
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

import mlflow
import numpy as np
import onnx
import pandas as pd
import pyspark
import pytest
from pyspark.ml.feature import HashingTF, VectorAssembler
from pyspark.ml.functions import vector_to_array
from pyspark.sql import DataFrame, SparkSession
from pyspark.sql import functions as F

from quorumsgd import QuorumClassifier, QuorumRegressor, jars, load_predictor

ZONE = "America/New_York"
SCHEMA = (
    "id int, age long, `net income` double, `plan.name` string, prediction float, member boolean, joined date, "
    "seen timestamp, usage array<double>, note string, churn string"
)
FEATURES = ["age", "net income", "plan.name", "prediction", "member", "joined", "seen", "usage", "note"]
OUTPUTS = ["prediction", "probability_it's open", "probability_no", "probability_yes"]
WORDS = ["Good", "bad", "slow", "price", "Größe", "ΟΔΟΣ", "İzmir", "東京", "x2", "again", "never", "help"]


def _rows(count: int, seed: int, gaps: float) -> list[list[Any]]:
    """Draws rows in which every column helps to predict the label, and of which a share of the values is missing."""
    random = np.random.default_rng(seed)
    rows = []
    for row in range(count):
        z = random.normal(size=7).tolist()
        plan = ["None", "basic", "plus", "prémium"][random.integers(4)]
        note = ", ".join([*random.choice(WORDS, 7), "Good" if z[6] > 0 else "bad", str(random.integers(1000))])
        score = sum(z) + (plan == "None") * 2
        joined = date(2020, 1, 1) + timedelta(int(300 * z[4]))
        seen = datetime.fromisoformat("2024-03-10T07:00:00+00:00") + timedelta(hours=int(500 * z[5]))
        values = [int(45 + 10 * z[0]), 5e4 + 1e4 * z[1], plan, z[2], z[3] > 0, joined, seen, z[5:], note]
        values = [None if random.random() < gaps else value for value in values]
        rows.append([row, *values, "yes" if score > 1 else "no" if score < 0 else "it's open"])
    return rows


def _pandas(rows: DataFrame) -> pd.DataFrame:
    """Returns the rows in the order of their ids, with the columns reversed and an index that does not begin at 0."""
    frame = rows.orderBy("id").toPandas()
    return frame[frame.columns[::-1]].set_axis(range(1000, 1000 + len(frame)))


def _flat(scored: pd.DataFrame, prediction: str) -> pd.DataFrame:
    ordered = scored.sort_values("id")
    return pd.DataFrame([[best, *each] for best, each in zip(ordered[prediction], ordered.probability, strict=True)])


def _quorum(directory: Path, *arguments: str) -> None:
    submit = [Path(pyspark.__file__).parent / "bin" / "spark-submit", "--master", "local[2]"]
    main = "org.quorumsgd.cli.Rehearsal" if "then" in arguments else "org.quorumsgd.cli.Quorum"
    options = ["--conf", "spark.ui.enabled=false", "--class", main, jars.path()]
    environment = {name: value for name, value in os.environ.items() if name != "MLFLOW_TRACKING_URI"}
    subprocess.run([*submit, *options, *arguments], cwd=directory, env=environment, check=True, timeout=300)


def _assert_same(actual: pd.DataFrame, expected: pd.DataFrame) -> None:
    assert actual.iloc[:, 0].tolist() == expected.iloc[:, 0].tolist()
    np.testing.assert_allclose(actual.iloc[:, 1:].astype(float), expected.iloc[:, 1:], rtol=0, atol=1e-5)


@pytest.fixture(scope="module", autouse=True)
def _settings(spark: SparkSession, tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Works in a time zone with daylight saving time, and keeps MLflow's default store out of the working directory."""
    before = spark.conf.get("spark.sql.session.timeZone")
    spark.conf.set("spark.sql.session.timeZone", ZONE)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("MLFLOW_TRACKING_URI", tmp_path_factory.mktemp("mlruns").as_uri())
        yield
    spark.conf.set("spark.sql.session.timeZone", str(before))


@pytest.fixture(scope="module")
def training(spark: SparkSession) -> DataFrame:
    return spark.createDataFrame(_rows(500, 1, gaps=0.05), SCHEMA)


@pytest.fixture(scope="module")
def new(spark: SparkSession) -> DataFrame:
    rows = _rows(60, 2, gaps=0.2)
    for row, income in enumerate([np.inf, -np.inf, np.nan, 1e300]):
        rows[row][2] = income
    for row, plan in enumerate(["gold", "", "nan", "pre\u0301mium", "None", None]):
        rows[row][3] = plan
    rows[6][8], rows[7][8], rows[8][8], rows[9][9] = [], [None, 1.0], [np.inf, 0.0], ""
    return spark.createDataFrame(rows, SCHEMA)


@pytest.fixture(scope="module")
def model(training: DataFrame) -> Any:
    return QuorumClassifier(
        features_col=FEATURES, label_col="churn", prediction_col="best", agents=2, epochs=5, output_mlflow=False
    ).fit(training)


@pytest.fixture(scope="module")
def run(model: Any, tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("served") / "run"
    model.save_run(directory)
    return directory


@pytest.fixture(scope="module")
def expected(model: Any, new: DataFrame) -> pd.DataFrame:
    scored = model.transform(new).select("id", "best", vector_to_array("probability").alias("probability"))
    flat = _flat(scored.toPandas(), "best")
    assert flat[3].std() > 0.1  # Agreeing on a constant would show nothing.
    return flat


@pytest.fixture(scope="module")
def pyfunc(run: Path) -> Any:
    return mlflow.pyfunc.load_model(str(run))


def test_pyfunc_agrees_with_transform(pyfunc: Any, run: Path, new: DataFrame, expected: pd.DataFrame) -> None:
    kinds = {column["kind"] for column in json.loads((run / "preparation.json").read_text("utf-8"))["columns"]}
    assert kinds == {"number", "numbers", "category", "date", "text"}
    onnx.checker.check_model(run / "serving.onnx", full_check=True)
    rows = _pandas(new)
    predicted = pyfunc.predict(rows)
    assert list(predicted.columns) == OUTPUTS
    _assert_same(predicted, expected)


def test_predict_agrees_with_transform(model: Any, new: DataFrame, expected: pd.DataFrame, tmp_path: Path) -> None:
    rows = _pandas(new).astype({"age": "Int64", "member": "boolean", "plan.name": "category"})
    model.save(tmp_path / "saved")
    _assert_same(load_predictor(tmp_path / "saved").predict(rows), expected)
    _assert_same(pd.concat(model.predict(rows.iloc[at : at + 3]) for at in range(0, len(rows), 3)), expected)
    _assert_same(model.predict(rows.rename(columns=str.upper)), expected)
    biased = model.copy().setThresholds([0.1, 0.2, 0.7])
    biased.save(tmp_path / "biased")
    for refused in (
        lambda: biased.predict(rows),
        lambda: load_predictor(tmp_path / "biased"),
        lambda: biased.save_run(tmp_path / "run"),
    ):
        with pytest.raises(ValueError, match="Invalid thresholds"):
            refused()


def test_pyfunc_takes_every_type_in_which_pandas_holds_a_column(
    pyfunc: Any, new: DataFrame, expected: pd.DataFrame
) -> None:
    rows = _pandas(new)
    other = rows.astype({"age": "Int64", "member": "boolean", "plan.name": "category", "note": "string"})
    other["joined"] = pd.to_datetime(rows.joined)
    other["seen"] = rows.seen.dt.tz_localize(ZONE).dt.tz_convert("Asia/Tokyo")
    _assert_same(pyfunc.predict(other), expected)
    texts = rows.astype(dict.fromkeys(["age", "net income", "member", "joined", "seen"], str))
    _assert_same(pyfunc.predict(texts), expected)
    # The types of a single row are inferred from its values: 45 is an integer, and a gap a float.
    for place, row in enumerate(rows.head(12).to_dict("records")):
        alone = pd.DataFrame([{name: np.nan if value is None else value for name, value in row.items()}])
        _assert_same(pyfunc.predict(alone), expected.iloc[[place]])
    _assert_same(pyfunc.predict(pd.concat([rows] * 20)), pd.concat([expected] * 20))
    assert list(pyfunc.predict(rows.head(0)).columns) == OUTPUTS


@pytest.mark.parametrize(
    ("column", "value"),
    [("age", "old"), ("joined", "03/04/2024"), ("seen", 1710054000000), ("usage", [1.0]), ("plan.name", ["plus"])],
)
def test_pyfunc_refuses_a_value_whose_meaning_is_uncertain(
    pyfunc: Any, new: DataFrame, column: str, value: Any
) -> None:
    row = new.head().asDict() | {column: value}
    with pytest.raises(ValueError, match=rf"^Invalid value of column {column}: .* \(expected .*\)$"):
        pyfunc.predict(pd.DataFrame([row]))


def test_pyfunc_refuses_rows_that_lack_a_column(pyfunc: Any, new: DataFrame) -> None:
    with pytest.raises(mlflow.MlflowException, match=r"missing inputs \['age'\]"):
        pyfunc.predict(_pandas(new).drop(columns="age"))


def test_spark_udf_agrees_with_transform(
    spark: SparkSession, run: Path, new: DataFrame, expected: pd.DataFrame
) -> None:
    predict = mlflow.pyfunc.spark_udf(spark, str(run), env_manager="local")
    columns = F.struct(*(F.col(f"`{name}`") for name in reversed(new.columns)))
    scored = new.coalesce(1).select("id", predict(columns).alias("out")).select("id", "out.*").toPandas()
    _assert_same(scored.sort_values("id")[OUTPUTS], expected)


def test_score_agrees_with_transform(run: Path, new: DataFrame, expected: pd.DataFrame, tmp_path: Path) -> None:
    new.write.parquet(str(tmp_path / "new.parquet"))
    _quorum(tmp_path, "score", str(run), "--data", "new.parquet", "--to", "scores", "--keep", "id")
    _assert_same(_flat(pd.read_parquet(tmp_path / "scores"), "prediction"), expected)


@pytest.mark.long
def test_a_model_of_a_csv_file_takes_what_pandas_reads_from_it(tmp_path: Path) -> None:
    codes, sales, flags, sizes = (
        ["007", "020", "", "120"],
        ["WD ", "New", "NA"],
        ["TRUE", "FALSE"],
        ["1.5", " ", "3", "9", "?"],
    )
    lines = [
        f"{i},{codes[i % 4]},{sales[i % 3]},{flags[i // 7 % 2]},{sizes[i % 5]},{'ny'[i % 4 < i % 3]},"
        f"{i % 4 * 1.5 + i % 31 if i % 3 else -999.0}"
        for i in range(400)
    ]
    (tmp_path / "t.csv").write_text("\n".join(["id,code,sale,flag,size,label,depth", *lines]))
    (tmp_path / "t.conf").write_text(
        'data { format = table, path = t.csv, features = ["*", "!id"] }, model.preset = table, agents = 2, epochs = 5'
    )
    train = "train", "t.conf", "--run-id", "r", "--set", 'data.options=["nullValue=-999"]'
    _quorum(tmp_path, *train, "then", "score", "runs/r", "--data", "t.csv", "--to", "scores")
    expected = _flat(pd.read_parquet(tmp_path / "scores").astype({"id": int}), "prediction")
    pyfunc = mlflow.pyfunc.load_model(str(tmp_path / "runs" / "r"))
    _assert_same(pyfunc.predict(pd.read_csv(tmp_path / "t.csv", keep_default_na=False, na_values=[""])), expected)
    _assert_same(pyfunc.predict(pd.read_csv(tmp_path / "t.csv", dtype=str, keep_default_na=False)), expected)


def test_a_category_that_arrives_as_a_number_is_recognised(spark: SparkSession, tmp_path: Path) -> None:
    rows = spark.range(200).selectExpr("array('1.0', '2.50', '3', '0.5')[int(id % 4)] version", "id % 4 label")
    fitted = QuorumClassifier(features_col=["version"], agents=1, epochs=20, batch_size=16).fit(rows)
    fitted.save_run(tmp_path / "run")
    numbers = rows.selectExpr("double(version) version", "label")

    assert fitted.transform(numbers).where("prediction != label").count() == 0
    frame = numbers.toPandas()
    served = mlflow.pyfunc.load_model(str(tmp_path / "run")).predict(frame[["version"]])
    assert served.prediction.tolist() == frame.label.tolist()
    data, scores = tmp_path / "numbers.parquet", tmp_path / "scores"
    frame.to_parquet(data)
    _quorum(tmp_path, "score", "run", "--data", str(data), "--keep", "label", "--to", str(scores))
    scored = pd.read_parquet(scores)
    assert scored.prediction.astype(int).tolist() == scored.label.tolist()


@pytest.fixture
def server(run: Path, tmp_path: Path) -> Iterator[str]:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    serve = ["models", "serve", "-m", str(run), "--env-manager", "local", "--host", "127.0.0.1", "--port", str(port)]
    environment = os.environ | {"PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"}
    process = subprocess.Popen([sys.executable, "-m", "mlflow", *serve], cwd=tmp_path, env=environment)
    try:
        deadline = time.monotonic() + 300
        while True:
            assert process.poll() is None and time.monotonic() < deadline, "The server has not started."
            with socket.socket() as client:
                if client.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.1)
        yield f"http://127.0.0.1:{port}/invocations"
    finally:
        process.send_signal(signal.SIGTERM)  # MLflow passes it on to the server
        process.wait(60)


def _post(url: str, body: dict[str, Any]) -> pd.DataFrame:
    request = urllib.request.Request(url, json.dumps(body, default=str).encode(), {"Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as response:
        return pd.DataFrame(json.load(response)["predictions"])[OUTPUTS]


def test_the_server_agrees_with_transform(server: str, new: DataFrame, expected: pd.DataFrame) -> None:
    rows = _pandas(new).astype(object)
    rows = rows.where(rows.notna(), None)
    records = rows.to_dict("records")
    _assert_same(_post(server, {"dataframe_records": records}), expected)
    _assert_same(_post(server, {"dataframe_split": rows.to_dict("split")}), expected)
    _assert_same(_post(server, {"inputs": records}), expected)
    _assert_same(_post(server, {"dataframe_records": records[5:6]}), expected.iloc[[5]])
    with pytest.raises(urllib.error.HTTPError) as refused:
        _post(server, {"dataframe_records": [records[0] | {"age": "old"}]})
    assert refused.value.code == 400
    assert "Invalid value of column age: old" in refused.value.read().decode()


def test_a_regression_on_a_sparse_vector_agrees_with_transform(training: DataFrame, tmp_path: Path) -> None:
    words = training.where("age is not null and note is not null").select(
        "id", F.split("note", ", ").alias("words"), (F.col("age") / 10).alias("label")
    )
    rows = HashingTF(inputCol="words", outputCol="features", numFeatures=5000).transform(words)
    model = QuorumRegressor(agents=2, epochs=2, output_mlflow=False).fit(rows)
    model.save_run(tmp_path / "run")
    scored = _pandas(model.transform(rows))
    pyfunc = mlflow.pyfunc.load_model(str(tmp_path / "run"))
    as_objects = scored.features.map(lambda vector: {"indices": vector.indices, "values": vector.values})
    for features in (scored.features, scored.features.map(lambda vector: vector.toArray()), as_objects):
        predicted = pyfunc.predict(features.to_frame())
        assert list(predicted.columns) == ["prediction"]
        np.testing.assert_allclose(predicted.prediction, scored.prediction, rtol=0, atol=1e-5)


def test_codes_ids_and_text_in_any_script_are_served_as_they_are_transformed(spark, tmp_path):
    random = np.random.default_rng(3)
    count = 1500
    labels, shop, item = (random.integers(0, size, count) for size in (2, 20, 20))
    alphabet = list("今天商品すカー한국ก้ำमैिलاَÉİß\uff21\uff76\uff9e²…,。 a1\u200d\u0301\ufe0f❤😀𠀀")
    texts = ["".join(random.choice(alphabet, 12)) for _ in labels]
    frame = pd.DataFrame(
        {
            "shop": 2**62 + shop,
            "item": item / 10,
            "user": random.integers(0, 400, count),
            "large": 1e12 + random.random(count),
            "chinese": [text + ("不好", "好不")[label] + text for text, label in zip(texts, labels, strict=True)],
            "hindi": [f"{text} {('मैला', 'मिला')[row % 2]}" for row, text in enumerate(texts)],
            "label": 4 * labels + 4 * (np.arange(count) % 2) + 3 * random.normal(size=(20, 20))[shop, item],
        }
    )
    hours = random.integers(0, 40 * 24, count)
    frame["moment"] = pd.Timestamp("2024-01-01") + pd.to_timedelta(hours, unit="h")
    frame["label"] += 3 * (hours // 24 % 2)
    kinds = {"shop": "category", "item": "category", "user": "id"}
    model = QuorumRegressor(features_col=["*"], column_kinds=kinds, agents=1, epochs=20, output_mlflow=False).fit(
        spark.createDataFrame(frame)
    )
    model.save_run(tmp_path / "run")
    new = frame.head(300).astype({"shop": object, "user": object})
    new.loc[0, "shop"], new.loc[1, "shop"], new.loc[2, "user"], new.loc[3, "item"] = None, 5, None, 0.123
    new.loc[4:5, "moment"] = pd.to_datetime(["2023-12-31 23:00", "2024-02-10 00:00"])
    zone = spark.conf.get("spark.sql.session.timeZone")
    values = [[*row[:-1], row[-1].tz_localize(zone).to_pydatetime()] for row in new.to_numpy(object)]
    rows = spark.createDataFrame(values, spark.createDataFrame(frame).schema)

    assert model.column_kinds.items() >= {"user": "id", "item": "category", "chinese": "text"}.items()
    assert model.column_kinds["moment"] == "date and id"
    assert (model.feature_importance.set_index("feature").importance[["shop", "chinese", "hindi"]] > 0.3).all()
    np.testing.assert_allclose(
        mlflow.pyfunc.load_model(str(tmp_path / "run")).predict(new).prediction,
        model.transform(rows).select("prediction").toPandas().prediction,
        atol=1e-4,
    )


def test_an_assembled_vector_is_explained_and_constrained_by_the_names_of_its_columns(spark):
    rows = spark.range(600).selectExpr("sin(id) income", "cos(3 * id) debt", "income + sin(9 * income) - debt label")
    rows = VectorAssembler(inputCols=["income", "debt"], outputCol="features").transform(rows)
    keys = {"monotone_constraints": {"income": 1}, "background_rows": 5, "agents": 1, "epochs": 20}
    model = QuorumRegressor(pred_contrib_col="why", output_mlflow=False, **keys).fit(rows)
    scored = model.transform(rows.limit(20))
    why, predictions = zip(*scored.select(vector_to_array("why"), "prediction").collect(), strict=True)
    incomes = [-1e300, -1e9, *np.linspace(-2, 2, 200), 1e9, 1e300]
    served = model.predict(pd.DataFrame({"features": [[income, 0.3] for income in incomes]})).prediction

    names = [each["name"] for each in scored.schema["why"].metadata["ml_attr"]["attrs"]["numeric"]]
    assert names == ["income", "debt", "base_value"]
    np.testing.assert_allclose(np.sum(why, axis=1), predictions, atol=1e-9)
    assert why[0][-1] == pytest.approx(model.transform(rows).agg({"prediction": "mean"}).first()[0], abs=0.05)
    assert len(model.background) == 5
    assert np.diff(served).min() > -1e-5
    assert served.iloc[-1] > served.iloc[0] + 1


def test_score_writes_contributions_by_name(spark, model, new, tmp_path):
    model.save_run(tmp_path / "run")
    new.write.parquet(str(tmp_path / "new"))
    _quorum(tmp_path, "score", "run", "--data", "./new", "--to", "./scores", "--keep", "id", "--contributions")
    row = spark.read.parquet(str(tmp_path / "scores")).first()

    of_yes = {name: value for name, value in row.contributions.asDict().items() if name.startswith("yes:")}
    assert {"yes:net income", "yes:usage[1]", "yes:base_value"} < set(of_yes)
    assert sum(of_yes.values()) == pytest.approx(np.log(row.probability[2]))

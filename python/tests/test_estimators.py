"""The estimators in a session. Tests that need no model of their own share one."""

import datetime
import io
import json
import os
import signal
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
from pyspark.ml import Pipeline, PipelineModel
from pyspark.ml.classification import OneVsRest
from pyspark.ml.evaluation import BinaryClassificationEvaluator, RegressionEvaluator
from pyspark.ml.feature import HashingTF, VectorAssembler
from pyspark.ml.functions import array_to_vector
from pyspark.ml.linalg import Vectors
from pyspark.ml.tuning import CrossValidator, CrossValidatorModel, ParamGridBuilder

from quorumsgd import (
    CancelledError,
    InvalidInputError,
    QuorumClassificationModel,
    QuorumClassifier,
    QuorumRegressionModel,
    QuorumRegressor,
    TrainingError,
)

SHORT = {"agents": 2, "rounds": 8, "coupling_period": 8}
FEATURES = ["age", "plan", "since", "usage"]
ROWS = 300


def everywhere(test):
    return pytest.mark.spark4(pytest.mark.connect(test))


@pytest.fixture(scope="module")
def rows(spark):
    """Customers who leave if their plan is "pro", and whose spending is linear in their usage."""
    return spark.sql(f"""
        select id, if(id % 7 = 0, null, 20 + id % 50) age, array('basic', 'plus', 'pro')[int(id % 3)] plan,
            date_add(date'2024-01-01', int(id)) since, array(double(id % 3), id % 11 / 10) usage,
            if(id % 3 = 2, 'yes', 'no') churn, double(id % 3 = 2) label, 10 * (id % 3) + id % 11 spending,
            id % 5 = 0 held
        from range(0, {ROWS}, 1, 2)""")


@pytest.fixture(scope="module")
def points(rows):
    return rows.withColumn("features", array_to_vector("usage"))


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    return tmp_path_factory.mktemp("runs")


@pytest.fixture(scope="module")
def model(rows, runs):
    return QuorumClassifier(features_col=FEATURES, label_col="churn", output_dir=runs, **SHORT).fit(rows)


@pytest.fixture(scope="module")
def regression(rows):
    regressor = QuorumRegressor(features_col="usage", label_col="spending", validation_indicator_col="held", **SHORT)
    return regressor.fit(rows)


def column(model, rows, name="probability"):
    return [row[0] for row in model.transform(rows).select(name).collect()]


def accuracy(model, rows, label="label"):
    return np.mean([row[0] == row[1] for row in model.transform(rows).select(label, "prediction").collect()])


@everywhere
def test_raw_columns_give_labels_as_text(model, rows):
    assert model.transform(rows).columns == [*rows.columns, "rawPrediction", "probability", "prediction"]
    assert accuracy(model, rows, "churn") == 1
    assert (model.classes, model.numClasses, model.feature_names) == (["no", "yes"], 2, FEATURES)
    assert np.allclose(np.sum(column(model, rows), axis=1), 1)


@everywhere
def test_history_metrics_importance_and_report(model):
    assert model.history["round"].iloc[-1] == model.summary["rounds"] == 8
    assert np.isfinite(model.history[["train_loss", "validation_loss"]].dropna()).all(axis=None)
    assert model.history.validation_loss.count() > 1
    assert model.metrics["roc_auc"] == 1
    assert set(model.feature_importance.feature) == set(FEATURES)
    assert model.feature_importance.feature[0] in ("plan", "usage")
    assert model.configuration["agents"] == 2
    assert model.report()._repr_html_().count("<") == 2  # The page is escaped inside its frame.
    assert "importance" in model.report().html


@everywhere
def test_a_saved_model_and_a_run_directory_predict_the_same(model, rows, runs, tmp_path):
    model.copy({model.predictionCol: "guess"}).save(tmp_path / "model")
    model.save_run(tmp_path / "run")

    loaded = QuorumClassificationModel.load(tmp_path / "model")

    assert (loaded.uid, loaded.getPredictionCol(), loaded.metrics) == (model.uid, "guess", model.metrics)
    expected = column(model, rows)
    assert column(loaded, rows) == expected
    for run in (next(runs.glob("*/manifest.json")).parent, tmp_path / "run"):
        assert column(QuorumClassificationModel.load(run), rows) == expected
    with pytest.raises(InvalidInputError, match="load this one with QuorumClassificationModel"):
        QuorumRegressionModel.load(tmp_path / "model")


@everywhere
def test_a_regressor_learns_from_an_array_and_is_saved(regression, rows, tmp_path):
    regression.save(tmp_path / "model")

    assert RegressionEvaluator(labelCol="spending", metricName="r2").evaluate(regression.transform(rows)) > 0.9
    assert regression.evaluation["examples"] == ROWS / 5
    assert regression.metrics["r2"] > 0.9
    expected = column(regression, rows, "prediction")
    assert column(QuorumRegressionModel.load(tmp_path / "model"), rows, "prediction") == expected
    assert regression.predict(Vectors.dense(0, 0)) == pytest.approx(expected[0])


@everywhere
def test_an_estimator_keeps_its_parameters_when_it_is_saved(spark, tmp_path):
    keys = {"coupling.gain": 3.0, "model.hidden": [8], "batch-sizes": [4, 8], "seed": 2**40, "gem.clamp": False}
    classifier = QuorumClassifier(features_col=["a", "b"], weight_col="w", **keys)
    classifier.save(tmp_path / "classifier")

    loaded = QuorumClassifier.load(tmp_path / "classifier")

    assert (loaded.uid, loaded.assigned_keys()) == (classifier.uid, keys)
    assert (loaded.getOrDefault("featuresCols"), loaded.getWeightCol()) == (["a", "b"], "w")


@everywhere
@pytest.mark.parametrize(
    ("keywords", "message"),
    [
        ({"agents": 0}, "Invalid agents: 0 (expected a whole number >= 1"),
        ({"label_col": "spendng"}, "(expected a column of the DataFrame; did you mean spending?)"),
        ({"validation_indicator_col": "id"}, "Invalid type of the validation indicator column id: bigint"),
        ({"model_loss": "cross-entropy"}, "QuorumClassifier predicts classes"),
        ({"selection_patience": 1, "validation_fraction": 0}, "selection.patience"),
    ],
)
def test_invalid_input_is_one_line(rows, keywords, message):
    with pytest.raises(InvalidInputError) as raised:
        QuorumRegressor(features_col="usage").setParams(**keywords).fit(rows)

    assert message in str(raised.value)
    assert "\n" not in str(raised.value)


@everywhere
def test_transform_names_a_missing_column(model, rows):
    with pytest.raises(InvalidInputError, match=r"^Invalid feature column: plan \(.*\)$"):
        model.transform(rows.drop("plan"))


def test_divergence_is_one_line(points):
    with pytest.raises(TrainingError, match=r"^Training has diverged: .*$"):
        QuorumRegressor(optimiser_name="sgd", learning_rate=1e30, **SHORT).fit(points)


@pytest.mark.parametrize(
    ("label", "classes"),
    [
        ("label * 2 - 1", [-1, 1]),
        ("label = 1", [False, True]),
        ("date_add(date'2024-02-28', int(label))", [datetime.date(2024, 2, 28), datetime.date(2024, 2, 29)]),
    ],
)
def test_labels_come_back_as_they_were(rows, label, classes):
    labelled = rows.selectExpr("usage features", f"{label} label")

    fitted = QuorumClassifier(**SHORT).fit(labelled)

    assert fitted.classes == classes
    assert accuracy(fitted, labelled) == 1


def test_arrays_dense_and_sparse_vectors_give_the_same_model(regression, rows, points):
    regressor = QuorumRegressor(label_col="spending", validation_indicator_col="held", **SHORT)
    entries = rows.selectExpr("*", "usage[0] a", "usage[1] b", "0 c", "0 d", "0 e", "0 f")
    sparse = VectorAssembler(inputCols=list("abcdef"), outputCol="features").transform(entries)
    dense = entries.selectExpr("*", "array(a, b, c, d, e, f) features")

    assert regressor.fit(points).summary["quorum_sha256"] == regression.summary["quorum_sha256"]
    fitted = regressor.fit(sparse)
    assert type(sparse.first().features).__name__ == "SparseVector"
    assert column(fitted, sparse, "prediction") == column(fitted, dense, "prediction")


def test_long_sparse_vectors_are_learnt(rows):
    words = rows.selectExpr("array(plan, string(id % 13)) words", "label")
    hashed = HashingTF(inputCol="words", outputCol="features", numFeatures=8192).transform(words)

    assert accuracy(QuorumClassifier(agents=1, rounds=4, coupling_period=8).fit(hashed), hashed) == 1


def test_class_weights_and_one_vs_rest_weights_move_the_probabilities(points):
    blind = points.selectExpr("array(1.0d) one", "label", "1 + 99 * label w").withColumn(
        "features", array_to_vector("one")
    )
    classifier = QuorumClassifier(validation_fraction=0, learning_rate=0.1, **SHORT)

    balanced = classifier.fit(blind, {classifier.class_weights: "balanced"})
    weighted = OneVsRest(classifier=classifier, weightCol="w").fit(blind).models[1]

    assert balanced.predictProbability(Vectors.dense(1))[1] == pytest.approx(0.5, abs=0.07)  # and not 1/3
    assert weighted.predictProbability(Vectors.dense(1))[1] > 0.9


def test_a_warm_start_continues_from_a_model_or_its_path(regression, rows, tmp_path):
    regression.save(tmp_path / "model")
    still = QuorumRegressor(features_col="usage", label_col="spending", agents=2, rounds=1, learning_rate=1e-9)
    still.setParams(selection_metric="mae")  # That keeps the level.

    for start in ({still.initial_model: regression}, {still.start_from: tmp_path / "model"}):
        continued = column(still.fit(rows, start), rows, "prediction")
        assert continued == pytest.approx(column(regression, rows, "prediction"), abs=1e-3)


def test_tiny_tables_and_empty_partitions(rows):
    four = (
        rows.where("id between 2 and 5").selectExpr("array(usage[0]) features", "label", "id = 5 held").repartition(6)
    )

    one_validation_row = QuorumClassifier(agents=2, validation_indicator_col="held").fit(four)
    one_training_row = QuorumRegressor(agents=2, validation_indicator_col="held").fit(
        four.selectExpr("features", "label", "not held held")
    )

    assert accuracy(one_validation_row, four) == 1
    assert column(one_training_row, four, "prediction") == pytest.approx([1] * 4, abs=0.1)


@pytest.mark.connect
def test_the_best_pipeline_of_a_cross_validation_is_saved(rows, tmp_path):
    rows = rows.select("spending", "label")
    classifier = QuorumClassifier(features_col=["*"], **SHORT)
    pipeline = Pipeline(stages=[VectorAssembler(inputCols=["spending"], outputCol="vector"), classifier])
    grid = ParamGridBuilder().addGrid(classifier.learning_rate, [1e-9, 0.02]).build()

    tuned = CrossValidator(
        estimator=pipeline,
        estimatorParamMaps=grid,
        evaluator=BinaryClassificationEvaluator(),
        numFolds=2,
        parallelism=2,
        collectSubModels=True,
    ).fit(rows)
    assert tuned.subModels[0][0].stages[-1].feature_names == ["spending", "vector"]  # and not the random column
    tuned.subModels = None
    tuned.save(str(tmp_path / "tuned"))
    loaded = CrossValidatorModel.load(str(tmp_path / "tuned"))

    assert tuned.avgMetrics[1] > 0.95
    assert isinstance(loaded.bestModel, PipelineModel)
    assert (
        loaded.bestModel.stages[-1].configuration["learning-rate"]["initial"]
        == [1e-9, 0.02][np.argmax(tuned.avgMetrics)]
    )
    assert column(loaded, rows) == column(tuned, rows)


def test_a_stream_is_transformed(spark, model, rows, tmp_path):
    rows.write.parquet(str(tmp_path / "rows"))
    stream = model.transform(spark.readStream.schema(rows.schema).parquet(str(tmp_path / "rows")))

    stream.writeStream.format("memory").queryName("streamed").trigger(availableNow=True).start().awaitTermination()

    assert spark.table("streamed").where("prediction = churn").count() == ROWS


def test_python_and_java_have_the_same_parameters(spark, model):
    from pyspark.testing.mlutils import check_params

    case = unittest.TestCase()
    case.sc = spark.sparkContext
    for stage in (QuorumClassifier(), QuorumRegressor(), model.copy()):
        check_params(case, stage)


def test_a_terminal_shows_a_bar_with_the_validation_loss(points, monkeypatch):
    terminal = io.StringIO()
    terminal.isatty = lambda: True
    monkeypatch.setattr(sys, "stderr", terminal)

    QuorumClassifier(**SHORT).fit(points)

    last = terminal.getvalue().split("\r")[-1]
    assert last.startswith("100% █")
    assert "round 8/8 · validation loss 0." in last


def endless(directory, **keys):
    return QuorumClassifier(agents=2, rounds=10**8, log_every_rounds=1, output_dir=directory, **keys)


def await_rounds(directory):
    deadline = time.monotonic() + 90
    while not list(directory.glob("*/rounds.csv")):
        assert time.monotonic() < deadline
        time.sleep(0.05)


def has_ended(directory):
    return json.loads(next(directory.glob("*/manifest.json")).read_text())["status"] != "running"


def test_ctrl_c_stops_the_training(points, tmp_path):
    threading.Thread(target=lambda: (await_rounds(tmp_path), os.kill(os.getpid(), signal.SIGINT))).start()

    with pytest.raises(KeyboardInterrupt):
        endless(tmp_path).fit(points)

    assert has_ended(tmp_path)


@pytest.mark.spark4
@pytest.mark.parametrize("call", ["BackgroundFit", "isDone"])
@pytest.mark.parametrize("handler", ["pyspark", "notebook"])
def test_ctrl_c_during_a_call_to_the_jvm_stops_the_training(spark, points, tmp_path, monkeypatch, call, handler):
    client = spark.sparkContext._gateway._gateway_client
    send = client.send_command

    def send_and_interrupt(command, *arguments, **options):
        answer = send(command, *arguments, **options)
        if command[0] in "ic" and f"{call}\n" in command:  # a constructor or a method
            monkeypatch.undo()
            await_rounds(tmp_path)
            spark._jvm.ProcessBuilder(["sh", "-c", f"sleep 0.2; kill -INT {os.getpid()}"]).start().waitFor()
        return answer

    monkeypatch.setattr(client, "send_command", send_and_interrupt)
    before = signal.getsignal(signal.SIGINT)
    installed = before if handler == "pyspark" else signal.default_int_handler
    signal.signal(signal.SIGINT, installed)
    try:
        with pytest.raises(KeyboardInterrupt):
            endless(tmp_path).fit(points)

        assert has_ended(tmp_path)
        assert signal.getsignal(signal.SIGINT) is installed
    finally:
        signal.signal(signal.SIGINT, before)


@pytest.mark.spark4
@pytest.mark.parametrize("placement", ["packed", "spread", "sharded"])
def test_cancelling_the_job_group_stops_the_training(spark, points, tmp_path, placement):
    def fit():
        spark.sparkContext.setJobGroup(placement, "a cell")
        endless(tmp_path, placement=placement, groups=1, algorithm="qsgd").fit(points)

    with ThreadPoolExecutor() as pool:
        fitting = pool.submit(fit)
        await_rounds(tmp_path)
        spark.sparkContext.cancelJobGroup(placement)

        with pytest.raises(CancelledError):
            fitting.result(60)
    assert has_ended(tmp_path)


@pytest.mark.connect
@pytest.mark.connect_only
def test_an_interrupt_of_the_client_stops_the_training(spark, points, tmp_path):
    threading.Thread(target=lambda: (await_rounds(tmp_path), spark.interruptAll())).start()

    with pytest.raises(CancelledError):
        endless(tmp_path).fit(points)

    deadline = time.monotonic() + 60
    while not has_ended(tmp_path):
        assert time.monotonic() < deadline
        time.sleep(0.05)


@pytest.mark.connect
@pytest.mark.connect_only
def test_a_model_outlives_its_eviction_from_the_servers_memory(spark, model, rows):
    expected = column(model, rows)

    spark.client._delete_ml_cache([model._java_obj.ref_id], evict_only=True)

    assert column(model, rows) == expected


@pytest.mark.connect
@pytest.mark.connect_only
def test_an_empty_list_cannot_be_sent_to_the_server(points):
    with pytest.raises(InvalidInputError, match=r"^Invalid model_hidden: \[\]"):
        QuorumClassifier(model_hidden=[]).fit(points)


@everywhere
def test_a_model_gives_its_record_for_mlflow(model):
    record = json.loads(model._mlflow_record())
    assert (record["params"]["data.label-column"], record["artifacts"]["model/MLmodel"]) == ("churn", "MLmodel")
    assert {each["key"]: each["value"] for each in record["metrics"]}["validation_loss"] == model.summary[
        "validation_loss"
    ]

"""Weights, offsets, several labels and thresholds through the estimators and the MLflow model."""

import mlflow
import numpy as np
import pytest
from pyspark.ml.linalg import Vectors
from sklearn.metrics import average_precision_score, f1_score

from quorumsgd import QuorumClassifier, QuorumRegressor, QuorumTorch, TrainingError

SMALL = {"agents": 2, "model_preset": "table", "model_hidden": [8], "epochs": 20, "output_mlflow": False}


@pytest.fixture(scope="module")
def rows(spark):
    inputs = spark.range(0, 2000, 1, 1).selectExpr("id", "randn(1) x", "0.1 + 3 * rand(2) years")
    return inputs.selectExpr(
        "*", "round(years * exp(x / 2) * 2 * rand(3)) claims", "1e9 + x + randn(4) / 10 far"
    ).cache()


def assert_served_alike(model, rows, directory, monkeypatch):
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (directory / "mlruns").as_uri())
    model.save_run(directory / "run")
    transformed = model.transform(rows).toPandas()
    served = mlflow.pyfunc.load_model(str(directory / "run")).predict(transformed[rows.columns])
    columns = [name for name in transformed if name.startswith("prediction")]
    np.testing.assert_allclose(served[columns].astype(float), transformed[columns], rtol=0, atol=1e-4)
    return transformed


def test_weights_restore_the_share_of_a_downsampled_class(spark):
    everything = spark.range(0, 30_000, 1, 1).selectExpr("id", "randn(1) x")
    everything = everything.selectExpr("*", "int(rand(3) < 1 / (1 + exp(4 - x))) label").cache()
    sample = everything.where("label = 1 or id % 30 = 0").selectExpr("*", "if(label = 1, 1, 30) w")
    model = QuorumClassifier(features_col=["x"], weight_col="w", **SMALL | {"epochs": 100}).fit(sample)
    share, mean = np.mean([(row.label, row.probability[1]) for row in model.transform(everything).collect()], axis=0)
    assert mean == pytest.approx(share, rel=0.25)


def test_the_prediction_is_proportional_to_the_exposure(spark, rows, tmp_path, monkeypatch):
    estimator = QuorumRegressor(features_col=["*", "!id", "!far"], label_col="claims", exposure_col="years", **SMALL)
    model = estimator.setParams(model_loss="poisson").fit(rows)
    new = spark.createDataFrame([(0.5, 1.0), (0.5, 4.0), (0.5, 0.0), (0.5, None)], "x double, years double")
    one, four, none, unknown = assert_served_alike(model, new, tmp_path, monkeypatch).prediction
    assert (one, four, none) == pytest.approx((np.exp(0.25), 4 * one, 0), rel=0.1, abs=1e-9)
    assert four == pytest.approx(4 * one)
    assert np.isnan(unknown)


def test_quantiles_of_several_labels_never_cross(spark, rows, tmp_path, monkeypatch):
    estimator = QuorumRegressor(features_col=["x"], label_col=["claims", "far"], model_loss="quantile", **SMALL)
    model = estimator.setParams(epochs=100).fit(rows)
    new = spark.range(-50, 50, 1, 1).selectExpr("double(id) / 5 x")
    predicted = assert_served_alike(model, new, tmp_path, monkeypatch)
    for label in ("claims", "far"):
        assert (np.diff(predicted[[f"prediction_{label}_q{level}" for level in (10, 50, 90)]], axis=1) >= 0).all()
    assert model.metrics["rmse_of_far"] < 0.2
    assert model.metrics["80_coverage"] == pytest.approx(0.8, abs=0.02)  # on the rows that it was calibrated on


def test_the_chosen_threshold_is_saved_and_served(rows, tmp_path, monkeypatch):
    labelled = rows.selectExpr("x", "int(claims > 4) label")
    model = QuorumClassifier(features_col=["x"], selection_threshold_metric="balanced-accuracy", **SMALL).fit(labelled)
    predicted = assert_served_alike(model, labelled, tmp_path, monkeypatch)
    threshold = model.decision_threshold
    assert threshold < 0.3
    assert predicted.prediction.tolist() == [each[1] >= threshold for each in predicted.probability]


@pytest.mark.parametrize("keep", ["best", "last"])
def test_a_validation_loss_of_nan_is_named(rows, keep):
    import torch

    estimator = QuorumTorch(
        model=lambda: torch.nn.Linear(1, 1),
        loss=lambda model, batch: model(batch["x"].float().sqrt()[:, None]).square().mean(),
        validation_indicator_col="held",
        agents=1,
        epochs=1,
        selection_keep=keep,
    )
    with pytest.raises(TrainingError, match="validation loss is NaN"):
        estimator.fit(rows.selectExpr("if(id = 3, -1, abs(x)) x", "id < 50 held").limit(200))


@pytest.mark.parametrize("loss", ["quantile", "absolute", "huber"])
def test_outliers_leave_a_robust_loss_near_the_noise(rows, loss):
    clean = rows.selectExpr("id", "x", "50 + 10 * x + randn(7) label").cache()
    dirty = clean.selectExpr("x", "if(id < 20, 999999, label) label")
    model = QuorumRegressor(features_col=["x"], model_loss=loss, **SMALL | {"epochs": 60}).fit(dirty)
    # The noise alone gives 0.8, and a constant 8.
    assert model.transform(clean).selectExpr("avg(abs(label - prediction))").first()[0] < 1.2


@pytest.mark.parametrize("loss", ["squared", "quantile"])
def test_an_offset_of_decades_in_seconds_keeps_its_digits(rows, loss, tmp_path, monkeypatch):
    trips = rows.selectExpr("x", "1e9 + id * 613001.5 start").selectExpr("*", "start + 60 + 10 * x + randn(7) label")
    keys = SMALL | {"epochs": 60, "model_loss": loss}
    model = QuorumRegressor(features_col=["x"], offset_col="start", **keys).fit(trips)
    predicted = assert_served_alike(model, trips, tmp_path, monkeypatch)
    assert np.sqrt(np.mean((predicted.label - predicted.prediction) ** 2)) < 1.5
    assert model.metrics["rmse"] < 1.5
    assert model.metrics["r2"] == pytest.approx(1, abs=1e-9)  # of the label, not of what the offset leaves
    assert model.predict(Vectors.dense(predicted.x[0], predicted.start[0])) == pytest.approx(
        predicted.prediction[0], abs=1e-4
    )
    unknown = rows.limit(2).selectExpr("x", "if(id = 0, double('inf'), null) start")
    assert assert_served_alike(model, unknown, tmp_path / "unknown", monkeypatch).prediction.isna().all()


def test_the_threshold_finds_the_rarer_class_and_a_warm_start_keeps_it(rows, capsys):
    labelled = rows.selectExpr("x", "if(claims > 4, 'fraud', 'ok') label", "id % 3 = 0 held")
    estimator = QuorumClassifier(features_col=["x"], validation_indicator_col="held", **SMALL)
    model = estimator.setParams(selection_threshold_metric="f1").fit(labelled)
    assert (model.classes, model.positive_class) == (["fraud", "ok"], "fraud")
    assert "Positive class: fraud" in capsys.readouterr().err
    held = model.transform(labelled.where("held")).toPandas()
    actual, scores = held.label == "fraud", [each[0] for each in held.probability]
    best = max(f1_score(actual, np.array(scores) >= each) for each in np.array(scores)[actual])
    assert (model.metrics["f1"], f1_score(actual, held.prediction == "fraud")) == pytest.approx((best, best))
    assert model.metrics["average_precision"] == pytest.approx(average_precision_score(actual, scores), abs=1e-3)

    mostly_fraud = labelled.where("label = 'fraud' or x < -2")
    assert estimator.setParams(initial_model=model, epochs=1).fit(mostly_fraud).positive_class == "fraud"


def test_the_positive_class_is_named_in_the_type_of_the_label(rows):
    estimator = QuorumClassifier(features_col=["x"], positive_class=False, **SMALL)
    assert estimator.fit(rows.selectExpr("x", "x > 0 label")).positive_class is False


def test_class_numbers_that_are_doubles_give_an_error_rate(rows):
    import torch

    estimator = QuorumTorch(
        model=lambda: torch.nn.Linear(1, 2),
        loss=lambda model, batch: torch.nn.functional.cross_entropy(model(batch["x"][:, None]), batch["label"].long()),
        predict=lambda model, batch: model(batch["x"][:, None]),
        validation_indicator_col="held",
        agents=1,
        epochs=1,
    )
    labelled = rows.selectExpr("x", "double(claims > 1) label", "id < 200 held")
    model = estimator.fit(labelled)
    wrong = [np.argmax(row.prediction) != row.label for row in model.transform(labelled.where("held")).collect()]
    assert model.summary["validation_error"] == pytest.approx(np.mean(wrong))

"""A fit issues the warnings of its run, and only those."""

import warnings

import pytest

from quorumsgd import QuorumClassifier, QuorumRegressor, QuorumWarning

SMALL = {"features_col": ["x"], "agents": 1, "epochs": 10, "output_mlflow": False, "progress": False}


@pytest.fixture(scope="module")
def rows(spark):
    return spark.range(0, 1000, 1, 1).selectExpr("id", "randn(1) x").selectExpr("*", "x + randn(3) label").cache()


def issued(estimator, rows):
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        model = estimator.fit(rows)
    ours = [each for each in caught if each.category is QuorumWarning]
    assert [(each.filename, str(each.message)) for each in ours] == [(__file__, text) for text in model.warnings]
    return model.warnings


@pytest.mark.connect
@pytest.mark.parametrize("levels", [[0.9], [0.1, 0.5, 0.9]])
def test_early_and_late_warnings_are_issued_once(rows, levels):
    early, late = issued(QuorumRegressor(model_quantiles=levels, **SMALL), rows.selectExpr("id % 2 x", "id label"))
    assert early == "model.quantiles has no effect with model.loss = squared"
    assert late.startswith("The model is no better than a constant")


def test_a_sound_fit_with_a_final_training_has_no_warning(rows):
    assert issued(QuorumRegressor(model_loss="quantile", test_fraction=0.3, selection_refit=True, **SMALL), rows) == []


def test_an_interval_says_what_its_calibration_cannot_show(rows):
    keys = SMALL | {"model_quantiles": [0.01, 0.99], "validation_indicator_col": "held", "selection_refit": True}
    few, seen, *_ = issued(QuorumRegressor(model_loss="quantile", **keys), rows.selectExpr("*", "id < 40 held"))
    assert few.startswith("40 validation rows are too few to calibrate the quantile 0.01, which needs 99")
    assert seen.startswith("The reported coverage is that of the validation rows, which calibrated the quantiles")


def test_a_threshold_that_cannot_be_chosen_is_named(rows):
    estimator = QuorumClassifier(selection_threshold_metric="f1", validation_indicator_col="held", **SMALL)
    (warning,) = issued(estimator, rows.selectExpr("x", "x > 0 label", "x < -1 held"))
    assert warning.startswith("selection.threshold-metric could not choose a threshold")


def test_a_giant_entity_is_named(rows):
    estimator = QuorumRegressor(entity_column="customer", test_fraction=0.2, **SMALL)
    warning, *_ = issued(estimator, rows.selectExpr("*", "if(id < 850, 'walk-in', string(id)) customer"))
    assert warning.startswith("The split by entity (customer) is far from its shares")
    assert warning.endswith("instead of about 640, 160 and 200")

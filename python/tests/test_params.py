"""The parameters of the estimators. Nothing here needs a session."""

import inspect
import pickle
import subprocess
import sys

import numpy as np
import pytest
from pyspark.ml.tuning import ParamGridBuilder

from quorumsgd import InvalidInputError, QuorumClassifier, QuorumRegressor

both = pytest.mark.parametrize("kind", [QuorumClassifier, QuorumRegressor])


def test_an_estimator_is_made_before_any_session_exists():
    program = """
from quorumsgd import QuorumClassifier
import org.quorumsgd.ml, pyspark
assert org.quorumsgd.ml.QuorumClassifier is QuorumClassifier
QuorumClassifier(features_col=["a", "b"], epochs=3).copy().setParams(agents=2).explainParams()
assert pyspark.SparkContext._gateway is None
"""
    subprocess.run([sys.executable, "-c", program], check=True)


@both
def test_defaults_are_visible(kind):
    estimator = kind()

    assert estimator.agents.parent == estimator.uid
    assert estimator.getOrDefault(estimator.agents) == 4
    assert estimator.getOrDefault("model_preset") == "table"
    assert estimator.getOrDefault(estimator.batch_size) is None  # It is chosen from the data.
    assert not hasattr(estimator, "simulation_steps")
    assert "(default: 4)" in estimator.explainParam("agents")


@both
def test_the_signature_and_the_help_name_every_keyword(kind):
    parameters = inspect.signature(kind).parameters

    assert (parameters["agents"].default, parameters["agents"].annotation) == (4, int)
    assert parameters["model_hidden"].annotation == list[int] | None
    assert "batch_size : int, automatic\n    Minibatch size" in kind.__doc__
    assert all(name in kind.__doc__ for name in parameters)
    assert all(name == "progress" or kind().getParam(name) for name in parameters)


@both
def test_a_copy_has_its_own_values(kind):
    estimator = kind(epochs=200)

    copied = estimator.copy({estimator.coupling_gain: 10})
    assert copied.setParams(agents=8, epochs=None) is copied

    assert estimator.assigned_keys() == {"epochs": 200.0}
    assert copied.assigned_keys() == {"coupling.gain": 10.0, "agents": 8}
    assert pickle.loads(pickle.dumps(copied)).assigned_keys() == copied.assigned_keys()


def test_java_names_and_keywords_are_the_same_parameters():
    old = QuorumClassifier(featuresCol="f", labelCol="l", **{"batch-size": 16}).option("learning-rate.initial", 1)
    new = QuorumClassifier(features_col="f", label_col="l", batch_size=16, learning_rate=1)

    for estimator in (old, new):
        assert (estimator.getFeaturesCol(), estimator.getLabelCol()) == ("f", "l")
        assert estimator.assigned_keys() == {"batch-size": 16, "learning-rate.initial": 1.0}
    assert new.batch_size is new.getParam("batch-size")
    assert ParamGridBuilder().addGrid(new.batch_size, [8]).build() == [{new.getParam("batch-size"): 8}]


def test_the_last_of_one_and_several_feature_columns_wins():
    estimator = QuorumRegressor(features_col="one").setFeaturesCol(np.array(["a", "b"]))
    assert (estimator.isSet("featuresCol"), estimator.getOrDefault("featuresCols")) == (False, ["a", "b"])

    assert not estimator.setFeaturesCol("one").isSet("featuresCols")


def test_numpy_values_become_python_values():
    keys = QuorumClassifier(epochs=np.float32(2), agents=np.int64(3), model_hidden=np.array([4])).assigned_keys()

    assert repr(keys) == "{'epochs': 2.0, 'agents': 3, 'model.hidden': [4]}"


@pytest.mark.parametrize(
    ("keywords", "message"),
    [
        ({"batchsize": 1}, "Invalid parameter: batchsize (expected one of QuorumRegressor; did you mean batch_size?)"),
        ({"dropout": 1}, "Invalid parameter: dropout (expected one of QuorumRegressor; did you mean model_dropout?)"),
        ({"xyz": 1}, "Invalid parameter: xyz (expected one of QuorumRegressor; explainParams() lists them)"),
        ({"epochs": "many"}, "Invalid epochs: 'many' (expected a finite number > 0)"),
        ({"agents": 2.5}, "Invalid agents: 2.5 (expected a whole number >= 1 and < 2^31)"),
        ({"agents": 2**40}, "Invalid agents: 1099511627776 (expected a whole number >= 1 and < 2^31)"),
        ({"label_col": 3}, "Invalid label_col: 3 (expected str)"),
    ],
)
def test_a_mistake_gets_one_line(keywords, message):
    with pytest.raises(InvalidInputError) as raised:
        QuorumRegressor(**keywords)

    assert str(raised.value) == message

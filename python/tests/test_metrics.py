"""Every metric agrees with scikit-learn's on seeded random predictions, with weights, ties and rare classes.

The rows go to the JVM's sums in several parts, as they would on several agents.
"""

import numpy as np
import pytest
from sklearn import metrics


def evaluate(spark, task, outputs, targets, weights, parts=3):
    jvm, gateway = spark._jvm, spark.sparkContext._gateway

    def floats(values):
        array = gateway.new_array(jvm.float, values.size)
        jvm.org.apache.spark.unsafe.Platform.copyMemory(
            values.astype(np.float32).tobytes(), 16, array, 16, 4 * values.size
        )
        return array

    total = jvm.org.quorumsgd.agent.EvaluationSums.ZERO
    for rows in np.array_split(np.arange(len(targets)), parts):
        evaluator = task.evaluator()
        evaluator.add(
            floats(outputs[rows]), jvm.org.quorumsgd.model.task.Targets(floats(targets[rows]), floats(weights[rows]))
        )
        total = total.plus(evaluator.result())
    return {metric.key(): metric.value() for metric in task.metrics(total)}


def draw_weights(random, count):
    return random.choice([np.ones(count), random.lognormal(size=count)]).astype(np.float32).astype(float)


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize(
    ("rows", "base", "spread", "decimals"),
    [
        pytest.param(300, 0, 1.2, 0, id="ties"),
        pytest.param(300_000, -9.9, 1.2, 9, id="one positive in 10,000"),
        pytest.param(300_000, 9.9, 1.2, 9, id="one negative in 10,000"),
        pytest.param(100_000, -9, 0.001, 9, id="nearly constant"),
        pytest.param(100_000, -3, 6, 9, id="saturated"),
    ],
)
def test_two_classes(spark, seed, rows, base, spread, decimals):
    random = np.random.default_rng(seed)
    second = (1 / (1 + np.exp(-(base + spread * random.normal(size=rows)).round(decimals)))).astype(np.float32)
    labels, weights = (random.random(rows) < second).astype(int), draw_weights(random, rows)
    threshold = float(np.quantile(second, 0.7, method="lower"))
    task = spark._jvm.org.quorumsgd.model.task.Classification.of("y", ["no", "yes"]).withThreshold(threshold)

    found = evaluate(spark, task, np.stack([1 - second, second], axis=1), labels, weights)

    ranking = {"roc_auc": metrics.roc_auc_score, "average_precision": metrics.average_precision_score}
    for key, metric in ranking.items():
        assert found.pop(key) == pytest.approx(metric(labels, second, sample_weight=weights), abs=1e-3), key
    decided = (second >= threshold).astype(int)
    decision = {"precision": metrics.precision_score, "recall": metrics.recall_score, "f1": metrics.f1_score}
    expected = {key: metric(labels, decided, sample_weight=weights) for key, metric in decision.items()}
    probabilities = np.stack([1 - second, second], axis=1)
    assert found == pytest.approx(expected | of_classes(labels, decided, probabilities, weights), rel=1e-4)


def of_classes(labels, decided, probabilities, weights):
    return {
        "log_loss": metrics.log_loss(
            labels, probabilities, sample_weight=weights, labels=range(probabilities.shape[1])
        ),
        "accuracy": metrics.accuracy_score(labels, decided, sample_weight=weights),
        "balanced_accuracy": metrics.balanced_accuracy_score(labels, decided, sample_weight=weights),
        "macro_f1": metrics.f1_score(labels, decided, sample_weight=weights, average="macro"),
    }


@pytest.mark.filterwarnings("ignore:y_pred contains classes")
@pytest.mark.parametrize("seed", range(3))
def test_several_classes_of_which_one_never_occurs(spark, seed):
    random = np.random.default_rng(seed)
    probabilities = random.dirichlet(np.ones(5), 500).astype(np.float32)
    labels, weights = random.integers(4, size=500), draw_weights(random, 500)
    task = spark._jvm.org.quorumsgd.model.task.Classification.of("y", list("abcde"))

    found = evaluate(spark, task, probabilities, labels, weights)

    assert found == pytest.approx(of_classes(labels, probabilities.argmax(axis=1), probabilities, weights), rel=1e-5)


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("loss", ["squared", "poisson", "tweedie", "gamma", "quantile"])
def test_numbers(spark, seed, loss):
    package, random = spark._jvm.org.quorumsgd.model.task, np.random.default_rng(seed)
    levels, power = [0.1, 0.5, 0.9], {"poisson": 1, "tweedie": 1.3, "gamma": 2}.get(loss)
    mean, scale = (0.0 if power else 1e9), 7.0
    name = spark._jvm.org.quorumsgd.config.TrainingLoss.valueOf(loss.upper())
    of_label = package.Losses.of(name, [power] if loss == "tweedie" else levels)
    task = package.Regression.of(of_label, [package.Label("y", mean, scale)])
    outputs = random.normal(size=(1000, of_label.outputs())).astype(np.float32).astype(float)
    targets = random.poisson(2, 1000) + (0.5 if loss == "gamma" else 0)
    labels, weights = mean + scale * targets, draw_weights(random, 1000)
    predictions = mean + scale * (np.exp(outputs) if power else np.sort(outputs, axis=1))

    found = evaluate(spark, task, outputs, targets, weights)

    central = predictions[:, predictions.shape[1] // 2]
    plain = {"rmse": metrics.root_mean_squared_error, "mae": metrics.mean_absolute_error, "r2": metrics.r2_score}
    expected = {key: metric(labels, central, sample_weight=weights) for key, metric in plain.items()}
    if power:
        expected[f"{loss}_deviance"] = metrics.mean_tweedie_deviance(
            labels, central, sample_weight=weights, power=power
        )
    if loss == "quantile":
        each = zip(levels, predictions.T, strict=True)
        losses = [metrics.mean_pinball_loss(labels, own, sample_weight=weights, alpha=level) for level, own in each]
        covered = (predictions[:, 0] <= labels) & (labels <= predictions[:, 2])
        expected |= {"pinball_loss": np.mean(losses), "80_coverage": np.average(covered, weights=weights)}
    assert found == pytest.approx(expected, rel=1e-5)

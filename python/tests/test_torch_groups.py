"""Minibatches that hold whole groups of rows."""

import itertools

import pytest
import torch
import troubled
from torch import nn

from quorumsgd import InvalidInputError, QuorumTorch, QuorumWarning, TrainingError
from quorumsgd.torch.adapters.base import Adapter
from quorumsgd.torch.serving import Model


def series(spark, count=60):
    """Series s has 3 + s % 5 rows, which come in no order."""
    return (
        spark.range(count)
        .selectExpr("concat('s', id) AS series", "3 + id % 5 AS length")
        .selectExpr("series", "length", "explode(sequence(0, length - 1)) AS day")
        .selectExpr("*", "float(sin(hash(series, day))) AS x")
        .repartition(3, "x")
    )


def require_whole(rows):
    sizes = rows.group_sizes
    assert sum(sizes) == rows.size
    assert rows["day"].tolist() == [day for size in sizes for day in range(size)]
    assert rows["length"].tolist() == [size for size in sizes for _ in range(size)]


def estimator(in_loss=None, **keys):
    def running(rows):
        return torch.cat([each.cumsum(0) for each in rows["x"].split(rows.group_sizes)])

    def predict(module, rows):
        return module(running(rows)[:, None])[:, 0]

    def loss(module, rows):
        require_whole(rows)
        if in_loss:
            in_loss(rows)
        return (predict(module, rows) - 2 * running(rows)).square().mean()

    usual = {
        "predict": predict,
        "group_column": "series",
        "order_column": "day",
        "agents": 2,
        "batch_size": 20,
        "epochs": 8,
    }
    return QuorumTorch(
        model=lambda: nn.Linear(1, 1),
        loss=loss,
        optimizer=lambda module: torch.optim.Adam(module.parameters(), 0.1),
        **usual | keys,
    )


@pytest.fixture(scope="module")
def fitted(spark):
    return estimator().fit(series(spark))


def test_training_and_evaluation_get_whole_ordered_groups(fitted):
    assert fitted.module().weight.item() == pytest.approx(2, abs=0.1)
    assert fitted.metrics["validation_loss"] < 0.02
    assert fitted.history.step.max() == pytest.approx(8 * 270 / 40, rel=0.15)


def test_a_predict_that_needs_groups_gets_them_wherever_it_runs(spark, fitted, tmp_path):
    rows, module = series(spark, 400).drop("length"), fitted.module()
    given = rows.toPandas()
    sums = given.sort_values("day").groupby("series").x.cumsum()
    expected = given.assign(expected=module.weight.item() * sums + module.bias.item())
    fitted.save(tmp_path / "model")

    scored = fitted.transform(rows).where("day > 0").toPandas().merge(expected, on=["series", "day"])
    served = Model(str(tmp_path / "model" / "run" / "python.json")).predict(given)

    assert len(scored) == len(given) - 400
    assert scored.prediction.tolist() == pytest.approx(scored.expected.tolist(), abs=1e-4)
    assert served.prediction.tolist() == pytest.approx(expected.expected.tolist(), abs=1e-4)


def test_another_predict_gets_whole_groups_or_says_what_it_lacks(spark, fitted):
    def predict(module, rows):
        require_whole(rows)
        return rows["day"]

    other = fitted.copy().setParams(predict=predict)

    assert other.transform(series(spark)).where("prediction = day").count() == 300
    with pytest.raises(InvalidInputError, match=r"predict asks for their groups \(expected the columns series and day"):
        other.setParams(predict=lambda module, rows: rows.group_sizes).transform(series(spark).drop("day"))


def test_a_failed_minibatch_of_groups_is_named_by_its_ids(spark):
    def fail(rows):
        assert rows.step < 3

    with pytest.raises(TrainingError, match=r"The minibatch has the rows with name = 's\d+/0', 's\d+/1'"):
        estimator(fail, id_column="name").fit(series(spark).selectExpr("*", "concat(series, '/', day) AS name"))


def test_one_hash_holds_after_a_lost_worker_and_after_a_resume(spark, fitted, tmp_path):
    def fail(rows):
        assert rows.step != 22

    kept = {"output_dir": str(tmp_path), "resume": "night", "checkpoint_every_rounds": 2}
    with pytest.warns(QuorumWarning, match="A new worker has repeated"):
        again = estimator(
            troubled.once(tmp_path, 22, troubled.die), placement="sharded", checkpoint_every_rounds=2
        ).fit(series(spark).coalesce(1))
    with pytest.raises(TrainingError, match="AssertionError"):
        estimator(fail, **kept).fit(series(spark))
    resumed = estimator(**kept).fit(series(spark))

    assert troubled.sha256(again) == troubled.sha256(resumed) == troubled.sha256(fitted)
    assert b'"after_round"' in resumed.run_file("manifest.json")


@pytest.mark.oldest
def test_prepare_and_micro_batches_keep_groups_and_a_predict_of_single_rows_needs_none(spark):
    def prepare(rows):
        if "day" in rows:
            require_whole(rows)
        return {}

    def in_loss(rows):
        assert not rows.training or len(rows.group_sizes) <= 2

    keys = {
        "prepare": prepare,
        "micro_batch_size": 10,
        "vocabularies": ["series"],
        "entity_column": "series",
        "epochs": 1,
    }
    single = estimator(in_loss, predict=lambda module, rows: 3 * rows["x"], **keys | {"prepare": None}).fit(
        series(spark)
    )
    estimator(in_loss, **keys).fit(series(spark))

    assert single.transform(spark.sql("SELECT float(2) AS x")).first().prediction == 6


def test_a_random_predict_needs_no_groups_and_one_that_compares_rows_does(spark):
    def noisy(module, rows):
        return rows["x"] + torch.rand(rows.size)

    def share_of_series(module, rows):
        return torch.tensor([1 / list(rows["series"]).count(each) for each in rows["series"]])

    def lagged(module, rows):
        return rows["day"].roll(3).where(rows["day"] >= 3, rows["day"] - 3)

    random, comparing, lagging = (
        estimator(predict=each, epochs=1).fit(series(spark)) for each in (noisy, share_of_series, lagged)
    )

    assert 2 <= random.transform(spark.sql("SELECT float(2) AS x")).first().prediction < 3
    assert comparing.transform(series(spark)).where("abs(prediction * length - 1) > 1e-6").isEmpty()
    assert lagging.transform(series(spark)).where("prediction != day - 3").isEmpty()


def test_numbered_groups_are_not_held_out_unless_that_is_asked_for(spark):
    with pytest.raises(InvalidInputError, match=r"^Invalid split: it holds out whole groups of series, whose ids"):
        estimator(vocabularies=["series"]).fit(series(spark))

    whole = estimator(vocabularies=["series"], validation_fraction=0, epochs=1).fit(series(spark))
    assert len(whole.vocabularies()["series"]) == 61


def entities(**keys):
    def loss(module, rows):
        lengths = [len(list(same)) for _, same in itertools.groupby(rows["series"])]
        return {"loss": module(rows["x"][:, None]).square().mean(), "together": torch.tensor(float(min(lengths) >= 3))}

    roles = {"entity_column": "series", "input_cols": ["series", "x"]}
    return QuorumTorch(model=lambda: nn.Linear(1, 1), loss=loss, agents=2, epochs=1, **roles | keys)


def test_entities_that_the_model_reads_are_groups_if_a_minibatch_has_room(spark):
    def together(fitted):
        return fitted.history.train_together.mean()

    assert together(entities(batch_size=20).fit(series(spark))) == 1
    with pytest.warns(QuorumWarning, match="Minibatches mix the entities of series"):
        assert together(entities(batch_size=4).fit(series(spark))) == 0


def test_that_room_is_the_one_that_an_adapter_asks_for(spark):
    class Small(Adapter):
        def settings(self, module):
            return {"values": {"batch-size": 4}, "steps": {}}

    with pytest.warns(QuorumWarning, match="Minibatches mix the entities of series"):
        entities(adapter=Small()).fit(series(spark))


def test_a_group_that_is_too_large_is_named(spark):
    rows = spark.range(100).selectExpr("IF(id < 90, 'big', 'few') series", "id AS day", "repeat('x', 100000) AS text")

    with pytest.raises(InvalidInputError, match=r"^Invalid group: the rows with series = big take more than 8 MiB"):
        estimator().fit(rows)

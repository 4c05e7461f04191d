"""The minibatches in which rows reach `predict`, and the workers that keep a fitted model."""

import os
import time
from pathlib import Path

import numpy as np
import pyarrow as pa
import pytest
import torch
from one_agent import Agent
from pyspark.sql import functions
from torch import nn

from quorumsgd import InvalidInputError
from quorumsgd.torch import QuorumTorch, QuorumTorchModel
from quorumsgd.torch.batching import Batching

SIZE, ROWS = 16, 3000
RANDOM = np.random.default_rng(1)
TABLE = pa.table(
    {
        "x": RANDOM.normal(size=ROWS).astype("float32"),
        "words": [RANDOM.integers(1, 9, length).tolist() for length in RANDOM.integers(1, 40, ROWS)],
    }
)


def predicted(predict, *tables, micro_batch_size=None, **options):
    """Returns the predictions for some calls of one partition, and the minibatches that `predict` has seen."""

    def loss(model, rows):
        return model(rows["x"][:, None]).square().mean()

    def watched(model, rows):
        result = predict(model, rows)
        getattr(model, "seen", []).append(rows.arrow)
        return result

    parts = {"model": lambda: nn.Linear(1, 1), "loss": loss, "predict": watched, "micro_batch_size": micro_batch_size}
    agent = Agent(parts, TABLE.slice(0, 32).to_pydict())
    agent.transform(TABLE.slice(0, 1).to_pydict())
    seen = agent.network.module.seen = []
    batching = Batching(agent.network, SIZE, **options)
    return np.concatenate([batching.predict(each)["prediction"] for each in tables or [TABLE]]), seen


def doubled(model, rows):
    return 2 * rows["x"]


def padded(rows):
    return nn.utils.rnn.pad_sequence(rows["words"], batch_first=True).float()


def test_a_small_model_gets_large_minibatches():
    found, seen = predicted(doubled)

    np.testing.assert_array_equal(found, 2 * TABLE["x"].to_numpy())
    assert [len(each) for each in seen] == [8, 8, ROWS, SIZE]


def test_a_stated_size_holds_and_keeps_the_order():
    _, seen = predicted(doubled, is_stated=True)

    assert seen == TABLE.to_batches(SIZE)


def test_minibatches_do_not_outgrow_a_micro_batch():
    assert max(map(len, predicted(doubled, micro_batch_size=12)[1])) == 12


@pytest.mark.parametrize("library", [torch, np])
def test_minibatches_stay_small_if_a_row_needs_much_memory(library):
    def best_of_many_items(model, rows):
        return rows["x"] + library.ones((rows.size, 100_000), dtype=library.float32).max().item()

    assert SIZE < max(map(len, predicted(best_of_many_items)[1])) <= 80  # 32 MiB


def test_rows_of_similar_length_meet_and_return_to_their_places():
    found, seen = predicted(lambda model, rows: padded(rows).sum(1), micro_batch_size=SIZE)

    np.testing.assert_array_equal(found, [sum(each) for each in TABLE["words"].to_pylist()])
    lengths = [each["words"].value_lengths().to_numpy() for each in seen]
    assert sum(each.max() * len(each) for each in lengths) < 1.03 * sum(map(sum, lengths))


def test_longer_rows_come_in_smaller_minibatches():
    long = pa.table({"x": TABLE["x"], "words": pa.array([[1] * 2000] * ROWS)})

    _, seen = predicted(lambda model, rows: padded(rows).sum(1), TABLE, long)

    assert max(len(each) for each in seen if len(each["words"][0]) == 2000) < 400 < max(map(len, seen))


@pytest.mark.parametrize(
    "predict",
    [
        lambda model, rows: padded(rows).mean(1),
        lambda model, rows: rows["x"].softmax(0),
        lambda model, rows: rows["x"] + torch.rand(rows.size),
        lambda model, rows: rows["x"] + torch.zeros(SIZE)[: rows.size],
    ],
    ids=["padding", "neighbours", "random", "at most so many rows"],
)
def test_a_model_that_depends_on_its_minibatch_keeps_it(predict):
    expected = [predicted(predict, TABLE.slice(begin, SIZE))[0] for begin in (0, SIZE, 4 * SIZE)]

    found, _ = predicted(predict, TABLE.slice(0, 5 * SIZE))

    np.testing.assert_array_equal(np.delete(found, range(2 * SIZE, 4 * SIZE)), np.concatenate(expected))


def test_padding_is_noticed_when_it_first_occurs():
    even = pa.table({"x": TABLE["x"][:160], "words": pa.array([[1, 2]] * 160)})

    found, _ = predicted(lambda model, rows: padded(rows).mean(1), even, TABLE)

    np.testing.assert_array_equal(found[160:], predicted(lambda model, rows: padded(rows).mean(1))[0])


@pytest.mark.parametrize(
    "predict",
    [
        lambda model, rows: rows["x"] - rows["x"].mean(),
        lambda model, rows: padded(rows).mean(1) > 0.5,
    ],
    ids=["a rare neighbour", "a class that only much padding changes"],
)
def test_a_dependence_that_few_rows_show_is_noticed(predict):
    is_rare = np.arange(ROWS) == 1234
    rows = pa.table({"x": is_rare.astype("float32"), "words": [[1] * (99 if each else 3) for each in is_rare]})

    found, _ = predicted(predict, rows.slice(0, 10 * SIZE), rows)

    np.testing.assert_array_equal(found[10 * SIZE :], predicted(predict, rows, is_stated=True)[0])


def test_a_dependence_on_earlier_rows_is_noticed():
    def so_far(model, rows):
        return rows["x"].cumsum(0)

    even = TABLE.select(["x"])

    np.testing.assert_array_equal(predicted(so_far, even)[0], predicted(so_far, even, is_stated=True)[0])


def test_a_rare_value_that_needs_much_memory_brings_small_minibatches_back(capsys):
    rare = pa.table({"x": np.where(np.arange(ROWS) == 77, 1e6, 1).astype("float32"), "words": [[1]] * ROWS})

    def padded_candidates(model, rows):
        return torch.empty(rows.size, max(1, int(rows["x"].max())))[:, 0].zero_() + rows["x"]

    found, seen = predicted(padded_candidates, rare, owns_process=True)

    np.testing.assert_array_equal(found, rare["x"])
    assert max(map(len, seen)) == SIZE
    assert "Minibatches keep 16 rows" in capsys.readouterr().err


def test_half_precision_counts_as_rounding():
    def rounded(model, rows):
        return (padded(rows).bfloat16().sum(1).float()) * (1 + 1e-2 * (rows.size == SIZE))

    assert max(map(len, predicted(rounded)[1])) > SIZE


def test_conversations_are_measured_by_their_texts():
    turns = [[{"role": "user", "content": "a" * length}] for length in RANDOM.integers(1, 500, ROWS)]
    table = pa.table({"x": TABLE["x"], "turns": turns})

    _, seen = predicted(lambda model, rows: [1] * rows.size, table, micro_batch_size=SIZE)

    lengths = [len(row[0]["content"]) for each in seen[2:-1] for row in each["turns"].to_pylist()]
    assert lengths == sorted(lengths, reverse=True)


@pytest.fixture(scope="module")
def rows(spark):
    return spark.range(0, 5000, 1, 2).selectExpr("float(sin(id)) x")


@pytest.fixture(scope="module")
def fitted(rows):
    def predict(model, batch):
        return {"prediction": model(batch["x"][:, None])[:, 0], "worker": [os.getpid()] * batch.size}

    def loss(model, batch):
        return predict(model, batch)["prediction"].square().mean()

    return QuorumTorch(model=lambda: nn.Linear(1, 1), loss=loss, predict=predict, agents=1, rounds=1).fit(rows)


def workers(model, rows):
    return {row.worker for row in model.transform(rows.coalesce(1)).select("worker").distinct().collect()}


def alive(pids):
    time.sleep(0.5)
    states = [Path(f"/proc/{pid}/stat") for pid in pids]
    return sum(each.exists() and each.read_text().split()[2] != "Z" for each in states)


def test_predictions_do_not_depend_on_the_partitions(fitted, rows):
    module = fitted.module()

    for partitions in (1, 7):
        found = fitted.transform(rows.repartition(partitions)).toPandas()
        np.testing.assert_allclose(found.prediction, found.x * module.weight.item() + module.bias.item(), atol=1e-6)


def test_all_calls_and_micro_batches_share_a_worker(fitted, rows, spark, tmp_path):
    rows.limit(30).repartition(3).write.parquet(str(tmp_path / "rows"))
    files = spark.readStream.schema(rows.schema).option("maxFilesPerTrigger", 1).parquet(str(tmp_path / "rows"))
    written = fitted.transform(files).writeStream.option("checkpointLocation", str(tmp_path / "state"))

    first = workers(fitted, rows)
    written.trigger(availableNow=True).start(str(tmp_path / "scores")).awaitTermination()

    streamed = spark.read.parquet(str(tmp_path / "scores")).collect()
    assert len(streamed) == 30
    assert {row.worker for row in streamed} == first == workers(fitted.copy(), rows)


def test_idle_models_give_way_to_further_ones_and_to_a_fit(fitted, rows, tmp_path):
    fitted.save(tmp_path / "model")

    used = [workers(QuorumTorchModel.load(tmp_path / "model"), rows.limit(3)) for _ in range(6)]

    assert [alive(each) for each in used] == [0, 0, 1, 1, 1, 1]
    QuorumTorch(model=lambda: nn.Linear(1, 1), loss=lambda m, b: m(b["x"][:, None]).mean(), agents=1, rounds=1).fit(
        rows
    )
    assert alive(set().union(*used)) == 0


def test_a_fitted_model_states_its_batch_size(rows, tmp_path):
    parts = {"model": lambda: nn.Linear(1, 1), "loss": lambda model, batch: model(batch["x"][:, None]).mean()}
    model = QuorumTorch(**parts, predict=lambda _, batch: [batch.size] * batch.size, agents=1, rounds=1).fit(rows)
    model.setParams(batch_size=500).save(tmp_path / "model")

    sizes = QuorumTorchModel.load(tmp_path / "model").transform(rows).select("prediction").distinct()

    assert [row.prediction for row in sizes.collect()] == [500]
    with pytest.raises(InvalidInputError, match=r"^Invalid batch_size: 0 \(expected at least 1\)"):
        model.setParams(batch_size=0).transform(rows)


def test_each_row_keeps_the_name_of_its_file(fitted, rows, spark, tmp_path):
    rows.repartition(5).write.parquet(str(tmp_path / "rows"))
    files, name = spark.read.parquet(str(tmp_path / "rows")), functions.input_file_name()

    found = fitted.transform(files).select("x", name, "prediction").collect()

    assert sorted(row[:2] for row in found) == sorted(map(tuple, files.select("x", name).collect()))

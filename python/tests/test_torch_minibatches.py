"""Minibatches that are made in blocks equal those that are made one by one."""

from types import SimpleNamespace

import numpy as np
import pyarrow as pa
import pytest
import torch
from one_agent import Agent
from torch import nn

from quorumsgd.torch.minibatches import Minibatches

ROWS, SIZE, STEPS = 200, 4, 10
COLUMNS = {
    "x": pa.array(np.linspace(0, 1, ROWS)),
    "id": pa.array(range(ROWS), pa.int32()),
    "flag": [row % 3 == 0 for row in range(ROWS)],
    "gaps": [None if row % 41 == 0 else row for row in range(ROWS)],
    "missing": [None if row % 41 == 0 else row / 2 for row in range(ROWS)],
    "pair": [[row, 0.5] for row in range(ROWS)],
    "ragged": [[row] * (1 + (row % 41 == 0)) for row in range(ROWS)],
    "text": [str(row) for row in range(ROWS)],
}


@pytest.fixture
def agent():
    made = Agent({"model": lambda: nn.Linear(1, 1), "loss": lambda m, rows: m(rows["x"][:, None]).mean()}, COLUMNS)
    table = made.service.building.tables["training"]
    return SimpleNamespace(network=made.network, table=table, minibatches=Minibatches(made.network, table, 0))


def announce(agent, first, starts_again=False):
    positions = np.random.default_rng(first).integers(ROWS, size=(STEPS, SIZE), dtype=np.int32)
    agent.minibatches.announce(first, positions.tobytes(), [7 * (first + at) for at in range(STEPS)], starts_again)
    return positions


def test_every_kind_of_column_arrives_as_from_its_own_minibatch(agent):
    converted_ahead = set()
    for first in range(0, 10 * STEPS, STEPS):
        for step, positions in enumerate(announce(agent, first), first):
            rows, key, _ = agent.minibatches.take(step)
            expected = agent.network.minibatch(agent.table.take(positions), step)
            converted_ahead |= rows._ahead.keys()

            assert (rows.step, key, rows.training) == (step, 7 * step, True)
            assert rows.arrow.equals(expected.arrow)
            assert len(rows.arrow["pair"].values) == 2 * SIZE
            for name in COLUMNS:
                assert (type(rows[name]), repr(rows[name])) == (type(expected[name]), repr(expected[name]))
            assert all(rows[name].untyped_storage().nbytes() == rows[name].nbytes for name in ("x", "id", "pair"))

    assert {"x", "id", "flag", "missing", "pair"} <= converted_ahead


def test_steps_can_be_left_out_and_started_again(agent):
    positions = announce(agent, 0)
    agent.minibatches.take(0)[0]["id"]
    assert agent.minibatches.take(5)[0]["id"].tolist() == positions[5].tolist()

    for _ in range(2):
        positions = announce(agent, 3, starts_again=True)
        ids = agent.minibatches.take(3)[0]["id"]
        assert ids.tolist() == positions[0].tolist()
        ids.zero_()


@pytest.mark.cpu_only
def test_a_compiled_loss_has_the_same_graphs_in_every_block(agent):
    graphs = []
    double = torch.compile(lambda rows: 2 * (rows["x"].sin() + rows["id"]), backend=lambda g, _: graphs.append(g) or g)
    counts = []
    for first in range(0, 3 * STEPS, STEPS):
        announce(agent, first)
        for step in range(first, first + STEPS):
            double(agent.minibatches.take(step)[0])
        counts.append(len(graphs))

    assert counts[0] > 0
    assert counts == counts[:1] * 3


def test_predict_needs_no_column_that_prepare_has_only_looked_for():
    def prepare(rows):
        return {f"{name}s": rows[name][:, None] for name in ("anchor", "positive", "shift") if name in rows}

    def predict(module, rows):
        return module(rows["anchors"]) + rows.get("shifts", 0)

    def loss(module, rows):
        return (predict(module, rows) - module(rows["positives"])).square().mean()

    parts = {"model": lambda: torch.nn.Linear(1, 1), "loss": loss, "predict": predict, "prepare": prepare}
    agent = Agent(parts, {name: np.arange(16.0) for name in ("anchor", "positive", "shift")})

    assert agent.layout["inputs"] == ["anchor", "shift"]

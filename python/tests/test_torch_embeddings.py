"""Large embedding tables get autograd's gradients, although only their looked-up rows are written."""

import math
from contextlib import nullcontext
from unittest import mock

import numpy as np
import pytest
import torch
from one_agent import BUFFERS, DEVICE, GRADIENT, POSITION, Agent
from torch import nn
from torch.utils.checkpoint import checkpoint

from quorumsgd.torch.embeddings import Embeddings

IDS, SIZE, STEPS = 1 << 15, 8, 5
COLUMNS = {"ids": [[row % 3, 7 * row, row + 1] for row in range(SIZE * STEPS)]}


class Lookup(nn.Module):
    def __init__(self, **options):
        super().__init__()
        self.table, self.head = nn.Embedding(IDS, 16, **options), nn.Linear(16, 1)

    def forward(self, ids):
        return self.head(self.table(ids).tanh()).square().mean()


def plain(module, rows):
    return module(rows["ids"])


def penalty(module, rows):
    if not module.training:
        return plain(module, rows)
    (slope,) = torch.autograd.grad(loss := plain(module, rows), module.table.weight, create_graph=True)
    return loss + slope.square().sum()


def hooked():
    module = Lookup()
    module.table.weight.register_hook(lambda gradient: 2 * gradient)
    return module


def hooked_late(module, rows):
    loss = plain(module, rows)
    if module.training and not module.table.weight._backward_hooks:
        module.table.weight.register_hook(lambda gradient: 2 * gradient)
    return loss


def remapped():
    module = Lookup()
    module.table.forward = lambda ids: nn.functional.embedding(ids + 1, module.table.weight)
    return module


USES = {
    "plain": {},
    "padding": {"model": lambda: Lookup(padding_idx=0)},
    "by frequency": {"model": lambda: Lookup(scale_grad_by_freq=True)},
    "twice": {"loss": lambda module, rows: plain(module, rows) + module(rows["ids"][:, :2].int())},
    "by keyword": {"loss": lambda module, rows: module.table(input=rows["ids"]).square().mean()},
    "tied at one step": {
        "loss": lambda module, rows: (
            plain(module, rows) + (module.table.weight.square().mean() if rows.step == 2 else 0)
        )
    },
    "unused at one step": {
        "loss": lambda module, rows: module.head.bias.sum() if rows.step == 2 else plain(module, rows)
    },
    "own gradient": {"loss": penalty},
    "hook": {"model": hooked},
    "late hook": {"loss": hooked_late},
    "own forward": {"model": remapped},
    "recomputed": {"loss": lambda module, rows: checkpoint(module, rows["ids"], use_reentrant=False)},
    "micro-batches": {"micro_batch_size": 3},
}


def agent_of(parts, by_rows):
    """Without `by_rows`, autograd computes the gradients of the tables."""
    with nullcontext() if by_rows else mock.patch.object(Embeddings, "of", return_value=None):
        return Agent({"model": Lookup, "loss": plain} | parts, COLUMNS)


def gradients(parts, by_rows, clips):
    """Returns each step's gradient, its norm and its unused parameters."""
    agent, found = agent_of(parts, by_rows), []
    service = agent.service
    service.gradients.announce(0, np.arange(STEPS * SIZE, dtype=np.int32).tobytes(), list(range(STEPS)), True)
    for step in range(STEPS):
        service.gradients.gradient(step, POSITION, BUFFERS, GRADIENT)
        if clips:
            service.vectors.scale(GRADIENT, 0.5)
        flat = service.vectors.flat(GRADIENT)
        values = torch.cat([part.ravel() for part in flat.parts or [flat.values]])
        found.append((values, math.sqrt(service.vectors.dot(GRADIENT, GRADIENT)), flat.unused))
    return found, bool(flat.tables)


@pytest.mark.parametrize("use", USES)
@pytest.mark.parametrize("clips", [False, True])
def test_gradients_and_norms_are_those_of_autograd(use, clips):
    (found, is_by_rows), (expected, _) = gradients(USES[use], True, clips), gradients(USES[use], False, clips)

    assert is_by_rows == (
        DEVICE == "cpu"
        and use not in ("by frequency", "by keyword", "hook", "late hook", "own forward", "micro-batches")
    )
    for (values, norm, unused), (other_values, other_norm, other_unused) in zip(found, expected, strict=True):
        torch.testing.assert_close(values, other_values, rtol=1e-5, atol=1e-8)
        assert (norm, unused) == (pytest.approx(other_norm, rel=1e-5), other_unused)


@pytest.mark.parametrize(
    ("kind", "options"),
    [
        (torch.optim.SGD, {"momentum": 0.9, "nesterov": True, "foreach": True}),  # overwrites its gradients
        (torch.optim.SGD, {"momentum": 0.9, "nesterov": True, "weight_decay": 0.1, "fused": True}),
        (torch.optim.Adam, {"weight_decay": 0.1, "maximize": True, "fused": True}),
    ],
)
def test_an_optimiser_leaves_nothing_in_the_next_gradient(kind, options):
    def optimizer(module):
        return kind(module.parameters(), 0.01, **options)

    agents = [agent_of({"optimizer": optimizer}, by_rows) for by_rows in (True, False)]
    for agent in agents:
        agent.train(1)

    torch.testing.assert_close(*(agent.service.vectors.values(POSITION) for agent in agents), rtol=1e-6, atol=1e-7)


def test_a_prefetched_gradient_keeps_its_values_and_its_norm():
    service, copy = Agent({"model": Lookup, "loss": plain}, COLUMNS).service, GRADIENT + 1
    service.gradients.announce(0, np.arange(2 * SIZE, dtype=np.int32).tobytes(), [0, 1], True)
    service.gradients.gradient(0, POSITION, BUFFERS, GRADIENT)
    service.vectors.zeros(copy, len(service.vectors.values(POSITION)))
    service.vectors.assign(copy, GRADIENT)
    squares = service.vectors.dot(GRADIENT, GRADIENT)

    service.gradients.gradient(1, POSITION, BUFFERS, GRADIENT)

    assert service.vectors.dot(copy, copy) == squares != service.vectors.dot(GRADIENT, GRADIENT)
    assert service.vectors.values(copy).double().square().sum().item() == pytest.approx(squares, rel=1e-5)

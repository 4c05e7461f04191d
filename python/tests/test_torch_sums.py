"""The sums that a device keeps until the end of a round say what those of a CPU do."""

import math

import numpy as np
import pytest
import torch
from one_agent import BUFFERS, GRADIENT, POSITION, Agent
from torch import nn
from torch.nn import functional

from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.sums import DeviceSums

STEPS, SIZE = 6, 8
COLUMNS = {"x": [[row / 48, 1.0] for row in range(48)], "label": [-100 if row // SIZE == 2 else 1 for row in range(48)]}


def one_round(on_device, spoil=lambda module: 0, loss=None, rate_of_step_3=0.1):
    """Returns the totals, and the parameters whose gradient is not finite afterwards. Step 2 has no labels."""

    def spoiled(module, rows):
        return functional.cross_entropy(module(rows["x"]), rows["label"]) + (spoil(module) if rows.step == 4 else 0)

    agent = Agent({"model": lambda: nn.Linear(2, 2), "loss": loss or spoiled}, COLUMNS)
    service = agent.service
    service.rounds.begin_sums()
    if on_device:
        service.rounds.sums = DeviceSums(service.vectors, agent.network, service.building.tables["training"])
    service.gradients.announce(0, np.arange(STEPS * SIZE, dtype=np.int32).tobytes(), list(range(STEPS)), True)
    for step in range(STEPS):
        service.gradients.gradient(step, POSITION, BUFFERS, GRADIENT)
        service.rounds.add_and_clip(0, GRADIENT, 0.5)
        service.updates.step(POSITION, GRADIENT, rate_of_step_3 if step == 3 else 0.1)
    totals, views = service.rounds.end_sums(), agent.network.views(service.vectors.flat(GRADIENT))
    return totals, [name for name, view in zip(("weight", "bias"), views, strict=True) if not view.isfinite().all()]


@pytest.mark.parametrize(
    ("spoil", "finite_steps", "named"),
    [
        (lambda module: 0, STEPS, []),
        (lambda module: math.nan, 4, []),
        (lambda module: module.bias.sum() * math.nan, 4, ["bias"]),
        (lambda module: (module.weight - module.weight.detach()).sqrt().sum(), 4, ["weight"]),
    ],
)
def test_a_device_reports_the_same_totals_step_and_parameters(spoil, finite_steps, named):
    (found, found_names), (expected, expected_names) = one_round(True, spoil), one_round(False, spoil)

    assert found == pytest.approx(expected, nan_ok=True, rel=1e-5)
    assert (found["finiteSteps"], found["hasDiverged"]) == (finite_steps, finite_steps < STEPS)
    assert found_names == expected_names == named


def test_a_minibatch_without_labels_is_not_blamed_for_a_later_divergence():
    def loss(module, rows):
        return functional.cross_entropy(module(rows["x"]), rows["label"]) + 0 * module.bias.abs().sum().exp()

    totals, _ = one_round(True, loss=loss, rate_of_step_3=1e4)

    assert totals["hasDiverged"]
    assert totals["finiteSteps"] == 4


def test_a_write_to_a_parameter_is_rejected_at_the_end_of_its_round():
    with pytest.raises(RejectedError, match="bias: changed by the forward pass") as caught:
        one_round(True, lambda module: torch.sum(module.bias.data.mul_(2)))

    assert any(frame.name == "end_sums" for frame in caught.traceback)

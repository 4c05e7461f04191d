"""The default of many agents, how many a fit takes, and how many it can use."""

import json
import re
from functools import partial

import pytest
import torch
from test_torch_coupling import DIGITS, adam, cross_entropy, fit, perceptron
from torch.optim import LBFGS, SGD, Adam, NAdam, RMSprop

from quorumsgd.torch.momentum import momentum_gain, without_momentum

RECIPE = {"model": perceptron, "loss": cross_entropy, "optimizer": adam}


def stepped(make, is_without):
    parameter = torch.tensor([1.0, -2.0], requires_grad=True)
    optimizer = make([parameter], 0.1)
    settings = dict(optimizer.param_groups[0])
    for gradient in torch.randn(5, 2, generator=torch.manual_seed(0)):
        parameter.grad = gradient
        if is_without:
            with without_momentum(optimizer):
                optimizer.step()
        else:
            optimizer.step()
    assert optimizer.param_groups[0] == settings
    return parameter.tolist()


@pytest.mark.parametrize(
    ("own", "plain", "gain"),
    [
        (Adam, partial(Adam, betas=(0.0, 0.999)), 1),
        (NAdam, partial(NAdam, betas=(0.0, 0.999)), 1),
        (partial(SGD, momentum=0.75, nesterov=True), SGD, 4),
        (partial(SGD, momentum=0.5, dampening=0.5), SGD, 1),
        (partial(RMSprop, momentum=0.5), RMSprop, 2),
    ],
)
def test_an_optimiser_steps_as_if_it_had_no_momentum(own, plain, gain):
    assert stepped(own, True) == stepped(plain, False) != stepped(own, False)
    assert momentum_gain(own([torch.zeros(1)], 0.1)) == gain


def test_the_momentum_of_another_optimiser_is_unknown():
    assert momentum_gain(LBFGS([torch.zeros(1)])) is None


def test_the_largest_factor_on_a_rate_follows_the_momentum_at_the_peak_of_a_cycle(spark):
    parts = {
        "optimizer": lambda module: SGD(module.parameters(), momentum=0.5),
        "scheduler": lambda optimizer, steps: torch.optim.lr_scheduler.OneCycleLR(optimizer, 0.003, steps),
    }

    model, _ = fit(spark, DIGITS, **RECIPE | parts, agents=2, algorithm="spectral", epochs=4)

    # The cycle begins with a momentum of 0.95, and has 0.85 at its peak.
    assert model.history.rate_factor.max() == pytest.approx(1 / (1 - 0.85), rel=0.01)


def test_the_filter_runs_ahead_of_the_agents_until_the_run_settles_at_their_mean(spark):
    model, _ = fit(spark, DIGITS, **RECIPE, agents=4, epochs=2)

    ahead = model.history.center_quorum_distance
    assert ahead.iloc[-1] < 1e-4 * ahead.median()


def test_a_short_run_of_many_agents_warns_and_both_parts_of_its_advice_help(spark):
    def loss(**settings):
        model, held = fit(spark, DIGITS, **RECIPE | {"agents": 16, "epochs": 2} | settings)
        return model, cross_entropy(model.module(), held).item()

    short, first = loss()

    assert short.configuration["algorithm"] == "spectral"
    assert 0 < short.summary["useful_agents"] < 16
    (warning,) = short.warnings
    agents, epochs = map(int, re.search(r"^Too many agents.* agents = (\d+), or epochs = (\d+)", warning).groups())
    for advice in {"agents": agents}, {"epochs": epochs}:
        model, better = loss(**advice)
        assert better < 0.7 * first
        assert not any("Too many" in each for each in model.warnings)


@pytest.mark.cpu_only
def test_a_fit_chooses_its_agents_and_says_why(spark, capfd):
    model, _ = fit(spark, DIGITS, **RECIPE, epochs=9, progress=True)

    assert model.summary["agents"] == 2
    assert "Agents: 2, for 2 task slots" in "".join(capfd.readouterr())
    assert "agents" in [choice["key"] for choice in json.loads(model.run_file("manifest.json"))["choices"]]

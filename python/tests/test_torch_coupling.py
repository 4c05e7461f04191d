"""The default coupling beside a plain loop with the whole batch, on models that a fixed one ruins."""

import math

import pandas as pd
import pytest
import torch
from sklearn.datasets import load_digits
from torch import nn
from torch.nn import functional
from torch.optim.lr_scheduler import OneCycleLR

from quorumsgd import QuorumTorch

PIXELS, CLASSES = load_digits(return_X_y=True)
DIGITS = {"x": torch.tensor(PIXELS / 16).float(), "y": torch.tensor(CLASSES)}
UNSTEERED = {"algorithm": "local-sgd", "coupling_period_rule": "fixed"}


def fit(spark, rows, **settings):
    """Trains on all rows but every tenth, and returns the model and those rows."""
    held = torch.arange(len(rows["x"])) % 10 == 0
    columns = {name: values.tolist() for name, values in (rows | {"held": held}).items()}
    types = {
        "x": "array<float>" if rows["x"].ndim > 1 else "long",
        "y": "float" if rows["y"].is_floating_point() else "long",
    }
    table = spark.createDataFrame(pd.DataFrame(columns), f"x {types['x']}, y {types['y']}, held boolean")
    model = QuorumTorch(**{"batch_size": 32, "progress": False, **settings}, validation_indicator_col="held").fit(table)
    return model, {name: values[held] for name, values in rows.items()}


def perceptron(inputs=64, outputs=10):
    return nn.Sequential(nn.Linear(inputs, 64), nn.ReLU(), nn.Linear(64, 64), nn.ReLU(), nn.Linear(64, outputs))


def cross_entropy(model, rows):
    return functional.cross_entropy(model(rows["x"]), rows["y"])


def adam(model):
    return torch.optim.Adam(model.parameters(), 0.01)


def error(model, rows):
    return float((model.module().eval()(rows["x"]).argmax(1) != rows["y"]).float().mean())


class MasterWeights(torch.optim.Adam):
    @torch.no_grad()
    def step(self):
        parameters = self.param_groups[0]["params"]
        for parameter in parameters:
            parameter.copy_(self.state[parameter].get("master", parameter))
        super().step()
        for parameter in parameters:
            self.state[parameter]["master"] = parameter.clone()


class HiddenWeights(torch.optim.SGD):
    @torch.no_grad()
    def step(self):
        parameters = self.param_groups[0]["params"]
        for parameter, own in zip(parameters, getattr(self, "own", parameters), strict=True):
            parameter.copy_(own)
        super().step()
        self.own = [parameter.clone() for parameter in parameters]


@pytest.mark.parametrize("algorithm", [None, "qsgd", pytest.param("diloco", marks=pytest.mark.long)])
def test_master_weights_follow_the_exchanges_and_a_scheduler_of_the_asked_steps_fits(spark, algorithm):
    steps = math.ceil(3 * 1617 / 64)
    settings = {"model": perceptron, "loss": cross_entropy, "agents": 2, "epochs": 3, "algorithm": algorithm}
    settings["scheduler"] = lambda optimizer: OneCycleLR(optimizer, 0.01, total_steps=steps)
    plain, _ = fit(spark, DIGITS, optimizer=adam, **settings)
    master, _ = fit(spark, DIGITS, optimizer=lambda model: MasterWeights(model.parameters(), 0.01), **settings)

    assert plain.history.local_steps.sum() == steps
    assert all(map(torch.equal, plain.module().parameters(), master.module().parameters()))
    assert not master.warnings
    assert algorithm != "qsgd" or plain.history.rate_factor.max() == pytest.approx(math.sqrt(2))


def test_a_fit_without_an_optimiser_is_the_fit_with_pytorchs_adamw(spark):
    settings = {"model": perceptron, "loss": cross_entropy, "agents": 2, "epochs": 1}
    default, _ = fit(spark, DIGITS, **settings)
    stated, _ = fit(spark, DIGITS, optimizer=lambda model: torch.optim.AdamW(model.parameters()), **settings)

    assert default.summary["quorum_sha256"] == stated.summary["quorum_sha256"]
    assert default.configuration["optimiser"] == stated.configuration["optimiser"]


def test_prefetching_changes_no_clipped_gradient(spark):
    settings = {"model": perceptron, "loss": cross_entropy, "agents": 2, "epochs": 1, "gradient_clip_norm": 0.01}
    settings |= {"coupling_gain": 100, "coupling_period": 3}
    early, late = (fit(spark, DIGITS, **settings, gradient_prefetch=each)[0] for each in (True, False))

    assert early.summary["quorum_sha256"] == late.summary["quorum_sha256"]
    assert early.history.gradient_norm.tolist() == late.history.gradient_norm.tolist()


@pytest.mark.long
@pytest.mark.parametrize(
    ("stated", "name"),
    [
        ({"optimiser_weight_decay": 0.1}, "adamw"),
        ({"algorithm": "diloco"}, "adamw"),
        ({"algorithm": "downpour"}, "nesterov"),
        ({"optimiser_name": "python"}, "python"),
    ],
)
def test_quorums_optimiser_stays_where_a_stated_key_needs_it(spark, stated, name):
    fitted, _ = fit(spark, DIGITS, model=perceptron, loss=cross_entropy, agents=2, epochs=0.2, **stated)

    assert fitted.configuration["optimiser"]["name"] == name
    assert not any("is not used" in each for each in fitted.warnings)


@pytest.mark.long
def test_an_optimiser_that_undoes_the_exchanges_is_named(spark):
    settings = {"model": perceptron, "loss": cross_entropy, "agents": 2, "epochs": 0.2}
    hidden, _ = fit(spark, DIGITS, optimizer=lambda model: HiddenWeights(model.parameters(), 0.1), **settings)
    stated, _ = fit(spark, DIGITS, optimizer=lambda model: MasterWeights(model.parameters()), **UNSTEERED, **settings)

    assert any("HiddenWeights steps its own copy" in warning for warning in hidden.warnings)
    assert any("MasterWeights steps its own copy" in warning for warning in stated.warnings)


@pytest.mark.long
def test_sgd_gets_no_outer_momentum_even_if_it_clips_or_averages(spark):
    def optimizer(module):
        def clip(*_):
            nn.utils.clip_grad_norm_(module.parameters(), 1)

        made = torch.optim.ASGD(module.parameters())
        made.register_step_pre_hook(clip)
        return made

    settings = {"model": perceptron, "loss": cross_entropy, "optimizer": optimizer, "agents": 2, "epochs": 0.2}

    assert fit(spark, DIGITS, algorithm="diloco", **settings)[0].configuration["outer"]["momentum"] == 0
    assert not any("own copy" in each for each in fit(spark, DIGITS, **UNSTEERED, **settings)[0].warnings)


@pytest.mark.long
def test_bounds_and_buffers_hold_at_every_step(spark):
    def model():
        made = nn.Linear(64, 1)
        made.bounded = nn.Parameter(torch.full((), 2.0))
        made.register_buffer("seen", torch.zeros(2))
        return made

    def loss(module, rows):
        if module.training:
            # The trial's three steps perturb the parameters.
            assert rows.step < 3 or module.bounded >= 0.5, "the momentum has left the bounds"
            module.seen += torch.stack([torch.ones(()), rows["x"].mean()])
        return module(rows["x"]).square().mean() + module.bounded

    def optimizer(module):
        def clamp(*_):
            module.bounded.data.clamp_(min=0.5)

        made = adam(module)
        made.register_step_post_hook(clamp)
        return made

    trained, _ = fit(
        spark, DIGITS, model=model, loss=loss, optimizer=optimizer, agents=2, epochs=10, algorithm="diloco"
    )

    assert 0.5 <= float(trained.module().bounded) < 0.501  # The moving average keeps a trace of the start.
    assert trained.module().seen[0] == math.ceil(10 * 1617 / 64)


@pytest.mark.parametrize("algorithm", [None, pytest.param("qsgd", marks=pytest.mark.long)])
def test_an_optimiser_that_decays_its_own_rate_gets_the_factor_once(spark, algorithm):
    def optimizer(module):
        def decay(*_):
            assert 0.002 < made.param_groups[0]["lr"] < 0.015
            made.param_groups[0]["lr"] *= 0.999

        made = adam(module)
        made.register_step_post_hook(decay)
        return made

    settings = {"model": perceptron, "loss": cross_entropy, "optimizer": optimizer, "algorithm": algorithm}

    trained, _ = fit(spark, DIGITS, **settings, agents=2, epochs=3)

    assert trained.history.rate_factor.max() > 1.4 if algorithm else trained.history.rate_factor.min() <= 0.5


def test_an_optimiser_without_a_rate_gets_no_factor(spark):
    class Fixed(torch.optim.Optimizer):
        @torch.no_grad()
        def step(self):
            for parameter in self.param_groups[0]["params"]:
                parameter -= 0.1 * parameter.grad

    settings = {"model": perceptron, "loss": cross_entropy, "optimizer": lambda module: Fixed(module.parameters(), {})}

    trained, _ = fit(spark, DIGITS, **settings, algorithm="easgd", agents=2, epochs=5)

    assert set(trained.history.rate_factor.dropna()) == {1}


@pytest.mark.long
def test_an_autoencoder_does_not_collapse(spark):
    def loss(module, rows):
        return functional.mse_loss(module(rows["x"]), rows["x"])

    def model():
        return nn.Sequential(perceptron(64, 8), perceptron(8, 64))

    trained, held = fit(spark, DIGITS, model=model, loss=loss, optimizer=adam, agents=4, epochs=40)

    assert loss(trained.module(), held) < 0.028  # A plain loop reaches 0.02, and a constant 0.073.


@pytest.mark.long
@pytest.mark.parametrize("algorithm", [None, "qsgd"])
def test_a_one_cycle_recipe_learns(spark, algorithm):
    trained, held = fit(
        spark,
        DIGITS,
        model=perceptron,
        loss=cross_entropy,
        optimizer=lambda model: torch.optim.SGD(model.parameters(), 0.1, momentum=0.9, weight_decay=5e-4),
        scheduler=lambda optimizer, steps: OneCycleLR(optimizer, 0.5, total_steps=steps),
        agents=4,
        epochs=30,
        algorithm=algorithm,
    )

    assert error(trained, held) < 0.06


@pytest.mark.long
def test_eight_agents_learn_ids_of_seven_rows(spark):
    ids = torch.arange(5001).repeat(7)
    rows = {"x": ids, "y": torch.randint(10, (5001,), generator=torch.Generator().manual_seed(0))[ids]}

    def model():
        return nn.Sequential(nn.Embedding(5001, 16), nn.Linear(16, 10))

    trained, held = fit(spark, rows, model=model, loss=cross_entropy, optimizer=adam, agents=8, epochs=5, batch_size=64)

    assert error(trained, held) < 0.08


@pytest.mark.long
def test_a_codebook_whose_codes_are_drawn_anew_is_delivered(spark):
    random = torch.Generator().manual_seed(0)
    centres = torch.randn(12, 4, generator=random)
    rows = {"x": centres[torch.randint(12, (4000,), generator=random)], "y": torch.zeros(4000)}

    def model():
        made = nn.Linear(1, 1)
        made.register_buffer("codes", torch.zeros(24, 4))
        return made

    def loss(module, rows):
        distances = torch.cdist(rows["x"], module.codes).amin(1)
        if module.training and distances.max() > 0.1:
            module.codes[torch.randint(24, ())] = rows["x"][distances.argmax()]
        return distances.mean() + module.bias.square().sum()

    trained, held = fit(spark, rows, model=model, loss=loss, optimizer=adam, agents=4, epochs=4)

    # Agents put a centre into different rows, so their mean would hold none.
    assert torch.cdist(held["x"], trained.module().codes).amin(1).max() < 0.01


@pytest.mark.long
def test_a_model_that_another_metric_selects_is_no_fault_of_the_coupling(spark):
    def loss(module, rows):
        value = cross_entropy(module, rows)
        return {"loss": value, "doubt": value.detach()}

    trained, _ = fit(spark, DIGITS, model=perceptron, loss=loss, optimizer=adam, agents=2, epochs=5, maximize="doubt")

    assert trained.summary["delivered"]["round"] < trained.summary["rounds"] / 2
    assert not any("worse than the agents" in warning for warning in trained.warnings)

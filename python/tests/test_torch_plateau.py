"""ReduceLROnPlateau as a model's own scheduler, which the driver steps."""

import io

import pandas as pd
import pytest
import torch
from torch import nn
from torch.optim.lr_scheduler import ReduceLROnPlateau
from torch_models import digits

from quorumsgd import InvalidInputError, QuorumTorch, TrainingError
from quorumsgd.torch import plateau
from quorumsgd.torch.rejection import RejectedError

RATE = 0.5
# An epoch has 4 steps.
SETTINGS = {
    "agents": 2,
    "batch_size": 16,
    "epochs": 30,
    "validation_indicator_col": "held",
    "checkpoint_every_rounds": 7,
}


@pytest.fixture(scope="module")
def rows(spark):
    return spark.sql("select float(sin(id)) x, float(sin(id) + cos(id * id)) y, id >= 128 held from range(160)").cache()


def parts(attributes=(), disturbances=None, **options):
    def loss(model, rows):
        if disturbances:
            digits._disturb(disturbances, rows.step)
        error = model(rows["x"][:, None])[:, 0] - rows["y"]
        return {"loss": error.square().mean(), "closeness": (-error.abs()).exp().mean()}

    def scheduler(optimizer):
        made = ReduceLROnPlateau(optimizer, **options)
        vars(made).update(attributes)
        return made

    return {
        "model": lambda: nn.Linear(1, 1),
        "loss": loss,
        "optimizer": lambda model: torch.optim.SGD(model.parameters(), RATE),
        "scheduler": scheduler,
    }


def table(fitted, name):
    return pd.read_csv(io.BytesIO(fitted.run_file(name)), float_precision="round_trip").set_index("round")


def assert_rates_of_pytorch(fitted, values, options):
    """Steps the real scheduler with the values, which are indexed by their rounds."""
    optimizer = parts()["optimizer"](nn.Linear(1, 1))
    scheduler, expected = ReduceLROnPlateau(optimizer, **options), []
    rounds = table(fitted, "rounds.csv")
    for number in rounds.index:
        expected.append(optimizer.param_groups[0]["lr"])
        if number in values:
            scheduler.step(values[number])
    assert len(set(expected)) > 3
    assert list(rounds.learning_rate / rounds.rate_factor.fillna(1)) == pytest.approx(expected, rel=1e-6)


def test_the_rates_are_those_of_pytorch_also_when_sharded_resumed_and_rarely_evaluated(rows, tmp_path):
    options = {"factor": 0.5, "patience": 1, "cooldown": 2, "threshold": 0.01, "min_lr": 0.02}
    whole = QuorumTorch(**parts(**options), **SETTINGS).fit(rows)
    losses = table(whole, "rounds.csv").validation_loss.dropna()
    assert len(losses) == 30
    assert_rates_of_pytorch(whole, losses, options)

    def night(**changes):
        settings = SETTINGS | {"placement": "sharded", "evaluation_every_epochs": 7, "output_dir": tmp_path / "runs"}
        return QuorumTorch(**parts(disturbances=tmp_path, **options | changes), **settings, resume="night").fit(rows)

    (tmp_path / "raise-62").touch()
    with pytest.raises(TrainingError, match="a mistake at step 62"):
        night()
    digits.repair(tmp_path)
    with pytest.raises(InvalidInputError, match=r"^Invalid SHA-256 of the model's ReduceLROnPlateau: "):
        night(patience=2)
    assert night().summary["quorum_sha256"] == whole.summary["quorum_sha256"]


def test_it_follows_a_named_metric_at_its_frequency(rows):
    options = {"mode": "max", "patience": 0, "threshold_mode": "abs", "threshold": 0.002, "eps": 1e-3, "factor": 0.3}
    attributes = {"quorum_monitor": "closeness", "quorum_frequency": 2}

    fitted = QuorumTorch(**parts(attributes, **options), **SETTINGS, algorithm="local-sgd", coupling_period=4).fit(rows)

    metrics = table(fitted, "metrics.csv")
    assert_rates_of_pytorch(fitted, metrics[metrics.name == "validation_closeness"].value[1::2], options)


def test_what_cannot_work_is_refused(rows):
    def refused(attributes, **settings):
        with pytest.raises(InvalidInputError) as failure:
            QuorumTorch(**parts(attributes), agents=2, **settings).fit(rows)
        return str(failure.value).replace("the model's ReduceLROnPlateau", "it").splitlines()

    assert refused({"quorum_monitor": "f1"}, data_validation_fraction=0) == [
        "Invalid value that it monitors: f1 (expected one of loss, closeness)",
        "Invalid data.validation-fraction: 0.0 (expected more, because it needs validation rows)",
    ]
    assert refused({}, algorithm="downpour", clock="virtual") == [
        "Invalid optimiser.name: python (expected sgd, heavy-ball or nesterov with clock = virtual)"
    ]
    assert refused({"mode": "max"}, learning_rate_schedule="plateau") == [
        "Invalid mode of it: max (expected min, because it monitors the validation loss;"
        " its attribute quorum_monitor names another value)",
        "Invalid learning-rate.schedule: plateau (expected another one beside it)",
    ]
    assert refused({}, maximize="closeness", selection_refit=True) == [
        "Invalid mode of it: min (expected max, because it monitors the validation closeness;"
        " its attribute quorum_monitor names another value)",
        "Invalid selection.refit: true (expected false, because it needs validation rows)",
    ]


def test_a_rule_that_one_factor_cannot_follow_is_refused():
    class Own(ReduceLROnPlateau):
        def step(self, metrics): ...

    weight, bias = nn.Linear(1, 1).parameters()
    optimizer, rates = torch.optim.SGD([{"params": weight}, {"params": bias, "lr": 0.01}], 0.1), [0.1, 0.01]

    assert plateau.describe(ReduceLROnPlateau(optimizer, min_lr=[1e-3, 1e-4]), rates)["rule"]["minRate"] == 1e-3
    with pytest.raises(RejectedError, match=r"min_lr: \[0.001, 0.001\] \(expected .*, such as \[0.001, 0.0001\]\)"):
        plateau.describe(ReduceLROnPlateau(optimizer, min_lr=1e-3), rates)
    with pytest.raises(RejectedError, match=r"scheduler: Own \(expected ReduceLROnPlateau with PyTorch's own rule\)"):
        plateau.describe(Own(optimizer), rates)
    with pytest.raises(RejectedError, match=r"patience of the scheduler: -1 \(expected a whole number >= 0"):
        plateau.describe(ReduceLROnPlateau(optimizer, patience=-1), rates)

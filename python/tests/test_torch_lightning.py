"""LightningModules beside Lightning's real Trainer, without Spark."""

import dataclasses
import pickle
import re
import sys
from typing import NamedTuple

import lightning
import pytest
import torch
import torchmetrics
from one_agent import Agent
from pyspark import cloudpickle
from torch import nn
from torch.nn import functional
from torch.optim import lr_scheduler

from quorumsgd.torch import from_lightning, pickling
from quorumsgd.torch.rejection import RejectedError

X = torch.randn(48, 6, generator=torch.Generator().manual_seed(0))
Y = X[:, :3].argmax(1)
COLUMNS = {"x": X.tolist(), "label": Y.tolist()}
EPOCHS = 4


@pytest.fixture(autouse=True)
def by_value():
    cloudpickle.register_pickle_by_value(sys.modules[__name__])
    yield
    cloudpickle.unregister_pickle_by_value(sys.modules[__name__])


def pairs(rows):
    return rows["x"], rows.get("label")


class Plain(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        torch.manual_seed(0)
        self.layers = nn.Sequential(nn.Linear(6, 8), nn.Tanh(), nn.Linear(8, 3))

    def forward(self, x):
        return self.layers(x)

    def training_step(self, batch, batch_idx):
        return functional.cross_entropy(self(batch[0]), batch[1])

    def configure_optimizers(self):
        return torch.optim.Adam(self.parameters(), 0.02)


class Timed(Plain):
    def setup(self, stage):
        torch.manual_seed(1)
        self.layers[2] = nn.Linear(8, 3, bias=stage != "fit")

    def on_after_batch_transfer(self, batch, dataloader_idx):
        return batch[0] * (2 if self.trainer.training else 1), batch[1]

    def training_step(self, batch, batch_idx):
        if batch_idx == 2:
            return None
        smoothing = 0.5 * self.current_epoch / self.trainer.max_epochs + 0.01 * self.global_step * (batch_idx == 0)
        return {"loss": functional.cross_entropy(self(batch[0]), batch[1], label_smoothing=smoothing)}

    def validation_step(self, batch, batch_idx):
        self.log("val_epoch", float(self.current_epoch))

    def configure_optimizers(self):
        optimizer = super().configure_optimizers()
        return [optimizer], {"scheduler": lr_scheduler.ExponentialLR(optimizer, 0.5), "frequency": 2}


class Cycled(Plain):
    def __init__(self):
        super().__init__()
        self.backbone = nn.Sequential(nn.Linear(6, 6), nn.BatchNorm1d(6)).eval()
        self.backbone.extend([nn.Tanh(), nn.BatchNorm1d(6)])  # new parts, which train

    def forward(self, x):
        return self.layers(self.backbone(x))

    def validation_step(self, batch, batch_idx):
        self.log("val_acc", accuracy := (self(batch[0]).argmax(1) == batch[1]).float().mean())
        return accuracy

    def configure_optimizers(self):
        optimizer = super().configure_optimizers()
        cycle = lr_scheduler.OneCycleLR(optimizer, 0.05, epochs=self.trainer.max_epochs, steps_per_epoch=6)
        return [optimizer], [{"scheduler": cycle, "interval": "step"}]


class Measured(Plain):
    def __init__(self):
        super().__init__()
        self.auc, self.seen = torchmetrics.AUROC("multiclass", num_classes=3), torchmetrics.SumMetric()
        kinds = {"f1": torchmetrics.F1Score, "recall": torchmetrics.Recall}
        macro = {name: kind("multiclass", num_classes=3, average="macro") for name, kind in kinds.items()}
        self.collection = torchmetrics.MetricCollection(macro, prefix="val_")

    def training_step(self, batch, batch_idx):
        self.log("train_auc", 0.0)
        return super().training_step(batch, batch_idx)

    def validation_step(self, batch, batch_idx):
        scores = self(batch[0])
        for metric in (self.auc, self.collection):
            metric.update(scores, batch[1])
        self.seen(len(scores))
        self.log_dict({"val_auc": self.auc, "hp_metric": self.auc, "seen": self.seen})
        self.log_dict(self.collection)
        self.log("val_loss", functional.cross_entropy(scores, batch[1], label_smoothing=0.3).item())
        self.log("val_largest", scores.max(), reduce_fx="max")
        self.log("val_indices", float(batch_idx), reduce_fx=torch.sum)


class Collecting(Plain):
    def __init__(self):
        super().__init__()
        self.outputs, self.best, self.counts = [], 0.0, torch.zeros(3)
        self.accuracy = torchmetrics.Accuracy("multiclass", num_classes=3)

    def on_validation_epoch_start(self):
        self.labels = []

    def validation_step(self, batch, batch_idx):
        self.outputs.append(self(batch[0]))
        self.labels.append(batch[1])
        self.counts.add_(batch[1].bincount(minlength=3).cpu())
        self.accuracy.update(self.outputs[-1], batch[1])

    def on_validation_epoch_end(self):
        scores, labels = self.all_gather(torch.cat(self.outputs)), torch.cat(self.labels)
        self.log_dict({"val_loss": functional.cross_entropy(scores, labels), "val_rows": float(len(scores))})
        self.log("val_acc", self.accuracy.compute())
        self.best = max(self.best, float(self.accuracy.compute()))
        self.accuracy.reset()
        self.outputs.clear()
        self.log("val_commonest", self.counts.max())
        self.counts.zero_()


def by_trainer(kind):
    loader = torch.utils.data.DataLoader(torch.utils.data.TensorDataset(X, Y), 8)
    quiet = {
        "logger": False,
        "enable_checkpointing": False,
        "enable_progress_bar": False,
        "enable_model_summary": False,
    }
    trainer, module = lightning.Trainer(max_epochs=EPOCHS, accelerator="cpu", **quiet), kind()
    trainer.fit(module, loader, loader)
    return module, {name.removeprefix("val_"): float(value) for name, value in trainer.callback_metrics.items()}


@pytest.mark.parametrize("kind", [Plain, Timed, Cycled, Measured, Collecting])
def test_one_agent_ends_with_the_parameters_and_the_metrics_of_trainer(kind):
    agent = Agent(from_lightning(kind, pairs), COLUMNS)

    agent.train(EPOCHS)

    module, logged = by_trainer(kind)
    # The rate passes through float32, which Adam's 24 steps magnify to about 1e-7.
    torch.testing.assert_close(agent.module.state_dict(), module.state_dict(), atol=1e-5, rtol=0)
    found = agent.validate()
    logged.pop("train_auc", None)
    assert {name: found[name] for name in logged} == pytest.approx(logged, abs=1e-5)
    assert agent.validate() == found
    assert logged.keys() - {"loss"} <= set(agent.findings["metricNames"])


def test_a_returned_accuracy_is_no_loss_and_a_part_in_evaluation_mode_is_named():
    agent = Agent(from_lightning(Cycled, pairs), COLUMNS)

    found = agent.validate()

    assert found["loss"] == pytest.approx(functional.cross_entropy(agent.module(X), Y).item())
    assert [each.split(",")[0] for each in agent.findings["warnings"]] == ["backbone stays in evaluation mode"]


class Named(NamedTuple):
    x: torch.Tensor
    y: torch.Tensor


@dataclasses.dataclass
class Fields:
    x: torch.Tensor
    y: torch.Tensor


def test_a_dataclass_keeps_the_fields_that_lightning_moves_to_the_device():
    @dataclasses.dataclass
    class Local:
        x: int

    assert dataclasses.asdict(pickle.loads(pickling.dumps(Local(1)))) == {"x": 1}


@pytest.mark.parametrize(
    ("make", "unpack", "predicts"),
    [
        (Named, tuple, True),
        (lambda x, y: {"y": y, "x": x}, lambda batch: (batch["x"], batch["y"]), True),
        (lambda x, y: {"inputs": x, "targets": y}, lambda batch: list(batch.values()), False),
        (Fields, lambda batch: (batch.x, batch.y), False),
    ],
)
def test_any_form_of_batch_trains_and_a_forward_that_cannot_be_guessed_is_named(make, unpack, predicts):
    class Model(Plain):
        def training_step(self, batch):
            return super().training_step(unpack(batch), 0)

    agent = Agent(from_lightning(Model, lambda rows: make(*pairs(rows))), COLUMNS)

    losses = agent.train(EPOCHS)

    assert losses[-1] < losses[5] / 2
    assert agent.findings["predicts"] == predicts
    assert [each[:26] for each in agent.findings["warnings"]] == ["The model has no transform"] * (not predicts)


def plateau(**entries):
    def configure_optimizers(self):
        optimizer = torch.optim.SGD(self.parameters())
        return [optimizer], [{"scheduler": lr_scheduler.ReduceLROnPlateau(optimizer)} | entries]

    return {"configure_optimizers": configure_optimizers}


@pytest.mark.parametrize(
    ("kind", "name", "monitor"),
    [(Measured, "val_loss", "loss"), (Collecting, "val_loss", "logged_loss"), (Cycled, "val_acc", "acc")],
)
def test_a_plateau_monitors_what_validation_logs(kind, name, monitor):
    agent = Agent(from_lightning(type("Other", (kind,), plateau(monitor=name, frequency=2)), pairs), COLUMNS)

    described = agent.service.updates.plateau()

    assert (described["monitor"], described["everyEpochs"]) == (monitor, 2)
    assert monitor in agent.validate()


def at_the_end(hook):
    return {"validation_step": lambda self, batch: None, "on_validation_epoch_end": hook}


@pytest.mark.parametrize(
    ("members", "message"),
    [
        ({"automatic_optimization": False}, "LightningModule: manual optimization"),
        ({"on_train_epoch_end": print}, "it has on_train_epoch_end (expected no hooks, or skip=['on_train_epoch_end']"),
        ({"configure_optimizers": lambda self: [torch.optim.SGD(self.parameters())] * 2}, "2 optimizers and 0 sched"),
        ({"training_step": lambda self, *_: self.trainer.datamodule}, "it reads trainer.datamodule"),
        (plateau(monitor="train_loss"), "monitor of ReduceLROnPlateau: train_loss (expected a name that validation"),
        (plateau(monitor="val_loss", interval="step"), "interval of ReduceLROnPlateau: step (expected epoch)"),
        (at_the_end(lambda self: setattr(self.trainer, "should_stop", True)), "it sets trainer.should_stop"),
        (at_the_end(lambda self: self.layers[0].requires_grad_(False)), "validation changes layers.0.weight"),
        (
            at_the_end(lambda self: setattr(self.layers[1], "forward", torch.relu)),
            "validation changes layers.1.forward",
        ),
        (
            {"setup": lambda self, stage: torch.load("missing.pt")},
            "(expected one that needs no data of its own, or skip=['set",
        ),
        (
            at_the_end(lambda self: setattr(self, "scale", 2))
            | {"scale": 1, "forward": lambda self, x: self.scale * self.layers(x)},
            "validation changes scale",
        ),
    ],
)
def test_what_a_trainer_would_do_and_quorum_cannot_is_named(members, message):
    with pytest.raises(RejectedError, match=re.escape(message)):
        Agent(from_lightning(type("Other", (Plain,), members), pairs), COLUMNS)


def test_a_compiled_module_with_short_signatures_keeps_the_metrics_of_its_training_step():
    class Short(Plain):
        def __init__(self):
            super().__init__()
            self.accuracy = torchmetrics.Accuracy("multiclass", num_classes=3)

        def forward(self, x, mask):
            return self.layers(x * mask)

        def training_step(self, batch):
            self.accuracy.update(scores := self(batch[0], 1), batch[1])
            self.log("train_accuracy", self.accuracy)
            return functional.cross_entropy(scores, batch[1])

    findings = Agent(from_lightning(lambda: torch.compile(Short(), backend="eager"), pairs), COLUMNS).findings

    assert findings["metricNames"] == ["accuracy_per_batch"]
    assert not findings["predicts"]

"""Stands in for the Trainer that a LightningModule expects while its methods run."""

import contextlib
import importlib
import re
from collections.abc import Iterator, Mapping
from typing import Any

import torch
from torch import Tensor

from quorumsgd.torch.rejection import RejectedError

_REDUCTIONS = {"mean": "mean", "avg": "mean", "sum": "sum", "max": "max", "min": "min"}


class Trainer:
    """Has some attributes, notes which of them are read, and refuses all others by name."""

    def __init__(self, module: Any, **known: Any) -> None:
        is_old = any(kind.__module__.startswith("pytorch_lightning") for kind in type(module).__mro__)
        logger = importlib.import_module(f"{'pytorch_lightning' if is_old else 'lightning.pytorch'}.loggers.logger")
        harmless = {
            "logger": logger.DummyLogger(),
            "loggers": [],
            "progress_bar_callback": None,
            "sanity_checking": False,
            "is_global_zero": True,
            "global_rank": 0,
            "local_rank": 0,
        }
        vars(self).update(_known=known | harmless, _offered=list(known), read=set())

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        if name not in self._known:
            expected = f"only {', '.join(self._offered)} at that point" if self._offered else "none at that point"
            raise RejectedError("LightningModule", f"it reads trainer.{name}", expected)
        self.read.add(name)
        return self._known[name]

    def __setattr__(self, name: str, value: Any) -> None:
        raise RejectedError("LightningModule", f"it sets trainer.{name}", "the keywords of QuorumTorch instead")


class Logs:
    """What has been passed to `self.log`, with Lightning's reduction over minibatches."""

    def __init__(self) -> None:
        # The weight of the next values.
        self.rows = 1
        # The torchmetrics objects, which keep their own totals.
        self.objects: dict[str, Any] = {}
        self.reductions: dict[str, str] = {}
        self.last: dict[str, Any] = {}
        self._totals: dict[str, tuple[Any, int]] = {}

    def log(self, name: str, value: Any, *_: Any, reduce_fx: Any = "mean", batch_size: Any = None, **__: Any) -> None:
        if hasattr(value, "compute"):
            self.objects[name] = value
            return
        reduction = _REDUCTIONS.get(getattr(reduce_fx, "__name__", reduce_fx))
        if reduction is None:
            raise RejectedError(f"reduce_fx of {name}", reduce_fx, "mean, sum, max or min")
        value = self.last[name] = value.detach() if isinstance(value, Tensor) else torch.tensor(float(value))
        weight = (batch_size or self.rows) if reduction == "mean" else 1
        total, before = value.double() * weight, 0
        if name in self._totals:
            earlier, before = self._totals[name]
            total = {"max": torch.maximum, "min": torch.minimum}.get(reduction, torch.add)(earlier, total)
        self.reductions[name], self._totals[name] = reduction, (total, before + weight)

    def log_dict(self, values: Mapping[str, Any], *_: Any, **options: Any) -> None:
        for name, value in values.items():
            self.log(name, value, **options)

    def values(self) -> dict[str, Any]:
        """Returns the plain values."""
        return {
            name: total / weight if self.reductions[name] == "mean" else total
            for name, (total, weight) in self._totals.items()
        }

    def computed(self) -> dict[str, Any]:
        return {name: each.compute() for name, each in self.objects.items()}


def reported(name: str) -> str:
    """Returns the name of a logged value in the run, which adds its own prefix."""
    name = re.sub(r"^(train|training|val|valid|validation)[_/]", "", name)
    return f"logged_{name}" if name in ("loss", "error") else name


@contextlib.contextmanager
def attached(module: Any, trainer: Trainer, logs: Logs) -> Iterator[None]:
    attributes = {"_trainer": trainer, "log": logs.log, "log_dict": logs.log_dict, "all_gather": _own}
    before = {name: vars(module)[name] for name in attributes.keys() & vars(module)}
    vars(module).update(attributes)
    try:
        yield
    finally:
        for name in attributes:
            del vars(module)[name]
        vars(module).update(before)


def _own(values: Any, *_: Any, **__: Any) -> Any:
    """One process sees all validation rows."""
    return values

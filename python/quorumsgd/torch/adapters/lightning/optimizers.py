"""Divides what configure_optimizers returns between the functions optimizer and scheduler."""

import re
import warnings
from collections.abc import Mapping
from typing import Any

from torch.optim.lr_scheduler import ReduceLROnPlateau

from quorumsgd.torch.adapters.lightning.trainer import Logs, Trainer, attached
from quorumsgd.torch.rejection import RejectedError


def configured(module: Any, **length: int) -> tuple[Any, dict[str, Any] | None]:
    """Returns the optimiser, and the scheduler in Lightning's dict."""
    with attached(module, Trainer(module, **length), Logs()):
        found = module.configure_optimizers()
    monitor = found.get("monitor") if isinstance(found, Mapping) else None
    if isinstance(found, list | tuple) and len(found) == 2 and isinstance(found[0], list):
        optimizers, schedulers = found[0], found[1] if isinstance(found[1], list) else [found[1]]
    else:
        entries = found if isinstance(found, list | tuple) else [found] * (found is not None)
        optimizers = [each["optimizer"] if isinstance(each, Mapping) else each for each in entries]
        schedulers = [each.get("lr_scheduler") for each in entries if isinstance(each, Mapping)]
    schedulers = [each if isinstance(each, dict) else {"scheduler": each} for each in schedulers if each]
    if len(optimizers) != 1 or len(schedulers) > 1:
        counts = f"{len(optimizers)} optimizers and {len(schedulers)} schedulers"
        raise RejectedError("configure_optimizers", counts, "one optimizer and at most one scheduler")
    usual = {"interval": "epoch", "frequency": 1, "monitor": monitor}
    return optimizers[0], _checked(usual | schedulers[0]) if schedulers else None


def _checked(schedule: dict[str, Any]) -> dict[str, Any]:
    name, is_by_steps = type(schedule["scheduler"]).__name__, schedule["interval"] == "step"
    if is_by_steps and schedule["frequency"] != 1:
        raise RejectedError(f"frequency of {name}", schedule["frequency"], "1 with the interval step")
    if not isinstance(schedule["scheduler"], ReduceLROnPlateau):
        if schedule.get("reduce_on_plateau"):
            raise RejectedError("lr_scheduler", name, "ReduceLROnPlateau, or one that reads no metric")
    elif is_by_steps:
        raise RejectedError(f"interval of {name}", "step", "epoch")
    elif not schedule["monitor"] or re.match("train(ing)?[_/]", schedule["monitor"]):
        raise RejectedError(f"monitor of {name}", schedule["monitor"], "a name that validation logs, such as val_loss")
    return schedule


class Follower:
    """Steps a scheduler of a twin optimiser, and copies its settings to the one that trains."""

    def __init__(self, optimizer: Any, twin: Any, schedule: Mapping[str, Any]) -> None:
        self._optimizer, self._twin, self._schedule = optimizer, twin, schedule
        self._calls = 0
        self._follow()

    def step(self) -> None:
        self._calls += 1
        if self._calls % self._schedule["frequency"] == 0:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")  # that the twin does not step
                self._schedule["scheduler"].step()
        self._follow()

    def _follow(self) -> None:
        for group, other in zip(self._optimizer.param_groups, self._twin.param_groups, strict=True):
            group.update({name: value for name, value in other.items() if name != "params"})

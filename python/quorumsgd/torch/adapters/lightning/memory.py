"""Undoes what validation leaves in a LightningModule, so that any worker can repeat it."""

import copy
from collections import deque
from collections.abc import Iterator
from typing import Any

import numpy as np
from torch import Tensor, nn

_OWN_ATTRIBUTES = frozenset(vars(nn.Module()))
# Anything longer is taken for data, and not for a total of validation.
_LONGEST = 1 << 20
_DEPTH = 3


class Memory:
    """The plain attributes of a module and its parts at one time."""

    def __init__(self, module: nn.Module) -> None:
        self._parts = {name: part for name, part in module.named_modules() if not _is_metric(part)}
        self._values = {name: _plain(part) for name, part in self._parts.items()}
        # Validation gets copies of the lists and totals to which it adds.
        vars(module).update({name: _copied(each, _DEPTH) for name, each in self._values[""].items()})
        self._before = dict(self._settings())

    def _settings(self) -> Iterator[tuple[str, Any]]:
        """Yields what stands for the value of each attribute, and of each entry of a dict such as hparams."""
        for prefix, part in self._parts.items():
            for name, value in _plain(part).items():
                entries = {f"{name}.{key}": each for key, each in value.items()} if isinstance(value, dict) else {}
                for key, each in (entries | {name: value}).items():
                    is_scalar = isinstance(each, int | float | str)
                    mark = repr(each) if is_scalar else (id(each), each._version if isinstance(each, Tensor) else 0)
                    yield f"{prefix}.{key}".lstrip("._"), mark

    def replaced(self) -> list[str]:
        """Returns the attributes that have been assigned since."""
        return [name for name, mark in self._settings() if self._before.get(name) != mark]

    def restore(self) -> None:
        for name, part in self._parts.items():
            for added in _plain(part).keys() - self._values[name].keys():
                del vars(part)[added]
            vars(part).update(self._values[name])


def _plain(part: nn.Module) -> dict[str, Any]:
    return {name: value for name, value in vars(part).items() if name not in _OWN_ATTRIBUTES}


def _copied(value: Any, depth: int) -> Any:
    if isinstance(value, nn.Module | nn.Parameter | type) or not depth:
        return value
    if isinstance(value, Tensor):
        return value.clone() if value.numel() <= _LONGEST else value
    if isinstance(value, np.ndarray):
        return value.copy() if value.size <= _LONGEST else value
    if type(value) is list:
        return [_copied(each, depth - 1) for each in value]
    is_meter = hasattr(type(value), "update") and hasattr(value, "__dict__")
    if not isinstance(value, dict | set | deque) and not (is_meter and hasattr(type(value), "reset")):
        return value
    result = copy.copy(value)
    entries = result if isinstance(result, dict) else getattr(result, "__dict__", {})
    for key, each in list(entries.items()):
        entries[key] = _copied(each, depth - 1)
    return result


def _is_metric(part: nn.Module) -> bool:
    """Returns whether it is of torchmetrics."""
    return any(kind.__module__.startswith("torchmetrics.") for kind in type(part).__mro__)


def reset_metrics(module: nn.Module) -> None:
    for part in module.modules():
        if "_update_count" in vars(part):  # a torchmetrics.Metric
            part.reset()  # type: ignore[operator]


def versions(module: nn.Module) -> dict[str, tuple[int, int, bool]]:
    """Returns what changes if a parameter or a buffer is written, replaced or unfrozen."""
    named = [*module.named_parameters(), *module.named_buffers()]
    return {name: (id(each), each._version, each.requires_grad) for name, each in named}

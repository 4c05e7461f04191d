"""Undoes what validation leaves in a LightningModule, so that any worker can repeat it."""

import copy
from collections import defaultdict
from typing import Any

from torch import nn

_OWN_ATTRIBUTES = frozenset(vars(nn.Module()))


class Memory:
    """The plain attributes of a module at one time."""

    def __init__(self, module: nn.Module) -> None:
        self._module = module
        self._values = {name: value for name, value in vars(module).items() if name not in _OWN_ATTRIBUTES}
        # Validation gets copies of the lists to which it appends.
        vars(module).update({name: _copied(each) for name, each in self._values.items()})
        self._given = dict(vars(module))

    def replaced(self) -> list[str]:
        """Returns the attributes that have been assigned since."""
        current = vars(self._module)
        return [name for name in current if name != "training" and current[name] is not self._given.get(name)]

    def restore(self) -> None:
        for name in vars(self._module).keys() - self._values.keys() - _OWN_ATTRIBUTES:
            del vars(self._module)[name]
        vars(self._module).update(self._values)


def _copied(value: Any) -> Any:
    if type(value) in (dict, defaultdict):
        result = copy.copy(value)
        result.update({key: _copied(each) for key, each in value.items()})
        return result
    if type(value) is list:
        return [_copied(each) for each in value]
    return copy.copy(value) if isinstance(value, set) else value


def reset_metrics(module: nn.Module) -> None:
    for part in module.modules():
        if hasattr(part, "_update_count") and hasattr(part, "reset"):  # a torchmetrics.Metric
            part.reset()  # type: ignore[operator]


def versions(module: nn.Module) -> dict[str, tuple[int, int, bool]]:
    """Returns what changes if a parameter or a buffer is written, replaced or unfrozen."""
    named = [*module.named_parameters(), *module.named_buffers()]
    return {name: (id(each), each._version, each.requires_grad) for name, each in named}

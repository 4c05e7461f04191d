"""Turns what any release has stored into today's form. No other module looks at a version.

DescriptionMigration.java does the same for python.json, because a saved model also loads without Java.
"""

from typing import Any, Final

import torch

from quorumsgd.torch.rejection import RejectedError

VERSION: Final = 4

# The fields of Layout.java that a model gets if its behaviour was below the number.
_FIELDS: Final[dict[str, tuple[int, bool | None]]] = {
    "shapes": (2, None),
    "keepsCompiled": (5, True),
    "skipsRecognition": (6, True),
    "zeroBatchIndex": (6, True),
    "ignoresSftArguments": (7, True),
    "plainTexts": (7, True),
}
# Marks an optimiser's state whose groups have their own rates.
OWN_RATES: Final = "own_rates"


def description(stored: dict[str, Any]) -> dict[str, Any]:
    """Takes the content of python.json."""
    if stored["version"] not in range(1, VERSION + 1):
        raise RejectedError("version of python.json", stored["version"], f"at most {VERSION}; a later Quorum reads it")
    if stored["version"] == VERSION:
        return stored
    layout = dict(stored["layout"])
    behaviour = layout.pop("behaviour", 1)
    layout |= {name: value for name, (below, value) in _FIELDS.items() if behaviour < below}
    return stored | {"version": VERSION, "layout": layout}


def optimizer_state(stored: dict[str, Any], optimizer: torch.optim.Optimizer, rates: list[float]) -> dict[str, Any]:
    """Takes the state in a checkpoint, and the rates with which the optimiser is built.

    An unmarked state may hold the rates of its last step, as the schedule has scaled them. PyTorch's own optimisers
    keep their rates unless a scheduler changes them, so they get them back.
    """
    state = dict(stored)
    is_pytorchs = type(optimizer).__module__.startswith("torch.optim.")
    if not state.pop(OWN_RATES, False) and is_pytorchs and "scheduled_steps" not in state:
        groups = zip(state["param_groups"], rates, strict=True)
        state["param_groups"] = [group | {"lr": rate} if rate else group for group, rate in groups]
    return state

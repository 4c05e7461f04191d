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
    "cutsPromptEnd": (8, True),
    "floatDecimals": (8, True),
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


def optimizer_state(
    stored: dict[str, Any], optimizer: torch.optim.Optimizer, module: torch.nn.Module, rates: list[float] | None
) -> dict[str, Any]:
    """Takes the state in a checkpoint, and the optimiser's own rates if an unmarked state holds scaled ones."""
    state = dict(stored)
    if state.pop(OWN_RATES, False) or "param_groups" not in state:
        return state
    if len(state["param_groups"]) == 1 < len(optimizer.param_groups):
        return _regrouped(state, optimizer, module)
    if rates and "scheduled_steps" not in state:
        groups = zip(state["param_groups"], rates, strict=True)
        state["param_groups"] = [group | {"lr": rate} if rate else group for group, rate in groups]
    return state


def _regrouped(state: dict[str, Any], optimizer: torch.optim.Optimizer, module: torch.nn.Module) -> dict[str, Any]:
    """Hugging Face's adapter of 0.5.0 had all parameters in one group of AdamW. Another optimiser begins afresh."""
    (old,), places = state["param_groups"], {id(each): place for place, each in enumerate(module.parameters())}
    if len(old["params"]) != len(places):
        return state
    moments = state["state"] if isinstance(optimizer, torch.optim.AdamW) else {}
    order = [places[id(each)] for group in optimizer.param_groups for each in group["params"]]
    return {name: value for name, value in state.items() if name == "scheduled_steps"} | {
        "state": {index: moments[place] for index, place in enumerate(order) if place in moments},
        "param_groups": [group | {"lr": old["lr"]} for group in optimizer.state_dict()["param_groups"]],
    }

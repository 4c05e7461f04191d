"""Describes a ReduceLROnPlateau for the driver, which applies its rule (ReduceOnPlateau.java)."""

import math
from typing import Any

from torch.optim.lr_scheduler import ReduceLROnPlateau

from quorumsgd.torch.rejection import RejectedError

_RULE = ("step", "is_better", "_is_better", "_reduce_lr", "in_cooldown")


def describe(scheduler: ReduceLROnPlateau, rates: list[float]) -> dict[str, Any]:
    """Returns a Scheduler.OnPlateau. `rates` are those of the optimiser's groups."""
    kind = type(scheduler)
    if any(getattr(kind, name, None) is not getattr(ReduceLROnPlateau, name, None) for name in _RULE):
        raise RejectedError("scheduler", kind.__name__, "ReduceLROnPlateau with PyTorch's own rule")
    groups = [(rate, float(least)) for rate, least in zip(rates, scheduler.min_lrs, strict=True) if rate > 0]
    if not groups:
        raise RejectedError("scheduler", kind.__name__, "none, because the optimiser has no rate")
    rate, least = groups[0]
    if not all(math.isclose(floor / each, least / rate) for each, floor in groups):
        raise RejectedError(
            "min_lr",
            scheduler.min_lrs,
            f"the same share of each group's rate, such as [{', '.join(f'{each * least / rate:g}' for each in rates)}]",
        )
    frequency = getattr(scheduler, "quorum_frequency", 1)
    for name, count, lowest in (
        ("patience", scheduler.patience, 0),
        ("cooldown", scheduler.cooldown, 0),
        ("quorum_frequency", frequency, 1),
    ):
        if not lowest <= count < 1 << 31 or count % 1:
            raise RejectedError(f"{name} of the scheduler", count, f"a whole number >= {lowest} and < 2^31")
    rule = {
        "rate": rate,
        "maximizes": scheduler.mode == "max",
        "factor": float(scheduler.factor),
        "patience": int(scheduler.patience),
        "threshold": float(scheduler.threshold),
        "isRelative": scheduler.threshold_mode == "rel",
        "cooldown": int(scheduler.cooldown),
        "minRate": least,
        "eps": float(scheduler.eps),
    }
    return {"rule": rule, "monitor": getattr(scheduler, "quorum_monitor", None), "everyEpochs": int(frequency)}

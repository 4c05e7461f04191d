"""Couples the momentum of an agent's optimiser without exchanging it, or leaves it to the quorum variable."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import torch
from torch import Tensor
from torch.optim import SGD, Adadelta, Adagrad, Adam, Adamax, AdamW, NAdam, Optimizer, RAdam, RMSprop, SparseAdam

from quorumsgd.torch.nested_optimizers import Several, members

# The share of the way to the common momentum that an agent's own goes at each exchange.
_PULL = 0.75
_WITH_BETAS = (Adam, AdamW, Adamax, NAdam, RAdam, SparseAdam)
_WITH_VELOCITY = (SGD, RMSprop)


def momentum_gain(optimizer: Optimizer) -> float | None:
    """Returns the factor by which its momentum lengthens its steps, or None if `without_momentum` does not know it."""
    if isinstance(optimizer, Several):
        gains = set(map(momentum_gain, optimizer))
        return gains.pop() if len(gains) == 1 else None
    if isinstance(optimizer, _WITH_VELOCITY):
        group = max(optimizer.param_groups, key=lambda each: each["momentum"])
        momentum, dampening = float(group["momentum"]), float(group.get("dampening", 0))
        return None if momentum >= 1 else (1 - dampening) / (1 - momentum) if momentum else 1.0
    return 1.0 if isinstance(optimizer, (*_WITH_BETAS, Adagrad, Adadelta)) else None


@contextmanager
def without_momentum(optimizer: Optimizer) -> Iterator[None]:
    """Lasts for one step, because a scheduler may set the momentum too."""
    own = [
        (group, key, group[key])
        for each in members(optimizer)
        if isinstance(each, _WITH_BETAS + _WITH_VELOCITY)
        for key in ["betas" if isinstance(each, _WITH_BETAS) else "momentum"]
        for group in each.param_groups
    ]
    for group, key, value in own:
        group[key] = (0 * value[0], value[1]) if key == "betas" else 0 * value
    try:
        yield
    finally:
        for group, key, value in own:
            group[key] = value


def _has_known_momentum(optimizer: Optimizer) -> bool:
    has_velocity = isinstance(optimizer, SGD) and any(group["momentum"] for group in optimizer.param_groups)
    return has_velocity or isinstance(optimizer, Adam | AdamW | NAdam)


class CommonMomentum:
    """Pulls an agent's momentum towards the one that would have made the common move of the last round.

    An exchange takes back an agent's own way, but its momentum would take it there again. Its move from just after one
    exchange to just after the next is that of the centre of mass, and so tells the mean momentum.
    """

    def __init__(self, starts: list[dict[int, Tensor]], rate_sums: list[float]) -> None:
        """Takes each group's trained parameters after the last exchange, and the sum of its rates since then."""
        self.starts, self.rate_sums = starts, rate_sums

    @classmethod
    def of(cls, optimizer: Optimizer) -> "CommonMomentum | None":
        """Begins at the current parameters. Returns None unless the optimiser has a momentum of a known kind."""
        groups = optimizer.param_groups
        if not all(map(_has_known_momentum, members(optimizer))):
            return None
        starts = [
            {index: each.detach().clone() for index, each in enumerate(group["params"]) if each.requires_grad}
            for group in groups
        ]
        return cls(starts, [0.0] * len(groups))

    def count_step(self, optimizer: Optimizer) -> None:
        for index, group in enumerate(optimizer.param_groups):
            self.rate_sums[index] += float(group["lr"])

    @torch.no_grad()
    def pull(self, optimizer: Optimizer) -> None:
        """Takes an optimiser whose parameters have just been exchanged."""
        groups = [(each, group) for each in members(optimizer) for group in each.param_groups]
        for (owner, group), starts, rate_sum in zip(groups, self.starts, self.rate_sums, strict=True):
            for index, start in starts.items():
                parameter = group["params"][index]
                state = owner.state.get(parameter)
                if state and rate_sum > 0:
                    step = start.to(parameter.device).sub_(parameter).div_(rate_sum)
                    if isinstance(owner, AdamW) or group.get("decoupled_weight_decay"):
                        step.sub_(parameter, alpha=group["weight_decay"])
                    _pull_state(state, group, step)
                start.copy_(parameter)
        self.rate_sums = [0.0] * len(self.rate_sums)


def _pull_state(state: dict[str, Any], group: dict[str, Any], step: Tensor) -> None:
    """Overwrites `step`, the common step for a rate of 1."""
    own = state.get("momentum_buffer")
    if "betas" in group and {"exp_avg", "exp_avg_sq", "step"} <= state.keys():
        own = state["exp_avg"]
        first, second = (1 - float(beta) ** float(state["step"]) for beta in group["betas"])
        squares = state.get("max_exp_avg_sq", state["exp_avg_sq"])
        step.mul_(squares.div(second).sqrt_().add_(group["eps"])).mul_(first)
    if own is not None:
        # The pull never lengthens the momentum, so a move that the optimiser has not made cannot feed on itself.
        step.mul_((own.norm() / step.norm()).clamp_(max=1)).nan_to_num_(0, 0, 0)
        own.lerp_(step.to(own.dtype), _PULL)

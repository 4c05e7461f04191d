"""Divides an agent's steps into epochs, whose length need not be a whole number. Scheduler.java does the same."""

import math

_ROUNDING = 1e-9


def epoch_of(step: int, epoch_steps: float) -> int:
    return math.floor(step / epoch_steps + _ROUNDING)


def first_step(epoch: int, epoch_steps: float) -> int:
    return math.ceil((epoch - _ROUNDING) * epoch_steps)

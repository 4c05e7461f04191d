"""Measures the time that exchanges take from a worker's steps."""

import statistics
import time
from itertools import pairwise

import torch


class ExchangeClock:
    """Counts the moves of vectors, and how much the delayed steps are slowed by the exchange that they run beside."""

    def __init__(self, device: torch.device) -> None:
        self._device = device
        self._since: float | None = None
        self._seconds = 0.0
        # When each step since the last move began; None during a move.
        self._steps: list[float] | None = None
        self._durations: list[float] = []
        self._pace = 0.0

    def step(self) -> None:
        if self._steps is not None:
            self._steps.append(time.perf_counter())

    def begin_move(self) -> None:
        self._since = self._now()
        self._durations = [end - begin for begin, end in pairwise([*(self._steps or ()), self._since])]
        self._steps = None

    def end_move(self) -> None:
        if self._since is not None:
            self._seconds += self._now() - self._since
        self._since, self._steps = None, []

    def end_delayed_steps(self) -> None:
        self.end_move()
        self._seconds += sum(self._durations) - len(self._durations) * self._pace

    def end_round(self) -> float:
        """Returns the seconds since this was last called. The steps before it are the measure of the delayed ones."""
        self._pace = statistics.fmean(self._durations or [0])
        seconds, self._seconds = self._seconds, 0.0
        return max(0.0, seconds)

    def _now(self) -> float:
        if self._device.type == "cuda":  # Queued steps would otherwise count as the move that waits for them.
            torch.cuda.synchronize(self._device)
        return time.perf_counter()

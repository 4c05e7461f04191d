"""Measures the time in which a worker moves vectors for an exchange, and so does not step."""

import time

import torch


class MoveClock:
    def __init__(self, device: torch.device) -> None:
        self._device = device
        self._since: float | None = None
        self._seconds = 0.0

    def begin(self) -> None:
        self._since = self._now()

    def end(self) -> None:
        if self._since is not None:
            self._seconds += self._now() - self._since
        self._since = None

    def take(self) -> float:
        """Returns the seconds of all moves since this was last called."""
        seconds, self._seconds = self._seconds, 0.0
        return seconds

    def _now(self) -> float:
        if self._device.type == "cuda":  # Queued steps would otherwise count as the move that waits for them.
            torch.cuda.synchronize(self._device)
        return time.perf_counter()

"""The losses and gradient norms of a round's steps, and the clipping that depends on them (StepSums.java)."""

import math
from typing import TypedDict

import torch

from quorumsgd.torch.network import Network
from quorumsgd.torch.rows import Rows
from quorumsgd.torch.vectors import Flat, Vectors


class Totals(TypedDict):
    """After a divergence, the numbers are those of the step that follows the finite ones."""

    loss: float
    gradientNorm: float
    finiteSteps: int
    hasDiverged: bool


class CheckedSums:
    """Reads each step's numbers, and rounds as AgentRound.java does without sums."""

    def __init__(self, vectors: Vectors) -> None:
        self._vectors = vectors
        self._loss = self._losses = self._norms = 0.0
        self._finite_steps = 0
        self.has_diverged = False

    def gradient(self, network: Network, rows: Rows, key: int, *vectors: Flat) -> None:
        self._loss = network.gradient(rows, key, *vectors)

    def add_and_clip(self, loss: float, gradient: int, limit: float) -> None:
        loss, self._loss = loss + self._loss, 0.0
        norm = math.sqrt(self._vectors.dot(gradient, gradient))
        if not math.isfinite(loss + norm):
            self.has_diverged, self._losses, self._norms = True, loss, norm
            return
        self._finite_steps += 1
        self._losses += loss
        self._norms += norm
        if norm > limit:
            self._vectors.scale(gradient, limit / norm)

    def totals(self) -> Totals:
        return Totals(
            loss=self._losses, gradientNorm=self._norms, finiteSteps=self._finite_steps, hasDiverged=self.has_diverged
        )


class DeviceSums:
    """Reads no number before its end. If a total is not finite, the executor repeats the round to find the step."""

    has_diverged = False

    def __init__(self, vectors: Vectors) -> None:
        self._vectors = vectors
        self._earlier_loss = 0.0
        self._losses, self._norms = (torch.zeros((), dtype=torch.float64, device=vectors.device) for _ in range(2))

    def gradient(self, network: Network, rows: Rows, key: int, *vectors: Flat) -> None:
        self._losses += network.unchecked_gradient(rows, key, *vectors)

    def add_and_clip(self, loss: float, gradient: int, limit: float) -> None:
        values = self._vectors.values(gradient)
        norm = self._vectors.dot_on_device(values, values).sqrt()
        self._earlier_loss += loss
        self._norms += norm
        if math.isfinite(limit):
            values.mul_((limit / norm).clamp(max=1).float())
        values.nan_to_num_(0, 0, 0)  # The sum shows a divergence; the user's code might not survive NaN parameters.

    def totals(self) -> Totals:
        loss = self._earlier_loss + self._losses.item()
        return Totals(loss=loss, gradientNorm=self._norms.item(), finiteSteps=0, hasDiverged=False)

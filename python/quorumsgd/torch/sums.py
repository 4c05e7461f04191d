"""The losses and gradient norms of a round's steps, and the clipping that depends on them (StepSums.java)."""

import math
from typing import NamedTuple, TypedDict

import numpy as np
import torch
from numpy.typing import NDArray
from torch import Tensor

from quorumsgd.torch.empty_means import EmptyMeans
from quorumsgd.torch.minibatches import Minibatch
from quorumsgd.torch.network import Network
from quorumsgd.torch.rows import Table
from quorumsgd.torch.vectors import Flat, Vectors


class Totals(TypedDict):
    """After a divergence, the numbers are those of the step that follows the finite ones."""

    loss: float
    gradientNorm: float
    finiteSteps: int
    hasDiverged: bool


class Sums:
    """Reads each step's numbers, and rounds as AgentRound.java does without sums."""

    def __init__(self, vectors: Vectors, network: Network) -> None:
        self._vectors, self._network = vectors, network
        self._loss = self._losses = self._norms = 0.0
        self._finite_steps = 0
        self.has_diverged = False

    def gradient(self, minibatch: Minibatch, *vectors: Flat) -> None:
        self._loss = self._network.gradient(minibatch.rows, minibatch.key, *vectors)

    def add_and_clip(self, loss: float, gradient: int, limit: float) -> None:
        loss, self._loss = loss + self._loss, 0.0
        norm = math.sqrt(self._vectors.dot(gradient, gradient))
        self._add(loss, norm)
        if (weight := self._vectors.flat(gradient).weight) is not None and math.isfinite(limit):
            limit *= weight.item()  # The limit is meant for the gradient of the mean.
        if norm > limit and not self.has_diverged:
            self._vectors.scale(gradient, limit / norm)

    def _add(self, loss: float, norm: float) -> None:
        if math.isfinite(loss + norm):
            self._finite_steps += 1
            self._losses += loss
            self._norms += norm
        else:
            self.has_diverged, self._losses, self._norms = True, loss, norm

    def totals(self) -> Totals:
        return Totals(
            loss=self._losses, gradientNorm=self._norms, finiteSteps=self._finite_steps, hasDiverged=self.has_diverged
        )


class _Unread(NamedTuple):
    """A step's loss, and what it takes to compute that again. Its rows would fill the memory."""

    loss: Tensor
    positions: NDArray[np.int32]
    step: int
    key: int


class _Step(NamedTuple):
    # None if the gradient was computed before the sums began, with this loss.
    unread: _Unread | None
    known_loss: float
    norm: Tensor
    # The largest magnitude in each parameter's gradient.
    largest: Tensor
    gradient: Flat


class DeviceSums(Sums):
    """Keeps each step's numbers on the device, and reads them together at the end."""

    def __init__(self, vectors: Vectors, network: Network, table: Table) -> None:
        super().__init__(vectors, network)
        self._table = table
        self._unread: _Unread | None = None
        self._steps: list[_Step] = []

    def gradient(self, minibatch: Minibatch, *vectors: Flat) -> None:
        rows, key, positions = minibatch
        self._unread = _Unread(self._network.unchecked_gradient(rows, key, *vectors), positions, rows.step, key)

    def add_and_clip(self, loss: float, gradient: int, limit: float) -> None:
        flat = self._vectors.flat(gradient)
        norm = self._vectors.dot_on_device(flat.values, flat.values).sqrt()
        largest = torch.stack(torch._foreach_norm(self._network.views(flat), math.inf))
        self._steps.append(_Step(self._unread, loss, norm, largest, flat))
        self._unread = None
        if math.isfinite(limit):
            weight = 1 if flat.weight is None else flat.weight
            flat.values.mul_((limit * weight / norm).clamp(max=1).float())
        flat.values.nan_to_num_(0, 0, 0)  # The user's code might not survive NaN parameters.

    def totals(self) -> Totals:
        self._network.guard.conclude()
        losses = iter(_read([step.unread.loss for step in self._steps if step.unread]))
        for step, norm in zip(self._steps, _read([step.norm for step in self._steps]), strict=True):
            loss = next(losses) if step.unread else step.known_loss
            if step.unread and math.isnan(loss) and math.isfinite(norm):
                loss = self._defined_loss(step.unread)
            self._add(loss, norm)
            if self.has_diverged:  # The executor finds the parameters to name in the gradient.
                for view, largest in zip(self._network.views(step.gradient), step.largest.tolist(), strict=True):
                    view.fill_(largest)
                break
        return super().totals()

    def _defined_loss(self, step: _Unread) -> float:
        """Tells a minibatch without labels from a divergence, although with the parameters of the round's end."""
        rows = self._network.minibatch(self._table.take(step.positions), step.step, step.key)
        with EmptyMeans() as means:
            loss = self._network.defined_training_loss(rows, step.key)
        return 0.0 if means.has_met_one and not math.isfinite(loss) else loss  # A later step may have diverged.


def _read(numbers: list[Tensor]) -> list[float]:
    return torch.stack(numbers).tolist() if numbers else []

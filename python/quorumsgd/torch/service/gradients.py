"""Computes the gradients of the minibatches that the executor names."""

import time
from functools import cached_property

import numpy as np

from quorumsgd.torch import progress
from quorumsgd.torch.minibatches import Minibatch, Minibatches
from quorumsgd.torch.notes import WAITING, Notes
from quorumsgd.torch.service.building import Building
from quorumsgd.torch.service.rounds import Rounds
from quorumsgd.torch.vectors import Operand, Vectors


class Gradients:
    """Rows are named by their positions in the training table, and a key seeds the random generators of a step."""

    def __init__(self, vectors: Vectors, building: Building, rounds: Rounds) -> None:
        self._flat, self._building, self._rounds = vectors.flat, building, rounds

    @cached_property
    def _minibatches(self) -> Minibatches:
        return Minibatches(self._building.network, self._building.tables["training"], self._building.processes + 1)

    def announce(self, first_step: int, positions: bytes, keys: list[int], starts_again: bool) -> None:
        """Names the rows of some steps as 32-bit numbers. Unless they start again, they follow those named before."""
        self._minibatches.announce(first_step, positions, keys, starts_again)

    def gradient(self, step: int, parameters: Operand, buffers: int, result: int) -> float:
        """Returns the loss of an announced step, or 0 if it goes into the sums of a round."""
        if self._rounds.has_diverged:
            return 0.0
        self._rounds.clock.step()
        progress.step = step
        network = self._building.network
        if not network.preparer:
            return self._gradient(self._minibatches.take(step), parameters, buffers, result)
        began, waited = time.perf_counter(), network.preparer.waited_seconds
        loss = self._gradient(self._minibatches.take(step), parameters, buffers, result)
        seconds = time.perf_counter() - began
        network.notes.add({WAITING: (network.preparer.waited_seconds - waited) / seconds}, seconds)
        return loss

    def probe(self, positions: list[int], key: int, parameters: Operand, buffers: int, result: int) -> float:
        """Computes a gradient that is no part of the round's notes."""
        network = self._building.network
        notes, network.notes = network.notes, Notes()
        rows = network.minibatch(self._building.tables["training"].take(positions), 0, key)
        loss = self._gradient(Minibatch(rows, key, np.array(positions, np.int32)), parameters, buffers, result)
        network.notes = notes
        return loss

    def _gradient(self, minibatch: Minibatch, parameters: Operand, buffers: int, result: int) -> float:
        network, vectors = self._building.network, (self._flat(parameters), self._flat(buffers), self._flat(result))
        if self._rounds.sums:
            self._rounds.sums.gradient(minibatch, *vectors)
            return 0.0
        return network.gradient(minibatch.rows, minibatch.key, *vectors)

"""Computes the gradients of the minibatches that the executor names."""

import time

from quorumsgd.torch.notes import WAITING, Notes
from quorumsgd.torch.rows import Rows
from quorumsgd.torch.service.building import Building
from quorumsgd.torch.service.rounds import Rounds
from quorumsgd.torch.vectors import Operand, Vectors


class Gradients:
    """`rows` are positions in the training table, and `key` seeds the random generators of a step."""

    def __init__(self, vectors: Vectors, building: Building, rounds: Rounds) -> None:
        self._vectors, self._building, self._rounds = vectors, building, rounds
        self._ahead: dict[int, Rows] = {}

    def expect(self, rows: list[int], step: int, key: int) -> None:
        """Begins to prepare a step. Only the newest few are kept, so a round that starts again leaves none behind."""
        self._ahead[key] = self._minibatch(rows, step, key)
        if len(self._ahead) > self._building.processes + 2:
            del self._ahead[next(iter(self._ahead))]

    def _minibatch(self, rows: list[int], step: int, key: int) -> Rows:
        if key in self._ahead:
            return self._ahead.pop(key)
        return self._building.network.minibatch(self._building.tables["training"].take(rows), step, key)

    def gradient(self, rows: list[int], step: int, key: int, parameters: Operand, buffers: int, result: int) -> float:
        """Returns the loss, or 0 if it goes into the sums of a round."""
        if self._rounds.has_diverged:
            return 0.0
        self._rounds.clock.step()
        network, began, loss = self._building.network, time.perf_counter(), 0.0
        waited = network.preparer.waited_seconds if network.preparer else 0
        batch = self._minibatch(rows, step, key)
        vectors = map(self._vectors.flat, (parameters, buffers, result))
        if self._rounds.sums:
            self._rounds.sums.gradient(network, batch, key, *vectors)
        else:
            loss = network.gradient(batch, key, *vectors)
        if network.preparer:
            seconds = time.perf_counter() - began
            network.notes.add({WAITING: (network.preparer.waited_seconds - waited) / seconds}, seconds)
        return loss

    def probe(self, rows: list[int], step: int, key: int, parameters: Operand, buffers: int, result: int) -> float:
        """Computes a gradient that is no part of the round's notes."""
        network = self._building.network
        notes, network.notes = network.notes, Notes()
        loss = self.gradient(rows, step, key, parameters, buffers, result)
        network.notes = notes
        return loss

"""Makes the minibatches of the steps that the executor has announced."""

from collections import deque
from typing import NamedTuple

import numpy as np
import pyarrow as pa
import torch
from numpy.typing import NDArray
from torch import Tensor

from quorumsgd.torch import columns
from quorumsgd.torch.network import Network
from quorumsgd.torch.rows import Rows, Section, Table

# The rows of several steps are gathered and converted together, up to about this size.
_BLOCK_BYTES = 1 << 22


class _Block(NamedTuple):
    first_step: int
    # Positions in the table, of shape (steps, batch size).
    positions: NDArray[np.int32]
    keys: list[int]


class Minibatch(NamedTuple):
    rows: Rows
    # Seeds the random generators of its step.
    key: int
    # Those of its rows in the table.
    positions: NDArray[np.int32]


class Minibatches:
    """A queue of consecutive steps. It works in blocks, because a small model's step is short beside a few calls."""

    def __init__(self, network: Network, table: Table, ahead: int) -> None:
        """`prepare` runs so many steps ahead."""
        self._network, self._table, self._ahead = network, table, ahead if network.preparer else 0
        self._announced: deque[_Block] = deque()
        self._made: deque[Minibatch] = deque()
        self._last: Rows | None = None

    def announce(self, first_step: int, positions: bytes, keys: list[int], starts_again: bool) -> None:
        if starts_again:
            self._announced.clear()
            self._made.clear()
        by_step = np.frombuffer(positions, np.int32).reshape(len(keys), -1)
        size, network = by_step.shape[1], self._network
        is_whole = not (network.preparer or self._table.has_groups) and network.definition.at_once(size) == size
        steps = max(1, _BLOCK_BYTES // (size * self._table.row_bytes)) if is_whole else 1
        for at in range(0, len(keys), steps):
            self._announced.append(_Block(first_step + at, by_step[at : at + steps], keys[at : at + steps]))

    def take(self, step: int) -> Minibatch:
        while self._announced and len(self._made) <= self._ahead:
            self._make(self._announced.popleft())
        minibatch = self._made.popleft()
        self._last = minibatch.rows
        return minibatch if minibatch.rows.step == step else self.take(step)  # A divergence leaves steps out.

    def _make(self, block: _Block) -> None:
        steps, size = block.positions.shape
        gathered = self._table.take(block.positions.ravel())
        if steps == 1:
            rows = self._network.minibatch(gathered, block.first_step, block.keys[0])
            self._made.append(Minibatch(rows, block.keys[0], block.positions[0]))
            return
        converted, names = self._converted(gathered, size), gathered.schema.names
        for index, (key, positions) in enumerate(zip(block.keys, block.positions, strict=True)):
            section = Section(gathered, names, index * size, size)
            rows = self._network.rows(section, block.first_step + index, key, training=True)
            rows._ahead = {name: parts[index] for name, parts in converted.items()}
            self._made.append(Minibatch(rows, key, positions))

    def _converted(self, gathered: pa.RecordBatch, size: int) -> dict[str, tuple[Tensor, ...]]:
        """Returns each step's tensors of the columns that the last step has read."""
        shapes = self._network.shapes
        found: dict[str, tuple[Tensor, ...]] = {}
        if self._last is not None and shapes is not None:
            for name in self._last._read:
                column, shape = gathered.column(name), shapes.get(name, ())
                if columns.is_numeric(column.type) and columns.RAGGED not in shape:
                    values = columns.of(gathered, name, self._network.device, shape)
                    if type(values) is Tensor:  # With a null, the type depends on the minibatch.
                        found[name] = torch.split_copy(values, size)  # type: ignore[func-returns-value, assignment]
        return found

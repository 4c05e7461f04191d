"""Chooses the minibatches in which rows reach `predict`."""

import itertools
import sys
from collections.abc import Iterator
from typing import NamedTuple

import numpy as np
import pyarrow as pa
import torch
from numpy.typing import NDArray

from quorumsgd.torch import determinism, footprint, predictions
from quorumsgd.torch.columns import RAGGED
from quorumsgd.torch.network import Network

Numbers = NDArray[np.int64]

# With fewer minibatches, the probe costs more than it can save.
_WORTH_A_PROBE = 4
_PROBED_ROWS = 8
_MOST_ROWS = 8192
# A CPU computes fastest in its caches. A GPU may serve several workers.
_HOST_BYTES = 32 << 20
_SHARE_OF_A_GPU = 1 / 32
# The share of a column's largest value that rounding may explain.
_ROUNDING, _ROUNDING_IN_HALF_PRECISION = 1e-4, 5e-2


class _Room(NamedTuple):
    """So many rows fit into a minibatch, if none is longer than this."""

    rows: int
    length: int


class Batching:
    """Predicts the rows of one partition. The minibatches depend on these rows alone, so a repeated task has the same.

    It begins with minibatches of `size` rows in their order, as in the run's evaluations. A probe then predicts a few
    of these rows again by themselves. If that changes nothing, rows of similar length are put together, and as many
    as a little memory holds, unless the size is stated. If it fails, all goes on as it began.
    """

    def __init__(self, network: Network, size: int, schema: pa.Schema | None = None, *, is_stated: bool = False):
        """Without a schema, the predictions decide their types."""
        self._network, self._schema, self._is_stated = network, schema, is_stated
        self._size = size if is_stated else network.definition.evaluated_at_once(size)
        self._may_probe = self._size > 1 and footprint.is_measurable()
        self._room: _Room | None = None

    def predict(self, table: pa.Table) -> pa.Table:
        """Returns the predictions in the order of the rows."""
        rows, done = table.combine_chunks().to_batches()[0], []
        places = np.arange(len(rows))
        if probes := self._may_probe and len(rows) >= _WORTH_A_PROBE * self._size:
            done.append(self._of(rows, [places[: self._size]]))
            places = places[self._size :]
        try:
            if probes:
                self._room = self._probe(rows.slice(0, self._size), done[0])
            if self._room:
                return self._joined([*done, self._sorted(rows, places, self._room)])
        except Exception as error:  # A mistake of the model comes again below.
            self._room = None
            print(f"Minibatches keep {self._size} rows, after a {type(error).__name__}", file=sys.stderr)
        return self._joined([*done, self._of(rows, np.split(places, range(self._size, len(places), self._size)))])

    def _of(self, rows: pa.RecordBatch, minibatches: list[Numbers]) -> pa.Table:
        found = determinism.allowing(lambda: predictions.of(self._network, map(rows.take, minibatches), self._schema))
        return self._joined([pa.Table.from_batches([each]) for each in found])

    def _joined(self, tables: list[pa.Table]) -> pa.Table:
        """A minibatch that holds only None has no type of its own."""
        return pa.concat_tables(tables) if self._schema else pa.concat_tables(tables, promote_options="permissive")

    def _probe(self, rows: pa.RecordBatch, predicted: pa.Table) -> _Room | None:
        """Returns nothing if a row's prediction depends on its neighbours, their padding or a random draw."""
        self._may_probe, lengths = False, self._lengths(rows)
        # The shortest lose the most padding. In reverse, none keeps its place by being the first.
        few = lengths.argsort(kind="stable")[: min(_PROBED_ROWS, len(rows) // 2)][::-1]
        alone = self._of(rows, [few])
        needed = footprint.of(lambda: self._of(rows, [few]))  # What only a worker's first call needs must not count.
        rounding = _ROUNDING_IN_HALF_PRECISION if needed.has_half_precision else _ROUNDING
        together = predicted.take(few).combine_chunks().to_batches()[0]
        pairs = zip(alone.cast(together.schema).combine_chunks().to_batches()[0], together, strict=True)
        if not all(_agree(*pair, rounding) for pair in pairs):
            return None
        fitting = len(few) * _budget(self._network.device) // max(1, needed.peak_bytes)
        # A power of two hides the few bytes by which two measurements may differ.
        most = min(_MOST_ROWS, 1 << max(0, fitting.bit_length() - 1))
        return _Room(self._size if self._is_stated else most, int(lengths[few].max()))

    def _sorted(self, rows: pa.RecordBatch, places: Numbers, room: _Room) -> pa.Table:
        lengths = self._lengths(rows)[places]
        order = (-lengths).argsort(kind="stable")

        def minibatches() -> Iterator[Numbers]:
            begin = 0
            while begin < len(order):
                size = max(self._size, room.rows * room.length // max(room.length, int(lengths[order[begin]])))
                yield places[order[begin : begin + size]]
                begin += size

        predicted = self._of(rows, list(minibatches()))
        return predicted if lengths.min() == lengths.max() else predicted.take(order.argsort())

    def _lengths(self, rows: pa.RecordBatch) -> Numbers:
        """Returns a measure of each row's inputs that may differ in size, which is at least 1."""
        shapes, lengths = self._network.shapes or {}, np.ones(len(rows), np.int64)
        for name, column in zip(rows.schema.names, rows.columns, strict=True):
            is_read = name in self._network.inputs or not self._network.inputs
            if is_read and not pa.types.is_primitive(column.type) and RAGGED in shapes.get(name, [RAGGED]):
                lengths += _sizes(column)
        return lengths


def _budget(device: torch.device) -> int:
    if device.type != "cuda":
        return _HOST_BYTES
    return int(_SHARE_OF_A_GPU * torch.cuda.get_device_properties(device).total_memory)


def _sizes(column: pa.Array) -> Numbers:
    """Counts the bytes of texts, and the numbers in arrays, at any depth."""
    kind = column.type
    if pa.types.is_string(kind) or pa.types.is_binary(kind):
        offsets = np.frombuffer(column.buffers()[1], np.int32, len(column) + 1, 4 * column.offset)
        return np.diff(offsets).astype(np.int64)
    if pa.types.is_struct(kind):
        return sum(map(_sizes, column.flatten()), np.zeros(len(column), np.int64))
    if pa.types.is_list(kind) or pa.types.is_map(kind):
        return np.diff(np.concatenate([[0], _sizes(column.values).cumsum()])[column.offsets.to_numpy()])
    return np.ones(len(column), np.int64)


def _agree(one: pa.Array, other: pa.Array, rounding: float) -> bool:
    if pa.types.is_list(one.type):
        return one.value_lengths().equals(other.value_lengths()) and _agree(one.flatten(), other.flatten(), rounding)
    if pa.types.is_struct(one.type):
        return all(map(_agree, one.flatten(), other.flatten(), itertools.repeat(rounding)))
    if not pa.types.is_floating(one.type):
        return bool(one.equals(other))
    values, others = (each.to_numpy(zero_copy_only=False) for each in (one, other))
    largest = np.abs(values[np.isfinite(values)]).max(initial=0)
    return np.allclose(values, others, rtol=0, atol=rounding * largest, equal_nan=True)

"""Chooses the minibatches in which rows reach `predict`."""

import itertools
import sys
from contextlib import nullcontext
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
# A minibatch that needs this much has values that the probe has not met.
_MOST_HOST_BYTES = 512 << 20
# The share of a column's largest value that rounding may explain.
_ROUNDING, _ROUNDING_IN_HALF_PRECISION = 1e-4, 5e-2


class _Room(NamedTuple):
    """So many rows fit into a minibatch, if none is longer than this."""

    rows: int
    length: int
    allows_padding: bool


class Batching:
    """Predicts the rows of one partition. The minibatches depend on these rows alone, so a repeated task has the same.

    A probe predicts a few rows together, and some of them by themselves. If both agree, rows of similar length are put
    together, and as many as a little memory holds, unless their number is stated. If they differ, or once anything has
    failed, minibatches have `size` rows in their order, as in the run's evaluations.
    """

    def __init__(
        self,
        network: Network,
        size: int,
        schema: pa.Schema | None = None,
        *,
        is_stated: bool = False,
        owns_process: bool = False,
    ) -> None:
        """Without a schema, the predictions decide their types."""
        self._network, self._schema = network, schema
        self._size = size if is_stated else network.definition.evaluated_at_once(size)
        self._most = self._size if is_stated or network.definition.micro_batch_size else _MOST_ROWS
        self._limits_memory = owns_process and network.device.type == "cpu"
        self._keeps_order = self._size == 1 or not footprint.is_measurable()
        self._room: _Room | None = None

    def predict(self, table: pa.Table) -> pa.Table:
        """Returns the predictions in the order of the rows."""
        rows = table.combine_chunks().to_batches()[0]
        try:
            if not self._keeps_order and (predicted := self._regrouped(rows)) is not None:
                return predicted
        except Exception as error:  # A mistake of the model comes again below.
            self._keeps_order = True
            print(f"Minibatches keep {self._size} rows, after a {type(error).__name__}", file=sys.stderr)
        return self._of(rows, np.split(np.arange(len(rows)), range(self._size, len(rows), self._size)))

    def _regrouped(self, rows: pa.RecordBatch) -> pa.Table | None:
        lengths, room = self._lengths(rows), self._room
        order, is_even = (-lengths).argsort(kind="stable"), lengths.min() == lengths.max()
        if room is None or not (is_even or room.allows_padding):
            if len(rows) < _WORTH_A_PROBE * self._size:
                return None
            room = self._room = self._probe(rows, lengths, order[::-1])
        if room is None:
            self._keeps_order = True
            return None
        minibatches, begin = [], 0
        while begin < len(order):
            size = max(self._size, room.rows * room.length // max(room.length, int(lengths[order[begin]])))
            minibatches.append(order[begin : begin + size])
            begin += size
        with footprint.limited(_MOST_HOST_BYTES) if self._limits_memory and room.rows > self._size else nullcontext():
            predicted = self._of(rows, minibatches)
        return predicted if is_even else predicted.take(order.argsort())

    def _of(self, rows: pa.RecordBatch, minibatches: list[Numbers]) -> pa.Table:
        found = determinism.allowing(lambda: predictions.of(self._network, map(rows.take, minibatches), self._schema))
        tables = [pa.Table.from_batches([each]) for each in found]
        # A minibatch that holds only None has no type of its own.
        return pa.concat_tables(tables) if self._schema else pa.concat_tables(tables, promote_options="permissive")

    def _probe(self, rows: pa.RecordBatch, lengths: Numbers, rising: Numbers) -> _Room | None:
        """Returns nothing if a row's prediction depends on its neighbours, their padding or a random draw."""
        # The longest rows would be slow, but one must be longer than the shortest.
        last = min(len(rows) - 1, max(3 * len(rows) // 4, int((lengths == lengths.min()).sum())))
        probed = rising[np.linspace(0, last, min(_PROBED_ROWS, self._size), dtype=np.int64)]
        shorter = np.flatnonzero(lengths[probed] < lengths[probed[-1]])
        # In reverse, they lose their places too.
        few = (shorter if len(shorter) else np.arange(len(probed)))[: len(probed) // 2][::-1]
        together, alone = self._of(rows, [probed]).take(few), self._of(rows, [probed[few]])
        needed = footprint.of(lambda: self._of(rows, [probed]))  # What only a first call needs must not count.
        rounding = _ROUNDING_IN_HALF_PRECISION if needed.has_half_precision else _ROUNDING
        columns = (each.cast(together.schema).combine_chunks().to_batches()[0] for each in (together, alone))
        if not all(map(_agree, *columns, itertools.repeat(rounding))):
            return None
        fitting = len(probed) * _budget(self._network.device) // max(1, needed.peak_bytes)
        # A power of two hides the few bytes by which two measurements may differ.
        most = min(self._most, 1 << max(0, fitting.bit_length() - 1))
        return _Room(most, int(lengths[probed[-1]]), len(shorter) > 0)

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

"""Chooses the minibatches in which rows reach `predict`."""

import itertools
import sys
from contextlib import nullcontext
from typing import NamedTuple

import numpy as np
import pyarrow as pa
import torch
from numpy.typing import NDArray

from quorumsgd.torch import determinism, footprint, groups, predictions
from quorumsgd.torch.columns import RAGGED
from quorumsgd.torch.network import Network

Numbers = NDArray[np.int64]

# With fewer minibatches, probe and check cost more than they can save.
_WORTH_REGROUPING = 4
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
    """So many rows fit into a minibatch, if none is longer than this. `rounding` suits the model's precision."""

    rows: int
    length: int
    rounding: float


class Batching:
    """Predicts the rows of one partition. The minibatches depend on these rows alone, so a repeated task has the same.

    Unless their number is stated, rows of similar length are put together, and as many as a little memory holds. Each
    call checks the result against one plain minibatch, which has `size` rows in their order, as in the run's
    evaluations. Once they have differed, or anything has failed, all minibatches are plain.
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
        self._most = self._size if network.definition.micro_batch_size else _MOST_ROWS
        self._limits_memory = owns_process and network.device.type == "cpu"
        self._keeps_order = is_stated or self._size == 1 or not footprint.is_measurable()
        self._room: _Room | None = None

    def predict(self, table: pa.Table) -> pa.Table:
        """Returns the predictions in the order of the rows."""
        rows = table.combine_chunks().to_batches()[0]
        plain = np.split(np.arange(len(rows)), range(self._size, len(rows), self._size))
        if self._keeps_order or len(plain) < _WORTH_REGROUPING:
            return self._of(rows, plain)
        try:
            lengths = self._lengths(rows)
            room = self._room = self._room or self._probe(rows, lengths)
            regrouped = self._regrouped(lengths, room)
            is_limited = self._limits_memory and room.rows > self._size
            with footprint.limited(_MOST_HOST_BYTES) if is_limited else nullcontext():
                predicted = self._of(rows, regrouped)
            checked = plain[1]  # Rows change their places and their predecessors, except in the first.
            if lengths.min() < lengths.max():
                predicted = predicted.take(np.concatenate(regrouped).argsort())
                change = np.abs(np.log(_padded(lengths, regrouped) / _padded(lengths, plain)))
                checked = plain[change.argmax() // self._size]
            if agree(predicted.take(checked), self._of(rows, [checked]), room.rounding):
                return predicted
            cause = "others change the predictions"
        except Exception as error:  # A mistake of the model comes again below.
            cause = f"others raise a {type(error).__name__}"
        self._keeps_order = True
        print(f"Minibatches keep {self._size} rows in their order, because {cause}", file=sys.stderr)
        return self._of(rows, plain)

    def predict_groups(self, table: pa.Table, sizes: list[int], at_once: int) -> pa.Table:
        """Does the same for consecutive groups of these sizes, of which so many make a minibatch."""
        at_once = self._network.definition.evaluated_at_once(at_once)
        nested = groups.nested(table.combine_chunks().to_batches()[0], sizes)
        return self._of(nested, np.split(np.arange(len(sizes)), range(at_once, len(sizes), at_once)))

    def _regrouped(self, lengths: Numbers, room: _Room) -> list[Numbers]:
        order = (-lengths).argsort(kind="stable")
        minibatches, begin = [], 0
        while begin < len(order):
            size = max(self._size, room.rows * room.length // max(room.length, int(lengths[order[begin]])))
            minibatches.append(order[begin : begin + size])
            begin += size
        return minibatches

    def _of(self, rows: pa.RecordBatch, minibatches: list[Numbers]) -> pa.Table:
        found = determinism.allowing(lambda: predictions.of(self._network, map(rows.take, minibatches), self._schema))
        tables = [pa.Table.from_batches([each]) for each in found]
        # A minibatch that holds only None has no type of its own.
        return pa.concat_tables(tables) if self._schema else pa.concat_tables(tables, promote_options="permissive")

    def _probe(self, rows: pa.RecordBatch, lengths: Numbers) -> _Room:
        """Measures the memory of a few rows. The longest ones would be slow."""
        places = np.linspace(0, 3 * len(rows) // 4, min(_PROBED_ROWS, self._size), dtype=np.int64)
        probed = lengths.argsort(kind="stable")[places]
        self._of(rows, [probed])  # What only a first call needs must not count.
        needed = footprint.of(lambda: self._of(rows, [probed]))
        rounding = _ROUNDING_IN_HALF_PRECISION if needed.has_half_precision else _ROUNDING
        fitting = len(probed) * _budget(self._network.device) // max(1, needed.peak_bytes)
        # A power of two hides the few bytes by which two measurements may differ.
        most = min(self._most, 1 << max(0, fitting.bit_length() - 1))
        return _Room(most, int(lengths[probed[-1]]), rounding)

    def _lengths(self, rows: pa.RecordBatch) -> Numbers:
        """Returns a measure of each row's inputs that may differ in size, which is at least 1."""
        shapes, lengths = self._network.shapes or {}, np.ones(len(rows), np.int64)
        for name, column in zip(rows.schema.names, rows.columns, strict=True):
            is_read = name in self._network.inputs or not self._network.inputs
            if is_read and not pa.types.is_primitive(column.type) and RAGGED in shapes.get(name, [RAGGED]):
                lengths += _sizes(column)
        return lengths


def _padded(lengths: Numbers, minibatches: list[Numbers]) -> Numbers:
    """Returns for each row the length of the longest in its minibatch."""
    padded = np.empty_like(lengths)
    for each in minibatches:
        padded[each] = lengths[each].max()
    return padded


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


def agree(one: pa.Table, other: pa.Table, rounding: float = _ROUNDING) -> bool:
    pairs = zip(one.columns, other.cast(one.schema).columns, strict=True)
    return all(_are_close(mine.combine_chunks(), theirs.combine_chunks(), rounding) for mine, theirs in pairs)


def _are_close(one: pa.Array, other: pa.Array, rounding: float) -> bool:
    if pa.types.is_list(one.type):
        has_same_lengths = one.value_lengths().equals(other.value_lengths())
        return has_same_lengths and _are_close(one.flatten(), other.flatten(), rounding)
    if pa.types.is_struct(one.type):
        return all(map(_are_close, one.flatten(), other.flatten(), itertools.repeat(rounding)))
    if not pa.types.is_floating(one.type):
        return bool(one.equals(other))
    values, others = (each.to_numpy(zero_copy_only=False) for each in (one, other))
    largest = np.abs(values[np.isfinite(values)]).max(initial=0)
    return np.allclose(values, others, rtol=0, atol=rounding * largest, equal_nan=True)

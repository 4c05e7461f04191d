"""Copies rows out of many Arrow record batches, at a cost that does not depend on their number.

pyarrow's `Table.take` would first join all batches, which may not fit into memory. This module computes where the
wanted values lie, following Arrow's columnar format, and reads only those.
"""

import math
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

import numpy as np
import pyarrow as pa
from numpy.typing import NDArray

from quorumsgd.torch.rejection import RejectedError

Indices = NDArray[np.int64]

_OFFSET_BYTES = 4
_LARGEST_OFFSET = 2**31 - 1
# Longer pieces are copied one by one, which then costs little beside the copy itself.
_SHORT_BYTES = 1024
# The position of a buffer that a batch lacks.
_ABSENT = -1


class Gather:
    """The batches of Arrow streams as Spark writes them: without slices, dictionaries or 64-bit offsets."""

    def __init__(self, batches: Sequence[pa.RecordBatch]) -> None:
        structs = [batch.to_struct_array() for batch in batches]
        buffers = [each.buffers() for each in structs]
        memory = _Memory([each for own in buffers for each in own if each])
        positions = [[memory.position(each) if each else _ABSENT for each in own] for own in buffers]
        self._rows = _Column(structs[0].type, memory, iter(np.array(positions, dtype=np.int64).T))

    def take(self, batches: Indices, rows: Indices) -> pa.RecordBatch:
        """Returns the rows that have these numbers within these batches."""
        return pa.RecordBatch.from_struct_array(self._rows.take(_Runs(batches, rows, None), len(rows)))


class _Runs(NamedTuple):
    """Ranges of consecutive values, each within one batch. No range is empty."""

    batches: Indices
    begins: Indices
    # None if each range is one value.
    lengths: Indices | None

    def one_by_one(self) -> tuple[Indices, Indices]:
        """Returns the batch and the number of each value."""
        if self.lengths is None:
            return self.batches, self.begins
        shifts = np.repeat(self.begins - (np.cumsum(self.lengths) - self.lengths), self.lengths)
        return np.repeat(self.batches, self.lengths), shifts + np.arange(len(shifts))


class _Memory:
    """One array of bytes that spans some buffers. What lies between them must not be read."""

    def __init__(self, buffers: list[pa.Buffer]) -> None:
        self._begin = min((each.address for each in buffers), default=0)
        end = max((each.address + each.size for each in buffers), default=0)
        self.bytes = np.frombuffer(pa.foreign_buffer(self._begin, end - self._begin, buffers), np.uint8)
        self._alignment = math.gcd(8, *(each.address for each in buffers))

    def position(self, buffer: pa.Buffer) -> int:
        return int(buffer.address - self._begin)

    def pieces(self, positions: Indices, size: int) -> NDArray[Any]:
        """Returns so many bytes from each position, one after another."""
        if size and self._alignment % size == 0 and not np.bitwise_or.reduce(positions) % size:  # twice as fast
            words = self.bytes[: len(self.bytes) // size * size].view(f"u{size}")
            return words.take(positions >> (size.bit_length() - 1)).view(np.uint8)
        every: NDArray[Any] = np.ndarray(len(self.bytes) - size + 1, f"V{size}", self.bytes, strides=(1,))
        return every[positions].view(np.uint8)

    def joined(self, positions: Indices, sizes: Indices) -> NDArray[Any]:
        """Does the same with a size for each position."""
        if len(sizes) and sizes[0] <= _SHORT_BYTES and (sizes == sizes[0]).all():
            return self.pieces(positions, int(sizes[0]))
        view, ends = self.bytes.data, positions + sizes
        pieces = [view[begin:end] for begin, end in zip(positions.tolist(), ends.tolist(), strict=True)]
        return np.frombuffer(b"".join(pieces), np.uint8)


class _Column:
    """The positions of an array's buffers in every batch, with those of its children."""

    def __init__(self, kind: pa.DataType, memory: _Memory, positions: Iterator[Indices]) -> None:
        self._memory = memory
        self._validity, *self._buffers = (next(positions) for _ in range(kind.num_buffers))
        self._has_nulls = bool((self._validity != _ABSENT).any())
        self._children = [_Column(kind.field(index).type, memory, positions) for index in range(kind.num_fields)]
        self._kind: pa.DataType = _buildable(kind, [child._kind for child in self._children])

    def take(self, runs: _Runs, count: int) -> pa.Array:
        """`count` is the sum of the runs' lengths."""
        kind, children = self._kind, None
        buffers: list[NDArray[Any] | None] = [self._bits(self._validity, runs) if self._has_nulls else None]
        if pa.types.is_struct(kind):
            children = [child.take(runs, count) for child in self._children]
        elif pa.types.is_boolean(kind):
            buffers.append(self._bits(self._buffers[0], runs))
        elif self._children:
            offsets, inner = self._offsets(runs)
            buffers.append(offsets)
            children = [self._children[0].take(inner, int(offsets[-1]))]
        elif len(self._buffers) == 2:
            offsets, inner = self._offsets(runs)
            buffers += offsets, self._values(self._buffers[1], inner, 1)
        elif self._buffers:
            buffers.append(self._values(self._buffers[0], runs, kind.bit_width // 8))
        wrapped = [None if each is None else pa.py_buffer(each) for each in buffers]
        return pa.Array.from_buffers(kind, count, wrapped, children=children)

    def _values(self, buffer: Indices, runs: _Runs, width: int) -> NDArray[Any]:
        positions = buffer[runs.batches] + width * runs.begins
        if runs.lengths is None:
            return self._memory.pieces(positions, width)
        return self._memory.joined(positions, width * runs.lengths)

    def _bits(self, buffer: Indices, runs: _Runs) -> NDArray[np.uint8]:
        """The bits of an absent buffer are 1."""
        batches, numbers = runs.one_by_one()
        is_absent = buffer[batches] == _ABSENT
        found = self._memory.bytes[np.where(is_absent, 0, buffer[batches] + (numbers >> 3))]
        return np.packbits((found >> (numbers & 7)) & 1 | is_absent, bitorder="little")

    def _offsets(self, runs: _Runs) -> tuple[NDArray[np.int32], _Runs]:
        """Returns the offsets of the result, and the runs of its elements or bytes."""
        starts, ends = (
            self._values(self._buffers[0], each, _OFFSET_BYTES).view(np.int32).astype(np.int64)
            for each in (runs, runs._replace(begins=runs.begins + 1))
        )
        offsets = np.concatenate([[0], np.cumsum(ends - starts)])
        if offsets[-1] > _LARGEST_OFFSET:
            expected = f"at most {_LARGEST_OFFSET}; lower batch-size"
            raise RejectedError("bytes or elements in one column of a minibatch", offsets[-1], expected)
        if runs.lengths is not None:
            lasts = np.cumsum(runs.lengths) - 1
            starts, ends = starts[lasts - runs.lengths + 1], ends[lasts]
        filled = ends > starts
        return offsets.astype(np.int32), _Runs(runs.batches[filled], starts[filled], (ends - starts)[filled])


def _buildable(kind: pa.DataType, children: list[pa.DataType]) -> pa.DataType:
    """pyarrow has no array of year-month intervals, so they become their numbers of months."""
    fields = [kind.field(index).with_type(child) for index, child in enumerate(children)]
    if all(field == kind.field(index) for index, field in enumerate(fields)):
        return pa.int32() if str(kind) == "month_interval" else kind
    if pa.types.is_map(kind):
        return pa.map_(*children[0])
    return pa.struct(fields) if pa.types.is_struct(kind) else pa.list_(fields[0])

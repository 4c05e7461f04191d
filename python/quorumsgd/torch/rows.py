"""Minibatches as the user's functions see them, and the Arrow streams that they come from."""

import copy
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property
from types import MappingProxyType
from typing import Any, NamedTuple

import numpy as np
import pyarrow as pa
import torch
from numpy.typing import NDArray
from torch._compile import _disable_dynamo
from torch.utils._pytree import tree_map

from quorumsgd.torch import columns, groups, progress
from quorumsgd.torch.gather import Gather

# Begins the name of a last column that only errors show (ArrowPartition.java).
ID = "_quorum_id:"


class Prepared(NamedTuple):
    """What `prepare` has returned, with the columns that it has read, needed and looked for."""

    values: dict[str, Any]
    read: set[str]
    required: set[str]
    sought: set[str]


class Section(NamedTuple):
    """Consecutive rows of a batch, which are copied only if somebody asks for them in Arrow's form."""

    batch: pa.RecordBatch
    names: list[str]
    begin: int
    num_rows: int


class Rows(Mapping[str, Any]):
    """One minibatch, as a mapping from column name to values.

    Numbers and booleans are tensors of shape [rows] on the model's device: int64, float32 or bool. A null acts like
    NaN in each of them. Arrays of them are a tensor of shape [rows, length, ...], or a list of tensors if their lengths
    differ anywhere in the training table. Every other type is a list of Python values, such as str or bytes.
    What `prepare` returns is added to the columns, with its tensors on the model's device.

    Attributes:
        size: The number of rows.
        step: The agent's number of steps before this minibatch; 0 in evaluation and scoring.
        training: Whether the minibatch is trained on, and so may be augmented.
        group_sizes: The number of rows in each of its groups, which follow each other. Without groups, all are 1.
        device: The device of the model; in `prepare`, the CPU.
    """

    def __init__(
        self,
        arrow: pa.RecordBatch | Section,
        device: torch.device | str = "cpu",
        step: int = 0,
        shapes: Mapping[str, Sequence[int]] | None = MappingProxyType({}),
    ) -> None:
        self._shapes = shapes
        self._groups: pa.RecordBatch | None = None
        if not isinstance(arrow, Section) and groups.are_in(arrow):
            self._groups, arrow = arrow, groups.flat(arrow)
        self._arrow = arrow
        self.size: int = arrow.num_rows
        self.step = step
        self.device = torch.device(device)
        self._names: list[str] = arrow.names if isinstance(arrow, Section) else arrow.schema.names
        self._has_id = bool(self._names) and self._names[-1].startswith(ID)
        if self._has_id:
            self._names = self._names[:-1]
        self._converted: dict[str, Any] = {}
        # Columns that were converted before anybody asked for them.
        self._ahead: dict[str, torch.Tensor] = {}
        self._required: set[str] = set()
        self._read: set[str] = set()
        # Those that a function has looked for with `get` or `in`, and so may do without.
        self._sought: set[str] = set()
        self._prepared: Callable[[], Prepared] | None = None
        self._added: set[str] | None = None
        self._micro_batches: list[Rows] = []
        # The position among the minibatches of an evaluation.
        self._index = 0
        self.training = False

    @property
    def group_sizes(self) -> list[int]:
        self._sought.add(groups.COLUMN)
        return [1] * self.size if self._groups is None else groups.sizes(self._groups)

    @property
    def _units(self) -> pa.RecordBatch:
        """The batch that may be cut anywhere: its groups, or else its rows."""
        return self.arrow if self._groups is None else self._groups

    @property
    def arrow(self) -> pa.RecordBatch:
        """The same rows as a `pyarrow.RecordBatch`."""
        if isinstance(self._arrow, Section):
            (self._copy_uncompiled if "torch._dynamo" in sys.modules else self._copy_section)()
        batch: pa.RecordBatch = self._arrow
        return batch.select(range(batch.num_columns - 1)) if self._has_id else batch

    @arrow.setter
    def arrow(self, batch: pa.RecordBatch) -> None:
        self._arrow, self._has_id = batch, False

    def _copy_section(self) -> None:
        """The values and buffers of a slice would show the other steps' rows too."""
        batch, _, begin, size = self._arrow
        self._arrow = batch.take(np.arange(begin, begin + size))

    _copy_uncompiled = _disable_dynamo(_copy_section)

    def _ready(self) -> "Rows":
        """Waits for `prepare`, and adds its values."""
        progress.advance(self)
        if self._prepared and self._added is None:
            values, read, required, sought = self._prepared()
            self._added = set(values)
            self._read |= read
            self._required |= required
            self._sought |= sought
            self._names = [*self._names, *(name for name in values if name not in self._names)]
            self._converted |= tree_map(self._on_device, values)
        return self

    def _on_device(self, value: Any) -> Any:
        if not isinstance(value, torch.Tensor):  # such as a tokenizer's BatchEncoding, which moves in place
            return copy.deepcopy(value).to(self.device) if hasattr(value, "to") else value
        if self.device.type == "cuda":  # A copy from pinned memory does not wait for earlier steps.
            return _without_overlap(value).pin_memory().to(self.device, non_blocking=True)
        return value.to(self.device, copy=True)

    def _on_host(self, name: str) -> Any:
        """Returns a copy of a value as `prepare` has returned it."""
        return copy.deepcopy(self._prepared().values[name]) if self._prepared else self[name]

    def _fresh(self) -> "Rows":
        """Returns the same rows without what a function may have changed in them."""
        rows = Rows(self._arrow if self._groups is None else self._groups, self.device, self.step, self._shapes)
        rows._prepared, rows.training, rows._index = self._prepared, self.training, self._index
        return rows

    def __getitem__(self, name: str) -> Any:
        if name not in self._names:
            raise KeyError(f"{name} is not among the columns: {', '.join(self._names)}")
        if name not in (self._added or ()):
            self._required.add(name)
        return self._value(name, None)

    def get(self, name: str, default: Any = None) -> Any:
        self._sought.add(name)
        return self._value(name, default)

    def _value(self, name: str, default: Any) -> Any:
        if name in self._names and name not in self._converted:
            # torch.compile fails on Arrow's arrays. Without it, its import would only cost seconds.
            may_compile = torch.compiler.is_compiling() if name in self._ahead else "torch._dynamo" in sys.modules
            (self._convert_uncompiled if may_compile else self._convert)(name)
        return self._converted.get(name, default)

    def _convert(self, name: str) -> None:
        self._read.add(name)
        if name in self._ahead:
            self._converted[name] = self._ahead.pop(name)
        else:
            shape = None if self._shapes is None else self._shapes.get(name, ())
            self._converted[name] = columns.of(self.arrow, name, self.device, shape)

    _convert_uncompiled = _disable_dynamo(_convert)

    def __contains__(self, name: object) -> bool:
        self._sought.add(str(name))
        return name in self._names

    def __iter__(self) -> Iterator[str]:
        return iter(self._names)

    def __len__(self) -> int:
        return len(self._names)


def _without_overlap(value: torch.Tensor) -> torch.Tensor:
    """A result of `expand` or `unfold` cannot be pinned. A clone makes it dense, and keeps other memory formats."""
    return value if value.layout != torch.strided or value.is_contiguous() else value.clone()


class Table:
    """Rows in Arrow streams. Those of a mapped file are read from the disk only when a minibatch needs them."""

    def __init__(self) -> None:
        self._batches: list[pa.RecordBatch] = []
        self._begins = np.zeros(1, dtype=np.int64)
        self._gather: Gather | None = None

    def add(self, stream: Any) -> "Table":
        """Appends the rows of a stream, which is bytes or a memory map."""
        self._batches.extend(pa.ipc.open_stream(stream))
        self._begins = np.cumsum([0, *(batch.num_rows for batch in self._batches)])
        self._gather = None
        return self

    def __len__(self) -> int:
        return int(self._begins[-1])

    @property
    def has_groups(self) -> bool:
        return groups.are_in(self._batches[0])

    @cached_property
    def row_bytes(self) -> int:
        """The mean size of a row, which is at least 1."""
        return int(sum(batch.get_total_buffer_size() for batch in self._batches)) // max(1, len(self)) + 1

    def take(self, rows: Sequence[int] | NDArray[np.int32]) -> pa.RecordBatch:
        positions = np.asarray(rows, dtype=np.int64)
        if len(self._batches) == 1:
            return self._batches[0].take(positions)
        batches = self._begins.searchsorted(positions, side="right") - 1
        self._gather = self._gather or Gather(self._batches)
        return self._gather.take(batches, positions - self._begins[batches])

    def minibatches(self, size: int) -> Iterator[pa.RecordBatch]:
        for begin in range(0, len(self), size):
            yield self.take(range(begin, min(begin + size, len(self))))

"""Converts Arrow columns to what the user's functions get."""

from collections.abc import Sequence
from typing import Any

import pyarrow as pa
import torch

from quorumsgd.torch import nullable
from quorumsgd.torch.rejection import RejectedError

# In the shape of a column: its arrays at this depth differ in length, or some are null.
RAGGED = -1


def of(batch: pa.RecordBatch, name: str, device: torch.device, shape: Sequence[int] | None) -> Any:
    """Returns the `values` of a column."""
    try:
        return values(batch.column(name), device, shape)
    except OverflowError:
        expected = "at most 64 bits; cast it to a string or a double"
        raise RejectedError(f"column {name}", "a whole decimal beyond int64", expected) from None


def with_float_decimals(batch: pa.RecordBatch) -> pa.RecordBatch:
    """Gives whole decimals a fraction, so that their `values` are floats."""

    def widened(kind: pa.DataType) -> pa.DataType:
        if pa.types.is_list(kind):
            return pa.list_(kind.value_field.with_type(widened(kind.value_type)))
        return pa.decimal256(kind.precision + 1, 1) if pa.types.is_decimal(kind) and not kind.scale else kind

    return pa.RecordBatch.from_arrays([each.cast(widened(each.type)) for each in batch.columns], batch.schema.names)


def values(column: pa.Array, device: torch.device, shape: Sequence[int] | None) -> Any:
    """Returns a tensor or a list.

    `shape` has the lengths of the column's arrays in the whole training table, by depth. With None, each minibatch
    decides for itself.
    """
    kind = column.type
    if not is_numeric(kind):
        plain = column.to_pylist()
        return [_with_dicts(each, kind) for each in plain] if _has_map(kind) else plain
    if pa.types.is_list(kind):
        return _arrays(column, device, shape)
    if pa.types.is_decimal(kind) and not kind.scale:
        try:
            return values(column.cast(pa.int64()), device, shape)
        except pa.ArrowInvalid:
            raise OverflowError from None
    if pa.types.is_decimal(kind) or (column.null_count and shape is None):
        column = column.cast(pa.float32(), safe=False)
    elif column.null_count and not pa.types.is_floating(kind):
        filled = values(column.fill_null(pa.scalar(0).cast(kind)), device, shape)
        return nullable.of(filled, values(column.is_null(), device, shape))
    return _tensor(column, device)


def _tensor(column: pa.Array, device: torch.device) -> torch.Tensor:
    array = column.to_numpy(zero_copy_only=False)
    # The copy also gives the values PyTorch's alignment, on which the rounding of some kernels depends.
    dtype = {"f": torch.float32, "b": torch.bool}.get(array.dtype.kind, torch.int64)
    if device.type == "cuda":  # A copy from pinned memory does not wait for earlier steps.
        return torch.tensor(array, dtype=dtype, device="cpu").pin_memory().to(device, non_blocking=True)
    return torch.tensor(array, dtype=dtype, device=device)


def _arrays(column: pa.Array, device: torch.device, shape: Sequence[int] | None) -> Any:
    inner = None if shape is None else shape[1:]
    if RAGGED not in (shape or ()):
        if shape and column.null_count:  # Training had no null array, so it becomes an array of nulls.
            column = pa.array([[None] * shape[0] if row is None else row for row in column.to_pylist()], column.type)
        lengths = column.value_lengths().to_numpy(zero_copy_only=False)
        if not column.null_count and (len(column) or shape) and (lengths == lengths[:1]).all():
            elements = values(column.flatten(), device, inner)
            if isinstance(elements, torch.Tensor):
                length = int(lengths[0]) if len(column) or not shape else shape[0]
                return elements.reshape(len(column), length, *elements.shape[1:])
    return [values(row.values, device, inner) if row.is_valid else None for row in column]


def is_numeric(kind: pa.DataType) -> bool:
    if pa.types.is_list(kind):
        return is_numeric(kind.value_type)
    return any(
        test(kind) for test in (pa.types.is_integer, pa.types.is_floating, pa.types.is_decimal, pa.types.is_boolean)
    )


def _has_map(kind: pa.DataType) -> bool:
    return bool(pa.types.is_map(kind)) or any(_has_map(kind.field(i).type) for i in range(kind.num_fields))


def _with_dicts(value: Any, kind: pa.DataType) -> Any:
    """Turns Arrow's lists of pairs into dicts, at any depth."""
    if value is None:
        return None
    if pa.types.is_map(kind):
        return {key: _with_dicts(item, kind.item_type) for key, item in value}
    if pa.types.is_struct(kind):
        return {field.name: _with_dicts(value[field.name], field.type) for field in kind}
    return [_with_dicts(each, kind.value_type) for each in value] if pa.types.is_list(kind) else value

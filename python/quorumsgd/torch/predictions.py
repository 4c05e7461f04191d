"""Turns what the user's `predict` returns into Arrow columns."""

from collections.abc import Mapping
from typing import Any

import numpy as np
import pyarrow as pa
import torch

from quorumsgd.torch.rejection import RejectedError

_EXPECTED = "a tensor or a list with one entry for each row, or a dict of those"


def to_arrow(result: Any, rows: int, schema: pa.Schema | None) -> pa.RecordBatch:
    """Returns the column `prediction`, or one column for each key of a dict, in the schema's types if there is one."""
    named = dict(result) if isinstance(result, Mapping) else {"prediction": result}
    if schema is not None and list(named) != schema.names:
        raise RejectedError("columns of predict", ", ".join(named), f"{', '.join(schema.names)}, as in training")
    columns = []
    for name, values in named.items():
        if not isinstance(values, torch.Tensor | np.ndarray | pa.Array | list | tuple):
            raise RejectedError("result of predict", type(values).__name__, _EXPECTED)
        count = len(values) if getattr(values, "ndim", 1) else 0
        if count != rows:
            raise RejectedError("result of predict", f"{count} entries for {rows} rows", _EXPECTED)
        columns.append(_column(values, None if schema is None else schema.field(name).type))
        if _lacks_type(columns[-1].type):
            raise RejectedError(
                f"type of {name}",
                "unknown, because the untrained model predicts only None or empty lists",
                "predict to return pyarrow.array(values, type) then",
            )
    return pa.RecordBatch.from_arrays(columns, list(named))


def _lacks_type(kind: pa.DataType) -> bool:
    return bool(pa.types.is_null(kind)) or any(_lacks_type(kind.field(i).type) for i in range(kind.num_fields))


def _column(values: Any, kind: pa.DataType | None) -> pa.Array:
    if isinstance(values, pa.Array):
        return values if kind is None else values.cast(kind)
    values = _plain(values)
    if isinstance(values, list):
        return pa.array([item.tolist() if isinstance(item, np.ndarray) else item for item in map(_plain, values)], kind)
    column = pa.array(values.reshape(-1))
    for axis in range(values.ndim - 1, 0, -1):
        offsets = np.arange(np.prod(values.shape[:axis]) + 1, dtype=np.int32) * values.shape[axis]
        column = pa.ListArray.from_arrays(offsets, column)
    return column if kind is None else column.cast(kind)


def _plain(values: Any) -> Any:
    """Converts tensors to arrays of types that Spark has."""
    if isinstance(values, torch.Tensor):
        short = values.dtype in (torch.float16, torch.bfloat16)
        values = (values.float() if short else values).detach().cpu().numpy()
    if isinstance(values, np.ndarray) and values.dtype.kind == "u":
        return values.astype(np.int64)
    return list(values) if isinstance(values, tuple) else values

"""Calls the user's `predict`, and turns what it returns into Arrow columns."""

import itertools
import zlib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import numpy as np
import pyarrow as pa
import torch

from quorumsgd.torch import groups
from quorumsgd.torch.columns import RAGGED
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.network import Network
from quorumsgd.torch.nullable import Nullable
from quorumsgd.torch.rejection import RejectedError

_EXPECTED = "a tensor or a list with one entry for each row, or a dict of those"


def of(network: Network, batches: Iterable[pa.RecordBatch], schema: pa.Schema | None) -> list[pa.RecordBatch]:
    """Returns the predictions for some minibatches. Without a schema, each one decides its own types."""
    return [to_arrow(result, rows, schema) for result, rows in _results(network, batches)]


def _results(network: Network, batches: Iterable[pa.RecordBatch]) -> Iterator[tuple[Any, int]]:
    # Random draws follow the rows, so a repeated task predicts the same.
    parts = (part for whole in batches for part in _parts(network, whole))
    keyed, keys = itertools.tee((part, zlib.crc32(part.serialize())) for part in parts)
    for rows, (_, key) in zip(network.ahead(keyed), keys, strict=True):
        seed_all(key, network.device)
        result, form = network.columns(rows), network.definition.form
        if form and form["group"] and rows._groups is None and groups.COLUMN in rows._sought:
            needed = " and ".join(filter(None, (form["group"], form["order"])))
            raise RejectedError("rows", "predict asks for their groups", f"the columns {needed}, which make them")
        yield result, rows.size


def _parts(network: Network, batch: pa.RecordBatch) -> list[pa.RecordBatch]:
    """Cuts a minibatch wherever an array that was a tensor in training changes its length."""
    fixed = {name for name, shape in (network.shapes or {}).items() if RAGGED not in shape}
    cuts = {0, batch.num_rows}
    for column in map(batch.column, fixed.intersection(batch.schema.names)):
        if pa.types.is_list(column.type):
            lengths = column.value_lengths().fill_null(-1).to_numpy()
            cuts.update((1 + np.flatnonzero(np.diff(lengths))).tolist())
    return [batch.slice(begin, end - begin) for begin, end in itertools.pairwise(sorted(cuts))]


def types(batch: pa.RecordBatch) -> pa.Schema:
    """Returns those of the trial's first predictions, which all later ones must have."""
    schema = batch.schema
    for field in schema:
        if _lacks_type(field.type):
            raise RejectedError(
                f"type of {field.name}",
                "unknown, because the untrained model predicts only None or empty lists",
                "predict to return pyarrow.array(values, type) then",
            )
    return schema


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
    return pa.RecordBatch.from_arrays(columns, list(named))


def _lacks_type(kind: pa.DataType) -> bool:
    return bool(pa.types.is_null(kind)) or any(_lacks_type(kind.field(i).type) for i in range(kind.num_fields))


def _column(values: Any, kind: pa.DataType | None) -> pa.Array:
    if isinstance(values, pa.Array):
        return values if kind is None else values.cast(kind)
    nulls = values.nulls.reshape(-1).cpu().numpy() if isinstance(values, Nullable) else None
    values = _plain(values if nulls is None else values.nan_to_num())
    if isinstance(values, list):
        return pa.array(list(map(_item, values)), kind)
    column = pa.array(values.reshape(-1), mask=nulls)
    for axis in range(values.ndim - 1, 0, -1):
        offsets = np.arange(np.prod(values.shape[:axis]) + 1, dtype=np.int32) * values.shape[axis]
        column = pa.ListArray.from_arrays(offsets, column)
    return column if kind is None else column.cast(kind)


def _item(value: Any) -> Any:
    if isinstance(value, Nullable):
        return np.where(value.nulls.cpu().numpy(), None, _plain(value.nan_to_num())).tolist()  # type: ignore[call-overload]
    value = _plain(value)
    return value.tolist() if isinstance(value, np.ndarray) else value


def _plain(values: Any) -> Any:
    """Converts tensors to arrays of types that Spark has."""
    if isinstance(values, torch.Tensor):
        short = values.dtype in (torch.float16, torch.bfloat16)
        values = (values.float() if short else values).detach().cpu().numpy()
    if isinstance(values, np.ndarray) and values.dtype.kind == "u":
        return values.astype(np.int64)
    return list(values) if isinstance(values, tuple) else values

"""Batches whose rows are whole groups (Groups.java). Their only column is a list of each group's rows."""

from collections.abc import Sequence

import numpy as np
import pyarrow as pa

COLUMN = "_quorum_group"


def are_in(batch: pa.RecordBatch) -> bool:
    return batch.num_columns == 1 and bool(batch.schema.field(0).name == COLUMN)


def sizes(batch: pa.RecordBatch) -> list[int]:
    found: list[int] = batch.column(0).value_lengths().to_numpy().tolist()
    return found


def flat(batch: pa.RecordBatch) -> pa.RecordBatch:
    """Returns the rows of all groups, or a batch without groups as it is."""
    if not are_in(batch):
        return batch
    rows = batch.column(0).flatten()
    # pyarrow 16's from_struct_array ignores the end of a slice.
    return pa.RecordBatch.from_arrays(rows.flatten(), schema=pa.schema(rows.type))


def nested(rows: pa.RecordBatch, lengths: Sequence[int]) -> pa.RecordBatch:
    offsets = np.cumsum([0, *lengths], dtype=np.int32)
    return pa.RecordBatch.from_arrays([pa.ListArray.from_arrays(offsets, rows.to_struct_array())], [COLUMN])


def without(batch: pa.RecordBatch, name: str) -> pa.RecordBatch:
    """Leaves a column out of any batch."""
    rows = flat(batch)
    rest = rows.select([each for each in rows.schema.names if each != name])
    return nested(rest, sizes(batch)) if are_in(batch) else rest

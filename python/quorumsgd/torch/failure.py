"""Says where an agent's worker has failed, so that the user can find a corrupt row."""

import traceback

import pyarrow as pa

from quorumsgd.torch import progress

_MOST_ROWS = 1024
_LONGEST_VALUE = 80
_LONGEST_CAUSE = 300


def heading(error: BaseException) -> str:
    """Returns the lines that precede the traceback."""
    rows = progress.rows
    if rows is not None:
        when = f" at step {rows.step}" if rows.training else " in an evaluation"
    else:
        when = "" if progress.step is None else f" at or after step {progress.step}"
    cause = traceback.format_exception_only(error)[0].strip().partition("\n")[0][:_LONGEST_CAUSE]
    first = f"The worker{progress.whose} failed{when} with {cause}\n"
    try:
        return first if rows is None else f"{first}The minibatch has the rows with {_names(rows.arrow)}\n"
    except Exception:  # The user's code may have replaced them, or the memory may be full.
        return first


def _names(batch: pa.RecordBatch) -> str:
    """Lists the values of the column that tells the rows apart best, and of those the shortest."""
    head = batch.slice(0, _MOST_ROWS)
    plain = [each.name for each in head.schema if not pa.types.is_nested(each.type)]
    texts = {
        name: [repr(value)[:_LONGEST_VALUE] for value in head.column(name).to_pylist()]
        for name in plain or head.schema.names
    }
    best = min(texts, key=lambda name: (-len(set(texts[name])), sum(map(len, texts[name]))))
    return f"{best} = {', '.join(texts[best])}{', ...' * (batch.num_rows > _MOST_ROWS)}"

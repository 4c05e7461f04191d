"""Says where an agent's worker has failed, so that the user can find a corrupt row. Logs get only ids and paths."""

import hashlib
import os
import platform
import re
import tempfile
import traceback
from contextlib import suppress

import pyarrow as pa

from quorumsgd.torch import progress
from quorumsgd.torch.rows import ID, Rows

_MOST_ROWS = 1024
_LONGEST_VALUE = 300
_LONGEST_CAUSE = 300
_SHORTEST_TELLING_TEXT = 6
_PATH = re.compile(
    r"[^@\n]+\."
    r"(jpe?g|png|gif|bmp|webp|tiff?|dcm|nii|wav|flac|mp[34]|ogg|avi|mov|np[yz]|pt|h5|pdf|txt|json|xml|csv|bin|gz)",
    re.IGNORECASE,
)


def current_rows() -> Rows | None:
    return progress.rows if isinstance(progress.rows, Rows) else None


def heading(error: BaseException) -> str:
    """Returns the lines that precede the traceback."""
    rows = current_rows()
    if rows is not None:
        when = f" at step {rows.step}" if rows.training else " in an evaluation"
    else:
        when = "" if progress.step is None else f" at or after step {progress.step}"
    cause = without_values(traceback.format_exception_only(error)[0]).strip().partition("\n")[0][:_LONGEST_CAUSE]
    first = f"The worker{progress.whose} failed{when} with {cause}\n"
    try:
        return first if rows is None else f"{first}The minibatch has {named(rows)}\n"
    except Exception:  # The user's code may have replaced them, or the memory may be full.
        return first


def without_values(message: str) -> str:
    """Hides the minibatch's texts in an exception's message, as in that of float("Ada"). Ids and paths stay."""
    rows, texts = current_rows(), set[str]()
    with suppress(Exception):  # as in the heading
        assert rows is not None
        for column in rows.arrow.columns:
            texts.update(_texts(column))
        if rows._has_id:
            assert isinstance(rows._arrow, pa.RecordBatch)
            texts.difference_update(rows._arrow.columns[-1].to_pylist())
    for text in sorted((each for each in texts if not is_path(each)), key=len, reverse=True):
        message = message.replace(repr(text), "'...'")
        if len(text) >= _SHORTEST_TELLING_TEXT and not text.isalpha():  # A mere word may belong to the message.
            message = message.replace(text, "...")
    return message


def _texts(column: pa.Array) -> list[str]:
    if pa.types.is_struct(column.type):
        return [text for field in column.flatten() for text in _texts(field)]
    if pa.types.is_nested(column.type):
        return _texts(column.values)
    return list(filter(None, column.to_pylist())) if pa.types.is_string(column.type) else []


def named(rows: Rows) -> str:
    """Names rows by the run's id column, or by a column of paths, or else by a private file that holds them."""
    table = pa.Table.from_batches([rows.arrow])
    if rows._has_id:
        assert isinstance(rows._arrow, pa.RecordBatch)
        name = rows._arrow.schema.names[-1]
        return _listed(name.removeprefix(ID), rows._arrow.column(name).to_pylist())
    flat = table.flatten()  # An image may be a struct with its path.
    for name, column in zip(flat.column_names, flat.columns, strict=True):
        values = column.to_pylist() if pa.types.is_string(column.type) else []
        if any(values) and all(is_path(each) for each in values if each):
            return _listed(name, values)
    return f"the rows in {_saved(table)} on {platform.node()}; with an id column, errors name them"


def is_path(text: str) -> bool:
    return len(text) <= _LONGEST_VALUE and _PATH.fullmatch(text) is not None


def _listed(name: str, values: list[str | None]) -> str:
    texts = [each if each and each.isdigit() else repr(each)[:_LONGEST_VALUE] for each in values[:_MOST_ROWS]]
    return f"the rows with {name} = {', '.join(texts)}{', ...' * (len(values) > _MOST_ROWS)}"


def _saved(table: pa.Table) -> str:
    """The name follows from the content, so repeated attempts leave one file."""
    from pyarrow import parquet

    parquet.write_table(table, sink := pa.BufferOutputStream())
    content = sink.getvalue()
    digest = hashlib.sha256(content).hexdigest()[:16]
    path = os.path.join(tempfile.gettempdir(), f"quorum-rows-{os.getuid()}-{digest}.parquet")
    with suppress(FileExistsError), open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
        file.write(content)
    return path

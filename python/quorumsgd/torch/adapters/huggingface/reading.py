"""Reads texts, images and labels from a minibatch, and names the column and the value of what is wrong."""

import io
import math
import re
import reprlib
from collections.abc import Mapping
from contextlib import suppress
from functools import cached_property
from typing import Any

from torch import Tensor

from quorumsgd.torch import failure, progress
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

IGNORED = -100
_SHOWN_CLASSES = 5

_CONTENT = ("text", "words", "turn", "conversation", "completion", "packed row", "image")


def values(rows: Rows, name: str) -> list[Any]:
    """Returns a column as Python values, without waiting for the device."""
    if name not in rows:
        columns = rows.arrow.schema.names if isinstance(rows, Rows) else rows
        raise RejectedError(f"column {name}", "none", f"one of {', '.join(columns)}")
    if isinstance(rows, Rows) and name not in (rows._added or ()):
        return list(rows.arrow.column(name).to_pylist())
    return [each.tolist() if isinstance(each, Tensor) else each for each in rows[name]]


def device(rows: Rows) -> Any:
    """A user who calls the functions may pass a plain dict as the rows."""
    return getattr(rows, "device", "cpu")


def inputs(rows: Rows, name: str) -> list[Any]:
    """Returns a column that predictions need."""
    if name not in rows:
        return values(rows, name)
    found = rows[name]
    return list(found) if isinstance(found, list) else values(rows, name)


def texts(rows: Rows, name: str) -> list[str]:
    found = inputs(rows, name)
    for each in found:
        if not isinstance(each, str | None):
            raise invalid("text", name, each, "a string")
    return [each or "" for each in found]


def image(value: Any, name: str) -> Any:
    """Decodes the bytes or the path of a file, an image of Hugging Face's datasets, or one of Spark's."""
    from PIL import Image
    from transformers.image_utils import load_image

    try:
        if isinstance(value, Mapping) and "nChannels" in value:
            mode, stored = {1: ("L", "L"), 3: ("RGB", "BGR"), 4: ("RGBA", "BGRA")}[value["nChannels"]]
            return load_image(Image.frombytes(mode, (value["width"], value["height"]), value["data"], "raw", stored))
        file: Any = (value.get("bytes") or value.get("path")) if isinstance(value, Mapping) else value
        with Image.open(file if isinstance(file, str) else io.BytesIO(file)) as opened:
            return load_image(opened)
    except (OSError, KeyError, TypeError, ValueError):
        raise invalid("image", name, value, "the bytes or the local path of an image file") from None


def invalid(what: str, column: str, value: Any, expected: str) -> RejectedError:
    """Shows a wrong label, number or path. What people have written or pictured is only located."""
    is_prose = isinstance(value, str | list | dict) and re.search(r"\w \w+ \w|@", str(value)) is not None
    is_content = what in _CONTENT and isinstance(value, str | bytes | list | dict)
    if value and (is_content or is_prose) and not (isinstance(value, str) and failure.is_path(value)):
        place = ""
        # Only training may leave a file of rows.
        if (rows := failure.current_rows()) is not None and progress.whose is not None:
            with suppress(OSError):
                place = f" among {failure.named(rows)}"
        return RejectedError(f"{what} in column {column}", f"a {type(value).__name__}{place}", expected)
    shown = "null" if value is None else f"{value:g}" if isinstance(value, float) else reprlib.repr(value)
    return RejectedError(f"{what} in column {column}", shown, expected)


def number(value: Any, column: str, expected: str = "a finite number") -> float:
    try:
        if not isinstance(value, str) and math.isfinite(value):
            return float(value)
    except TypeError:
        pass
    raise invalid("label", column, value, expected)


class Classes:
    """The classes that a model's configuration names."""

    def __init__(self, config: Any) -> None:
        self._config = config
        self.count: int = config.num_labels

    @cached_property
    def names(self) -> list[str]:
        named = getattr(self._config, "id2label", None) or {}
        return [str(named.get(index, index)) for index in range(self.count)]

    @cached_property
    def numbers(self) -> dict[str | None, int]:
        stated = getattr(self._config, "label2id", None) or {}
        numbers: dict[str | None, int] = {
            str(name): int(index) for name, index in stated.items() if int(index) < self.count
        }
        return numbers | {name: index for index, name in enumerate(self.names)}

    def number(self, value: Any, column: str) -> int:
        if isinstance(value, str):
            if value in self.numbers:
                return self.numbers[value]
            known = ", ".join(self.names[:_SHOWN_CLASSES] + ["..."] * (self.count > _SHOWN_CLASSES))
            raise invalid("label", column, value, f"a class in the model's id2label: {known}")
        expected = f"a class from 0 to {self.count - 1}; num_labels sets their number, and 1 makes a regression"
        found = number(value, column, expected)
        if found != IGNORED and not (found.is_integer() and 0 <= found < self.count):
            raise invalid("label", column, value, expected)
        return int(found)

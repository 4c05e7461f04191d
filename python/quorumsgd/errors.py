"""Quorum's exceptions, and how errors of the JVM become them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager


class InvalidInputError(ValueError):
    """A parameter, a column or the data is invalid. The message says what was expected."""


class ParameterError(InvalidInputError, TypeError):
    """A parameter does not exist, or its value has the wrong type."""


class TrainingError(RuntimeError):
    """Training has diverged or failed."""


class CancelledError(TrainingError):
    """The Spark jobs of a fit were cancelled."""


class QuorumWarning(UserWarning):
    """A fit goes on, but a setting, the data or the result is probably not what was meant."""


# py4j writes "CLASS: MESSAGE", and Spark Connect "(CLASS) MESSAGE". Further problems follow on lines of their own.
_INVALID = re.compile(r"org\.quorumsgd\.config\.InvalidInputException[:)] (.*(?:\n(?:Invalid|Unknown|Missing) .*)*)")
_OUTPUT_COLUMN = re.compile(r"Invalid output column: .*")
_FAILED = re.compile(r"IllegalStateException[:)] (Training has .*)")
_CANCELLED = re.compile(r"Training was cancelled|OPERATION_CANCELED")


@contextmanager
def one_line() -> Iterator[None]:
    """Raises Quorum's errors in the JVM as Python exceptions of one line. All other errors pass unchanged."""
    try:
        yield
    except Exception as error:
        translated = _translate(error)
        if translated is None:
            raise
        raise translated from None


def _translate(error: Exception) -> Exception | None:
    if not type(error).__module__.startswith(("py4j", "pyspark")):
        return None
    text = str(error)
    if _CANCELLED.search(text):
        return CancelledError("Training was cancelled")
    if found := _INVALID.search(text):
        return InvalidInputError("; ".join(found[1].splitlines()))
    if found := _OUTPUT_COLUMN.search(text):
        return InvalidInputError(found[0])
    if found := _FAILED.search(text):
        return TrainingError(found[1])
    return None

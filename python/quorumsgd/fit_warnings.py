"""Turns the warnings of a fit into Python's."""

from __future__ import annotations

import inspect
import warnings

from quorumsgd.errors import QuorumWarning
from quorumsgd.results import RunResults


class FitWarnings:
    """Issues each warning of one fit once, at the line of the user's program that has called it."""

    def __init__(self) -> None:
        self._issued: set[str] = set()

    def issue(self, text: str) -> None:
        if text in self._issued:
            return
        self._issued.add(text)
        frame, level = inspect.currentframe(), 1
        while frame and frame.f_globals.get("__name__", "").partition(".")[0] in ("quorumsgd", "pyspark"):
            frame, level = frame.f_back, level + 1
        warnings.warn(text, QuorumWarning, stacklevel=level)

    def complete(self, run: RunResults) -> None:
        """Issues those that did not arrive during the fit, which on Spark Connect are all."""
        for text in run.warnings:
            self.issue(text)

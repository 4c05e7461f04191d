"""The progress bar of a fit, in a terminal or a notebook."""

from __future__ import annotations

import html
import math
import shutil
import sys
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack
from typing import Any, NamedTuple

from quorumsgd import interrupts

_POLL_SECONDS = 0.02
_DRAW_SECONDS = 0.2
_BAR_WIDTH = 20
_WARNING = "Warning: "


class Progress(NamedTuple):
    """How far a fit is. A loss that has not been measured yet is NaN."""

    rounds: int = 0
    planned_rounds: int = 0
    training_loss: float = math.nan
    validation_loss: float = math.nan

    @property
    def share(self) -> float:
        return self.rounds / self.planned_rounds if self.planned_rounds else 0.0

    def text(self, seconds: float) -> str:
        parts = [f"round {self.rounds:,}/{self.planned_rounds:,}" if self.planned_rounds else "working"]
        if not math.isnan(self.validation_loss):
            parts.append(f"validation loss {self.validation_loss:.4g}")
        if not math.isnan(self.training_loss):
            parts.append(f"training loss {self.training_loss:.4g}")
        minutes, rest = divmod(round(seconds), 60)
        return " · ".join([*parts, f"{minutes}:{rest:02d}"])


class ProgressBar:
    """Shows progress as HTML in a notebook, and otherwise as one line on standard error.

    With `show=None` it is shown in a terminal or a notebook, and only for the main thread, because the parallel fits
    of a CrossValidator would overwrite each other's line.
    """

    def __init__(self, show: bool | None = None) -> None:
        self._notebook = _in_notebook()
        on_main_thread = threading.current_thread() is threading.main_thread()
        self.shown = on_main_thread and (self._notebook or sys.stderr.isatty()) if show is None else show
        self._silent = show is False
        self._start = time.monotonic()
        self._display: Any = None
        self._width = 0

    def note(self, line: str) -> None:
        """Prints a line above the bar, or in its place if the output is a file."""
        if not self._silent:
            print("\r" + line.ljust(self._width) if self._width else line, file=sys.stderr, flush=True)

    def clear(self) -> None:
        """Frees the line of the bar until it is drawn again."""
        if self._width:
            sys.stderr.write("\r" + " " * self._width + "\r")

    def draw(self, progress: Progress, finished: bool = False) -> None:
        if not self.shown:
            return
        text = progress.text(time.monotonic() - self._start)
        if self._notebook:
            self._draw_html(progress.share, text)
        else:
            self._draw_line(progress.share, text, finished)

    def _draw_html(self, share: float, text: str) -> None:
        from IPython.display import display

        page = {"text/html": f'<progress value="{share:.3f}"></progress> {html.escape(text)}', "text/plain": text}
        if self._display is None:
            self._display = display(page, raw=True, display_id=True)  # type: ignore[no-untyped-call]
        else:
            self._display.update(page, raw=True)

    def _draw_line(self, share: float, text: str, finished: bool) -> None:
        columns = shutil.get_terminal_size().columns - 1
        width = max(5, min(_BAR_WIDTH, columns - 75))
        filled = round(share * width)
        line = f"{share:4.0%} {'█' * filled}{'░' * (width - filled)} {text}"[:columns]
        sys.stderr.write("\r" + line.ljust(self._width) + ("\n" if finished else ""))
        sys.stderr.flush()
        self._width = len(line)


def _in_notebook() -> bool:
    ipython = sys.modules.get("IPython")
    return ipython is not None and hasattr(ipython.get_ipython(), "kernel")


def follow(start: Callable[[], Any], warn: Callable[[str], None], show: bool | None = None) -> Any:
    """Starts an org.quorumsgd.ml.BackgroundFit, shows its progress and returns its model. Ctrl-C stops the fit."""
    bar = ProgressBar(show)
    with ExitStack() as ending:
        with interrupts.postponed():
            fit = start()
            ending.callback(_end, fit, bar)
        _wait(fit, bar, warn)
    return fit.model()


def _wait(fit: Any, bar: ProgressBar, warn: Callable[[str], None]) -> None:
    next_draw, began = 0.0, time.monotonic()
    while True:
        with interrupts.postponed():
            done = fit.isDone()
            while note := fit.nextNote():
                if note.startswith(_WARNING):
                    bar.clear()
                    warn(note.removeprefix(_WARNING))
                else:
                    bar.note(note)
            if done:
                return
            if bar.shown and time.monotonic() >= next_draw:
                bar.draw(_progress(fit))
                next_draw = time.monotonic() + _DRAW_SECONDS
        time.sleep(min(_DRAW_SECONDS, max(_POLL_SECONDS, (time.monotonic() - began) / 100)))  # Each look costs the JVM.


def _end(fit: Any, bar: ProgressBar) -> None:
    """Stops the fit if it is still running, and completes the progress bar."""
    with interrupts.postponed():
        fit.cancel()
    try:
        _wait(fit, bar, lambda _: None)
    except KeyboardInterrupt:
        fit.cancel()  # The fit gives up its round, and cleans up in the background.
        raise
    if bar.shown:
        with interrupts.postponed():
            bar.draw(_progress(fit), finished=True)


def _progress(fit: Any) -> Progress:
    rounds, planned, training, validation = fit.progress().split()
    return Progress(int(rounds), int(planned), float(training), float(validation))

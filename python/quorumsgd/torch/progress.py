"""Keeps track of what this process is working on, and tells the executor when it is stuck (WorkerOutput.java)."""

import faulthandler
import os
import sys
import threading
import time
from contextlib import suppress
from types import FrameType

_LOOKS_TO_STALL = 3
_MOST_FRAMES = 10
_PLUMBING = os.path.join("torch", "nn", "modules", "module.py")

# Only the main thread writes these.
_count = 0
_is_idle = False
# The Rows that are being worked on, if any.
rows: object = None
# The last step that has begun.
step: int | None = None
# The words that name the agent and its executor, once this is an agent's worker.
whose: str | None = None

_look_seconds = 0.0
_signs = -1
# A fork must not copy a running timer of faulthandler, for whose thread the child would wait for ever.
_timer = threading.Lock()


def advance(current: object = None) -> None:
    """Notes the beginning of a call, or of the work on some rows."""
    global _count, _is_idle, rows
    _count, _is_idle, rows = _count + 1, False, current


def rest() -> None:
    """Notes that this process has nothing to do."""
    global _is_idle
    advance()
    _is_idle = True


def watch(look_seconds: float, of_agent: str | None) -> None:
    """Reports on this process from now on, and on the preparing ones that it forks later."""
    global _look_seconds, _signs, whose
    _look_seconds, whose = look_seconds, of_agent
    if _signs < 0:
        _signs = os.dup(2)  # The user's code may redirect that.
        faulthandler.enable(_signs, all_threads=False)  # A crash then leaves its stack in the last output.
        os.register_at_fork(before=_stop_timer, after_in_parent=_timer.release, after_in_child=_timer.release)
        begin_looking()
    _sign("")


def begin_looking() -> None:
    if _signs >= 0:
        threading.Thread(target=_look, args=(threading.get_ident(),), daemon=True).start()


def _stop_timer() -> None:
    _timer.acquire()
    faulthandler.cancel_dump_traceback_later()


def _look(thread: int) -> None:
    seen, looks, stack = -1, 0, ""
    while True:
        with _timer:  # It runs out only if a call holds the GIL, and so stops this thread too.
            faulthandler.dump_traceback_later(_look_seconds * (_LOOKS_TO_STALL + 1), file=_signs)
        count = _count
        seen, looks = count, looks + 1 if count == seen else 0
        if looks == 0:
            _sign("")
        elif looks >= _LOOKS_TO_STALL and not _is_idle:
            if looks == _LOOKS_TO_STALL:  # Only once, because the executor reports each change.
                stack = _stack(sys._current_frames().get(thread))
            _sign(stack)
        time.sleep(_look_seconds)


def _stack(frame: FrameType | None) -> str:
    places: list[str] = []
    while frame is not None and len(places) < _MOST_FRAMES:
        code = frame.f_code
        if not code.co_filename.endswith(_PLUMBING):
            places.append(f"{code.co_name} ({os.path.basename(code.co_filename)}:{frame.f_lineno})")
        frame = frame.f_back
    return " < ".join(places)


def _sign(stack: str) -> None:
    with suppress(OSError):
        os.write(_signs, f"\x1equorum {os.getpid()} {stack}\n".encode(errors="replace"))

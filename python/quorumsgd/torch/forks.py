"""Forks an executor's workers from one process that has imported PyTorch. ForkServer.java is the other half."""

import json
import os
import sys
import warnings
from contextlib import suppress
from typing import Any, BinaryIO
from zipimport import zipimporter


def serve(requests: BinaryIO, answers: BinaryIO) -> tuple[BinaryIO, BinaryIO]:
    """Returns only in a new worker, with its own requests and answers. The server exits at the end of its input."""

    def answer(value: Any) -> None:
        answers.write(json.dumps({"value": value}).encode() + b"\n")
        answers.flush()

    exit_codes: dict[int, int] = {}
    while line := requests.readline():
        function, _, *arguments = json.loads(line)
        exit_codes |= _ended()
        if function == "exit_code":
            answer(exit_codes.pop(arguments[0], None))
            continue
        (own_input, their_input), (their_output, own_output), (their_error, own_error) = (os.pipe() for _ in range(3))
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # the only other thread is that of Arrow's allocator
            worker = os.fork()
        theirs = their_input, their_output, their_error
        if worker == 0:
            for standard in (1, 2):
                os.dup2(own_error, standard)
            _close(own_error, *theirs)
            requests.close()
            answers.close()
            _forget_directories()
            return os.fdopen(own_input, "rb"), os.fdopen(own_output, "wb")
        exit_codes.pop(worker, None)
        _close(own_input, own_output, own_error)
        answer({"pid": worker, "pipes": [f"/proc/{os.getpid()}/fd/{each}" for each in theirs]})
        requests.readline()  # The executor has opened them.
        _close(*theirs)
    os._exit(0)


def _forget_directories() -> None:
    """Lets imports find files that have been added. `invalidate_caches` would also read the large jar again."""
    for path, finder in list(sys.path_importer_cache.items()):
        if not isinstance(finder, zipimporter):
            del sys.path_importer_cache[path]


def _ended() -> dict[int, int]:
    """Returns the exit codes of the workers that have ended since the last call, as a shell reports them."""
    codes = {}
    with suppress(ChildProcessError):
        while (child := os.waitpid(-1, os.WNOHANG))[0]:
            code = os.waitstatus_to_exitcode(child[1])
            codes[child[0]] = code if code >= 0 else 128 - code
    return codes


def _close(*descriptors: int) -> None:
    for each in descriptors:
        os.close(each)

"""The entry point of the process that an executor starts for an agent, a trial or scoring (Worker.java)."""

import gc
import importlib
import json
import os
import select
import signal
import sys
import threading
import traceback
from contextlib import suppress
from typing import BinaryIO

from quorumsgd.torch import forks, progress
from quorumsgd.torch.rejection import RejectedError

_PIPE_BYTES = 1 << 20
_GREETING = b"quorum worker\n"
_ASKS_NVML = "PYTORCH_NVML_BASED_CUDA_CHECK"


def main() -> None:
    if os.name != "posix":
        sys.exit(f"Invalid operating system: {sys.platform} (expected Linux or macOS; on Windows, use WSL)")

    requests, answers = _pipes()
    # Ctrl-C reaches the whole process group, and the JVM still needs its workers to end the round.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    # A worker skips the exit handlers, so multiprocessing's tracker removes its locks, such as tqdm's. That is no leak.
    sys.warnoptions.append("ignore:resource_tracker:UserWarning")
    sys.path.extend(path for path in os.environ["QUORUM_FALLBACK_PATH"].split(os.pathsep) if path not in sys.path)
    try:
        _import()
        if "QUORUM_FORKS" in os.environ:
            requests, answers = forks.serve(requests, answers)
            if _has_inherited_cuda():
                _start_again(requests, answers)
        _serve(requests, answers)
    except BaseException as error:
        if determinism := sys.modules.get("quorumsgd.torch.determinism"):  # It needs PyTorch, which may be missing.
            error = determinism.explained(error)
        report = {"invalid": str(error)} if isinstance(error, RejectedError) else {"traceback": _traceback(error)}
        # The executor reads the report only after it has written its calls, and both may exceed their pipes.
        threading.Thread(target=requests.read, daemon=True).start()
        with suppress(BrokenPipeError):
            answers.write(json.dumps(report).encode() + b"\n")
            answers.flush()
    os._exit(0)


def _pipes() -> tuple[BinaryIO, BinaryIO]:
    """Gives the protocol its own descriptors, so that the user's code can print."""
    if inherited := os.environ.pop("QUORUM_PIPES", None):
        descriptors = [int(each) for each in inherited.split()]
        for each in descriptors:
            os.set_inheritable(each, False)
    else:
        descriptors = [os.dup(0), os.dup(1)]
        os.write(1, _GREETING)
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(2, 1)
    return os.fdopen(descriptors[0], "rb"), os.fdopen(descriptors[1], "wb")


def _import() -> None:
    gc.disable()  # Importing PyTorch creates many objects and no garbage.
    try:
        for name in ("channel", "service"):
            importlib.import_module(f"quorumsgd.torch.{name}")
    except ModuleNotFoundError as error:
        raise RejectedError(
            "Python",
            f"{sys.executable} has no module {error.name}",
            "one with torch, numpy and pyarrow on every executor; spark.pyspark.python or PYSPARK_PYTHON names it",
        ) from error
    if "QUORUM_FORKS" in os.environ:
        # Every optimizer and pyarrow import the first two when they are first used.
        # A library that looks for GPUs must not start their driver, which a forked process could not use.
        is_stated = _ASKS_NVML in os.environ
        os.environ.setdefault(_ASKS_NVML, "1")
        for name in ("torch._dynamo", "pandas", *os.environ.get("QUORUM_IMPORTS", "").split()):
            with suppress(Exception):
                importlib.import_module(name)
        if not is_stated:
            del os.environ[_ASKS_NVML]
    _show_spark_files()
    gc.freeze()
    gc.enable()


def _has_inherited_cuda() -> bool:
    import torch

    return os.environ["QUORUM_DEVICE"] != "cpu" and (torch.cuda.is_initialized() or torch.cuda._is_in_bad_fork())


def _start_again(requests: BinaryIO, answers: BinaryIO) -> None:
    """Replaces this process with a worker that imports PyTorch itself."""
    for pipe in (requests, answers):
        os.set_inheritable(pipe.fileno(), True)
    del os.environ["QUORUM_FORKS"]
    os.environ["QUORUM_PIPES"] = f"{requests.fileno()} {answers.fileno()}"
    os.execv(sys.executable, sys.orig_argv)


def _serve(requests: BinaryIO, answers: BinaryIO) -> None:
    import fcntl

    from quorumsgd.torch.channel import Channel
    from quorumsgd.torch.service import Service

    for pipe in (requests, answers):
        with suppress(AttributeError, OSError):
            fcntl.fcntl(pipe, fcntl.F_SETPIPE_SZ, _PIPE_BYTES)
    threading.Thread(target=_exit_on_hang_up, args=(requests,), daemon=True).start()
    threads = int(os.environ["OMP_NUM_THREADS"])
    processes = int(os.environ.get("QUORUM_PREPARERS", "0")) if sys.platform == "linux" else 0
    service = Service(os.environ["QUORUM_DEVICE"], threads, os.environ["QUORUM_DETERMINISM"], processes)
    Channel(requests, answers).serve(service.functions() | {"watch": progress.watch})


def _show_spark_files() -> None:
    """Makes `SparkFiles.get` work as in pyspark's own workers."""
    with suppress(ImportError):
        from pyspark import SparkFiles

        SparkFiles._root_directory = os.environ["QUORUM_SPARK_FILES"]
        SparkFiles._is_running_on_worker = True


def _exit_on_hang_up(requests: BinaryIO) -> None:
    """Ends the process with the JVM, even if the main thread is busy and does not see the end of its input."""
    poll = select.poll()
    poll.register(requests, select.POLLHUP)
    poll.poll()
    os._exit(0)


def _traceback(error: BaseException) -> str:
    """Formats an exception without the worker's own frames, unless it has no others."""
    own = os.path.dirname(__file__)
    frames = error.__traceback__
    while frames is not None and frames.tb_frame.f_code.co_filename.startswith(own):
        frames = frames.tb_next
    parts = traceback.format_exception(type(error), error, frames or error.__traceback__)
    if progress.whose is None and progress.rows is None:
        return "".join(parts)
    from quorumsgd.torch import failure

    text = "".join(each if each.startswith("  File ") else failure.without_values(each) for each in parts)
    return text if progress.whose is None else failure.heading(error) + text


if __name__ == "__main__":
    main()

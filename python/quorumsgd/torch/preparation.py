"""Runs the user's `prepare` in other processes, ahead of the steps that need its results."""

import gc
import multiprocessing
import os
import pickle
import random
import threading
import time
import weakref
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import Future, wait
from contextlib import contextmanager, suppress
from multiprocessing.connection import Connection
from queue import SimpleQueue
from typing import Any, NamedTuple, TypeVar

import numpy as np
import pyarrow as pa
import torch

from quorumsgd.torch import progress
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Prepared, Rows

T = TypeVar("T")

_ATTEMPTS = 3
# Separates the draws of `prepare` from those of the loss, which has the same key.
_SALT = 1


class _Task(NamedTuple):
    stream: pa.Buffer
    step: int
    key: int
    training: bool


class _Process:
    """A forked process that computes tasks in their order.

    ProcessPoolExecutor is no substitute: if a process dies while it sends a result, or has inherited the lock of
    another pool, the interpreter never exits.
    """

    def __init__(self, compute: Callable[[_Task], Prepared]) -> None:
        self.pending: deque[Future[bytes]] = deque()
        self._tasks: SimpleQueue[_Task | None] = SimpleQueue()
        self._parent = os.getpid()
        self._pipe, theirs = multiprocessing.Pipe()
        self._process = multiprocessing.get_context("fork").Process(target=_serve, args=(theirs, compute), daemon=True)
        self._process.start()
        theirs.close()
        for work in (self._send, self._receive):
            threading.Thread(target=work, daemon=True).start()

    def submit(self, task: _Task) -> Future[bytes]:
        """Returns the pickled result, which is empty if the task has failed, and never comes if the process dies."""
        result: Future[bytes] = Future()
        self.pending.append(result)
        self._tasks.put(task)
        return result

    def is_alive(self) -> bool:
        return self._process.is_alive()

    def end(self) -> None:
        if os.getpid() == self._parent:  # A forked process inherits the finalizers.
            self._tasks.put(None)
            self._process.kill()

    def _send(self) -> None:
        with suppress(OSError):
            while task := self._tasks.get():
                self._pipe.send(task)

    def _receive(self) -> None:
        with suppress(EOFError, OSError):
            while True:
                result = self._pipe.recv_bytes()
                self.pending.popleft().set_result(result)


class _Started(NamedTuple):
    result: Future[bytes]
    process: _Process


class Preparer:
    """Prepares minibatches. A result depends on its rows, step and key alone, and not on where it is computed.

    Results come through pipes. A DataLoader would need shared memory, of which a container has 64 MB by default,
    and would raise the death of a process in the middle of the user's step.
    """

    def __init__(self, function: Callable[[Rows], Any], shapes: Mapping[str, Any] | None, processes: int) -> None:
        self._function, self._shapes, self._processes = function, shapes, processes
        self._running: list[_Process] = []
        weakref.finalize(self, _end_all, self._running)
        self.waited_seconds = 0.0

    def start(self, batch: pa.RecordBatch, step: int, key: int, training: bool) -> Callable[[], Prepared]:
        """Starts a minibatch, and returns a function that waits for it."""
        sink = pa.BufferOutputStream()  # A pickled slice would hold its whole table.
        with pa.ipc.new_stream(sink, batch.schema) as writer:
            writer.write_batch(batch)
        task = _Task(sink.getvalue(), step, key, training)
        started = self._submit(task) if self._processes else None
        results: list[Prepared] = []

        def result() -> Prepared:
            if not results:
                began = time.perf_counter()
                pickled = started and self._await(task, started)
                # What has failed is repeated here, so that its exception has the user's own traceback.
                results.append(pickle.loads(pickled) if pickled else self._here(task))
                self.waited_seconds += time.perf_counter() - began
            return results[0]

        return result

    def ahead(self, started: Iterable[T]) -> Iterator[T]:
        """Yields the items of a lazy iterable, of which it takes enough in advance to keep all processes busy."""
        waiting: deque[T] = deque()
        for item in started:
            waiting.append(item)
            if len(waiting) > self._processes:
                yield waiting.popleft()
        yield from waiting

    def fork(self) -> None:
        """Starts the missing processes. Each keeps what this one holds now, so call it before the first step."""
        for dead in [each for each in self._running if not each.is_alive()]:
            dead.end()
            self._running.remove(dead)
        while len(self._running) < self._processes:
            self._running.append(_Process(self._compute))

    def _submit(self, task: _Task) -> _Started:
        self.fork()
        process = min(self._running, key=lambda each: len(each.pending))
        return _Started(process.submit(task), process)

    def _await(self, task: _Task, started: _Started) -> bytes:
        for attempt in range(_ATTEMPTS):
            result, process = self._submit(task) if attempt else started
            while process.is_alive() and not wait([result], timeout=0.2).done:
                pass
            if result.done():
                return result.result()
        raise RuntimeError(f"The process that prepares step {task.step} died {_ATTEMPTS} times; it may lack memory")

    def _here(self, task: _Task) -> Prepared:
        with _unnoticed():
            return self._compute(task)

    def _compute(self, task: _Task) -> Prepared:
        rows = Rows(pa.ipc.open_stream(task.stream).read_next_batch(), "cpu", task.step, self._shapes)
        rows.training = task.training
        seed_all(hash((task.key, _SALT)), rows.device)  # The hash spreads neighbouring keys over all bits.
        values = self._function(rows)
        if not isinstance(values, Mapping) or not all(isinstance(name, str) for name in values):
            raise RejectedError("result of prepare", type(values).__name__, "a dict from names to tensors or values")
        return Prepared(dict(values), rows._read, rows._required, rows._sought)


@contextmanager
def _unnoticed() -> Iterator[None]:
    """Computes on one thread as a preparing process does, and leaves the random generators as they were."""
    threads, generators = torch.get_num_threads(), (random.getstate(), np.random.get_state(), torch.get_rng_state())
    torch.set_num_threads(1)
    try:
        yield
    finally:
        torch.set_num_threads(threads)
        random.setstate(generators[0])
        np.random.set_state(generators[1])
        torch.set_rng_state(generators[2])


def _end_all(processes: list[_Process]) -> None:
    for process in processes:
        process.end()


def _serve(pipe: Connection, compute: Callable[[_Task], Prepared]) -> None:
    try:
        gc.freeze()  # Freeing inherited CUDA events or pinned tensors would crash this process.
        torch.set_num_threads(1)
        os.environ["TOKENIZERS_PARALLELISM"] = "false"
        threading.Thread(target=_end_with_worker, daemon=True).start()
        progress.begin_looking()
        while True:
            progress.rest()
            task = pipe.recv()
            progress.advance()
            pipe.send_bytes(_pickled(compute, task))
    finally:
        os._exit(0)  # The exit handlers are the parent's.


def _end_with_worker() -> None:
    worker = multiprocessing.parent_process()
    assert worker is not None
    worker.join()
    os._exit(0)


def dumps(values: Any) -> bytes:
    try:
        return pickle.dumps(values, pickle.HIGHEST_PROTOCOL)
    except (pickle.PicklingError, AttributeError):  # A notebook's named tuple or dataclass cannot be imported.
        from quorumsgd.torch import pickling

        return pickling.dumps(values)


def _pickled(compute: Callable[[_Task], Prepared], task: _Task) -> bytes:
    try:
        return dumps(compute(task))
    except Exception:
        return b""

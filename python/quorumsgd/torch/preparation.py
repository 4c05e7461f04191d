"""Runs the user's `prepare` in other processes, ahead of the steps that need its results."""

import concurrent.futures
import multiprocessing
import os
import pickle
import random
import threading
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import Future, ProcessPoolExecutor, wait
from concurrent.futures.process import BrokenProcessPool
from contextlib import contextmanager, suppress
from multiprocessing.process import BaseProcess
from typing import Any, NamedTuple, TypeVar

import numpy as np
import pyarrow as pa
import torch

from quorumsgd.torch.definition import seed_all
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Prepared, Rows

T = TypeVar("T")

_ATTEMPTS = 3
# Separates the draws of `prepare` from those of the loss, which has the same key.
_SALT = 1
# In a preparing process, the preparer that has forked it.
_inherited: "Preparer"


class _Task(NamedTuple):
    stream: pa.Buffer
    step: int
    key: int
    training: bool


class _Started(NamedTuple):
    result: Future[bytes | None]
    processes: list[BaseProcess]


class Preparer:
    """Prepares minibatches. A result depends on its rows, step and key alone, and not on where it is computed.

    Results come through pipes. A DataLoader would need shared memory, of which a container has 64 MB by default,
    and would raise the death of a process in the middle of the user's step.
    """

    def __init__(self, function: Callable[[Rows], Any], shapes: Mapping[str, Any] | None, processes: int) -> None:
        self._function, self._shapes, self._processes = function, shapes, processes
        self._pool: ProcessPoolExecutor | None = None
        self._running: list[BaseProcess] = []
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

    def _submit(self, task: _Task) -> _Started:
        if self._pool and all(each.is_alive() for each in self._running):
            with suppress(BrokenProcessPool):
                return _Started(self._pool.submit(_in_process, task), self._running)
        for each in self._running:
            each.kill()
        others = multiprocessing.active_children()
        self._pool = ProcessPoolExecutor(self._processes, multiprocessing.get_context("fork"), _begin_process, (self,))
        result = self._pool.submit(_in_process, task)
        self._running = [each for each in multiprocessing.active_children() if each not in others]
        return _Started(result, self._running)

    def _await(self, task: _Task, started: _Started) -> bytes | None:
        for attempt in range(_ATTEMPTS):
            result, processes = self._submit(task) if attempt else started
            # The pool does not notice a process that dies while it sends a result.
            while not wait([result], timeout=1).done and all(each.is_alive() for each in processes):
                pass
            with suppress(BrokenProcessPool, concurrent.futures.TimeoutError):
                return result.result(timeout=0)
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
        return Prepared(dict(values), rows._read, rows._required)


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


def _begin_process(preparer: Preparer) -> None:
    global _inherited
    _inherited = preparer
    torch.set_num_threads(1)
    os.environ["TOKENIZERS_PARALLELISM"] = "false"
    threading.Thread(target=_end_with_worker, daemon=True).start()


def _end_with_worker() -> None:
    worker = multiprocessing.parent_process()
    assert worker is not None
    worker.join()
    os._exit(0)


def _in_process(task: _Task) -> bytes | None:
    try:
        return pickle.dumps(_inherited._compute(task), pickle.HIGHEST_PROTOCOL)
    except Exception:
        return None

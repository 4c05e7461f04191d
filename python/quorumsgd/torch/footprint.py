"""Counts the memory and the arithmetic of some work, whatever else the machine does, and limits that memory."""

import itertools
import re
import sys
import threading
import tracemalloc
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

import torch

# Less than this is the noise of the interpreter and of its other threads.
_LEAST_PYTHON_BYTES = 1 << 18
_HALF_PRECISION = {"c10::Half", "c10::BFloat16"}
# PyTorch counts matrix products, and of these operators only some forward convolutions.
_COSTLY = re.compile(r"aten::(conv(_transpose)?[123]d|lstm|gru|rnn_tanh|rnn_relu)")
# A process has one profiler, and a server may have several models.
_PROFILER = threading.Lock()


class Footprint(NamedTuple):
    """Covers PyTorch's tensors on any device, also in compiled code, and NumPy's arrays."""

    peak_bytes: int
    has_half_precision: bool


def is_measurable() -> bool:
    """Returns False while the user measures with the same tools."""
    return not (torch.autograd._profiler_enabled() or tracemalloc.is_tracing())  # type: ignore[attr-defined]


def of(work: Callable[[], object]) -> Footprint:
    profiler: Any = torch.autograd.profiler
    with _PROFILER, profiler.profile(profile_memory=True, record_shapes=True) as profile:
        tracemalloc.start()
        try:
            work()
            of_python = tracemalloc.get_traced_memory()[1]
        finally:
            tracemalloc.stop()
    events = sorted(profile.kineto_results.events(), key=lambda event: event.start_ns())
    of_tensors = max(itertools.accumulate(event.nbytes() for event in events), default=0)
    return Footprint(
        of_tensors + (of_python if of_python >= _LEAST_PYTHON_BYTES else 0),
        any(_HALF_PRECISION.intersection(event.dtypes()) for event in events),
    )


@contextmanager
def counting(*, is_wanted: bool = True) -> Iterator[Callable[[], int | None]]:
    """Yields a function that afterwards returns the block's floating-point operations, or None if they are unknown."""
    if not (is_wanted and is_measurable()):
        yield lambda: None
        return
    profiler: Any = torch.autograd.profiler
    found: list[int] = []
    with _PROFILER, warnings.catch_warnings():
        warnings.filterwarnings("ignore", "Failed to (compute|save).*flops")
        with profiler.profile(with_flops=True) as profile:
            yield lambda: found[0] if found else None
        events = profile.kineto_results.events()
        if all(event.flops() for event in events if _COSTLY.fullmatch(event.name())):
            found.append(sum(event.flops() for event in events))


@contextmanager
def limited(further_bytes: int) -> Iterator[None]:
    """On Linux, any thread's allocation beyond these raises an error, where a container would kill the process."""
    if sys.platform != "linux":
        yield
        return
    import resource

    before = resource.getrlimit(resource.RLIMIT_DATA)
    limit = further_bytes + (int(Path("/proc/self/status").read_text().partition("VmData:")[2].split()[0]) << 10)
    resource.setrlimit(resource.RLIMIT_DATA, (limit if before[0] < 0 else min(limit, before[0]), before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_DATA, before)

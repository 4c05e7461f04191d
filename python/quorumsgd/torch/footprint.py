"""Measures and limits the memory that some work allocates, whatever else the machine does."""

import itertools
import sys
import threading
import tracemalloc
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

import torch

# Less than this is the noise of the interpreter and of its other threads.
_LEAST_PYTHON_BYTES = 1 << 18
_HALF_PRECISION = {"c10::Half", "c10::BFloat16"}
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

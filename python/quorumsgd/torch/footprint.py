"""Measures the memory that some work allocates, whatever else the machine does."""

import itertools
import threading
import tracemalloc
from collections.abc import Callable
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
    return not (torch.autograd._profiler_enabled() or tracemalloc.is_tracing())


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

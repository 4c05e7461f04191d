"""The global random generators of PyTorch, Python and NumPy."""

import random
from collections.abc import Iterator
from contextlib import contextmanager

import numpy as np
import torch


def seed_all(key: int, device: torch.device | None = None) -> None:
    """Seeds them for work on a device. Without one, it is the CPU or a GPU, which this does not start."""
    key &= (1 << 63) - 1
    if device is not None and device.type != "cpu":
        torch.manual_seed(key)
    else:
        torch.default_generator.manual_seed(key)  # torch.manual_seed takes 50 times as long
    if device is None:
        torch.cuda.manual_seed_all(key)
    random.seed(key)
    np.random.seed(key >> 31)


@contextmanager
def kept_generators() -> Iterator[None]:
    """Leaves those of the user's own process as they are, without starting a GPU."""
    of_python, of_numpy, seed = random.getstate(), np.random.get_state(), torch.initial_seed()
    with torch.random.fork_rng(range(torch.cuda.device_count() if torch.cuda.is_initialized() else 0)):
        try:
            yield
        finally:
            torch.cuda.manual_seed_all(seed)  # for a GPU that starts later
            random.setstate(of_python)
            np.random.set_state(of_numpy)

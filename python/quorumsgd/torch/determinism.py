"""The deterministic algorithms of PyTorch and flash attention, which a GPU uses only if it is asked to."""

import os
from collections.abc import Callable
from typing import TypeVar

import torch

from quorumsgd.torch.rejection import RejectedError

T = TypeVar("T")

# Transformers reads it at every call of flash attention, which ignores PyTorch's switch.
_OF_FLASH_ATTENTION = "FLASH_ATTENTION_DETERMINISTIC"

# The operator for whose sake this process does without them.
operator: str | None = None
_may_give_up = False


def require(mode: str) -> None:
    """`mode` is strict, warn, or auto, which is strict until an operator forbids it."""
    global operator, _may_give_up
    operator, _may_give_up = None, mode == "auto"
    torch.use_deterministic_algorithms(True, warn_only=mode == "warn")
    os.environ[_OF_FLASH_ATTENTION] = "1"


def give_up() -> None:
    """One operator without a deterministic form makes the slower algorithms of all others useless."""
    torch.use_deterministic_algorithms(False)
    os.environ.pop(_OF_FLASH_ATTENTION, None)


def allowing(work: Callable[[], T], *undoing: Callable[[], None]) -> T:
    """Returns the result of `work`, which is undone and repeated if it meets such an operator."""
    global operator
    try:
        return work()
    except (RuntimeError, AssertionError) as error:
        if not (_may_give_up and (refused := _refused_operator(error))):
            raise
    operator = refused
    give_up()
    for undo in undoing:
        undo()
    return work()


def explained(error: BaseException) -> BaseException:
    """Returns a rejection in place of PyTorch's refusal of an operator, and any other error as it is."""
    expected = "one with a deterministic form on this device; python.reproducible = false allows others"
    return RejectedError("operator", refused, expected) if (refused := _refused_operator(error)) else error


def _refused_operator(error: BaseException) -> str | None:
    if "deterministic backward not supported" in str(error).lower():  # with some GPUs and sizes of heads
        return "flash attention"
    return str(error).split()[0] if "does not have a deterministic implementation" in str(error) else None

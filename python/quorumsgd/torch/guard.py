"""Notices a forward pass that writes to trained parameters through `.data`, which leaves no other trace."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import cached_property, partial
from itertools import accumulate

import torch
from torch import Tensor

from quorumsgd._keys import LARGE
from quorumsgd.torch.rejection import RejectedError

_FIRST_STEPS = 3
_SAMPLES = 32
# What PyTorch says if a kernel asks for write access to a lazy clone within a parallel loop.
_REFUSED_ACCESS = "Materializing a storage"


class WriteGuard:
    """Compares each parameter's norm before and after a pass.

    Every model is compared fully at the first steps and once a round. At other steps, a large model compares a few
    values of each parameter, and a small one on the CPU nothing, until something asks for write access to its memory.
    """

    def __init__(self, parameters: dict[str, Tensor]) -> None:
        self._names, self._parameters = list(parameters), list(parameters.values())
        self._lengths = [each.numel() for each in self._parameters]
        self.is_small = sum(self._lengths) < LARGE
        self._full_steps = _FIRST_STEPS
        self._watches_access = hasattr(torch._C, "_is_cow_tensor")
        self._postpones = False
        # For each parameter, whether it has changed since the last verdict. It stays on the device.
        self._changed: Tensor | None = None
        # Memory that a parameter has left. A NumPy array may still point to it.
        self._left: Tensor | None = None

    def check_next_step_fully(self) -> None:
        self._full_steps = max(1, self._full_steps)

    def _norms(self) -> Tensor:
        return _norms([each.detach() for each in self._parameters])

    @contextmanager
    def fully(self) -> Iterator[None]:
        before = self._norms()
        yield
        self._reject(self._norms() != before)

    def step(self, position: Tensor, work: Callable[[], Tensor], undo: Callable[[], None]) -> Tensor:
        """Returns the result of a pass. `position` is the vector of which the parameters are views."""
        self._full_steps -= 1
        if self.is_small and position.is_cpu:
            return self._small_step(position, work, undo)
        if self._full_steps >= 0 or self.is_small:
            with self.fully():
                return work()
        bits = position.view(torch.int32)
        before = bits.take(self._sampled)
        result = work()
        after = bits.take(self._sampled)
        if self._postpones or not torch.equal(after, before):
            self._reject((after != before).any(1))
        return result

    def _small_step(self, position: Tensor, work: Callable[[], Tensor], undo: Callable[[], None]) -> Tensor:
        if self._watches_access:
            watched = partial(self._watching_access, position, work)
            try:
                return self._comparing_bytes(position, watched) if self._full_steps >= 0 else watched()
            except RuntimeError as error:
                if _REFUSED_ACCESS not in str(error):
                    raise
            self._watches_access = False
            undo()
        return self._comparing_bytes(position, work)

    def _comparing_bytes(self, position: Tensor, work: Callable[[], Tensor]) -> Tensor:
        """A copy shows more quickly than the norms that nothing has changed."""
        before = bytearray(position.numpy())
        result = work()
        if before != position.numpy().data.cast("B"):
            self._compare(torch.frombuffer(before, dtype=torch.float32), position)
        return result

    def _compare(self, before: Tensor, after: Tensor) -> None:
        self._reject(_norms(before.split(self._lengths)) != _norms(after.split(self._lengths)))

    def _watching_access(self, position: Tensor, work: Callable[[], Tensor]) -> Tensor:
        """A lazy clone shares the vector's memory until something may write to it, and so costs nothing."""
        before = torch._lazy_clone(position)
        try:
            result = work()
            if not torch._C._is_cow_tensor(position):  # type: ignore[attr-defined]
                # Some kernels ask for more access than they need.
                self._watches_access, self._left = False, before
                self._compare(before, position)
            return result
        finally:
            del before
            position.data_ptr()  # It owns its memory again.

    @cached_property
    def _sampled(self) -> Tensor:
        """Evenly spaced coordinates, of shape (parameters, samples)."""
        starts = torch.tensor([0, *accumulate(self._lengths[:-1])])
        offsets = (torch.tensor(self._lengths)[:, None] - 1) * torch.arange(_SAMPLES) // (_SAMPLES - 1)
        return (starts[:, None] + offsets).to(self._parameters[0].device, non_blocking=True)

    @contextmanager
    def postponing(self) -> Iterator[None]:
        """Inside this block, the guard reads nothing from the device. `conclude` does that later."""
        self._postpones = True
        try:
            yield
        finally:
            self._postpones = False

    def conclude(self) -> None:
        changed, self._changed = self._changed, None
        for index in () if changed is None else changed.nonzero().flatten().tolist():
            raise changed_parameter(self._names[index])

    def _reject(self, changed: Tensor) -> None:
        self._changed = changed if self._changed is None else self._changed | changed
        if not self._postpones:
            self.conclude()


def _norms(tensors: Sequence[Tensor]) -> Tensor:
    """Returns their bits, so that NaN equals itself."""
    return torch.stack(torch._foreach_norm(list(tensors))).view(torch.int32)


def changed_parameter(name: str) -> RejectedError:
    return RejectedError(
        f"parameter {name}",
        "changed by the forward pass",
        "only the optimiser to change it, which rules out options such as Embedding's max_norm",
    )

"""Scales a loss that is computed in float16, whose small gradients would otherwise become 0."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

import torch
from torch import Tensor

_FIRST_EXPONENT = 16
_EXPONENTS = range(-16, 25)
_STEPS_TO_GROW = 2000


class LossScale:
    """A power of two, with the limits of torch.amp.GradScaler. A step that overflows is repeated, and not skipped.

    Its state follows an agent's buffers in their vector, and so is in every checkpoint: the halvings so far, and the
    steps since the last change. Where the vector ends with the buffers, every step begins anew.
    """

    def __init__(self, state: Tensor) -> None:
        self._state = state
        halvings, steps = state.tolist() or (0, 0)
        self._exponent, self._steps = _FIRST_EXPONENT - round(halvings), round(steps)

    @property
    def factor(self) -> float:
        return float(2.0**self._exponent)

    def accepts(self, loss: Tensor, parameters: Sequence[Tensor]) -> bool:
        """Unscales the gradients and returns true, or drops them and halves the scale for another attempt."""
        gradients = [each.grad for each in parameters if each.grad is not None]
        for gradient in gradients:
            gradient.div_(self.factor)
        finite = torch.stack([(each._values() if each.is_sparse else each).isfinite().all() for each in gradients])
        if not finite.all() and loss.isfinite() and self._exponent - 1 in _EXPONENTS:
            self._exponent, self._steps = self._exponent - 1, 0
            for parameter in parameters:
                parameter.grad = None
            return False
        self._steps += 1
        if self._steps >= _STEPS_TO_GROW:
            self._exponent, self._steps = min(self._exponent + 1, _EXPONENTS[-1]), 0
        self._state.copy_(torch.tensor([_FIRST_EXPONENT - self._exponent, self._steps])[: len(self._state)])
        return True


@contextmanager
def saved_types() -> Iterator[set[torch.dtype]]:
    """Collects the types of the tensors that the forward passes in this block keep for their gradients."""
    found: set[torch.dtype] = set()

    def note(tensor: Tensor) -> Tensor:
        found.add(tensor.dtype)
        return tensor.detach()

    with torch.autograd.graph.saved_tensors_hooks(note, lambda tensor: tensor):
        yield found

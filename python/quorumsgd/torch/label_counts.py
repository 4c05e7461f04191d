"""Lets each label count equally, although minibatches differ in their number of labels."""

from collections.abc import Sequence
from functools import partial
from typing import Any, NamedTuple

import torch
from torch import Tensor
from torch.nn import functional
from torch.overrides import TorchFunctionMode

# In the dict that a loss returns.
KEY = "label_count"
DEFAULT_IGNORED = -100
# The usual count is a mean of at most about so many passes.
_MEMORY = 1000


class Term(NamedTuple):
    """A mean in a loss."""

    value: Tensor
    # Where its gradient begins, also if the value is changed in place; None if it has none.
    node: Any
    # The number of its labels, or the sum of their weights.
    labels: Tensor
    # The number of its targets; None if its arguments say that it counts something else.
    targets: int | None = None


class CrossEntropies(TorchFunctionMode):
    """Notes the mean cross-entropies that are computed in this block, outside of compiled code."""

    def __init__(self) -> None:
        super().__init__()
        self.terms: list[Term] = []

    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        result = func(*args, **(kwargs or {}))
        if (func is functional.cross_entropy or func is functional.nll_loss) and not torch.compiler.is_compiling():
            self._note(result, args[1], **kwargs)
        return result

    def _note(self, result: Tensor, target: Tensor, weight: Tensor | None, ignore_index: int, **others: Any) -> None:
        if torch._C._functorch.is_functorch_wrapped_tensor(result):  # It is the mean of one row, inside vmap.
            return
        if others["reduction"] == "mean" and result.ndim == 0 and not target.is_floating_point():
            known = target != ignore_index
            count = known.sum() if weight is None else (weight.detach()[(target * known).long()] * known).sum()
            is_stated = weight is not None or ignore_index != DEFAULT_IGNORED
            targets = None if is_stated else target.numel()
            self.terms.append(Term(result.detach().clone(), result.grad_fn, count.float(), targets))


class Balance:
    """Multiplies the gradient of each mean by its count over the usual one.

    The usual count for a row is a running mean of the passes, which the agents share. Its state is the number of
    those passes, and then that mean for each term.
    """

    def __init__(self, state: Tensor) -> None:
        self.state = state.clone()

    def weights(self, counts: Sequence[Tensor], rows: int) -> Tensor:
        """Takes in the counts of a pass."""
        of_a_row, usual = torch.stack(list(counts)).to(self.state) / rows, self.state[1 : 1 + len(counts)]
        usual += (of_a_row - usual) / self.state[0].add_(1).clamp_(max=_MEMORY)
        return torch.where(usual > 0, of_a_row / usual, 1)

    def weigh(self, terms: Sequence[Term], rows: int) -> Tensor:
        """Changes the next backward pass, and returns the mean weight."""
        terms = terms[: len(self.state) - 1]
        weights = self.weights([each.labels for each in terms], rows)
        for term, weight in zip(terms, weights, strict=True):
            if term.node is not None:
                term.node.register_prehook(partial(_weighted, weight))
        return weights.mean()


def _weighted(weight: Tensor, gradients: tuple[Tensor | None, ...]) -> tuple[Tensor | None, ...]:
    return tuple(None if each is None else (each * weight).to(each.dtype) for each in gradients)

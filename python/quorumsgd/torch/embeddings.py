"""Makes the gradients of large embedding tables without a pass over the rows that a step has not used."""

from collections.abc import Mapping
from functools import partial
from typing import Any, NamedTuple

import torch
from torch import Tensor, nn

# The gradient of a smaller table is made sooner by autograd.
_SMALLEST = 1 << 19
# Other models would gain little, and hold these gradients beside their activations.
_LEAST_SHARE = 0.75


class TableGradient(NamedTuple):
    """The dense gradient of a table, which the next step can reuse."""

    values: Tensor
    # All other rows are zero, unless the values have got another version since.
    rows: Tensor
    version: int
    # The sum of the squares of all values.
    squares: float


class Embeddings:
    """Takes the gradients of the looked-up rows before autograd fills a whole table with zeros for them.

    Only `backward` does so. Every other use of a table, and the user's own calls of autograd, work as always.
    """

    def __init__(self, tables: list[tuple[int, nn.Embedding]], parameters: list[nn.Parameter]) -> None:
        """Each table comes with the index of its weight among the trained parameters."""
        self._parameters = parameters
        self._is_watching = self._is_taking = False
        # The rows and their gradients, by that index.
        self._taken: dict[int, list[tuple[Tensor, Tensor]]] = {}
        for index, table in tables:
            table.register_forward_hook(partial(self._looked_up, index), prepend=True)

    @classmethod
    def of(cls, module: nn.Module, parameters: list[nn.Parameter]) -> "Embeddings | None":
        """Returns None unless large tables hold most of the trained parameters."""
        indices = {id(each): index for index, each in enumerate(parameters)}
        tables = [
            (indices[id(part.weight)], part)
            for part in module.modules()
            if type(part) is nn.Embedding and not (part.sparse or part.scale_grad_by_freq)
            if id(getattr(part, "weight", None)) in indices and part.weight.numel() >= _SMALLEST
        ]
        sizes = [each.numel() for each in parameters]
        is_worth_it = tables and sum(sizes[index] for index in dict(tables)) >= _LEAST_SHARE * sum(sizes)
        return cls(tables, parameters) if is_worth_it else None

    def begin_forward(self) -> None:
        self._is_watching = True

    def backward(self, loss: Tensor) -> None:
        self._is_watching, self._is_taking = False, True
        try:
            loss.backward()
        finally:
            self._is_taking = False

    def forget(self) -> None:
        """Drops what `backward` has taken."""
        self._taken.clear()

    def _looked_up(self, index: int, table: nn.Embedding, arguments: tuple[Any, ...], result: Tensor) -> None:
        if torch.compiler.is_compiling() or not self._is_watching or not arguments:
            return
        node, rows = result.grad_fn, arguments[0]
        is_own = "forward" not in vars(table) and table.weight is self._parameters[index]
        if node and node.name() == "EmbeddingBackward0" and is_own:
            node.register_prehook(partial(self._take, index, rows, rows._version, table.padding_idx))

    def _take(
        self, index: int, rows: Tensor, version: int, padding: int | None, given: tuple[Tensor | None]
    ) -> tuple[None] | None:
        weight = self._parameters[index]
        has_hooks = weight._backward_hooks or weight._post_accumulate_grad_hooks
        if not self._is_taking or given[0] is None or has_hooks or rows._version != version:
            return None
        rows, values = rows.reshape(-1).long(), given[0].reshape(-1, given[0].shape[-1])
        if padding is not None:
            rows, values = rows[rows != padding], values[rows != padding]
        self._taken.setdefault(index, []).append((rows, values))
        return (None,)

    def gradients(self, spare: Mapping[int, TableGradient]) -> dict[int, TableGradient]:
        """Gives the tables their gradients in the memory of `spare`. Returns those that come from lookups alone."""
        made = {}
        for index, taken in self._taken.items():
            rows, values = taken[0] if len(taken) == 1 else map(torch.cat, zip(*taken, strict=True))
            table = self._parameters[index]
            if table.grad is None:
                table.grad = dense = _cleared(spare.get(index), table).index_add_(0, rows, values)
                squares = dense.index_select(0, rows).mul_(values).sum().item()
                made[index] = TableGradient(dense, rows.clone(), dense._version, squares)
            else:
                table.grad = table.grad.to_dense().index_add_(0, rows, values)
        self.forget()
        return made


def _cleared(spare: TableGradient | None, table: Tensor) -> Tensor:
    if spare is None:
        return torch.zeros_like(table)
    values = spare.values
    return values.index_fill_(0, spare.rows, 0) if values._version == spare.version else values.zero_()

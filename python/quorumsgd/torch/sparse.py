"""Keeps the gradient of an embedding with `sparse=True` as small as the rows that a step has used."""

from typing import NamedTuple

import torch
from torch import Tensor, nn
from torch.optim import SGD, Adagrad, Optimizer, SparseAdam

from quorumsgd.torch.nested_optimizers import members


class Entries(NamedTuple):
    """The places in which a gradient has values. They are sorted, and none occurs twice."""

    indices: Tensor
    shape: torch.Size

    def holding(self, values: Tensor) -> Tensor:
        return torch.sparse_coo_tensor(self.indices, values, self.shape, check_invariants=False, is_coalesced=True)

    def taken_from(self, dense: Tensor) -> Tensor:
        return self.holding(dense[tuple(self.indices)])


def tables(module: nn.Module) -> set[int]:
    """Returns the ids of the weights of its sparse embeddings."""
    return {
        id(part.weight) for part in module.modules() if isinstance(part, nn.Embedding | nn.EmbeddingBag) and part.sparse
    }


def no_rows(table: Tensor) -> Tensor:
    """Returns the gradient of a table that a step has not used."""
    indices = torch.empty(1, 0, dtype=torch.int64, device=table.device)
    return Entries(indices, table.shape).holding(table.new_empty(0, *table.shape[1:]))


def accepted_by(optimizer: Optimizer) -> set[int]:
    """Returns the ids of the parameters whose next step can be sparse."""
    return {
        id(parameter)
        for each in members(optimizer)
        if isinstance(each, SparseAdam | Adagrad | SGD)
        for group in each.param_groups
        if not any(group.get(key) for key in ("weight_decay", "momentum", "fused"))
        for parameter in group["params"]
    }

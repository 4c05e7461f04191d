"""Evaluates a network on held-out rows."""

import itertools
import math
import sys
import traceback
from collections.abc import Iterator, Mapping
from typing import NamedTuple

import torch
from torch import Tensor
from torch.utils._pytree import tree_leaves

from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.network import Network
from quorumsgd.torch.notes import Notes, require_own
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table


class Sums(NamedTuple):
    """The loss is a sum over the labels, whose `weight` is their number. Rows whose label is ignored do not count."""

    loss: float
    # The wrong predictions; -1 if there are no classes.
    errors: int
    rows: int
    weight: float


@torch.no_grad()
def sums(
    network: Network, table: Table, batch_size: int, key: int, notes: Notes | None = None, *, is_complete: bool = False
) -> Sums:
    """The parts of the loss are added to `notes`. Rows that must be complete may not make it NaN by a missing value."""
    seed_all(key, network.device)
    total, errors, counted, weights = 0.0, 0, 0, 0.0
    with network.unchanged():
        for batch in _Minibatches(network, table, batch_size, key):
            mean, terms = network.counted_loss(batch, watches=network.counts_labels and not network.has_other_terms)
            loss, count = mean.item(), batch.size
            if math.isnan(loss):
                loss = network.defined_loss(batch._fresh())
                count = count if loss else 0
            parts = network.parts or {}
            if network.label is not None:
                rows = batch._fresh()
                scores, labels = network.predict(rows), network.definition.adapter.classes(rows, network.label)
                assert labels is not None
                labels = labels.nan_to_num(-1).to(scores.device)
                known = (labels >= 0) & (labels < scores.shape[1]) & (labels != network.ignored_label)
                errors += int(((scores.argmax(1) != labels) & known).sum())
                count = int(known.sum())
            weight = sum(each.labels.item() for each in terms) / len(terms) if terms and count else count
            if is_complete and weight and math.isnan(loss):
                _require_values(batch)
            if notes and weight:
                notes.add(parts, weight)
            total += loss * weight if weight else 0
            counted, weights = counted + (count if weight else 0), weights + weight
    return Sums(total, -1 if network.label is None and len(table) else errors, counted, weights)


def _require_values(rows: Rows) -> None:
    for name in sorted(rows._read & set(rows.arrow.schema.names)):
        if any(isinstance(each, Tensor) and each.isnan().any() for each in tree_leaves(rows._fresh()[name])):
            expected = "a value in each of them, or a loss that leaves such rows out"
            raise RejectedError(f"column {name}", "missing in a validation row, whose loss is NaN", expected)


@torch.no_grad()
def metrics(network: Network, table: Table, batch_size: int, key: int) -> dict[str, float]:
    """Returns what the adapter and the user's function `metrics` compute from all rows."""
    if not len(table):
        return {}
    seed_all(key, network.device)
    of_adapter = network.definition.adapter.metrics(network.module, _Minibatches(network, table, batch_size, key))
    if network.definition.metrics is None:
        return of_adapter
    seed_all(key, network.device)
    found = network.definition.metrics(network.module, _Minibatches(network, table, batch_size, key))
    if not isinstance(found, Mapping) or any(torch.as_tensor(each).numel() != 1 for each in found.values()):
        raise RejectedError("result of metrics", type(found).__name__, "a dict of single numbers")
    require_own(found.keys())
    own = {str(name): float(each.item() if isinstance(each, Tensor) else each) for name, each in found.items()}
    return of_adapter | own


def early_metrics(network: Network, table: Table, batch_size: int, key: int) -> dict[str, float]:
    """Does the same before training has ended, when a metric may lack rows, classes or sensible predictions."""
    try:
        return metrics(network, table, batch_size, key)
    except RejectedError:
        raise
    except (ValueError, ArithmeticError, IndexError):
        print("metrics has no result at this evaluation:", traceback.format_exc(), sep="\n", file=sys.stderr)
        return {}


class _Minibatches:
    """The minibatches of a table, which can be gone through several times."""

    def __init__(self, network: Network, table: Table, batch_size: int, key: int) -> None:
        self._key = key
        self._network, self._table, self._at_once = network, table, network.definition.evaluated_at_once(batch_size)

    def __len__(self) -> int:
        return math.ceil(len(self._table) / self._at_once)

    def __iter__(self) -> Iterator[Rows]:
        return self._network.ahead(zip(self._table.minibatches(self._at_once), itertools.count(self._key)))

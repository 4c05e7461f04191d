"""Finds the columns that `predict` reads, and whether the model is a classifier."""

from contextlib import suppress
from typing import Any

import numpy as np
import pyarrow as pa
import torch
from torch import Tensor
from torch.overrides import TorchFunctionMode

from quorumsgd.torch import batching, groups, predictions
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.layout import Layout
from quorumsgd.torch.network import Network
from quorumsgd.torch.position import Position
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows


def describe_predictions(
    network: Network, batch: pa.RecordBatch, label: str, layout: Layout, position: Position
) -> None:
    """Sets the columns that `predict` reads, and the label if it returns a score for each of its classes."""
    if network.definition.predict is None:
        return
    batch = batch.slice(0, network.definition.at_once(batch.num_rows))
    of_loss, targets = network.rows(batch)._ready(), _Targets()
    with torch.no_grad(), targets:
        network.definition.loss(network.module, of_loss)
    if (own := network.definition.adapter.label) and label not in of_loss._read:
        if own not in of_loss and label in of_loss:
            raise RejectedError("label_col", label, f"the adapter's own keyword too: label='{label}'")
        label = own
    rows = network.rows(batch)
    scores, inputs = network.predict(rows), set(rows._required)
    classes = network.definition.adapter.classes(rows, label)
    if label in inputs:  # rows.items() and **rows read the label without needing it
        with suppress(Exception):
            network.predict(network.rows(groups.without(batch, label)))
            inputs.remove(label)
    form, doubtful = network.definition.form, sorted(inputs & rows._sought - {label})
    if doubtful or groups.are_in(batch):
        position.perturb(1)  # A head that starts at zero would hide what the predictions depend on.
        inputs -= {name for name in doubtful if _predicts_alike(network, batch, groups.without(batch, name))}
        if form and form["group"] and _needs_groups(network, batch):
            layout["predictsGroups"] = True
            inputs.update(filter(None, (form["group"], form["order"])))
        position.reset()
    classifies = (
        label in of_loss._read
        and isinstance(scores, Tensor)
        and scores.dtype in (torch.float32, torch.float16, torch.bfloat16)
        and scores.ndim == 2
        and isinstance(classes, Tensor)
        and classes.shape == scores.shape[:1]
        and (classes.dtype == torch.int64 or targets.are_cast_from(classes))
        and scores.shape[1] > max([1, *(each for each in classes.nan_to_num().tolist() if each != targets.ignored)])
        and not targets.recode(classes.nan_to_num())
    )
    layout["inputs"], layout["ignoredLabel"] = sorted(inputs), targets.ignored
    layout["label"] = label if classifies else None


def _needs_groups(network: Network, batch: pa.RecordBatch) -> bool:
    """Returns whether `predict` asks for the groups, or gives some rows other results once their neighbours are gone.

    Those rows keep their places in a minibatch of the same size, and so their random draws and their rounding.
    """
    flat = groups.flat(batch)
    # A regular choice would keep the neighbours at some lags.
    kept = np.random.default_rng(0).permutation(len(flat))[::3]
    places = np.full(len(flat), kept[0])
    places[kept] = kept
    apart = network.rows(flat.take(places))
    try:
        results = [
            pa.Table.from_batches([_predicted(network, rows)]).take(kept) for rows in (network.rows(batch), apart)
        ]
        return groups.COLUMN in apart._sought or not batching.agree(*results)
    except Exception:
        return True


def _predicts_alike(network: Network, *batches: pa.RecordBatch) -> bool:
    try:
        one, other = (_predicted(network, network.rows(batch)) for batch in batches)
    except Exception:
        return False
    return bool(one.equals(other))


def _predicted(network: Network, rows: Rows) -> pa.RecordBatch:
    seed_all(0, network.device)
    return predictions.to_arrow(network.columns(rows), rows.size, None)


class _Targets(TorchFunctionMode):
    """Notes the `ignore_index` of the loss, and the targets that it applies to."""

    def __init__(self) -> None:
        super().__init__()
        self.ignored: int | None = None
        self._seen: list[Tensor] = []

    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        if "ignore_index" in (kwargs or {}):
            self.ignored = kwargs["ignore_index"]
            self._seen += [each for each in args[1:2] if isinstance(each, Tensor)]
        return func(*args, **(kwargs or {}))

    def are_cast_from(self, labels: Tensor) -> bool:
        """Returns whether the labels are whole numbers in floats, which the loss takes for classes."""
        return bool(self._seen) and labels.is_floating_point() and not labels.nan_to_num().frac().any()

    def recode(self, labels: Tensor) -> bool:
        """Returns whether the loss numbers the classes otherwise than the labels do, as with labels of -1 and 1."""
        alike = [each for each in self._seen if each.shape == labels.shape]
        return bool(alike) and not any(((each == labels) | (each == self.ignored)).all() for each in alike)

"""Finds out over what a loss takes its mean."""

from contextlib import suppress
from typing import NamedTuple

import pyarrow as pa
import torch
from torch import Tensor

from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.label_counts import KEY, Term
from quorumsgd.torch.layout import Layout
from quorumsgd.torch.network import Network
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Table

# With fewer rows, the statistics of one agent are no substitute for those of all.
_ROWS_OF_A_NORM = 16
_SEEDS = 4
# So many passes with one label for each row show that single rows would add nothing.
_PLAIN_PASSES = 8
# A share of the loss that rounding and small penalties on a whole minibatch may explain.
_SLACK = 0.05


class _Pass(NamedTuple):
    loss: Tensor
    terms: list[Term]
    rows: int


def describe_counts(network: Network, sample: Table, batch_size: int, layout: Layout) -> None:
    """Sets the number of means in the loss, if some are over a varying number of labels."""
    if network.definition.counts_labels is not None:
        layout["countedTerms"] = int(network.definition.counts_labels)
        return
    passes = _passes(network, sample, network.definition.at_once(batch_size))
    if len({len(each.terms) for each in passes}) > 1:  # The loss takes a mean for each row, and so counts rows.
        return
    varies = len({tuple(term.labels.item() / each.rows for term in each.terms) for each in passes}) > 1
    if varies or any(term.labels.item() != term.targets for each in passes for term in each.terms):
        layout["countedTerms"] = len(passes[0].terms)
        shares = torch.tensor([float(sum(term.value for term in each.terms) / each.loss) for each in passes])
        layout["hasOtherTerms"] = len(passes[0].terms) > 1 or bool(((shares - 1).abs() > _SLACK).any())


def _passes(network: Network, sample: Table, size: int) -> list[_Pass]:
    begins = range(0, len(sample), size)
    batches = [sample.take([(begin + row) % len(sample) for row in range(size)]) for begin in begins]
    passes = [_pass(network, batches[0])]
    if passes[0].terms:
        passes += [_pass(network, each) for each in batches[1:]]
        # A compiled module would be compiled again for single rows, and some models need several.
        for row in range(0 if size == 1 or _is_compiled(network.module) else len(sample)):
            if len(passes) >= _PLAIN_PASSES and all(map(_has_one_label_a_row, passes)):
                break
            with suppress(ValueError, RuntimeError, IndexError):
                passes.append(_pass(network, sample.take([row])))
    return passes


def _has_one_label_a_row(found: _Pass) -> bool:
    return all(term.labels.item() == term.targets == found.rows for term in found.terms)


def _pass(network: Network, batch: pa.RecordBatch) -> _Pass:
    """A training loss may take gradients itself, so they are recorded and then dropped."""
    seed_all(0, network.device)
    try:
        loss, terms = network.counted_loss(network.rows(batch, training=True), watches=True)
        values = [each._replace(value=each.value.detach(), node=None) for each in terms]
        return _Pass(loss.detach(), values, batch.num_rows)
    finally:
        network.module.zero_grad()
        network.reset_buffers()


def _is_compiled(module: torch.nn.Module) -> bool:
    return any(hasattr(each, "_orig_mod") or each._compiled_call_impl for each in module.modules())


def require_separate_rows(network: Network, sample: Table, batch_size: int) -> None:
    """Rejects micro-batches unless the loss of some rows lies between that of their halves, as any mean does."""
    size = network.definition.micro_batch_size
    if not size or size >= batch_size:
        return
    half = max(1, size // 2)
    first, second = ([row % len(sample) for row in range(begin, begin + half)] for begin in (0, half))
    for halves in ((first, second), (first, first)):
        try:
            whole = _losses(network, sample, [halves[0] + halves[1]])
            parts = _losses(network, sample, list(halves))
        except (ValueError, RuntimeError, IndexError):  # Some models need more rows.
            return
        slack = _SLACK * parts.abs().max() + 2 * (whole.max() - whole.min()) + 1e-6
        if whole.min() > parts.max() + slack or whole.max() < parts.min() - slack:
            raise RejectedError(
                "micro_batch_size",
                f"{size}, but the loss of {2 * half} rows is {whole[0]:.3g} and that of their halves"
                f" {parts[0]:.3g} and {parts[_SEEDS]:.3g}",
                f"none for a loss that compares rows with each other, or is no mean over rows or its {KEY}",
            )


@torch.no_grad()
def _losses(network: Network, sample: Table, parts: list[list[int]]) -> Tensor:
    """Returns the loss of each part with several seeds, because it may draw random numbers."""
    losses = []
    for part in parts:
        for seed in range(_SEEDS):
            seed_all(seed, network.device)
            losses.append(network.loss(network.rows(sample.take(part), key=seed)).item())
            network.reset_buffers()
    return torch.tensor(losses)


def starved_norm(network: Network, batch_size: int) -> str | None:
    """Returns the name of a SyncBatchNorm in training mode that gets too few rows from one agent."""
    names = (
        name
        for name, each in network.module.named_modules()
        if isinstance(each, torch.nn.SyncBatchNorm) and each.training
    )
    return next(names, None) if network.definition.at_once(batch_size) < _ROWS_OF_A_NORM else None

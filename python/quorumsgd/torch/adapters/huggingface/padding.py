"""Divides a padded minibatch into groups of similar length, so that a CPU computes little padding."""

from collections.abc import Mapping
from typing import Any

import torch
from torch import Tensor

from quorumsgd.torch.adapters.huggingface.reading import IGNORED

# A further pass through a model costs about as much as so many tokens.
PASS_TOKENS = 100
# In a narrower model, the time goes into the calls and not into the tokens.
NARROWEST = 256
_PADDED = ("input_ids", "attention_mask", "token_type_ids")


def is_divisible(module: Any, head: Any) -> bool:
    """Returns whether the module is one of transformers whose loss is a mean over independent rows or tokens."""
    libraries = {type(part).__module__.partition(".")[0] for part in module.modules()}
    has_experts = any("router" in name for name in vars(head.config)) if hasattr(head, "config") else True
    return (
        libraries <= {"transformers", "peft", "torch"}
        and not has_experts  # Their loss balances the whole minibatch.
        and not any(isinstance(part, torch.nn.modules.batchnorm._BatchNorm) for part in module.modules())
        and getattr(head.config, "hidden_size", 0) >= NARROWEST
        and not head.config.is_encoder_decoder
    )


def groups(tokens: Mapping[str, Any], *, labels_tokens: bool) -> list[tuple[Tensor, dict[str, Tensor]]]:
    """Returns the rows of each group with their inputs, or nothing if the minibatch is better left whole."""
    mask = tokens.get("attention_mask")
    if mask is None or not mask.is_cpu or mask.ndim != 2 or tokens.keys() - {*_PADDED, "labels"}:
        return []
    if (mask[:, 1:] > mask[:, :-1]).any() or not mask[:, 0].all():  # Padding on the left counts in the positions.
        return []
    if labels_tokens and "labels" in tokens and (tokens["labels"][mask == 0] != IGNORED).any():
        return []
    lengths, order = mask.sum(1).sort(stable=True)
    ends = _ends(lengths.tolist(), 0, len(order))
    padded = {*_PADDED, "labels"} if labels_tokens else set(_PADDED)
    found = []
    for begin, end in zip([0, *ends], ends if len(ends) > 1 else (), strict=False):
        rows, length = order[begin:end], int(lengths[end - 1])
        found.append((rows, {name: x[rows, :length] if name in padded else x[rows] for name, x in tokens.items()}))
    return found


def _ends(lengths: list[int], begin: int, end: int) -> list[int]:
    """Cuts some sorted lengths where that saves the most tokens, as long as it pays."""
    saved, cut = max(((cut - begin) * (lengths[end - 1] - lengths[cut - 1]), cut) for cut in range(begin + 1, end + 1))
    return _ends(lengths, begin, cut) + _ends(lengths, cut, end) if saved > PASS_TOKENS else [end]

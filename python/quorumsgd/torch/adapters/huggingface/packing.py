"""Joins the rows of a minibatch into few sequences, in which each row attends only to itself."""

import math
from typing import Any

import torch
from torch import Tensor

from quorumsgd.torch.adapters.huggingface.reading import IGNORED
from quorumsgd.torch.adapters.huggingface.task import Example

_PROBED = 4


def pack(examples: list[Example], length: int, pad_token: int, multiple: int | None) -> dict[str, Tensor]:
    """Returns sequences of about the same size, which is at most `length` unless one example is longer."""
    from transformers import DataCollatorWithFlattening

    longest_first = sorted(examples, key=lambda each: -len(each["input_ids"]))
    count = min(len(examples), math.ceil(sum(len(each["input_ids"]) for each in examples) / length))
    blocks: list[list[Example]] = [[] for _ in range(count)]
    sizes = [0] * count
    for example in longest_first:
        emptiest, size = sizes.index(min(sizes)), len(example["input_ids"])
        if sizes[emptiest] and sizes[emptiest] + size > length:
            emptiest = len(blocks)
            blocks.append([])
            sizes.append(0)
        blocks[emptiest].append(example)
        sizes[emptiest] += size
    width, joined = math.ceil(max(sizes) / (multiple or 1)) * (multiple or 1), []
    for block, size in zip(blocks, sizes, strict=True):  # The padding is a row of its own.
        filling = {"input_ids": [pad_token] * (width - size), "labels": [IGNORED] * (width - size)}
        joined.append(DataCollatorWithFlattening()([*block, filling] if size < width else block))
    return {name: torch.cat([each[name] for each in joined]) for name in joined[0]}


def is_packing(collator: Any) -> bool:
    return "Flattening" in type(collator).__name__ or bool(getattr(collator, "padding_free", False))


def has_flash_attention(config: Any) -> bool:
    """It takes packed rows only as a single sequence, and does not run on a CPU."""
    return "flash" in (config.get_text_config()._attn_implementation or "")


def separates_rows(module: Any, config: Any) -> bool:
    """Returns whether a packed row depends on no other. Recurrent layers, convolutions and ALiBi ignore the borders."""
    if has_flash_attention(config):
        layers = getattr(config.get_text_config(), "layer_types", None) or ()
        return set(layers) <= {"full_attention", "sliding_attention"}
    inputs: list[Tensor] = []

    def watch(part: Any, arguments: Any, embedded: Tensor) -> Tensor:
        inputs.append(embedded.detach().requires_grad_())
        return inputs[-1].clone()

    positions = torch.arange(2 * _PROBED, device=next(module.parameters()).device)[None]
    modes = {part: part.training for part in module.modules()}
    try:
        with module.eval().get_input_embeddings().register_forward_hook(watch), torch.enable_grad():
            logits = module(input_ids=positions, position_ids=positions % _PROBED).logits
            (gradient,) = torch.autograd.grad(logits[0, _PROBED:].float().logsumexp(1).sum(), inputs[0])
        return bool(gradient[0, _PROBED:].any() and not gradient[0, :_PROBED].any())
    except Exception:  # Padding suits every model.
        return False
    finally:
        for part, training in modes.items():
            part.training = training

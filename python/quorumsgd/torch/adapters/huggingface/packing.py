"""Joins the rows of a minibatch into few sequences, in which each row attends only to itself."""

import math
from collections.abc import Mapping
from contextlib import nullcontext
from typing import Any

import torch
from torch import Tensor

from quorumsgd.torch.adapters.huggingface.reading import IGNORED
from quorumsgd.torch.adapters.huggingface.task import Collator, Example

# The lengths of the made-up rows on which packing is tried. The last one always follows another.
_TRIED = 7, 6, 5, 4
# It holds two of those rows.
TRIED_LENGTH = 12
# The relative error of logits that rounding explains, by the type of the products. A GPU's TF32 is like float16.
_TOLERANCES = {torch.float32: 1e-4, torch.float16: 8e-3, torch.bfloat16: 6e-2}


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


def equals_padding(module: Any, collate: Collator, vocabulary: int, dtype: torch.dtype | None) -> bool:
    """Returns whether the module, on its device and with its attention, computes packed rows as it does padded ones.

    Recurrent layers, ALiBi and the flash attention of some families ignore the borders, and RoBERTa counts its
    positions in another way. `dtype` is that of autocast.
    """
    drawn = torch.randint(vocabulary, (len(_TRIED), max(_TRIED)), generator=torch.Generator().manual_seed(0))
    mask = torch.arange(max(_TRIED)) < torch.tensor(_TRIED)[:, None]
    rows = [each[:length].tolist() for each, length in zip(drawn, _TRIED, strict=True)]
    modes = {part: part.training for part in module.modules()}
    try:
        module.eval()
        packed = collate([{"input_ids": each, "labels": each} for each in rows])
        places = [_places(each, packed["input_ids"].flatten().tolist()) for each in rows]
        with torch.no_grad():
            expected = _logits(module, {"input_ids": drawn, "attention_mask": mask.long()}, dtype)[mask.flatten()]
        found, read = _logits_and_sources(module, packed, dtype, places[-1])
        distance = (found[[place for each in places for place in each]] - expected).norm()
        return bool(read and read <= set(places[-1]) and distance <= _tolerance(module, dtype) * expected.norm())
    except torch.cuda.OutOfMemoryError:
        raise
    except Exception:  # Padding suits every model.
        return False
    finally:
        for part, training in modes.items():
            part.training = training


def _tolerance(module: Any, dtype: torch.dtype | None) -> float:
    least = torch.float32 if next(module.parameters()).is_cpu else torch.float16
    return max(_TOLERANCES.get(each, 0) for each in {least, dtype or least, *(x.dtype for x in module.parameters())})


def _places(row: list[int], tokens: list[int]) -> list[int]:
    begin = next(each for each in range(len(tokens)) if tokens[each : each + len(row)] == row)
    return list(range(begin, begin + len(row)))


def _logits(module: Any, tokens: Mapping[str, Any], dtype: torch.dtype | None) -> Tensor:
    """Returns one row for each token, without the common offset that no loss sees. Some models mask with -inf."""
    device = next(module.parameters()).device
    inputs = {name: x.to(device) if isinstance(x, Tensor) else x for name, x in tokens.items() if name != "labels"}
    with torch.autocast(device.type, dtype) if dtype else nullcontext():
        logits: Tensor = module(**inputs).logits
    logits = logits.flatten(0, 1).float().nan_to_num(math.nan, 0, 0)
    return logits - logits.mean(1, keepdim=True)


def _logits_and_sources(
    module: Any, tokens: Mapping[str, Any], dtype: torch.dtype | None, places: list[int]
) -> tuple[Tensor, set[int]]:
    """Also returns the tokens on which the logits of some places depend. Rounding could hide a weak dependence."""
    inputs: list[Tensor] = []

    def watch(part: Any, arguments: Any, embedded: Tensor) -> Tensor:
        inputs.append(embedded.detach().requires_grad_())
        return inputs[-1].clone()

    with module.get_input_embeddings().register_forward_hook(watch), torch.enable_grad():
        logits = _logits(module, tokens, dtype)
        (gradient,) = torch.autograd.grad(logits[places].logsumexp(1).sum(), inputs[0])
    return logits.detach(), set(gradient.flatten(0, 1).any(1).nonzero().flatten().tolist())

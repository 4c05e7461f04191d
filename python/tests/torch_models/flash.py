"""Gives Transformers a flash attention that computes with plain PyTorch. All of the library's own code for it runs."""

from contextlib import ExitStack
from itertools import pairwise
from unittest import mock

import torch
from torch.nn.functional import scaled_dot_product_attention


def install(before_kernel=lambda query, deterministic: None):
    """Returns a context at whose end the library has no flash attention again."""
    from transformers import PreTrainedModel
    from transformers import modeling_flash_attention_utils as utils

    def padded(query, key, value, dropout_p=0.0, softmax_scale=None, causal=False, deterministic=False):
        before_kernel(query, deterministic)
        heads_first = [each.transpose(1, 2) for each in (query, key, value)]
        heads_first[1:] = [each.repeat_interleave(query.shape[2] // key.shape[2], 1) for each in heads_first[1:]]
        is_causal = causal and query.shape[1] > 1
        result = scaled_dot_product_attention(*heads_first, is_causal=is_causal, scale=softmax_scale)
        return result.transpose(1, 2).contiguous()

    def ragged(query, key, value, cu_seqlens_q, cu_seqlens_k, max_seqlen_q=0, max_seqlen_k=0, **options):
        spans = zip(pairwise(cu_seqlens_q.tolist()), pairwise(cu_seqlens_k.tolist()), strict=True)
        rows = [(query[None, a:b], key[None, c:d], value[None, c:d]) for (a, b), (c, d) in spans]
        return torch.cat([padded(*each, **options)[0] for each in rows])

    ragged.__wrapped__ = padded  # The library passes the options that the signature names.
    choose = PreTrainedModel.get_correct_attn_implementation

    def accept(model, name, *more, **named):
        return name if "flash" in (name or "") else choose(model, name, *more, **named)

    paged = [None] if hasattr(utils, "_flash_with_kvcache_fn") else []
    kernels = padded, ragged, *paged, utils._pad_input, utils._unpad_input
    patches = ExitStack()
    patches.enter_context(mock.patch.object(PreTrainedModel, "get_correct_attn_implementation", accept))
    patches.enter_context(
        mock.patch.multiple(utils, _lazy_imports=lambda *_, **__: kernels, _loaded_implementation=None)
    )
    return patches

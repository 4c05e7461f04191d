"""Tells transformers whether a minibatch has padding. It would otherwise wait for the GPU at every step to find out."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from functools import partial
from typing import Any
from unittest import mock

import torch
from torch import Tensor

# Each returns whether attention can do without a mask, and takes the padding's mask first.
_QUESTIONS = "_ignore_causal_mask_sdpa", "_ignore_bidirectional_mask_sdpa"


def has_padding(tokens: Mapping[str, Any]) -> bool:
    """Takes tensors of the host."""
    masks = [each for name, each in tokens.items() if name.endswith("attention_mask")]
    return "attention_mask" not in tokens or not all(isinstance(each, Tensor) and each.all() for each in masks)


@contextmanager
def known(tokens: Mapping[str, Any], *, is_padded: bool) -> Iterator[None]:
    """A later version of transformers without these functions is left as it is."""
    from transformers import masking_utils

    full = None if is_padded else tokens["attention_mask"].shape

    def needs_no_mask(ask: Callable[..., bool], padding_mask: Tensor | None, *more: Any, **named: Any) -> bool:
        """Using a mask is never wrong. `full` is the shape of one that is known to hide nothing."""
        if torch.compiler.is_compiling():  # The library reads no mask then, and `full` would tie the graph to a length.
            return ask(padding_mask, *more, **named)
        return (padding_mask is None or padding_mask.shape == full) and ask(None, *more, **named)

    with ExitStack() as patches:
        for name in vars(masking_utils).keys() & _QUESTIONS:
            answer = partial(needs_no_mask, getattr(masking_utils, name))
            patches.enter_context(mock.patch.object(masking_utils, name, answer))
        yield

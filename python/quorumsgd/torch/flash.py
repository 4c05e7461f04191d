"""Lets a model of Transformers that was trained with flash attention be built where that cannot run."""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any
from unittest import mock

from torch import nn

# Every model of Transformers asks this method, in its constructor, which attention it gets.
_CHOICE = "_check_and_adjust_attn_implementation"


def is_used(module: nn.Module) -> bool:
    return any(
        _is_flash(getattr(getattr(part, "config", None), "_attn_implementation", "")) for part in module.modules()
    )


def _is_flash(attention: object) -> bool:
    return isinstance(attention, str) and "flash" in attention


@contextmanager
def replaced(*, unless_available: bool) -> Iterator[None]:
    """Models that are built in the block get the library's default attention in place of flash attention."""
    from transformers import PreTrainedModel

    choose = getattr(PreTrainedModel, _CHOICE)

    def choose_without(model: Any, attention: str | None, *more: Any, **named: Any) -> Any:
        if _is_flash(attention):
            if unless_available:
                with suppress(Exception):  # Its package, its kernel or a suitable GPU is missing.
                    return choose(model, attention, *more, **named)
            # The default ignores a cap on the scores, as Gemma 2 has it.
            attention = "eager" if getattr(model.config.get_text_config(), "attn_logit_softcapping", None) else None
            model.config._attn_implementation = attention  # This reaches the configurations of its parts too.
        return choose(model, attention, *more, **named)

    with mock.patch.object(PreTrainedModel, _CHOICE, choose_without):
        yield

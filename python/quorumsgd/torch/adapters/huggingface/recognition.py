"""Finds the task of a model from its class."""

import inspect
from typing import Any

from torch import nn

from quorumsgd.torch.adapters.base import uncompiled
from quorumsgd.torch.adapters.huggingface import checkpoints, classification, language
from quorumsgd.torch.adapters.huggingface.as_given import AsGiven
from quorumsgd.torch.adapters.huggingface.causal import CausalLanguage
from quorumsgd.torch.adapters.huggingface.task import Source, Task
from quorumsgd.torch.rejection import RejectedError


def head_of(module: nn.Module, source: Source) -> Any:
    """Returns the model inside wrappers such as peft's, or the module itself if the user has written the head."""
    from transformers import PreTrainedModel

    module = uncompiled(module)
    inner = next((part for part in module.modules() if isinstance(part, PreTrainedModel)), module)
    is_wrapped = checkpoints.is_peft(module) and "peft" in type(module).__module__
    is_backbone = not _takes_labels(inner) or (source.labels and not _is(inner, "Classification"))
    return module if is_backbone and not is_wrapped else inner


def _takes_labels(model: nn.Module) -> bool:
    forwards = (vars(kind)["forward"] for kind in type(model).__mro__ if "forward" in vars(kind))
    return any("labels" in inspect.signature(each).parameters for each in forwards)


def _is(value: Any, *names: str) -> bool:
    return any(name in kind.__name__ for kind in type(value).__mro__ for name in names)


def reads_images(processor: Any) -> bool:
    return _is(processor, "ImageProcessingMixin")


def task_of(head: Any, source: Source) -> type[Task]:
    kind = _known_task(head, source)
    if reads_images(source.processor) != (kind is classification.ImageClassification):
        expected = "a tokenizer, or an image processor for an image classifier"
        raise RejectedError(f"tokenizer of {type(head).__name__}", type(source.processor).__name__, expected)
    if hasattr(source.processor, "pad") or kind is classification.ImageClassification:
        return kind
    if kind is language.MaskedLanguage and not source.collator:
        raise RejectedError(
            "tokenizer", type(source.processor).__name__, "one of transformers, or a collator that masks"
        )
    return AsGiven  # The tokenizer is the user's own function.


def _known_task(head: Any, source: Source) -> type[Task]:
    has_classes = hasattr(getattr(head, "config", None), "num_labels")
    if _is(head, "ForImageClassification") or (has_classes and reads_images(source.processor) and _takes_labels(head)):
        return classification.ImageClassification
    if _is(head, "ForTokenClassification"):
        length = source.options.get("max_length") or getattr(source.processor, "model_max_length", 0)
        shapes = [list((source.run.shapes or {}).get(name, ())) for name in source.labels]
        is_aligned = source.options.get("padding") == "max_length" and shapes == [[length]]
        return AsGiven if is_aligned else classification.TokenClassification
    if _is(head, "ForMaskedLM", "WithLMHeadModel"):
        return language.MaskedLanguage
    if _is(head, "Classification"):
        return classification.TextClassification if has_classes else AsGiven
    if _is(head, "PreTrainedModel") and head.can_generate() and _takes_labels(head):
        return language.SequenceToSequence if head.config.is_encoder_decoder else CausalLanguage
    is_bare = _is(head, "ForPreTraining") or (_is(head, "PreTrainedModel") and not _takes_labels(head))
    if is_bare and not source.collator:
        expected = "one with a head for classes, numbers, tokens or text, such as AutoModelForSequenceClassification"
        raise RejectedError("model", type(head).__name__, expected)
    return classification.TextClassification if has_classes and source.labels else AsGiven

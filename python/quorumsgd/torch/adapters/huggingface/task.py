"""What all tasks share: examples as a Trainer's dataset would hold them, and the collator that joins them."""

import copy
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import torch
from torch import Tensor, nn

from quorumsgd.torch.adapters.base import Run
from quorumsgd.torch.adapters.huggingface import masks, padding, reading
from quorumsgd.torch.adapters.huggingface.arguments import Arguments
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

Example = dict[str, Any]
Collator = Callable[[list[Any]], Mapping[str, Any]]

# More tokens than any text has.
ENDLESS = 1 << 30


@dataclass(frozen=True)
class Source:
    """How the user's columns become the model's inputs."""

    processor: Any
    inputs: Sequence[str]
    labels: Sequence[str]
    collator: Collator | None
    options: Mapping[str, Any]
    run: Run
    args: Arguments


class Task:
    """A kind of model with its labels and predictions."""

    # Whether the loss is a mean over labelled tokens, which `examples` provides.
    labels_tokens = False
    # Whether the model predicts each label from the tokens before it.
    shifts_labels = False
    # Whether the model may get a minibatch in groups of similar length.
    divides = False
    derived_columns: Sequence[str] = ("prediction_label", "prediction_probability")
    # Further arguments of the model in the loss.
    forward_options: Mapping[str, Any] = {}

    def __init__(self, source: Source, config: Any) -> None:
        self.source, self.config, self.tokenizer = source, config, source.processor
        self.options = {"truncation": True} | dict(source.options)
        self.warnings: list[str] = []
        is_composite = hasattr(config, "text_config") and not source.run.plain_texts
        self.text_config = config.get_text_config() if is_composite else config
        self.positions: int | None = getattr(self.text_config, "max_position_embeddings", None)
        longest = getattr(self.tokenizer, "model_max_length", 0)
        if self.options["truncation"] and self.positions and 0 < self.positions < longest:
            # RoBERTa and its relatives have 514, of which they skip two.
            self.options.setdefault("max_length", self.positions - 2 * (self.positions % 8 == 2))
        self.limit: int = min(self.options.get("max_length") or longest or ENDLESS, ENDLESS)

    def adopt(self, module: Any, head: Any) -> None:
        """Prepares a newly built module. `head` is the model inside its wrappers."""

    def measure(self, known: bool | None) -> bool | None:
        """Returns whether rows are packed, which it tries unless that is `known`; None if nobody has asked for it."""
        return None

    def warn(self, warning: str) -> None:
        """The run shows the warnings of its trial."""
        if warning not in self.warnings:
            self.warnings.append(warning)

    def batch(self, rows: Rows) -> dict[str, Any]:
        """Is the function `prepare`. New rows need no valid labels, so it is the loss that refuses them.

        "tokens" has one example for each row. The rest of long texts is in "further_tokens", in passes of that size.
        """
        try:
            examples, rest = self.pieces(self.examples(rows))
        except RejectedError as error:
            return {"tokens": self.pad(self.inputs(rows)), "invalid_label": error}
        values: dict[str, Any] = {"token_counts": self._counts(rows, examples, rest)}
        values["tokens"] = tokens = dict(self.collate(examples))
        values["is_padded"] = masks.has_padding(tokens) or bool(rest)
        if self.labels_tokens and "labels" in tokens:
            passes = [dict(self.collate(rest[at : at + len(examples)])) for at in range(0, len(rest), len(examples))]
            values["further_tokens"] = further = [(each, self.count(each)) for each in passes]
            values["labelled_tokens"] = self.count(tokens) + sum(count for _, count in further)
        return values

    def pieces(self, examples: list[Example]) -> tuple[list[Example], list[Example]]:
        """Returns the first piece of each example, and all other pieces."""
        return examples, []

    def _counts(self, rows: Rows, examples: list[Example], rest: list[Example]) -> dict[str, int] | None:
        """Counts the tokens of a training minibatch that are kept and cut off, and the prompts that lose their end."""
        if not getattr(rows, "training", False) or "input_ids" not in examples[0]:
            return None
        lengths = [length for each in examples for length in self.sequences(each)]
        counts = {"first": sum(lengths), "further": sum(len(each["input_ids"]) for each in rest), "cut": 0, "ends": 0}
        if max(lengths) >= self.limit and self.options["truncation"] and not rest:
            whole = copy.copy(self)
            whole.options = self.options | {"truncation": False, "padding": False, "max_length": None, "verbose": False}
            with suppress(RejectedError):  # The user's labels may belong to the tokens that are kept.
                uncut = whole.examples(rows)
                counts["cut"] = sum(sum(self.sequences(each)) for each in uncut) - counts["first"]
                counts["ends"] = sum(map(self.has_lost_end, examples, uncut))
        return counts

    def sequences(self, example: Example) -> list[int]:
        """Returns the length of each text in an example."""
        return [sum(example["attention_mask"]) if "attention_mask" in example else len(example["input_ids"])]

    def has_lost_end(self, example: Example, uncut: Example) -> bool:
        return False

    def collate(self, examples: list[Example]) -> Mapping[str, Any]:
        return (self.source.collator or self.collator())(examples)

    def count(self, tokens: Mapping[str, Any]) -> int:
        """Returns the number of labels over which the model's loss is a mean."""
        labels = tokens["labels"][..., 1:] if self.shifts_labels else tokens["labels"]
        return int(labels.numel() if labels.is_floating_point() else (labels != reading.IGNORED).sum())

    def groups(self, tokens: Mapping[str, Any]) -> list[tuple[Tensor, dict[str, Tensor]]]:
        return padding.groups(tokens, labels_tokens=self.labels_tokens) if self.divides else []

    def encode(self, *texts: list[Any], **options: Any) -> list[Example]:
        encoded = self.tokenizer(*texts, **self.options | options)
        return [dict(zip(encoded, row, strict=True)) for row in zip(*encoded.values(), strict=True)]

    def inputs(self, rows: Rows) -> list[Example]:
        """Returns the examples without their labels."""
        read = reading.inputs if self.options.get("is_split_into_words") else reading.texts
        return self.encode(*(read(rows, name) for name in self.source.inputs))

    def examples(self, rows: Rows) -> list[Example]:
        return self.inputs(rows)

    def collator(self) -> Collator:
        return self.pad

    def pad(self, examples: list[Example], **options: Any) -> Mapping[str, Any]:
        """Does what DataCollatorWithPadding does."""
        usual = {"pad_to_multiple_of": self.options.get("pad_to_multiple_of")}
        return dict(self.tokenizer.pad(examples, return_tensors="pt", **usual | options))

    def tokens(self, module: nn.Module, rows: Rows) -> dict[str, Any]:
        """Returns the model's inputs."""
        return dict(rows["tokens"])

    def labels(self, rows: Rows) -> Tensor | None:
        """Returns the labels of a minibatch whose examples have none."""
        raise RejectedError("collator", type(self.source.collator).__name__, "one that returns labels")

    def classes(self, rows: Rows, label: str) -> Tensor | None:
        """Returns the class numbers of a column that does not hold them itself."""
        return None

    def predict(self, module: nn.Module, rows: Rows, *, briefly: bool) -> Any:
        """Returns logits, or generated texts, of which a few tokens are enough if `briefly`."""
        return module(**{name: each for name, each in self.tokens(module, rows).items() if name != "labels"}).logits

    def columns(self, module: nn.Module, rows: Rows, *, briefly: bool) -> Any:
        return self.predict(module, rows, briefly=briefly)

    def shared_vocabulary(self) -> int:
        """Returns the number of tokens that both the model and the tokenizer have."""
        size: int = self.config.get_text_config().vocab_size
        return min(size, len(self.tokenizer)) if hasattr(self.tokenizer, "__len__") else size

    def made_up_inputs(self) -> list[dict[str, Tensor]]:
        """Returns a few rows with tokens from the whole vocabulary, of which the last may have been added."""
        size = self.shared_vocabulary()
        drawn = torch.randint(size, (3, 8), generator=torch.Generator().manual_seed(0))
        rows = torch.cat([drawn, torch.arange(size - 8, size).clamp(min=0)[None]])
        if self.config.is_encoder_decoder:  # Its classifiers read the end token, and need as many in each row.
            rows[:, -1] = self.tokenizer.eos_token_id
        names = ("input_ids", "decoder_input_ids") if self.config.is_encoder_decoder else ("input_ids",)
        return [dict.fromkeys(names, row[None]) for row in rows]

    def padded_inputs(self, rows: Rows, examples: list[Example], **options: Any) -> dict[str, Tensor]:
        return {name: each.to(reading.device(rows)) for name, each in self.pad(examples, **options).items()}

    def with_token_labels(
        self, examples: list[Example], labels: list[Any], read: Callable[[Any], int], column: str
    ) -> list[Example]:
        """Adds labels that the user has aligned with the tokens."""
        for example, own in zip(examples, labels, strict=True):
            if not isinstance(own, list) or len(own) != len(example["input_ids"]):
                expected = (
                    f"one for each of the text's {len(example['input_ids'])} tokens, or an array of words as text"
                )
                raise reading.invalid("labels", column, own, expected)
        return [example | {"labels": list(map(read, own))} for example, own in zip(examples, labels, strict=True)]

"""What all tasks share: examples as a Trainer's dataset would hold them, and the collator that joins them."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from torch import Tensor, nn

from quorumsgd.torch.adapters.base import Run
from quorumsgd.torch.adapters.huggingface import padding, reading
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

Example = dict[str, Any]
Collator = Callable[[list[Any]], Mapping[str, Any]]


@dataclass(frozen=True)
class Source:
    """How the user's columns become the model's inputs."""

    processor: Any
    inputs: Sequence[str]
    labels: Sequence[str]
    collator: Collator | None
    options: Mapping[str, Any]
    run: Run


class Task:
    """A kind of model with its labels and predictions."""

    # Whether the loss is a mean over labelled tokens, which `examples` provides.
    labels_tokens = False
    # Whether the model predicts each label from the tokens before it.
    shifts_labels = False
    # Whether the model may get a minibatch in groups of similar length.
    divides = False
    derived_columns: Sequence[str] = ("prediction_label", "prediction_probability")

    def __init__(self, source: Source, config: Any) -> None:
        self.source, self.config, self.tokenizer = source, config, source.processor
        self.options = {"truncation": True} | dict(source.options)
        self.positions: int | None = getattr(config, "max_position_embeddings", None)
        longest = getattr(self.tokenizer, "model_max_length", 0)
        if self.options["truncation"] and self.positions and 0 < self.positions < longest:
            # RoBERTa and its relatives have 514, of which they skip two.
            self.options.setdefault("max_length", self.positions - 2 * (self.positions % 8 == 2))

    def batch(self, rows: Rows) -> dict[str, Any]:
        """Is the function `prepare`. New rows need no valid labels, so it is the loss that refuses them."""
        try:
            examples = self.examples(rows)
        except RejectedError as error:
            return {"tokens": self.pad(self.inputs(rows)), "invalid_label": error}
        tokens = dict((self.source.collator or self.collator())(examples))
        if not self.labels_tokens or "labels" not in tokens:
            return {"tokens": tokens}
        return {"tokens": tokens, "labelled_tokens": self.count(tokens)}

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

    def padded_inputs(self, rows: Rows, examples: list[Example], **options: Any) -> dict[str, Tensor]:
        return {name: each.to(reading.device(rows)) for name, each in self.pad(examples, **options).items()}

    def with_token_labels(
        self, examples: list[Example], labels: list[Any], read: Callable[[Any], int]
    ) -> list[Example]:
        """Adds labels that the user has aligned with the tokens."""
        for example, own in zip(examples, labels, strict=True):
            if not isinstance(own, list) or len(own) != len(example["input_ids"]):
                expected = (
                    f"one for each of the text's {len(example['input_ids'])} tokens, or an array of words as text"
                )
                raise reading.invalid("labels", self.source.labels[0], own, expected)
        return [example | {"labels": list(map(read, own))} for example, own in zip(examples, labels, strict=True)]

"""Tasks that give classes or numbers to texts, images and tokens."""

from collections.abc import Mapping
from functools import cached_property
from typing import Any

import pyarrow as pa
import torch
from torch import Tensor, nn

from quorumsgd.torch.adapters.huggingface import reading
from quorumsgd.torch.adapters.huggingface.task import Collator, Example, Source, Task
from quorumsgd.torch.columns import RAGGED
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

_SINGLE, _SEVERAL, _REGRESSION = "single_label_classification", "multi_label_classification", "regression"


class TextClassification(Task):
    """One class, several labels or a regression for each row."""

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        self._classes = reading.Classes(config)
        self._shape = (source.run.shapes or {}).get(source.labels[0]) if source.labels else None
        if not source.labels and not source.collator:
            raise RejectedError("label", None, "the column that the classifier learns")
        # The model decides this at its first labels, but the one that is saved has seen none.
        if getattr(config, "problem_type", "") is None and config.num_labels > 1 and self._has_several():
            config.problem_type = _SEVERAL

    def _has_several(self) -> bool:
        return bool(self._shape) or len(self.source.labels) > 1

    @property
    def problem(self) -> str:
        return getattr(self.config, "problem_type", None) or (_SINGLE if self._classes.count > 1 else _REGRESSION)

    def labels(self, rows: Rows) -> Tensor | None:
        if not self.source.labels:
            return super().labels(rows)
        rows.get(self.source.labels[0])  # The trial looks for a label that the loss reads.
        name, given = ", ".join(self.source.labels), [reading.values(rows, each) for each in self.source.labels]
        values = given[0] if len(given) == 1 else [list(row) for row in zip(*given, strict=True)]
        if getattr(self.config, "problem_type", None) is None and isinstance(values[0], list):
            self.config.problem_type = _SEVERAL
        if self.problem == _SINGLE:
            labels = torch.tensor([self._classes.number(each, name) for each in values])
        else:
            labels = torch.tensor([self._targets(each, name) for each in values], dtype=torch.float32)
            labels = labels[:, 0] if self.problem == _REGRESSION and not self._has_several() else labels
        return labels.to(reading.device(rows), non_blocking=True)

    def _targets(self, value: Any, name: str) -> list[float]:
        count, listed = self._classes.count, value if isinstance(value, list) else [value]
        is_set = RAGGED in (self._shape or ()) or all(isinstance(each, str) for each in listed)
        if self.problem == _SEVERAL and value is not None and is_set:
            present = {self._classes.number(each, name) for each in listed}
            if len(present) < len(listed) and not isinstance(listed[0], str):
                expected = f"each class once, or arrays that all have the length {count}"
                raise reading.invalid("labels", name, value, expected)
            return [float(index in present) for index in range(count)]
        targets = [reading.number(each, name) for each in listed]
        if len(targets) != count:
            raise reading.invalid("label", name, value, f"as many numbers as the model has outputs: {count}")
        if self.problem == _SEVERAL and not all(0 <= each <= 1 for each in targets):
            expected = "numbers from 0 to 1, or a model with problem_type='regression'"
            raise reading.invalid("labels", name, value, expected)
        return targets

    def classes(self, rows: Rows, label: str) -> Tensor | None:
        values = reading.values(rows, label) if self.problem == _SINGLE and label in rows else []
        if not any(isinstance(each, str | bool) for each in values):
            return None
        numbers = [
            self._classes.numbers.get(each, reading.IGNORED) if isinstance(each, str | None) else int(each)
            for each in values
        ]
        return torch.tensor(numbers, device=reading.device(rows))

    def predict(self, module: nn.Module, rows: Rows, *, briefly: bool) -> Any:
        if not (groups := self.groups(rows["tokens"])):
            return super().predict(module, rows, briefly=briefly)
        order = torch.cat([indices for indices, _ in groups]).argsort()
        return torch.cat([module(**tokens).logits for _, tokens in groups])[order]

    def columns(self, module: nn.Module, rows: Rows, *, briefly: bool) -> Any:
        logits, names = self.predict(module, rows, briefly=briefly), self._classes.names
        if self.problem == _REGRESSION or logits.ndim != 2:
            return logits
        if self.problem == _SINGLE:
            probabilities = logits.float().softmax(1)
            labels = pa.array([names[index] for index in logits.argmax(1).tolist()], pa.string())
        else:
            probabilities = logits.float().sigmoid()
            chosen = [[name for name, is_on in zip(names, row, strict=True) if is_on] for row in (logits > 0).tolist()]
            labels = pa.array(chosen, pa.list_(pa.string()))
        return {"prediction": logits, "prediction_label": labels, "prediction_probability": probabilities}


class ImageClassification(TextClassification):
    def inputs(self, rows: Rows) -> list[Example]:
        name = self.source.inputs[0]
        if name == "text" and name not in rows:  # Spark's binaryFile calls the column content.
            name = "content" if "content" in rows and "image" not in rows else "image"
        images = [reading.image(each, name) for each in reading.inputs(rows, name)]
        return [{"pixel_values": each} for each in self.source.processor(images, return_tensors="pt")["pixel_values"]]

    def made_up_inputs(self) -> list[dict[str, Tensor]]:
        from PIL import Image

        images = [gradient("L").convert("RGB") for gradient in (Image.linear_gradient, Image.radial_gradient)]
        return [{"pixel_values": self.source.processor(images, return_tensors="pt")["pixel_values"]}]

    def pad(self, examples: list[Example], **options: Any) -> Mapping[str, Any]:
        return {"pixel_values": torch.stack([each["pixel_values"] for each in examples])}

    def tokens(self, module: nn.Module, rows: Rows) -> dict[str, Any]:
        tokens = super().tokens(module, rows)
        return tokens | {"pixel_values": tokens["pixel_values"].to(next(module.parameters()).dtype)}


class TokenClassification(Task):
    """A class for each word of an array, which the word's first token carries, or for each token of a string."""

    labels_tokens = True

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        self._classes = reading.Classes(config)
        if len(source.labels) != 1 and not source.collator:
            raise RejectedError("label", list(source.labels) or None, "the column with an array of classes")

    @cached_property
    def _marks_spaces(self) -> bool:
        """Whether a word needs a space before it to get the tokens that it has in running text, as with RoBERTa."""
        one, other = (self.tokenizer.tokenize(each) for each in ("a", " a"))
        return getattr(self.tokenizer, "add_prefix_space", None) is False and one != other

    def _words(self, rows: Rows) -> list[list[str]] | None:
        name = self.source.inputs[0]
        found = reading.inputs(rows, name)
        if name not in (self.source.run.shapes or ()) and not any(isinstance(each, list) for each in found):
            return None
        for words in found:
            if words is not None and not (isinstance(words, list) and all(isinstance(w, str | None) for w in words)):
                raise reading.invalid("words", name, words, "an array of strings")
        return [[word or "" for word in words or []] for words in found]

    def _aligned(self, words: list[str]) -> tuple[Example, dict[int, int]]:
        """Returns the tokens of some words, and the position of each word's first one. Truncation leaves some out."""
        words = [" " * (index > 0 and self._marks_spaces) + word for index, word in enumerate(words)]
        encoded = self.tokenizer([words], **self.options | {"is_split_into_words": True})
        first = {word: position for position, word in reversed(list(enumerate(encoded.word_ids(0))))}
        first.pop(None, None)
        return {name: each[0] for name, each in encoded.items()}, first

    def inputs(self, rows: Rows) -> list[Example]:
        words = self._words(rows)
        return super().inputs(rows) if words is None else [self._aligned(each)[0] for each in words]

    def examples(self, rows: Rows) -> list[Example]:
        if not self.source.labels:
            return self.inputs(rows)
        name, texts = self.source.labels[0], self._words(rows)
        given = reading.values(rows, name)
        if texts is None:
            return self.with_token_labels(self.inputs(rows), given, lambda each: self._classes.number(each, name), name)
        examples = []
        for words, own in zip(texts, given, strict=True):
            if not isinstance(own, list) or len(own) != len(words):
                raise reading.invalid("labels", name, own, f"an array with one for each of the {len(words)} words")
            example, first = self._aligned(words)
            labels = [reading.IGNORED] * len(example["input_ids"])
            for word, position in first.items():
                labels[position] = self._classes.number(own[word], name)
            examples.append(example | {"labels": labels})
        return examples

    def collator(self) -> Collator:
        from transformers import DataCollatorForTokenClassification

        multiple = self.options.get("pad_to_multiple_of")
        collator: Collator = DataCollatorForTokenClassification(self.tokenizer, pad_to_multiple_of=multiple)
        return collator

    def columns(self, module: nn.Module, rows: Rows, *, briefly: bool) -> Any:
        texts = self._words(rows)
        places: list[list[int | None]]
        if texts is None:
            examples = self.inputs(rows)
            places = [list(range(len(each["input_ids"]))) for each in examples]
        else:
            aligned = [self._aligned(words) for words in texts]
            examples = [example for example, _ in aligned]
            places = [list(map(first.get, range(len(words)))) for words, (_, first) in zip(texts, aligned, strict=True)]
        logits = module(**self.padded_inputs(rows, examples, padding_side="right")).logits.float().cpu()

        def column(values: list[list[Any]], kind: pa.DataType) -> pa.Array:
            picked = [[None if at is None else row[at] for at in own] for row, own in zip(values, places, strict=True)]
            return pa.array(picked, pa.list_(kind))

        names = [[self._classes.names[index] for index in row] for row in logits.argmax(2).tolist()]
        return {
            "prediction": column(logits.tolist(), pa.list_(pa.float32())),
            "prediction_label": column(names, pa.string()),
            "prediction_probability": column(logits.softmax(2).tolist(), pa.list_(pa.float32())),
        }

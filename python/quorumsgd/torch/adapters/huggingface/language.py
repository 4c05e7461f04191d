"""Tasks whose labels are tokens of the vocabulary."""

from contextlib import suppress
from functools import cached_property, partial
from typing import Any

import pyarrow as pa
from torch import nn

from quorumsgd.torch.adapters.huggingface import generation, reading
from quorumsgd.torch.adapters.huggingface.task import Collator, Example, Source, Task
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows


class Language(Task):
    labels_tokens = True

    def label_column(self, rows: Rows) -> str | None:
        """Returns None if the texts themselves are learnt."""
        is_absent = not self.source.labels or (self.source.labels[0] == "label" and "label" not in rows)
        return None if is_absent else self.source.labels[0]

    def token(self, column: str, value: Any) -> int:
        if not isinstance(value, int) or not (value == reading.IGNORED or 0 <= value < self._vocabulary):
            raise reading.invalid("label", column, value, "the id of a token, or -100")
        return value

    @cached_property
    def _vocabulary(self) -> int:
        return len(self.tokenizer)

    def decode(self, module: Any, tokens: list[int], **options: Any) -> str:
        """Keeps special tokens that are part of the answer, such as those that the user has added."""
        if self.source.run.plain_texts:
            return str(self.tokenizer.decode(tokens, skip_special_tokens=True, **options))
        frame = {*self._frame, *generation.end_tokens(module), module.generation_config.forced_bos_token_id}
        return str(self.tokenizer.decode([each for each in tokens if each not in frame], **options))

    @cached_property
    def _frame(self) -> set[int | None]:
        """The tokens with a role in the tokenizer, and those that it puts around a text, such as a language's code."""
        roles = "bos", "eos", "unk", "sep", "pad", "cls", "mask"
        found = {getattr(self.tokenizer, f"{role}_token_id", None) for role in roles}
        with suppress(Exception):  # Without a target language there is no such code.
            found |= set(self.tokenizer(text_target="")["input_ids"])
        return found

    def require_mlm(self, mlm: bool | None) -> None:
        """Refuses a DataCollatorForLanguageModeling that makes the labels of another task."""
        found = getattr(self.source.collator, "mlm", mlm)
        if found != mlm:
            expected = "none, or one that keeps the labels" if mlm is None else f"mlm={mlm} for this model"
            raise RejectedError("collator", f"{type(self.source.collator).__name__} with mlm={found}", expected)

    def collator(self) -> Collator:
        from transformers import DataCollatorForSeq2Seq

        multiple = self.options.get("pad_to_multiple_of")
        collator: Collator = DataCollatorForSeq2Seq(self.tokenizer, pad_to_multiple_of=multiple)
        return collator

    def padding_ignored(self, example: Example) -> list[int]:
        mask = example.get("attention_mask") or [1] * len(example["input_ids"])
        return [
            token if is_real else reading.IGNORED for token, is_real in zip(example["input_ids"], mask, strict=True)
        ]


class MaskedLanguage(Language):
    """Learns hidden tokens, and predicts those that a text marks with the mask token."""

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        self.require_mlm(True)

    def examples(self, rows: Rows) -> list[Example]:
        if (column := self.label_column(rows)) is None:
            return self.inputs(rows)
        given = reading.values(rows, column)
        if not isinstance(given[0], list):
            expected = "label=None, because a masked language model learns the texts"
            raise reading.invalid("label", column, given[0], expected)
        return self.with_token_labels(self.inputs(rows), given, partial(self.token, column), column)

    def collator(self) -> Collator:
        from transformers import DataCollatorForLanguageModeling

        multiple, labelled = self.options.get("pad_to_multiple_of"), super().collator()
        masking = DataCollatorForLanguageModeling(self.tokenizer, pad_to_multiple_of=multiple)
        return lambda examples: (labelled if "labels" in examples[0] else masking)(examples)

    def columns(self, module: nn.Module, rows: Rows, *, briefly: bool) -> Any:
        tokens = self.padded_inputs(rows, self.inputs(rows))
        is_mask = tokens["input_ids"] == self.tokenizer.mask_token_id
        probabilities, best = module(**tokens).logits[is_mask].float().softmax(1).max(1)
        counts = is_mask.sum(1).tolist()
        words = [[self.tokenizer.decode([each]) for each in row.tolist()] for row in best.split(counts)]
        return {
            "prediction": pa.array(words, pa.list_(pa.string())),
            "prediction_probability": pa.array(
                [row.tolist() for row in probabilities.split(counts)], pa.list_(pa.float32())
            ),
        }


class SequenceToSequence(Language):
    """Learns to write a target text."""

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        if source.labels:
            self.require_mlm(None)
        elif not source.collator:
            raise RejectedError("label", None, "the column of the target texts")

    def examples(self, rows: Rows) -> list[Example]:
        if not self.source.labels:
            return self.inputs(rows)
        name = self.source.labels[0]
        pairs = zip(self.inputs(rows), reading.values(rows, name), strict=True)
        return [example | {"labels": self._target(target, name)} for example, target in pairs]

    def _target(self, value: Any, name: str) -> list[int]:
        if isinstance(value, list):
            return [self.token(name, each) for each in value]
        if not isinstance(value, str):
            raise reading.invalid("label", name, value, "the target text")
        return self.padding_ignored(self.encode(text_target=[value])[0])

    def predict(self, module: Any, rows: Rows, *, briefly: bool) -> Any:
        tokens = self.padded_inputs(rows, self.inputs(rows))
        tokens.pop("token_type_ids", None)
        brief = {"max_new_tokens": 2, "max_length": None, "min_length": 0} if briefly else {}
        generated = generation.generate(module, **tokens, **brief)
        return [self.decode(module, each[1:]) for each in generated.tolist()]  # without the decoder's start token

    def sequences(self, example: Example) -> list[int]:
        return [*super().sequences(example), sum(each != reading.IGNORED for each in example.get("labels", ()))]

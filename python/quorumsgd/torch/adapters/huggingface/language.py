"""Tasks whose labels are tokens of the vocabulary."""

from collections import defaultdict
from typing import Any

import pyarrow as pa
from torch import nn

from quorumsgd.torch.adapters.huggingface import reading
from quorumsgd.torch.adapters.huggingface.task import Collator, Example, Source, Task
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows


class _Language(Task):
    labels_tokens = True

    def targets(self, rows: Rows) -> list[Any] | None:
        """Returns the label column, or None if the texts themselves are learnt."""
        if not self.source.labels or (self.source.labels[0] == "label" and "label" not in rows):
            return None
        return reading.values(rows, self.source.labels[0])

    def token(self, value: Any) -> int:
        if not isinstance(value, int) or not (value == reading.IGNORED or 0 <= value < len(self.tokenizer)):
            raise reading.invalid("label", self.source.labels[0], value, "the id of a token, or -100")
        return value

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


class MaskedLanguage(_Language):
    """Learns hidden tokens, and predicts those that a text marks with the mask token."""

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        self.require_mlm(True)

    def examples(self, rows: Rows) -> list[Example]:
        given = self.targets(rows)
        if given is not None and not isinstance(given[0], list):
            expected = "label=None, because a masked language model learns the texts"
            raise reading.invalid("label", self.source.labels[0], given[0], expected)
        return self.inputs(rows) if given is None else self.with_token_labels(self.inputs(rows), given, self.token)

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


class CausalLanguage(_Language):
    """Learns whole texts, or only the completions of prompts, and continues a text."""

    shifts_labels = True

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        self.require_mlm(False)

    def inputs(self, rows: Rows) -> list[Example]:
        return list(map(self._begun, super().inputs(rows)))

    def _begun(self, example: Example) -> Example:
        """Gives an empty text one token, without which the model cannot run."""
        if example["input_ids"]:
            return example
        start = self.tokenizer.pad_token_id if self.tokenizer.bos_token_id is None else self.tokenizer.bos_token_id
        return {name: [0] for name in example} | {"input_ids": [start], "attention_mask": [1]}

    def examples(self, rows: Rows) -> list[Example]:
        given = self.targets(rows)
        if given is None:
            examples = self.inputs(rows)
            return examples if self._own_collator() else [e | {"labels": self.padding_ignored(e)} for e in examples]
        if isinstance(given[0], list):
            return self.with_token_labels(self.inputs(rows), given, self.token)
        self.require_mlm(None)
        texts = [reading.texts(rows, name) for name in self.source.inputs]
        return [self._completed(prompt, completion) for *prompt, completion in zip(*texts, given, strict=True)]

    def _own_collator(self) -> bool:
        """Returns whether the user's collator makes the labels, which DataCollatorForSeq2Seq only pads."""
        return self.source.collator is not None and not hasattr(self.source.collator, "label_pad_token_id")

    def _prompt(self, texts: list[str], room: int | None) -> list[int]:
        limit = {"max_length": room, "truncation": True} if room else {}
        return list(self._begun(self.encode(*([each] for each in texts), padding=False, **limit)[0])["input_ids"])

    def _completed(self, texts: list[str], completion: Any) -> Example:
        """The prompt has the tokens that generation will start from. If both are long, each keeps half of the room."""
        if not isinstance(completion, str):
            expected = "the text that completes the prompt; with label=None, the texts themselves are learnt"
            raise reading.invalid("label", self.source.labels[0], completion, expected)
        end = [] if self.tokenizer.eos_token_id is None else [self.tokenizer.eos_token_id]
        answer = self.tokenizer(completion, add_special_tokens=False, verbose=False)["input_ids"] + end
        prompt, room = self._prompt(texts, None), self.options.get("max_length") or self.tokenizer.model_max_length
        if self.options["truncation"] and len(prompt) + len(answer) > room:
            answer = answer[: max(room - len(prompt), room // 2)]
            prompt = self._prompt(texts, room - len(answer))
        labels = [reading.IGNORED] * len(prompt) + answer
        return {"input_ids": prompt + answer, "attention_mask": [1] * len(labels), "labels": labels}

    def predict(self, module: Any, rows: Rows, *, briefly: bool) -> Any:
        if self.source.labels and (self.source.run.shapes or {}).get(self.source.labels[0]):
            return super().predict(module, rows, briefly=briefly)  # The user's labels are tokens.
        limit = min(self.options.get("max_length") or self.tokenizer.model_max_length, (self.positions or 1 << 30) - 1)
        texts = zip(*(reading.texts(rows, name) for name in self.source.inputs), strict=True)
        prompts = [self._prompt(list(row), limit) for row in texts]
        # A row's text must not depend on the room that its neighbours leave.
        by_room, stated, results = defaultdict(list), module.generation_config, [""] * rows.size
        for index, prompt in enumerate(prompts):
            wanted = 2 if briefly else stated.max_new_tokens or stated.max_length - len(prompt)
            by_room[max(1, min(wanted, (self.positions or 1 << 30) - len(prompt)))].append(index)
        for room, indices in by_room.items():
            examples = [{"input_ids": prompts[each]} for each in indices]
            options = {"padding_side": "left", "pad_to_multiple_of": None, "return_attention_mask": True}
            tokens = self.padded_inputs(rows, examples, **options)
            generated = module.generate(**tokens, max_new_tokens=room, max_length=None, num_return_sequences=1)
            for index, new in zip(indices, generated[:, tokens["input_ids"].shape[1] :], strict=True):
                results[index] = self.tokenizer.decode(new, skip_special_tokens=True, clean_up_tokenization_spaces=True)
        return results


class SequenceToSequence(_Language):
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
            return list(map(self.token, value))
        if not isinstance(value, str):
            raise reading.invalid("label", name, value, "the target text")
        return self.padding_ignored(self.encode(text_target=[value])[0])

    def predict(self, module: Any, rows: Rows, *, briefly: bool) -> Any:
        tokens = self.padded_inputs(rows, self.inputs(rows))
        tokens.pop("token_type_ids", None)
        brief = {"max_new_tokens": 2, "max_length": None, "min_length": 0} if briefly else {}
        generated = module.generate(**tokens, **brief, num_return_sequences=1)
        return self.tokenizer.batch_decode(generated, skip_special_tokens=True)

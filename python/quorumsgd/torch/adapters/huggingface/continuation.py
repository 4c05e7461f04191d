"""Reads the prompts of a causal language model, and continues them."""

from collections import defaultdict
from collections.abc import Mapping
from itertools import compress
from typing import Any

from torch import Tensor

from quorumsgd.torch.adapters.huggingface import chat, generation, reading
from quorumsgd.torch.adapters.huggingface.language import Language
from quorumsgd.torch.adapters.huggingface.task import ENDLESS, Example, Source
from quorumsgd.torch.rows import Rows

# One string or a pair of them, token ids, or a conversation.
Text = tuple[str, ...] | list[int] | chat.Conversation

# What a table without the column "text" may have instead, with the column of its labels. These are the names of trl.
_USUAL_COLUMNS = {"input_ids": "labels", "messages": None, "conversations": None, "prompt": "completion"}


class Continuation(Language):
    """All of the task that `transform` needs."""

    shifts_labels = True

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        self.is_plain = source.run.plain_texts
        self._keeps_end = not (source.run.cuts_prompt_end or source.args.truncation_mode == "keep_start")
        self.template = chat.Template(self.tokenizer, source.args.chat_template)

    def _text_column(self, rows: Rows) -> str:
        name = self.source.inputs[0]
        names = ["input_ids"] * self.source.args.has_sft_config + [name, *_USUAL_COLUMNS]
        return next((each for each in names if each in rows), name) if name == "text" else name

    def label_column(self, rows: Rows) -> str | None:
        usual = _USUAL_COLUMNS.get(self._text_column(rows))
        is_open = list(self.source.labels) == ["label"] and "label" not in rows and not self.is_plain
        return usual if is_open and usual in rows else super().label_column(rows)

    def texts(self, rows: Rows) -> list[Text]:
        if len(self.source.inputs) > 1:
            return list(zip(*(reading.texts(rows, name) for name in self.source.inputs), strict=True))
        name = self._text_column(rows)
        values = reading.inputs(rows, name)
        values = reading.values(rows, name) if any(isinstance(each, Tensor) for each in values) else values
        return [self._text(rows, row, name, value) for row, value in enumerate(values)]

    def _text(self, rows: Rows, row: int, name: str, value: Any) -> Text:
        if isinstance(value, str) or (value is None and not (self.source.run.shapes or {}).get(name)):
            return (value or "",)
        if not isinstance(value, list | None):
            raise reading.invalid("text", name, value, "a string, a conversation or an array of token ids")
        if value and isinstance(value[0], Mapping):
            further = (rows.get(each) for each in ("tools", "chat_template_kwargs"))
            return chat.Conversation.of(
                value, name, *(each[row] if isinstance(each, list) else None for each in further)
            )
        size = getattr(self.config.get_text_config(), "vocab_size", 0) or len(self.tokenizer)
        for each in value or ():
            if type(each) is not int or not 0 <= each < size:
                raise reading.invalid("token", name, each, f"an id from 0 to {size - 1}, or a role with a content")
        if 0 in (marks(rows, row, "position_ids") or [])[1:] or len(marks(rows, row, "seq_lengths") or ()) > 1:
            raise reading.invalid("packed row", name, value, "one text in each row; packing=True packs them")
        return unpadded(rows, row, value or [])

    def inputs(self, rows: Rows) -> list[Example]:
        texts = self.texts(rows)
        if strings := [each for each in texts if isinstance(each, tuple)]:
            return list(map(self._begun, self.encode(*map(list, zip(*strings, strict=True)))))
        return [{"input_ids": self.prompt(each, self.limit)} for each in texts]

    def _begun(self, example: Example) -> Example:
        """Gives an empty text one token, without which the model cannot run."""
        if example["input_ids"]:
            return example
        start = self.tokenizer.pad_token_id if self.tokenizer.bos_token_id is None else self.tokenizer.bos_token_id
        return {name: [0] for name in example} | {"input_ids": [start], "attention_mask": [1]}

    def prompt(self, text: Text, room: int | None = None) -> list[int]:
        """Returns the tokens that generation starts from."""
        if room and self._keeps_end and isinstance(text, tuple | list):  # The question is at the end.
            return self.last(self.prompt(text), room)
        if isinstance(text, tuple):
            options: dict[str, Any] = {"padding": False, "verbose": False, "truncation": bool(room), "max_length": room}
            start = self.tokenizer.bos_token
            if start and text[0].startswith(start) and not self.is_plain:
                options["add_special_tokens"] = False
            tokens = self.encode(*([each] for each in text), **options)[0]["input_ids"]
        elif isinstance(text, list):
            tokens = self.last(text, room) if self.tokenizer.truncation_side == "left" else text[:room]
        else:
            tokens = self.last(self.template.prompt(text.unanswered()), room)
        return list(self._begun({"input_ids": tokens})["input_ids"])

    def last(self, tokens: list[int], room: int | None) -> list[int]:
        """Cuts off the beginning, except for a start token."""
        if room is None or len(tokens) <= room:
            return tokens
        kept = int(room > 1 and tokens[0] == self.tokenizer.bos_token_id)
        return tokens[:kept] + tokens[len(tokens) - room + kept :]

    def predict(self, module: Any, rows: Rows, *, briefly: bool) -> Any:
        texts = self.texts(rows)
        has_token_labels = self.source.labels and (self.source.run.shapes or {}).get(self.source.labels[0])
        if has_token_labels and isinstance(texts[0], tuple):
            return super().predict(module, rows, briefly=briefly)
        positions = self.positions or ENDLESS
        room, longest = min(self.limit, positions), min(self.limit, positions - 1)
        wanted = module.generation_config.max_new_tokens or room
        prompts = {row: self.prompt(each, longest) for row, each in enumerate(texts)}
        long = [] if self.is_plain else [row for row, prompt in prompts.items() if len(prompt) == longest]
        prompts |= {row: self.prompt(texts[row], room - min(wanted, room // 8)) for row in long}
        answers = self._answers(module, rows, prompts, briefly=briefly)
        # As in training, a prompt gives way to an answer that does not fit, down to half of the room.
        short = room - min(wanted, room // 2)
        cramped = {
            row: self.prompt(texts[row], short)
            for row, prompt in prompts.items()
            if len(prompt) > short and len(prompt) + len(answers[row]) >= (room if row in long else positions)
        }
        answers |= {} if self.is_plain else self._answers(module, rows, cramped, briefly=briefly)
        return [self.decode(module, answers[row], clean_up_tokenization_spaces=True) for row in range(rows.size)]

    def _answers(
        self, module: Any, rows: Rows, prompts: Mapping[int, list[int]], *, briefly: bool
    ) -> dict[int, list[int]]:
        """Returns each row's tokens before its end token. They do not depend on the room that its neighbours leave."""
        by_room, stated, answers = defaultdict(list), module.generation_config, {}
        for row, prompt in prompts.items():
            wanted = 2 if briefly else stated.max_new_tokens or stated.max_length - len(prompt)
            by_room[max(1, min(wanted, (self.positions or ENDLESS) - len(prompt)))].append(row)
        for room, together in by_room.items():
            options = {"padding_side": "left", "pad_to_multiple_of": None, "return_attention_mask": True}
            tokens = self.padded_inputs(rows, [{"input_ids": prompts[each]} for each in together], **options)
            generated = generation.generate(module, **tokens, max_new_tokens=room, max_length=None)
            for row, new in zip(together, generated[:, tokens["input_ids"].shape[1] :].tolist(), strict=True):
                answers[row] = generation.before_end(module, new)
        return answers


def marks(rows: Rows, row: int, name: str) -> list[Any] | None:
    """Returns a row's array in a column that may accompany token ids."""
    found = rows.get(name)
    found = None if found is None else found[row]
    found = found.tolist() if isinstance(found, Tensor) else found
    if not isinstance(found, list):
        return None
    return found if name == "attention_mask" else unpadded(rows, row, found)


def unpadded(rows: Rows, row: int, values: list[Any]) -> list[Any]:
    """Leaves out what a column attention_mask marks as padding."""
    mask = marks(rows, row, "attention_mask")
    return list(compress(values, mask)) if mask and len(mask) == len(values) else values

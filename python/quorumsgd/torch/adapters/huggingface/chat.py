"""Renders conversations with a tokenizer's chat template, and finds the assistant's tokens in them."""

import json
import os
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from quorumsgd.torch.adapters.huggingface import reading
from quorumsgd.torch.rejection import RejectedError

Turn = dict[str, Any]

ASSISTANT = "assistant"
# As ShareGPT names them.
_FIELDS, _ROLES = {"from": "role", "value": "content"}, {"human": "user", "gpt": ASSISTANT}
_MARKS_ANSWERS = re.compile(r"\{%-?\s*generation\s*-?%\}")
# No real answer begins or ends with this character.
_PLACEHOLDER = "\ue000"


@dataclass(frozen=True)
class Conversation:
    column: str
    turns: list[Turn]
    # Further arguments of the template, such as tools.
    options: Mapping[str, Any]

    @staticmethod
    def of(value: Any, column: str, tools: Any = None, options: Any = None) -> "Conversation":
        """`tools` and `options` are the row's values in the columns tools and chat_template_kwargs."""
        return Conversation(
            column,
            turns(value, column),
            {"tools": _parsed(tools, "tools") or None, **(_parsed(options, "chat_template_kwargs") or {})},
        )

    def with_turns(self, turns: list[Turn]) -> "Conversation":
        return replace(self, turns=turns)

    def unanswered(self) -> "Conversation":
        """Leaves out the assistant's turns at the end."""
        asked = [index + 1 for index, turn in enumerate(self.turns) if turn["role"] != ASSISTANT]
        return self.with_turns(self.turns[: max(asked, default=len(self.turns))])


def turns(value: Any, column: str) -> list[Turn]:
    found = []
    for given in value:
        fields = given if isinstance(given, Mapping) else {}
        turn = {_FIELDS.get(name, name): each for name, each in _without_nulls(fields).items()}
        if not isinstance(turn.get("role"), str) or not (fields.keys() & {"content", "value", "tool_calls"}):
            raise reading.invalid("turn", column, given, "a struct or a map with role and content")
        found.append({"content": ""} | turn | {"role": _ROLES.get(turn["role"], turn["role"])})
    return found


def _without_nulls(value: Any) -> Any:
    """Spark gives each struct the fields of all others, and a template would take them for present."""
    if isinstance(value, Mapping):
        return {name: _without_nulls(each) for name, each in value.items() if each is not None}
    return list(map(_without_nulls, value)) if isinstance(value, list) else value


def _parsed(value: Any, column: str) -> Any:
    try:
        return json.loads(value or "null") if isinstance(value, str) else _without_nulls(value)
    except ValueError:
        raise reading.invalid("text", column, value, "JSON") from None


def _function_name(call: Any) -> str:
    """Returns an empty text if a call has no name. Counting that compares the lengths of texts."""
    function = call.get("function", call) if isinstance(call, Mapping) else None
    return str(function.get("name", "")) if isinstance(function, Mapping) else ""


def common_length(one: Sequence[Any], other: Sequence[Any]) -> int:
    return len(os.path.commonprefix([one, other]))  # type: ignore[list-item, arg-type, unused-ignore]


class Template:
    """The chat template of a tokenizer. A template writes its own start token, so the tokenizer adds none."""

    def __init__(self, tokenizer: Any, for_training: str | None) -> None:
        """`for_training` replaces the tokenizer's template, except in `prompt`."""
        self._tokenizer, self._for_training = tokenizer, for_training

    def prompt(self, conversation: Conversation) -> list[int]:
        """Returns the tokens after which the assistant answers."""
        return self._tokens(self._render(conversation, add_generation_prompt=True))

    def whole(self, conversation: Conversation) -> list[int]:
        return self._tokens(self._render(conversation, chat_template=self._for_training))

    def answered(self, conversation: Conversation) -> tuple[list[int], list[bool]]:
        """Returns the tokens, and which of them the assistant writes. That includes the end of its turns."""
        text = self._render(conversation, chat_template=self._for_training)
        if _MARKS_ANSWERS.search(self._tokenizer.get_chat_template(self._for_training, conversation.options["tools"])):
            options = {"chat_template": self._for_training, "return_assistant_tokens_mask": True, "tokenize": True}
            marked = self._render(conversation, return_dict=True, tokenizer_kwargs={"verbose": False}, **options)
            return marked["input_ids"], self._with_ends(marked["input_ids"], marked["assistant_masks"])
        tokens = self._tokens(text)
        is_own = [False] * len(tokens)
        for index, turn in enumerate(conversation.turns):
            if turn["role"] == ASSISTANT:
                places = self._span(conversation, index, text)
                begin, end = (common_length(self._tokens(text[:place]), tokens) for place in places)
                is_own[begin:end] = [True] * (end - begin)
        return tokens, is_own

    def require_tool_calls(self, conversation: Conversation) -> None:
        """Refuses a conversation whose text lacks a turn's last call, which would not be learnt."""
        for index, turn in enumerate(conversation.turns):
            if not (calls := _parsed(turn.get("tool_calls") or None, conversation.column)):
                continue
            *others, last = calls if isinstance(calls, list) else [calls]
            fewer = {name: each for name, each in turn.items() if name != "tool_calls"}
            fewer |= {"tool_calls": others} if others else {}
            without = conversation.with_turns([*conversation.turns[:index], fewer, *conversation.turns[index + 1 :]])
            text, name = self._render(conversation, chat_template=self._for_training), _function_name(last)
            try:
                is_dropped = text.count(name) <= self._render(without, chat_template=self._for_training).count(name)
            except RejectedError:  # The template misses the call.
                is_dropped = False
            if is_dropped:
                expected = "a chat template that writes all its tool_calls; set tokenizer.chat_template"
                raise reading.invalid("turn", conversation.column, turn, expected)

    def prompt_length(self, prompt: Conversation, tokens: list[int]) -> int:
        """Returns how many tokens of a conversation belong to its first turns."""
        text = self._render(prompt, chat_template=self._for_training, add_generation_prompt=True)
        return common_length(self._tokens(text), tokens)

    @cached_property
    def end_token(self) -> int | None:
        """The first added token after an answer."""
        with suppress(RejectedError):
            asked = [{"role": "user", "content": "?"}, {"role": ASSISTANT, "content": _PLACEHOLDER}]
            return self._first_added(self._render(Conversation("", asked, {})).rpartition(_PLACEHOLDER)[2])
        return None

    def _span(self, conversation: Conversation, index: int, text: str) -> tuple[int, int]:
        """Returns where one of the assistant's turns begins and ends in the text of the whole conversation."""
        before, after = conversation.turns[:index], conversation.turns[index + 1 :]
        asked = self._beginning(text, conversation.with_turns(before), add_generation_prompt=True)
        answered = self._beginning(text, conversation.with_turns(conversation.turns[: index + 1]))
        if asked and answered:
            return asked, answered
        # Some templates write a turn differently once others follow it. Another answer then shows where this one is.
        other = self._render(conversation.with_turns([*before, {"role": ASSISTANT, "content": _PLACEHOLDER}, *after]))
        begin = asked or common_length(text, other)
        if answered:
            return begin, answered
        end = len(text) - common_length(text[begin:][::-1], other[::-1])
        mark = self._first_added(text[end:])
        ending = "" if mark is None else self._tokenizer.convert_ids_to_tokens(mark)
        closing = re.compile(rf"\s*{re.escape(ending)}\s*").match(text, end)
        return begin, closing.end() if closing else end

    def _beginning(self, text: str, first: Conversation, **options: Any) -> int:
        """Returns the length of some first turns, or 0 if the template writes them differently alone, or not at all."""
        with suppress(RejectedError):
            alone = self._render(first, **options) if first.turns else ""
            return len(alone) if text.startswith(alone) else 0
        return 0

    def _first_added(self, text: str) -> int | None:
        added = self._tokenizer.added_tokens_decoder
        return next((each for each in self._tokens(text) if each in added and not self._is_blank(each)), None)

    def _with_ends(self, tokens: list[int], marks: list[int]) -> list[bool]:
        """Adds the ends of turns that the template has left outside its marks."""
        is_own, is_open = [], False
        for token, is_marked in zip(tokens, marks, strict=True):
            if is_marked and not is_open and self._is_blank(token):  # after the end of a turn
                is_own.append(True)
                continue
            is_own.append(bool(is_marked) or (is_open and token == self.end_token))
            is_open = token != self.end_token and (bool(is_marked) or (is_open and self._is_blank(token)))
        return is_own

    def _is_blank(self, token: int) -> bool:
        return not self._tokenizer.decode([token]).strip()

    def _tokens(self, text: str) -> list[int]:
        return list(self._tokenizer(text, add_special_tokens=False, verbose=False)["input_ids"])

    def _render(self, conversation: Conversation, **options: Any) -> Any:
        from jinja2 import TemplateError

        if not getattr(self._tokenizer, "chat_template", None):
            expected = "one for the conversations; take an instruction-tuned model, or set tokenizer.chat_template"
            raise RejectedError("chat template of the tokenizer", "none", expected)
        try:
            options = {"tokenize": False, **conversation.options, **options}
            return self._tokenizer.apply_chat_template(conversation.turns, **options)
        except (TemplateError, TypeError, ValueError) as error:
            expected = f"one that the chat template accepts: {' '.join(str(error).split())}"
            raise reading.invalid("conversation", conversation.column, conversation.turns, expected) from None

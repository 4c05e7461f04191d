"""Makes the examples from which a causal language model learns, as trl's SFTTrainer does."""

from collections.abc import Mapping
from functools import partial
from typing import Any

from quorumsgd.torch import flash
from quorumsgd.torch.adapters.base import PRECISIONS, uncompiled
from quorumsgd.torch.adapters.huggingface import chat, experts, generation, packing, reading
from quorumsgd.torch.adapters.huggingface.continuation import Continuation, Text, marks, unpadded
from quorumsgd.torch.adapters.huggingface.reading import IGNORED
from quorumsgd.torch.adapters.huggingface.task import ENDLESS, Example, Source
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

# Attention costs the square of this length, unless it is flash attention.
_PACKED_TOKENS = 1024
# A prompt whose last so many tokens have stayed has kept its end.
_END_TOKENS = 8
# These collators need the padding that a column of token ids has lost.
_STACKING = ("default_data_collator", "DefaultDataCollator")


class CausalLanguage(Continuation):
    """Learns whole texts, the completions of prompts, or the assistant's turns."""

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, config)
        self.require_mlm(False)
        self._args, self._collator = source.args, source.collator
        self._packs = bool(self._args.packing or self._args.padding_free)
        if self._packs and source.collator:
            raise RejectedError("collator", type(source.collator).__name__, "none with packing or padding_free")
        self._pads_fully = self.options.get("padding") == "max_length" and not self._packs
        self._splits_all = bool(self._args.packing) and self._args.packing_strategy == "bfd_split"
        is_cut = source.options.keys() & {"max_length", "truncation"} or self._pads_fully or self._args.truncation_mode
        self._splits_texts = self._splits_all or not (is_cut or self.is_plain)
        self._has_flash_attention = False
        # The module whose packing is still to be tried.
        self._untried: Any = None

    def adopt(self, module: Any, head: Any) -> None:
        self.forward_options = experts.balance(head, self._args.router_aux_loss_coef)
        self._has_flash_attention = flash.is_used(head)
        if self.is_plain:
            return
        if getattr(self._collator, "__name__", type(self._collator).__name__) in _STACKING:
            self._collator = None
        # The loss that balances experts would count the padding of packed sequences.
        balances = self.forward_options.get("output_router_logits", experts.has_router_logits(head))
        self._packs = self._packs and not balances
        self._untried = uncompiled(module) if self._packs or packing.is_packing(self._collator) else None
        generation.stop_at(head, self.template.end_token)
        if hasattr(self._collator, "mlm") and self.tokenizer.pad_token_id == self.tokenizer.eos_token_id:
            self.warn("The collator takes the end token for padding, so the model does not learn to stop. Leave it out")
        if self._args.packing and self._args.max_steps > 0:
            self.warn(
                "With packing, the batch size still counts rows, so max_steps covers fewer tokens than in SFTTrainer."
                " Raise the batch size, or state num_train_epochs"
            )

    def measure(self, known: bool | None) -> bool | None:
        if self._untried is None:
            return known
        module, self._untried = self._untried, None
        collate, dtype = self._collator or partial(self._pack, packing.TRIED_LENGTH), PRECISIONS[self._args.precision]
        if known is None:
            # Chunks of attention begin at fixed places of a sequence, which the few tried tokens do not reach.
            has_chunks = getattr(self.text_config, "attention_chunk_size", None)
            known = not has_chunks and packing.equals_padding(module, collate, self.shared_vocabulary(), dtype)
        if not known:
            self._packs, self._collator = False, None
            self.warn("The rows are padded instead of packed, because packing would change the model's results")
        return known

    def batch(self, rows: Rows) -> dict[str, Any]:
        self.measure(None)  # if the user calls `prepare` outside of a run
        return super().batch(rows)

    def collate(self, examples: list[Example]) -> Mapping[str, Any]:
        if not self._packs:
            return (self._collator or self.collator())(examples)
        return self._pack(self.source.options.get("max_length") or min(self.limit, _PACKED_TOKENS), examples)

    def _pack(self, length: int, examples: list[Example]) -> Mapping[str, Any]:
        length = ENDLESS if self._has_flash_attention else length  # It takes packed rows only as a single sequence.
        return packing.pack(examples, length, self.tokenizer.pad_token_id, self.options.get("pad_to_multiple_of"))

    def examples(self, rows: Rows) -> list[Example]:
        texts, column = self.texts(rows), self.label_column(rows)
        if isinstance(texts[0], tuple) and "input_ids" in rows and "labels" in rows and column is None:
            self.warn("The columns input_ids and labels are not learnt. For that, pass text='input_ids'")
        if column is None and isinstance(texts[0], list) and (masks := self._mask_columns(rows)):
            return [self._masked(rows, row, masks, each) for row, each in enumerate(texts) if isinstance(each, list)]
        if column is None and self.is_plain and isinstance(texts[0], tuple):
            return list(map(self._self_labelled, self.inputs(rows)))
        if column is None:
            return list(map(self._whole, texts))
        given = reading.values(rows, column)
        if isinstance(texts[0], tuple) and isinstance(given[0], list):
            return self.with_token_labels(self.inputs(rows), given, partial(self.token, column), column)
        self.require_mlm(None)
        return [self._labelled(rows, row, column, *pair) for row, pair in enumerate(zip(texts, given, strict=True))]

    def _mask_columns(self, rows: Rows) -> list[str]:
        names = ["assistant_masks", *["completion_mask"] * (self._args.completion_only_loss is not False)]
        return [each for each in names if each in rows]

    def _masked(self, rows: Rows, row: int, columns: list[str], tokens: list[int]) -> Example:
        labels = tokens
        for name in columns:
            if len(mask := marks(rows, row, name) or []) != len(tokens):
                raise reading.invalid("mask", name, mask, f"a 0 or 1 for each of the row's {len(tokens)} tokens")
            labels = [each if is_on else IGNORED for each, is_on in zip(labels, mask, strict=True)]
        return self._aligned(tokens, labels)

    def _aligned(self, tokens: list[int], labels: list[int]) -> Example:
        self.require_mlm(None)
        kept = slice(None) if self._splits_texts else self._cut()
        return _example(self.prompt(tokens)[kept], labels[kept] or [IGNORED])

    def _self_labelled(self, example: Example) -> Example:
        """Leaves the labels to a collator that makes them. DataCollatorForSeq2Seq only pads them."""
        is_own = self._collator is not None and not hasattr(self._collator, "label_pad_token_id")
        return example if is_own else example | {"labels": self.padding_ignored(example)}

    def _whole(self, text: Text) -> Example:
        if isinstance(text, chat.Conversation):
            return self._answered(text, [])
        tokens = self._ended(self.prompt(text)) if isinstance(text, tuple) else self.prompt(text)
        example = _example(tokens if self._splits_texts else tokens[self._cut()])
        if self._pads_fully and self.options["truncation"]:
            example = dict(self.tokenizer.pad(example, padding="max_length", max_length=self.limit))
        return self._self_labelled(example)

    def _ended(self, tokens: list[int]) -> list[int]:
        end = self.tokenizer.eos_token_id
        return tokens if end is None or tokens[-1:] == [end] else [*tokens, end]

    def _labelled(self, rows: Rows, row: int, column: str, text: Text, label: Any) -> Example:
        if isinstance(text, chat.Conversation):
            if label == [] or not isinstance(label, str | list):
                expected = "the assistant's text or turns; with label=None, the conversation itself is learnt"
                raise reading.invalid("completion", column, label, expected)
            if column == "label" and text.turns[-1]["role"] == chat.ASSISTANT:
                raise reading.invalid("label", column, label, "label=None, because the conversation has its answer")
            answers = [{"role": chat.ASSISTANT, "content": label}] if isinstance(label, str) else rows.get(column)[row]
            return self._answered(text, chat.turns(answers, column))
        if isinstance(text, list) and isinstance(label, list):
            labels = [self.token(column, each) for each in unpadded(rows, row, label)]
            if len(labels) != len(text):
                raise reading.invalid("labels", column, label, f"one for each of the row's {len(text)} tokens")
            return self._aligned(text, labels)
        if not isinstance(label, str):
            expected = "the text that completes the prompt; with label=None, the texts themselves are learnt"
            raise reading.invalid("label", column, label, expected)
        prompt = self.prompt(text)
        if self._args.has_sft_config and isinstance(text, tuple) and len(text) == 1:  # A token may span both.
            joined = self._ended(self.prompt((text[0] + label,)))
            prompt = prompt[: chat.common_length(prompt, joined)]
            answer = joined[len(prompt) :]
        else:
            answer = self._ended(self.tokenizer(label, add_special_tokens=False, verbose=False)["input_ids"])
        of_prompt = prompt if self._args.completion_only_loss is False else [IGNORED] * len(prompt)
        return self._fitted(prompt + answer, of_prompt + answer, len(prompt), text)

    def _answered(self, asked: chat.Conversation, answers: list[chat.Turn]) -> Example:
        conversation = asked.with_turns(asked.turns + answers)
        self.template.require_tool_calls(conversation)
        if self._args.assistant_only_loss:
            tokens, counts = self.template.answered(conversation)
        else:
            tokens = self.template.whole(conversation)
            counts = [True] * len(tokens)
        if answers and self._args.completion_only_loss is not False:
            begin = self.template.prompt_length(asked, tokens)
            counts = [False] * begin + counts[begin:]
        if not any(counts):
            raise reading.invalid("conversation", asked.column, conversation.turns, "a turn of the role assistant")
        if self.template.end_token is None:
            self.warn("The chat template ends a turn with no special token, so the model does not learn to stop")
        labels = [token if is_on else IGNORED for token, is_on in zip(tokens, counts, strict=True)]
        example = self._fitted(tokens, labels, counts.index(True), None)
        if all(counts):
            return self._self_labelled(_example(example["input_ids"]))
        self.require_mlm(None)
        return example

    def _cut(self) -> slice:
        """Returns the tokens that stay."""
        if not self.options["truncation"]:
            return slice(None)
        return slice(-self.limit, None) if self.tokenizer.truncation_side == "left" else slice(self.limit)

    def _fitted(self, tokens: list[int], labels: list[int], begin: int, prompt: Text | None) -> Example:
        """Cuts a prompt and the answer that begins after it. If both are long, each keeps half of the room."""
        if self._splits_all or len(tokens[self._cut()]) == len(tokens):
            return _example(tokens, labels)
        if self._args.truncation_mode:
            return _example(tokens[self._cut()], labels[self._cut()])
        end = min(len(tokens), begin + max(self.limit - begin, self.limit // 2))
        room = self.limit - (end - begin)
        kept = self.last(tokens[:begin], room) if prompt is None else self.prompt(prompt, room)
        of_prompt = [IGNORED] * len(kept) if labels[0] == IGNORED else kept
        return _example(kept + tokens[begin:end], of_prompt + labels[begin:end])

    def pieces(self, examples: list[Example]) -> tuple[list[Example], list[Example]]:
        if not self._splits_texts:
            return examples, []
        first, further = [], []
        for example in examples:
            for begin in range(0, len(example["input_ids"]), self.limit):
                piece = {name: each[begin : begin + self.limit] for name, each in example.items()}
                if not begin:
                    first.append(piece)
                elif any(each != IGNORED for each in piece.get("labels", piece["input_ids"])[1:]):
                    further.append(piece)
        return first, further

    def has_lost_end(self, example: Example, uncut: Example) -> bool:
        kept = _prompt_of(example)[1:][-_END_TOKENS:]
        return bool(kept) and _prompt_of(uncut)[-len(kept) :] != kept and not self._pads_fully


def _example(tokens: list[int], labels: list[int] | None = None) -> Example:
    return {"input_ids": tokens, "attention_mask": [1] * len(tokens)} | ({} if labels is None else {"labels": labels})


def _prompt_of(example: Example) -> list[int]:
    labels = example.get("labels", [0])
    begin = next((index for index, each in enumerate(labels) if each != IGNORED), len(labels))
    return list(example["input_ids"][:begin])

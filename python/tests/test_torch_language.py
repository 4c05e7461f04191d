"""Conversations, long texts and SFTConfig beside trl's SFTTrainer, on tiny models and without Spark."""

import dataclasses
import itertools
import json
import random
import re
from pathlib import Path

import datasets
import peft
import pyarrow as pa
import pytest
import tokenizers
import torch
import transformers as hf
import trl
from one_agent import DEVICE, Agent
from test_torch_huggingface import STEADY, require_same

from quorumsgd.torch import from_transformers
from quorumsgd.torch.adapters.huggingface import arguments, chat, masks
from quorumsgd.torch.rejection import RejectedError

MARKS = ["<pad>", "<unk>", "<s>", "</s>", "<system>", "<user>", "<assistant>", "<end>"]
WORDS = [*MARKS, "Answer:", *(f"w{number}" for number in range(39))]
_ENDING = "{% endfor %}{% if add_generation_prompt %}<assistant> {% endif %}"
PLAIN = "<s> {% for turn in messages %}<{{ turn.role }}> {{ turn.content }} <end> " + _ENDING
MARKED = (
    "<s> {% for turn in messages %}<{{ turn.role }}> {% if turn.role == 'assistant' %}"
    "{% generation %}{{ turn.content }} <end>{% endgeneration %} {% else %}{{ turn.content }} <end> {% endif %}"
) + _ENDING


def tokenizer(**options):
    """It puts a start token before a text, as the templates do."""
    core = tokenizers.Tokenizer(tokenizers.models.WordLevel({word: n for n, word in enumerate(WORDS)}, "<unk>"))
    core.pre_tokenizer = tokenizers.pre_tokenizers.WhitespaceSplit()
    core.post_processor = tokenizers.processors.TemplateProcessing("<s> $A", special_tokens=[("<s>", 2)])
    core.add_special_tokens(MARKS)
    usual = {f"{role}_token": mark for role, mark in zip(("pad", "unk", "bos", "eos"), MARKS, strict=False)}
    usual |= {"chat_template": PLAIN, "model_input_names": ["input_ids", "attention_mask"]}
    return hf.PreTrainedTokenizerFast(tokenizer_object=core, **usual | options)


def byte_tokenizer(**options):
    """Its only merge joins a space and a w."""
    pieces = [*sorted(tokenizers.pre_tokenizers.ByteLevel.alphabet()), "Ġw"]
    core = tokenizers.Tokenizer(tokenizers.models.BPE({each: n for n, each in enumerate(pieces)}, [("Ġ", "w")]))
    core.pre_tokenizer, core.decoder = tokenizers.pre_tokenizers.ByteLevel(False), tokenizers.decoders.ByteLevel()
    return hf.PreTrainedTokenizerFast(tokenizer_object=core, bos_token="<s>", eos_token="</s>", **options)


def llama(directory, lora=False, kind=hf.LlamaConfig, **options):
    torch.manual_seed(0)
    small = {"vocab_size": len(WORDS), "hidden_size": 32, "num_hidden_layers": 1, "num_attention_heads": 2}
    small |= {"num_key_value_heads": 2, "intermediate_size": 64, "max_position_embeddings": 32}
    small |= {"initializer_range": 0.1, "pad_token_id": 0, "bos_token_id": 2, "eos_token_id": 3}
    hf.AutoModelForCausalLM.from_config(kind(**small | options)).save_pretrained(directory)

    def load():
        base = hf.AutoModelForCausalLM.from_pretrained(directory)
        torch.manual_seed(1)
        config = peft.LoraConfig(r=4, task_type="CAUSAL_LM", target_modules="all-linear")
        return peft.get_peft_model(base, config) if lora else base

    return load


def questions(count=32, seed=0, words=(3, 6)):
    """Each of three topics has ten words of its own, and an answer of three others."""
    draw, topics = random.Random(seed), [row % 3 for row in range(count)]
    asked = [" ".join(f"w{10 * each + draw.randrange(10)}" for _ in range(draw.randint(*words))) for each in topics]
    return asked, [" ".join(f"w{30 + 3 * topic + place}" for place in range(3)) for topic in topics]


def turns(**contents):
    return [{"role": role.rstrip("_"), "content": content} for role, content in contents.items()]


def prompted(asked):
    return [f"{each} Answer:" for each in asked]


ASKED, ANSWERS = questions()
MANY, MANY_ANSWERS = questions(240)
NEW, WANTED = questions(12, 1)
# Some have a system message, and some an earlier exchange.
PROMPTS = [
    turns(system="w1") * (row % 2)
    + turns(user=ASKED[row - 1], assistant=ANSWERS[row - 1]) * (row % 4 > 1)
    + turns(user=each)
    for row, each in enumerate(ASKED)
]
COMPLETIONS = [turns(assistant=each) for each in ANSWERS]
MESSAGES = {"messages": [one + other for one, other in zip(PROMPTS, COMPLETIONS, strict=True)]}
PAIRS = {"prompt": PROMPTS, "completion": COMPLETIONS}
TEXTS = [f"{one} {other}" for one, other in zip(prompted(ASKED), ANSWERS, strict=True)]
IDS = tokenizer()(TEXTS).input_ids
MASKS = [[0] * (len(each) - 3) + [1] * 3 for each in IDS]
ASSISTANT = {"assistant_only_loss": True}


def sft_config(directory, **stated):
    usual = {"save_strategy": "no", "disable_tqdm": True, "bf16": False, "report_to": "none"}
    return trl.SFTConfig(str(directory), use_cpu=DEVICE == "cpu", **usual | STEADY | stated)


def by_sft_trainer(module, words, columns, args):
    """Takes the rows in their order. With packing, each minibatch is packed by itself."""

    class InOrder(trl.SFTTrainer):
        def _prepare_dataset(self, dataset, *more):
            if not args.packing:
                return super()._prepare_dataset(dataset, *more)
            rows = (dataset.select(range(begin, begin + 8)) for begin in range(0, len(dataset), 8))
            self.minibatches = [list(super(InOrder, self)._prepare_dataset(each, *more)) for each in rows]
            assert any(len(block["seq_lengths"]) > 1 for block in self.minibatches[0])
            return dataset

        def _get_train_sampler(self, dataset=None):
            return torch.utils.data.SequentialSampler(self.train_dataset)

        def get_train_dataloader(self):
            if not args.packing:
                return super().get_train_dataloader()
            return torch.utils.data.DataLoader(self.minibatches, None, collate_fn=self.data_collator)

    InOrder(module, args, train_dataset=datasets.Dataset.from_dict(columns), processing_class=words).train()
    return module


@pytest.mark.parametrize(
    ("columns", "stated", "lora"),
    [
        *(
            (MESSAGES, ASSISTANT | {"packing": p, "max_length": 48}, lora)
            for p in (False, True)
            for lora in (False, True)
        ),
        (MESSAGES, {}, False),
        (MESSAGES, ASSISTANT | {"padding_free": True, "max_length": None}, False),
        (MESSAGES, {"max_length": 12, "per_device_train_batch_size": 2, "gradient_accumulation_steps": 4}, False),
        (MESSAGES, ASSISTANT | {"max_length": 12, "truncation_mode": "keep_end"}, False),
        (MESSAGES, {"max_length": 8, "packing": True, "packing_strategy": "bfd_split"}, True),
        (PAIRS, {}, False),
        (PAIRS, ASSISTANT | {"completion_only_loss": False, "pad_to_multiple_of": 8}, False),
        ({"prompt": prompted(ASKED), "completion": [f" {each}" for each in ANSWERS]}, {"eos_token": "<end>"}, False),
        (
            {"prompt": prompted(ASKED), "completion": [f" {each}</s>" for each in ANSWERS]},
            {"completion_only_loss": False},
            False,
        ),
        ({"body": [f"<s> {TEXTS[0]}", f"{TEXTS[1]}</s>", *TEXTS[2:]]}, {"dataset_text_field": "body"}, False),
        (
            {"text": TEXTS},
            {"max_length": 10, "shuffle_dataset": False, "eval_packing": True, "trust_remote_code": True},
            False,
        ),
        ({"input_ids": IDS}, {"packing": True, "max_length": 32, "pad_to_multiple_of": 8}, False),
        ({"text": ASKED, "input_ids": IDS, "completion_mask": MASKS}, {"completion_only_loss": True}, False),
        ({"input_ids": IDS, "assistant_masks": MASKS}, {}, False),
        ({"input_ids": IDS, "labels": [[-100] * 3 + each[3:] for each in IDS]}, {"max_length": 9}, False),
    ],
)
def test_one_agent_ends_with_the_parameters_of_sft_trainer(columns, stated, lora, tmp_path):
    model, args = llama(tmp_path, lora), sft_config(tmp_path, **stated)
    agent = Agent(from_transformers(model, tokenizer(chat_template=MARKED), args=args), columns)

    assert len(agent.train()) == 12

    require_same(agent.module, by_sft_trainer(model(), tokenizer(chat_template=MARKED), columns, args), model())


@pytest.mark.parametrize("weight", [None, 0.5, 0])
def test_experts_are_balanced_as_in_sft_trainer_and_can_generate(weight, tmp_path):
    sizes = {"head_dim": 16, "num_experts": 4, "num_experts_per_tok": 2, "moe_intermediate_size": 32}
    model = llama(tmp_path, kind=hf.Qwen3MoeConfig, router_aux_loss_coef=0.1, **sizes)
    args = sft_config(tmp_path, router_aux_loss_coef=weight, gradient_checkpointing=False)
    agent = Agent(from_transformers(model, tokenizer(), args=args), MESSAGES)

    agent.train()

    require_same(agent.module, by_sft_trainer(model(), tokenizer(), MESSAGES, args), model())
    assert len(agent.transform(MESSAGES)["prediction"]) == 32


SHARE_GPT = [
    [
        {"from": {"user": "human", "assistant": "gpt"}.get(t["role"], t["role"]), "value": t["content"], "name": None}
        for t in each
    ]
    for each in MESSAGES["messages"]
]
OUTSIDE = MARKED.replace(" <end>{% endgeneration %}", "{% endgeneration %} <end>")
AS_MAPS = pa.array(
    [[list(turn.items()) for turn in each] for each in MESSAGES["messages"]],
    pa.list_(pa.map_(pa.string(), pa.string())),
)


@pytest.mark.parametrize(
    ("template", "columns"),
    [
        (PLAIN, MESSAGES),
        (MARKED, MESSAGES),
        (OUTSIDE, MESSAGES),
        (PLAIN, {"conversations": SHARE_GPT}),
        (PLAIN, {"messages": AS_MAPS}),
    ],
)
def test_by_default_the_turns_of_the_assistant_count_with_their_ends(template, columns, tmp_path):
    agent = Agent(from_transformers(llama(tmp_path), tokenizer(chat_template=template)), columns)

    tokens = agent.network.rows(agent.rows.slice(3, 1))._ready()["tokens"]

    text = f"<s> <system> w1 <end> <user> {ASKED[2]} <end> <assistant> {ANSWERS[2]} <end> <user> {ASKED[3]} <end>"
    assert tokenizer().decode(tokens["input_ids"][0]) == f"{text} <assistant> {ANSWERS[3]} <end>"
    assert tokenizer().decode(tokens["labels"][tokens["labels"] >= 0]) == f"{ANSWERS[2]} <end> {ANSWERS[3]} <end>"


@pytest.mark.parametrize(
    ("family", "end"),
    [
        ("llama3_1", "<|eot_id|>"),
        ("qwen2_5", "<|im_end|>"),
        ("qwen3", "<|im_end|>"),
        ("gemma3", "<end_of_turn>"),
        ("phi3", "<|end|>"),
        ("mistral_7b_v0_3", "</s>"),
        ("mistral_nemo", "</s>"),
        ("smollm2", "<|im_end|>"),
    ],
)
def test_the_answers_are_found_in_real_templates_without_marks(family, end):
    text = (Path(trl.__file__).parent / "chat_templates" / f"{family}.jinja").read_text()
    words = byte_tokenizer(chat_template=text)
    words.add_tokens([end], special_tokens=True)
    template = chat.Template(words, None)
    said = turns(system="Be brief.", user="Say yes", assistant="yes", user_="Say yes or no", assistant_="no")

    tokens, is_own = template.answered(chat.Conversation.of(said, "messages"))

    pairs = itertools.groupby(zip(tokens, is_own, strict=True), lambda pair: pair[1])
    first, last = (words.decode([token for token, _ in run]) for counts, run in pairs if counts)
    assert template.end_token == words.convert_tokens_to_ids(end)
    assert re.fullmatch(rf"\s*yes{re.escape(end)}\s*", first)
    assert re.fullmatch(rf"(<think>\s*</think>)?\s*no{re.escape(end)}\s*(</s>)?", last)


@pytest.mark.parametrize(
    ("family", "ends"),
    [
        ("qwen3_5_think", ["<|im_end|>"] * 2),
        ("olmo3_instruct", ["<|im_end|>", "</s>"]),
        ("gptoss", ["<|end|>", "<|return|>"]),
    ],
)
def test_a_greeting_counts_with_its_own_end(family, ends):
    words = byte_tokenizer(chat_template=(Path(trl.__file__).parent / "chat_templates" / f"{family}.jinja").read_text())
    words.add_tokens(ends, special_tokens=True)
    said = turns(system="Be brief.", assistant="Hello", user="Say no", assistant_="no")

    tokens, is_own = chat.Template(words, None).answered(chat.Conversation.of(said, "messages"))

    learnt = words.decode(list(itertools.compress(tokens, is_own)))
    assert f"Hello{ends[0]}" in learnt
    assert f"no{ends[1]}" in learnt
    assert "Say" not in learnt


def test_with_an_sft_config_a_token_may_span_prompt_and_completion(tmp_path):
    model, args = llama(tmp_path, vocab_size=260), sft_config(tmp_path)
    columns = {"prompt": [f"{each}: " for each in ASKED], "completion": ANSWERS}
    agent = Agent(from_transformers(model, byte_tokenizer(), args=args), columns)

    agent.train()

    require_same(agent.module, by_sft_trainer(model(), byte_tokenizer(), columns, args), model())


@pytest.mark.parametrize(
    ("keywords", "stored", "prompts"),
    [
        ({"max_length": 16, "max_new_tokens": 1}, [], [range(8, 22)]),
        ({"max_length": 16, "max_new_tokens": 1, "truncation_mode": "keep_start"}, [], [range(14)]),
        ({"max_length": 16}, [], [range(9, 22), range(15, 22)]),
        ({}, [], [range(22), range(7, 22)]),
        ({"max_length": 16, "max_new_tokens": 1, "truncation_mode": "keep_end"}, ["cutsPromptEnd"], [range(8, 22)]),
        ({"max_length": 16}, ["cutsPromptEnd"], [range(13), range(7)]),
        ({}, ["cutsPromptEnd"], [range(22), range(15)]),
        ({}, ["cutsPromptEnd", "plainTexts"], [range(22)]),
    ],
)
def test_a_prompt_gives_way_only_to_an_answer_that_needs_the_room(keywords, stored, prompts, tmp_path, monkeypatch):
    parts = from_transformers(llama(tmp_path), tokenizer(), **keywords)
    agent, seen = Agent(parts, {"text": ASKED, "label": ANSWERS}, **dict.fromkeys(stored, True)), []
    generate = agent.network.module.generate

    def endless(input_ids, max_new_tokens, **options):
        seen.append(tokenizer().decode(input_ids[0, 1:]))
        return generate(input_ids, max_new_tokens=max_new_tokens, min_new_tokens=max_new_tokens, **options)

    monkeypatch.setattr(agent.network.module, "generate", endless)
    agent.transform({"text": [" ".join(f"w{each}" for each in range(22))]})

    assert seen == [" ".join(f"w{each}" for each in numbers) for numbers in prompts]


def test_each_of_several_optimisers_gets_the_schedule_of_the_arguments(tmp_path):
    def optimizer(module):
        first, *others = module.parameters()
        return [torch.optim.SGD([first], 0.1), torch.optim.AdamW(others, 0.01)]

    schedule = {"lr_scheduler_type": "polynomial", "lr_scheduler_kwargs": {"lr_end": 0.001}}
    parts = from_transformers(llama(tmp_path), tokenizer(), **schedule)
    agent = Agent(parts | {"optimizer": optimizer}, MESSAGES)

    agent.train()

    rates = [each["lr"] for each in agent.service.building.stepper.optimizer.param_groups]
    assert rates == pytest.approx([0.001 + 0.099 / 12, 0.001 + 0.009 / 12])


def test_the_template_gets_the_tools_and_arguments_of_its_row(tmp_path):
    words = tokenizer(chat_template="{{ (tools or [{}])[0].name }} {{ mood }} " + PLAIN)
    columns = {"messages": MESSAGES["messages"][:2], "tools": [json.dumps([{"name": "w5"}]), None]}
    columns["chat_template_kwargs"] = [{"mood": None}, {"mood": "w7"}]

    tokens = from_transformers(llama(tmp_path), words)["prepare"](columns)["tokens"]

    assert words.batch_decode(tokens["input_ids"][:, :2]) == ["w5 <s>", "w7 <s>"]


def calling(*names):
    calls = [{"type": "function", "function": {"name": each, "arguments": {"city": "Oslo"}}} for each in names]
    return {"messages": [[*turns(user="w1"), {"role": "assistant", "content": "", "tool_calls": calls}]] * 8}


@pytest.mark.parametrize(
    ("family", "names", "is_refused"),
    [
        ("llama3", ["rain"], True),
        ("phi3", ["rain"], True),
        ("gptoss", ["rain", "wind"], True),
        ("gptoss", ["rain"], False),
        ("qwen2_5", ["rain", "wind"], False),
        ("llama3_1", ["rain"], False),
        ("llama3", [], False),
    ],
)
def test_tool_calls_are_learnt_or_refused(family, names, is_refused, tmp_path):
    words = byte_tokenizer(chat_template=(Path(trl.__file__).parent / "chat_templates" / f"{family}.jinja").read_text())
    parts = from_transformers(llama(tmp_path, vocab_size=260, max_position_embeddings=1024), words)

    if is_refused:
        with pytest.raises(
            RejectedError, match=r"messages: a dict \(expected a chat template that writes all its tool"
        ):
            Agent(parts, calling(*names))
    else:
        labels = parts["prepare"](calling(*names))["tokens"]["labels"][0]
        assert re.findall("rain|wind", words.decode(labels[labels >= 0])) == names


def test_tool_calls_as_json_count_only_if_the_template_writes_their_names():
    template = chat.Template(byte_tokenizer(chat_template=PLAIN + "{{ messages[-1].tool_calls | length }}"), None)

    def require(calls):
        said = [*turns(user="w1"), {"role": "assistant", "content": "", "tool_calls": calls}]
        template.require_tool_calls(chat.Conversation.of(said, "messages"))

    require("[]")
    with pytest.raises(RejectedError, match="writes all its tool_calls"):
        require('[{"function": {"name": "rain"}}]')


def test_a_compiled_model_is_not_compiled_again_for_each_length(tmp_path):
    graphs = []
    torch.compiler.reset()
    module = torch.compile(llama(tmp_path, use_cache=False)(), backend=lambda g, _: graphs.append(g) or g, dynamic=True)

    for length in range(20, 26):
        tokens = dict.fromkeys(("input_ids", "attention_mask"), torch.ones(3, length, dtype=torch.long))
        with masks.known(tokens, is_padded=length % 2):
            module(**tokens)

    assert len(graphs) == 1


def tuned(directory, columns, words=None, model=None, **keywords):
    parts = from_transformers(model or llama(directory), words or tokenizer(), learning_rate=0.01, **keywords)
    agent = Agent(parts, columns)
    agent.train()
    return agent


def test_a_tuned_model_answers_conversations_and_stops_as_its_pipeline_does(tmp_path):
    asked, new = ([turns(user=each) for each in texts] for texts in (MANY, NEW))
    agent = tuned(tmp_path, {"question": asked, "reply": MANY_ANSWERS}, text="question", label="reply")
    answered, long = [each + turns(assistant="w0") for each in new], [turns(system="w0 " * 40) + each for each in new]

    found = [agent.transform({"question": each})["prediction"] for each in (new, answered, long)]

    agent.adapter.save_pretrained(agent.module, tmp_path / "tuned", merge=True)
    piped = [
        each[0]["generated_text"][-1]["content"] for each in hf.pipeline("text-generation", tmp_path / "tuned")(new)
    ]
    assert found[0] == found[1] == piped == WANTED
    assert all(len(each.split()) == 3 for each in found[2])
    assert agent.layout["inputs"] == ["question"]


def test_a_whole_text_is_learnt_with_its_end(tmp_path):
    texts = [f"{one} {other}" for one, other in zip(prompted(MANY), MANY_ANSWERS, strict=True)]

    assert tuned(tmp_path, {"text": texts}).transform({"text": prompted(NEW)})["prediction"] == WANTED


def documents():
    draw, rest = random.Random(0), " w20 w21 w22 w23 w24 w25 w26 w27" * 12
    return {"text": [" ".join(f"w{draw.randrange(10)}" for _ in range(31)) + rest for _ in range(32)]}


def shares(agent):
    return {name: total / weight for name, (total, weight) in agent.network.notes.take().items() if "cut" in name}


def test_the_rest_of_a_long_document_is_learnt(tmp_path):
    agent = tuned(tmp_path, documents(), max_new_tokens=3, num_train_epochs=8)

    assert agent.transform({"text": ["w20 w21 w22"]})["prediction"] == ["w23 w24 w25"]
    assert shares(agent) == {"cut_tokens": 0, "cut_prompts": 0}


@pytest.mark.parametrize(
    ("columns", "keywords", "expected"),
    [
        (documents(), {"max_length": 32}, (97 / 129, 0)),
        (documents(), {"max_length": 16, "padding": "max_length"}, (113 / 129, 0)),
        (documents() | {"label": ["w1"] * 32}, {}, (98 / 130, 0)),
        (documents() | {"label": ["w1"] * 32}, {"truncation_mode": "keep_start"}, (98 / 130, 1)),
        ({"text": ["w1 w2"] * 32, "label": documents()["text"]}, {}, (99 / 131, 0)),
        ({"messages": [turns(user=each, assistant="w1") for each in documents()["text"]]}, {}, (101 / 133, 0)),
    ],
)
def test_a_run_reports_what_it_cuts_off(columns, keywords, expected, tmp_path):
    agent = Agent(from_transformers(llama(tmp_path), tokenizer(), **keywords), columns)

    agent.train(epochs=0.25)

    assert list(shares(agent).values()) == pytest.approx(expected)


def test_pieces_that_an_own_loss_does_not_read_count_as_cut_off(tmp_path):
    parts = from_transformers(llama(tmp_path), tokenizer())
    agent = Agent(parts | {"loss": lambda module, rows: module(**rows["tokens"]).loss}, documents())

    agent.train(epochs=0.25)

    assert shares(agent)["cut_tokens"] == 96 / 128


def test_padded_token_ids_lose_their_padding(tmp_path):
    padded = dict(tokenizer()(TEXTS, padding=True))
    stacked = Agent(from_transformers(llama(tmp_path), tokenizer(), collator=hf.default_data_collator), padded)
    plain = Agent(from_transformers(llama(tmp_path), tokenizer()), {"input_ids": IDS})

    assert stacked.train(epochs=1) == plain.train(epochs=1)


def test_a_long_prompt_gets_its_whole_answer(tmp_path):
    asked, answers = questions(480, 0, (3, 45))
    agent = tuned(tmp_path, {"text": prompted(asked), "label": answers}, tokenizer())

    for lengths in ((35, 45), (28, 28), (20, 25)):
        new, wanted = questions(9, 2, lengths)
        assert agent.transform({"text": prompted(new)})["prediction"] == wanted


def test_added_tokens_are_predicted(tmp_path):
    words, tags = tokenizer(), ["<refund>", "<delivery>", "<account>"]
    words.add_special_tokens({"additional_special_tokens": tags})
    agent = tuned(tmp_path, {"text": prompted(MANY), "label": tags * 80}, words, llama(tmp_path, vocab_size=len(words)))

    assert agent.transform({"text": prompted(NEW)})["prediction"] == tags * 4


def test_a_model_that_sampled_is_saved_as_a_greedy_one(tmp_path):
    model = llama(tmp_path)
    hf.GenerationConfig(do_sample=True, temperature=0.7, top_p=0.8).save_pretrained(tmp_path)
    parts = from_transformers(model, tokenizer(), generation_config=hf.GenerationConfig(do_sample=False))

    parts["adapter"].save_pretrained(parts["model"](), tmp_path / "tuned", merge=True)

    saved = hf.GenerationConfig.from_pretrained(tmp_path / "tuned")
    assert (saved.do_sample, saved.use_cache) == (False, True)


@pytest.mark.parametrize(("stated", "ignores", "size"), [(32, False, 32), (None, False, 8), (32, True, 1)])
def test_accumulation_does_not_shrink_the_batches_of_transform(stated, ignores, size, tmp_path):
    sizes = {"per_device_train_batch_size": 1, "gradient_accumulation_steps": 16, "per_device_eval_batch_size": stated}
    parts = from_transformers(llama(tmp_path), tokenizer(), **sizes)
    parts["predict"] = lambda module, rows: [rows.size] * rows.size
    agent = Agent(parts, {"text": TEXTS}, ignoresSftArguments=ignores)

    found = agent.transform({"text": TEXTS[: agent.settings["evaluation.batch-size"]]})

    assert set(found["prediction"]) == {size}


def test_a_stored_model_may_ignore_what_only_an_sft_config_has_and_get_no_end_token(tmp_path):
    model, columns = llama(tmp_path, max_position_embeddings=2048), {"text": ["w1 " * 1100] * 2}
    parts = from_transformers(model, tokenizer(), args=sft_config(tmp_path, per_device_train_batch_size=1))
    agent = Agent(parts, columns, ignoresSftArguments=True, plainTexts=True)

    assert agent.network.rows(agent.rows)._ready()["tokens"]["input_ids"].shape == (2, 1101)


REFUSED = {
    "model_init_kwargs": {"dtype": "bfloat16"},
    "chat_template_path": "other/model",
    "dataset_kwargs": {"skip_prepare_dataset": True},
    "activation_offloading": True,
    "loss_type": "dft",
    "packing_strategy": "wrapped",
    "router_aux_loss_coef": 0.1,
    "eos_token": "<stop>",
}


@pytest.mark.parametrize("name", REFUSED)
def test_an_argument_of_sft_config_that_cannot_be_honoured_is_refused_by_name(name, tmp_path):
    args = sft_config(tmp_path, packing=True, **{name: REFUSED[name]})

    with pytest.raises(RejectedError, match=f"Invalid training argument {name}: "):
        Agent(from_transformers(llama(tmp_path), tokenizer(), args=args), MESSAGES)


def test_every_argument_of_sft_config_is_known():
    own, inherited = (
        {each.name for each in dataclasses.fields(kind)} for kind in (trl.SFTConfig, hf.TrainingArguments)
    )
    harmless = {"dataset_num_proc", "shuffle_dataset", "trust_remote_code", "eval_packing"}

    assert own - inherited == {*arguments.OF_SFT, *arguments.OF_TOKENIZER, *REFUSED, *harmless}
    assert arguments.honoured(dict.fromkeys(harmless, 1)) == {}


@pytest.mark.parametrize(
    ("columns", "options", "message"),
    [
        ({"messages": [turns(user="w1", bot="w2")]}, {}, "(expected a turn of the role assistant)"),
        ({"messages": [[{"speaker": "user", "text": "w1"}]]}, {}, "(expected a struct or a map with role and content)"),
        ({"prompt": PROMPTS[:2], "completion": ["w1", None]}, {}, "completion in column completion: null (expected"),
        ({"input_ids": [[2, 48]]}, {}, "token in column input_ids: 48 (expected an id from 0 to 47"),
        ({"input_ids": [[2, 9]], "labels": [[9]]}, {}, "(expected one for each of the row's 2 tokens)"),
        ({"input_ids": [[2, 9, 2, 9]], "seq_lengths": [[2, 2]]}, {}, "(expected one text in each row; packing=True"),
        ({"input_ids": [[2, 9, 2]], "position_ids": [[0, 1, 0]]}, {}, "(expected one text in each row; packing=True"),
        (MESSAGES | {"label": ASKED}, {}, "(expected label=None, because the conversation has its answer)"),
        (MESSAGES, {"chat_template": None}, "chat template of the tokenizer: none (expected one for the conversations"),
        (MESSAGES, {"chat_template": "{{ raise_exception('No system role') }}"}, "template accepts: No system role)"),
    ],
)
def test_a_bad_conversation_is_named(columns, options, message, tmp_path):
    with pytest.raises(RejectedError, match=re.escape(message)):
        Agent(from_transformers(llama(tmp_path), tokenizer(**options)), columns)

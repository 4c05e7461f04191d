"""Hugging Face's tasks beside its real Trainer and pipelines, on tiny models and without Spark."""

import copy
import dataclasses
import io
import itertools
import random
import re
import shutil
from collections.abc import Callable

import peft
import pytest
import torch
import transformers as hf
from one_agent import DEVICE, Agent
from PIL import Image

from quorumsgd.torch import from_transformers, preparation
from quorumsgd.torch.adapters.huggingface import arguments, padding
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.rejection import RejectedError

WORDS = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "##x", *(f"w{number}" for number in range(30))]
SIZES = {"vocab_size": len(WORDS), "hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2}
BERT = SIZES | {"intermediate_size": 32, "max_position_embeddings": 32, "initializer_range": 0.2}
STILL = {"hidden_dropout_prob": 0, "attention_probs_dropout_prob": 0}
NAMES = ["refund", "delivery", "account"]
NAMED = {"id2label": dict(enumerate(NAMES)), "label2id": {name: index for index, name in enumerate(NAMES)}}
TOPICS = [row % 3 for row in range(32)]
_draw = random.Random(0)
TEXTS = [" ".join(f"w{10 * topic + _draw.randrange(10)}" for _ in range(_draw.randint(2, 9))) for topic in TOPICS]
ANSWERS = [" ".join([f"w{topic}"] * (1 + 2 * topic)) for topic in TOPICS]
SPLIT = [[word + "x" * (index % 2) for index, word in enumerate(text.split())] for text in TEXTS]
TAGS = [[(index + len(words)) % 3 for index in range(len(words))] for words in SPLIT]
HOT = [[int(topic == 0), int(topic < 2), row % 2] for row, topic in enumerate(TOPICS)]


def tokenizer(**options):
    return hf.BertTokenizer({word: index for index, word in enumerate(WORDS)}, **options)


def plain_tokenizer():
    return tokenizer(model_input_names=["input_ids", "attention_mask"], eos_token="[SEP]")


def png(row):
    Image.new("RGB", (10 + row, 12), (80 * TOPICS[row], 7 * row, 30)).save(file := io.BytesIO(), "png")
    return file.getvalue()


def encoded(labels):
    return lambda words: [{**words(text), "labels": label} for text, label in zip(TEXTS, labels, strict=True)]


def tagged(words):
    for split, tags in zip(SPLIT, TAGS, strict=True):
        tokens = words(split, is_split_into_words=True)
        pairs = itertools.pairwise([None, *tokens.word_ids()])
        yield {**tokens, "labels": [-100 if word in (None, last) else tags[word] for last, word in pairs]}


def completed(words):
    for text, answer in zip(TEXTS, ANSWERS, strict=True):
        prompt, rest = words(text).input_ids, [*words(answer, add_special_tokens=False).input_ids, words.eos_token_id]
        yield {"input_ids": prompt + rest, "labels": [-100] * len(prompt) + rest}


def masking(words):
    """Draws the masks that the agent draws in the same step."""
    collator, steps = hf.DataCollatorForLanguageModeling(words), itertools.count()

    def collate(examples):
        seed_all(hash((1000 * next(steps), preparation._SALT)), torch.device("cpu"))
        return collator(examples)

    return collate


@dataclasses.dataclass
class Task:
    """A model, Quorum's columns, and the dataset and collator that a user of Trainer would write."""

    kind: type
    config: hf.PreTrainedConfig
    columns: dict
    dataset: Callable
    collator: Callable = hf.DataCollatorWithPadding
    processor: Callable = tokenizer
    lora: dict = dataclasses.field(default_factory=lambda: {"task_type": "SEQ_CLS"})
    call: dict = dataclasses.field(default_factory=dict)

    def model(self, directory, dtype=torch.float32, lora=False):
        torch.manual_seed(0)
        self.kind(self.config).to(dtype).save_pretrained(directory)
        kind, options = self.kind, self.lora

        def load():
            base = kind.from_pretrained(directory)
            torch.manual_seed(1)
            return peft.get_peft_model(base, peft.LoraConfig(r=4, **options)) if lora else base

        return load

    def agent(self, model, **keywords):
        return Agent(from_transformers(model, self.processor(), **self.call | keywords), self.columns)


def bert(kind, columns, dataset, config=NAMED, **more):
    return Task(kind, hf.BertConfig(**BERT, **STILL, **config), columns, dataset, **more)


def llama(columns, dataset, collator, **more):
    config = hf.LlamaConfig(**BERT, bos_token_id=2, eos_token_id=3)
    lora = {"task_type": "CAUSAL_LM"}
    return Task(hf.LlamaForCausalLM, config, columns, dataset, collator, plain_tokenizer, lora, **more)


CLASSIFIER = hf.BertForSequenceClassification
FLOATS = [list(map(float, row)) for row in HOT]
TASKS = {
    "numbers": bert(CLASSIFIER, {"text": TEXTS, "label": list(map(float, TOPICS))}, encoded(TOPICS)),
    "names": bert(
        CLASSIFIER,
        {"text": TEXTS, "intent": [NAMES[each] for each in TOPICS]},
        encoded(TOPICS),
        call={"label": "intent"},
    ),
    "several": bert(CLASSIFIER, {"text": TEXTS, "label": HOT}, encoded(FLOATS)),
    "several names": bert(
        CLASSIFIER, {"text": TEXTS, "label": [list(itertools.compress(NAMES, row)) for row in HOT]}, encoded(FLOATS)
    ),
    "several columns": bert(
        CLASSIFIER,
        {"text": TEXTS} | {name: [bool(row[index]) for row in HOT] for index, name in enumerate(NAMES)},
        encoded(FLOATS),
        call={"label": NAMES},
    ),
    "several numbers": bert(
        CLASSIFIER, {"text": TEXTS, "label": [list(itertools.compress(range(3), row)) for row in HOT]}, encoded(FLOATS)
    ),
    "pairs, two outputs": bert(
        CLASSIFIER,
        {"text": TEXTS, "other": ANSWERS, "label": [[topic, -2.5] for topic in map(float, TOPICS)]},
        lambda words: [
            words(*pair) | {"labels": [1.0 * t, -2.5]} for *pair, t in zip(TEXTS, ANSWERS, TOPICS, strict=True)
        ],
        {"num_labels": 2, "problem_type": "regression"},
        call={"text": ["text", "other"]},
    ),
    "regression": bert(
        CLASSIFIER, {"text": TEXTS, "label": TOPICS}, encoded(list(map(float, TOPICS))), {"num_labels": 1}
    ),
    "decoder classifier": Task(
        hf.LlamaForSequenceClassification,
        hf.LlamaConfig(**BERT, **NAMED),
        {"text": TEXTS, "label": TOPICS},
        encoded(TOPICS),
        processor=plain_tokenizer,
    ),
    "tokens": bert(
        hf.BertForTokenClassification,
        {"text": SPLIT, "label": [[NAMES[tag] for tag in tags] for tags in TAGS]},
        tagged,
        collator=hf.DataCollatorForTokenClassification,
        lora={"task_type": "TOKEN_CLS"},
    ),
    "masked": bert(hf.BertForMaskedLM, {"text": TEXTS}, lambda words: map(words, TEXTS), {}, collator=masking, lora={}),
    "causal": llama(
        {"text": TEXTS, "label": TOPICS},
        lambda words: map(words, TEXTS),
        lambda words: hf.DataCollatorForLanguageModeling(words, mlm=False),
        call={"label": None},
    ),
    "completions": llama({"text": TEXTS, "label": ANSWERS}, completed, hf.DataCollatorForSeq2Seq),
    "summaries": Task(
        hf.T5ForConditionalGeneration,
        hf.T5Config(
            vocab_size=len(WORDS),
            d_model=16,
            num_layers=1,
            num_heads=2,
            d_kv=8,
            d_ff=32,
            dropout_rate=0,
            decoder_start_token_id=0,
            eos_token_id=3,
        ),
        {"text": TEXTS, "summary": ANSWERS},
        lambda words: [words(text, text_target=answer) for text, answer in zip(TEXTS, ANSWERS, strict=True)],
        hf.DataCollatorForSeq2Seq,
        plain_tokenizer,
        {"task_type": "SEQ_2_SEQ_LM"},
        {"label": "summary", "max_new_tokens": 8},
    ),
    "images": Task(
        hf.ResNetForImageClassification,
        hf.ResNetConfig(embedding_size=4, hidden_sizes=[8], depths=[1], layer_type="basic", **NAMED),
        {"content": list(map(png, range(32))), "label": TOPICS},
        lambda processor: [
            {"pixel_values": processor(Image.open(io.BytesIO(png(row))))["pixel_values"][0], "labels": TOPICS[row]}
            for row in range(32)
        ],
        lambda processor: hf.default_data_collator,
        lambda: hf.ViTImageProcessor(size={"height": 16, "width": 16}),
        {"target_modules": ["convolution"], "modules_to_save": ["classifier"]},
    ),
}
KINDS = [name for name in TASKS if not name.startswith(("names", "several ", "pairs"))]


def with_lora(*short):
    """Returns a case for each kind of model, of which all but these are long."""
    return [pytest.param(name, True, marks=[] if name in short else pytest.mark.long) for name in KINDS]


class InOrder(hf.Trainer):
    def _get_train_sampler(self, dataset=None):
        return torch.utils.data.SequentialSampler(self.train_dataset)


def training_arguments(directory, **stated):
    return hf.TrainingArguments(directory, save_strategy="no", use_cpu=DEVICE == "cpu", disable_tqdm=True, **stated)


def by_trainer(task, module, args):
    processor = task.processor()
    dataset = [dict(each) for each in task.dataset(processor)]
    InOrder(module, args, task.collator(processor), dataset, processing_class=processor).train()
    return module


def require_same(ours, theirs, start):
    """The moves of all parameters differ by less than a thousandth of their length. A wrong batch size, schedule or
    weighting changes them by a tenth, and float32 rounds them by about 1e-5."""
    vectors = [torch.cat([each.flatten().double() for each in m.state_dict().values()]) for m in (ours, theirs, start)]
    trained = torch.cat([torch.full([each.numel()], each.is_floating_point()) for each in ours.state_dict().values()])
    found, expected, before = (each[trained] for each in vectors)
    assert (found - expected).norm() < 1e-3 * (expected - before).norm()


# Adam's usual epsilon would turn the rounding of a gradient that is 0, as that of a key's bias, into whole steps.
STEADY = {"adam_epsilon": 1e-5, "learning_rate": 3e-3}


@pytest.mark.parametrize(("name", "lora"), [*((name, False) for name in TASKS), *with_lora("numbers", "completions")])
@pytest.mark.oldest
def test_one_agent_ends_with_the_parameters_of_trainer(name, lora, tmp_path):
    task = TASKS[name]
    model = task.model(tmp_path, lora=lora)
    agent = task.agent(model, **STEADY)

    assert len(agent.train()) == 12
    require_same(agent.module, by_trainer(task, model(), training_arguments(tmp_path, **STEADY)), model())


@pytest.mark.parametrize(
    ("name", "stated"),
    [
        ("completions", {"per_device_train_batch_size": 2, "gradient_accumulation_steps": 4, "max_grad_norm": 0}),
        ("causal", {"label_smoothing_factor": 0.1, "gradient_checkpointing": True, "adam_beta2": 0.9}),
        ("numbers", {"weight_decay": 0.5, "warmup_steps": 0.2, "lr_scheduler_type": "cosine", "num_train_epochs": 2}),
        ("numbers", {"optim": "sgd", "optim_args": "momentum=0.9", "label_smoothing_factor": 0.2, "warmup_steps": 2}),
        ("summaries", {"optim": "adafactor", "lr_scheduler_type": "polynomial", "lr_scheduler_kwargs": {"power": 2}}),
    ],
)
@pytest.mark.oldest
def test_training_arguments_have_the_effect_that_they_have_in_trainer(name, stated, tmp_path):
    task, args = TASKS[name], training_arguments(tmp_path, **STEADY, **stated)
    model = task.model(tmp_path)
    agent = task.agent(model, args=args)

    agent.train()

    require_same(agent.module, by_trainer(task, model(), args), model())


@pytest.mark.parametrize("name", ["gradient_checkpointing", "activation_checkpointing"])
def test_checkpointing_has_two_names_and_may_skip_layers(name, tmp_path):
    task = TASKS["numbers"]
    task = dataclasses.replace(task, config=copy.deepcopy(task.config))
    task.config.num_hidden_layers = 2
    agent = task.agent(task.model(tmp_path), **{name: True, f"{name}_kwargs": {"every_n_layers": 2}})

    assert [layer.gradient_checkpointing for layer in agent.module.base_model.encoder.layer] == [True, False]


def test_an_option_of_checkpointing_that_an_older_transformers_lacks_is_refused_by_name(tmp_path, monkeypatch):
    monkeypatch.setattr(hf.PreTrainedModel, "gradient_checkpointing_enable", lambda self, options=None: None)
    task, keywords = TASKS["numbers"], {"gradient_checkpointing_kwargs": {"every_n_layers": 2}}

    with pytest.raises(RejectedError, match="Invalid every_n_layers in gradient_checkpointing_kwargs: 2"):
        task.agent(task.model(tmp_path), gradient_checkpointing=True, **keywords)


@pytest.mark.parametrize("name", ["tokens", "causal", "summaries"])
def test_micro_batches_count_by_their_tokens(name, tmp_path):
    task = TASKS[name]
    model = task.model(tmp_path)
    whole, parts = task.agent(model, **STEADY), from_transformers(model, task.processor(), **task.call, **STEADY)
    divided = Agent(parts | {"micro_batch_size": 3}, task.columns)

    assert divided.train() == pytest.approx(whole.train(), rel=1e-4)
    require_same(divided.module, whole.module, model())


@pytest.mark.parametrize("name", ["numbers", "several", "decoder classifier", "tokens", "masked", "completions"])
def test_groups_of_similar_length_compute_fewer_tokens_and_the_same_result(name, tmp_path, monkeypatch):
    task, results = TASKS[name], []
    model = task.model(tmp_path)
    monkeypatch.setattr(padding, "PASS_TOKENS", 2)
    for narrowest in (padding.NARROWEST, 0):
        monkeypatch.setattr(padding, "NARROWEST", narrowest)
        agent, tokens = task.agent(model, **STEADY), []
        embedding = agent.network.module.get_input_embeddings()
        embedding.register_forward_pre_hook(lambda _, inputs, seen=tokens: seen.append(inputs[0].numel()))
        agent.train()
        results.append((agent, sum(tokens)))

    (whole, padded), (divided, computed) = results
    assert computed < 0.85 * padded if DEVICE == "cpu" else computed == padded
    require_same(divided.module, whole.module, model())
    if name == "numbers":
        torch.testing.assert_close(*(torch.tensor(a.transform(task.columns)["prediction"]) for a in (divided, whole)))


def test_a_minibatch_with_labels_in_its_padding_stays_whole():
    mask = (torch.arange(200) < torch.tensor([[1], [200]])).long()
    tokens = {"input_ids": mask, "attention_mask": mask}

    assert len(padding.groups(tokens | {"labels": 101 * mask - 100}, labels_tokens=True)) == 2
    assert padding.groups(tokens | {"labels": mask}, labels_tokens=True) == []


def test_predict_takes_a_plain_dict(tmp_path):
    task = TASKS["numbers"]
    parts = from_transformers(task.model(tmp_path), task.processor())
    module, batch = parts["model"]().eval(), {"text": TEXTS[:4]}

    with torch.no_grad():
        found = parts["predict"](module, batch | parts["prepare"](batch))
        expected = module(**task.processor()(TEXTS[:4], padding=True, return_tensors="pt")).logits

    torch.testing.assert_close(found, expected)


def predictions_of_library(name, directory, columns):
    """Returns what a pipeline gives, in the columns of transform."""
    if name == "summaries":  # transformers 5 has no pipeline for it
        words, model = hf.AutoTokenizer.from_pretrained(directory), hf.AutoModelForSeq2SeqLM.from_pretrained(directory)
        tokens = [model.generate(**words(text, return_tensors="pt"))[0] for text in columns["text"]]
        return {"prediction": words.batch_decode(tokens, skip_special_tokens=True)}
    if name in ("causal", "completions"):
        found = hf.pipeline("text-generation", directory)(columns["text"], return_full_text=False)
        return {"prediction": [each[0]["generated_text"] for each in found]}
    if name == "masked":
        found = hf.pipeline("fill-mask", directory)(columns["text"])
        return {"prediction": [[each[0]["token_str"]] for each in found]}
    if name == "tokens":
        found = hf.pipeline("token-classification", directory)([" ".join(each) for each in columns["text"]])
        return {"prediction_label": [[each["entity"] for each in row if each["word"][0] != "#"] for row in found]}
    images = [Image.open(io.BytesIO(each)) for each in columns.get("content", [])]
    classify = hf.pipeline("image-classification" if images else "text-classification", directory)
    scores = [{each["label"]: each["score"] for each in row} for row in classify(images or columns["text"], top_k=3)]
    if name == "regression":
        return {"prediction": [list(row.values()) for row in scores]}
    best = [
        [each for each in NAMES if row[each] > 0.5] if name == "several" else max(row, key=row.get) for row in scores
    ]
    return {"prediction_probability": [[row[each] for each in NAMES] for row in scores], "prediction_label": best}


def new_rows(name):
    column = "content" if name == "images" else "text"
    return {column: [f"{each} [MASK]" if name == "masked" else each for each in TASKS[name].columns[column][:5]]}


@pytest.mark.parametrize(("name", "lora"), [*((name, False) for name in KINDS), *with_lora("numbers", "summaries")])
def test_a_pipeline_on_the_saved_folder_agrees_with_transform(name, lora, tmp_path):
    task = TASKS[name]
    agent = task.agent(
        task.model(tmp_path / "base", torch.float32 if lora else torch.bfloat16, lora), learning_rate=0.02
    )
    agent.train()
    found = agent.transform(new_rows(name))
    restored = agent.worker().building.definition  # as a saved run is, without a pass of training
    restored.module.load_state_dict(agent.module.state_dict())

    restored.adapter.save_pretrained(restored.module, tmp_path / "tuned", merge=True)

    shutil.rmtree(tmp_path / "base")
    for column, expected in predictions_of_library(name, tmp_path / "tuned", new_rows(name)).items():
        if "probability" in column or name == "regression":
            torch.testing.assert_close(torch.tensor(found[column]), torch.tensor(expected), atol=1e-4, rtol=0)
        else:
            assert found[column] == expected
    assert (agent.layout["blueprint"] is None) == lora
    assert {each.partition("==")[0] for each in agent.layout["requirements"]} >= {"transformers", *["peft"] * lora}


@pytest.mark.parametrize(("name", "dtype"), [*((name, torch.bfloat16) for name in KINDS), ("numbers", torch.float16)])
def test_lora_learns_on_a_base_that_keeps_its_16_bits(name, dtype, tmp_path):
    task = TASKS[name]
    agent = task.agent(task.model(tmp_path, dtype, lora=True), learning_rate=0.02)
    before = agent.validate()["loss"]

    agent.train()

    assert agent.validate()["loss"] < before
    assert {each.dtype for each in agent.module.parameters() if not each.requires_grad} == {dtype}
    assert len(agent.transform(new_rows(name))["prediction"]) == 5


@pytest.mark.parametrize("name", ["masked", "causal"])
def test_a_language_model_learns_with_its_own_collator_in_bfloat16_and_beside_a_null_text(name, tmp_path):
    task = dataclasses.replace(TASKS[name], columns={"text": [None, *TEXTS[1:]]})
    collator = hf.DataCollatorForLanguageModeling(task.processor(), mlm=name == "masked", mlm_probability=0.5)
    agent = task.agent(task.model(tmp_path), label=None, collator=collator, precision="bfloat16", learning_rate=0.02)
    before = agent.validate()["loss"]

    agent.train()

    assert agent.validate()["loss"] < before


def test_the_frozen_base_of_lora_has_its_dropout(tmp_path):
    task = TASKS["numbers"]
    agent = task.agent(task.model(tmp_path, lora=True))

    assert all(part.training for part in agent.module.modules())


def test_a_module_that_its_configuration_does_not_describe_has_no_blueprint(tmp_path):
    task = TASKS["numbers"]
    load = task.model(tmp_path)

    def model():
        module = load()
        module.classifier.register_forward_hook(lambda part, inputs, output: 2 * output)
        return module

    assert task.agent(model).layout["blueprint"] is None


@pytest.mark.parametrize(
    ("name", "column", "value", "message"),
    [
        ("numbers", "label", 0.5, "label in column label: 0.5 (expected a class from 0 to 2; num_labels"),
        ("numbers", "label", 3, "label in column label: 3 (expected a class from 0 to 2"),
        ("numbers", "label", None, "label in column label: null (expected a class from 0 to 2"),
        ("names", "intent", "Refund", "intent: 'Refund' (expected a class in the model's id2label: refund, delivery"),
        ("regression", "label", None, "label in column label: null (expected a finite number)"),
        ("several", "label", [0, 2, 1], "labels in column label: [0, 2, 1] (expected numbers from 0 to 1, or a model"),
        ("several names", "label", ["refund", "tax"], "label in column label: 'tax' (expected a class in"),
        ("tokens", "label", ["refund"], "labels in column label: ['refund'] (expected an array with one for each of"),
        ("completions", "label", None, "label in column label: null (expected the text that completes the prompt"),
        ("summaries", "summary", None, "label in column summary: null (expected the target text)"),
    ],
)
def test_a_bad_label_is_named_in_training_and_ignored_in_new_rows(name, column, value, message, tmp_path):
    task = TASKS[name]
    spoilt = dataclasses.replace(task, columns=task.columns | {column: [*task.columns[column][:-1], value]})
    agent = spoilt.agent(task.model(tmp_path))

    assert len(agent.transform(spoilt.columns)["prediction"]) == 32
    with pytest.raises(RejectedError, match=re.escape(message)):
        agent.train()


@pytest.mark.parametrize(
    ("name", "keywords", "message"),
    [
        ("numbers", {"lr": 0.01}, "keyword of from_transformers: lr (expected a training argument or an option of the"),
        ("numbers", {"max_lenght": 8}, "tokenizer, such as max_length)"),
        ("numbers", {"neftune_noise_alpha": 5}, "training argument neftune_noise_alpha: 5 (expected its default"),
        ("numbers", {"optim": "lomo"}, "training argument optim: lomo (expected adamw_torch_fused"),
        ("numbers", {"label": "topic"}, "column topic: none (expected one of text, label)"),
        ("numbers", {"text": "label"}, "text in column label: 0 (expected a string)"),
        ("numbers", {"label": None}, "label: None (expected the column that the classifier learns)"),
        ("causal", {"label": "label"}, "label in column label: 0 (expected the text that completes the prompt; with"),
        ("masked", {"collator": hf.DataCollatorForLanguageModeling(tokenizer(), mlm=False)}, "(expected mlm=True"),
        ("masked", {"collator": hf.DataCollatorWithPadding(tokenizer())}, "(expected one that returns labels)"),
        ("images", {"image": "label"}, "image in column label: 0 (expected the bytes or the local path of an image"),
    ],
)
def test_a_call_that_cannot_be_honoured_is_refused_by_name(name, keywords, message, tmp_path):
    with pytest.raises(RejectedError, match=re.escape(message)):
        TASKS[name].agent(TASKS[name].model(tmp_path), **keywords)


def test_an_own_loss_may_have_other_labels_another_head_and_a_function_as_tokenizer(tmp_path):
    words, load = tokenizer(), TASKS["numbers"].model(tmp_path)

    def loss(module, rows):
        return module(**rows["tokens"])[0].mean().sub(rows["label"]).square().mean()

    stars = {"text": TEXTS, "label": [3 + topic for topic in TOPICS]}
    bare = from_transformers(lambda: load().bert, words, label=None)
    prefixed = from_transformers(load, lambda texts, **options: words([f"w1 {each}" for each in texts], **options))

    assert Agent(from_transformers(load, words) | {"loss": loss}, stars).validate()["loss"] > 0
    assert not Agent(bare | {"loss": lambda module, rows: module(rows["tokens"]["input_ids"])[1].mean()}, stars).layout[
        "inputs"
    ]
    assert Agent(prefixed, TASKS["numbers"].columns).layout["label"] == "label"
    with pytest.raises(RejectedError, match=re.escape("Invalid model: BertModel (expected one with a head")):
        Agent(bare, stars)


def test_words_get_the_tokens_that_they_have_in_running_text(tmp_path):
    vocabulary = {
        token: index for index, token in enumerate(["<pad>", "<s>", "</s>", "<unk>", "<mask>", "a", "Ġ", "Ġa"])
    }
    words = hf.RobertaTokenizer(vocabulary, [("Ġ", "a")])
    parts = from_transformers(TASKS["tokens"].model(tmp_path), words)

    tokens = parts["prepare"]({"text": [["a", "a"]], "label": [[0, 1]]})["tokens"]

    assert tokens["input_ids"].tolist() == [words("a a").input_ids] == [[1, 5, 7, 2]]
    assert tokens["labels"].tolist() == [[-100, 0, 1, -100]]


def test_the_defaults_are_those_of_trainer(tmp_path):
    usual = arguments.of(hf.Seq2SeqTrainingArguments(tmp_path, hub_token="secret", logging_steps=1))

    assert {name: value for name, value in usual.items() if value != arguments.HONOURED[name]} == {
        "per_device_eval_batch_size": 8,
        "seed": 42,
    }
    with pytest.raises(RejectedError, match="push_to_hub: True"):
        arguments.of(hf.TrainingArguments(tmp_path, push_to_hub=True))


def test_a_long_prompt_leaves_room_for_its_completion_and_does_not_shorten_its_neighbours(tmp_path):
    task = TASKS["completions"]
    long = dataclasses.replace(task, columns={"text": [" ".join(WORDS[6:] * 2), None, *TEXTS[2:]], "label": ANSWERS})
    agent = long.agent(task.model(tmp_path))

    tokens = agent.network.rows(agent.rows.slice(0, 1))._ready()["tokens"]

    assert tokens["labels"].tolist() == [[-100] * 30 + [WORDS.index("w0"), WORDS.index("[SEP]")]]
    assert agent.transform(long.columns)["prediction"][2:4] == agent.transform({"text": TEXTS[2:4]})["prediction"]

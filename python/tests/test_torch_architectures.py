"""Tiny forms of popular families beside Hugging Face's Trainer, and the training arguments that have no effect."""

import copy
import dataclasses

import peft
import pytest
import torch
import transformers as hf
from one_agent import GRADIENT
from test_torch_huggingface import (
    ANSWERS,
    NAMED,
    STEADY,
    TASKS,
    TEXTS,
    TOPICS,
    WORDS,
    InOrder,
    completed,
    plain_tokenizer,
    require_same,
    training_arguments,
)

from quorumsgd.torch import from_transformers
from quorumsgd.torch.adapters.huggingface import arguments
from quorumsgd.torch.rejection import RejectedError

TOKENS = {"vocab_size": len(WORDS), "pad_token_id": 0, "bos_token_id": 2, "eos_token_id": 3}
SMALL = TOKENS | {"hidden_size": 32, "num_hidden_layers": 2, "num_attention_heads": 2, "initializer_range": 0.2}
DENSE = SMALL | {"intermediate_size": 32, "max_position_embeddings": 32}
GROUPED = DENSE | {"num_key_value_heads": 1, "head_dim": 16}
TIED, WINDOW = {"tie_word_embeddings": True}, {"sliding_window": 4}
MIXED = {"layer_types": ["sliding_attention", "full_attention"]} | WINDOW
EXPERTS = {"num_experts_per_tok": 2, "output_router_logits": True, "router_aux_loss_coef": 0.1}
SPARSE = EXPERTS | {"num_experts": 4, "moe_intermediate_size": 16}
LINEAR = {"layer_types": ["linear_attention", "full_attention"], "linear_num_key_heads": 2, "linear_num_value_heads": 2}
LINEAR |= {"linear_key_head_dim": 8, "linear_value_head_dim": 8}
SIGLIP = {"hidden_size": 16, "intermediate_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2}
SIGLIP |= {"image_size": 16, "patch_size": 8}
VISION = {"hidden_size": 16, "intermediate_size": 16, "depth": 1, "num_heads": 2, "out_hidden_size": 32}
BART = TOKENS | {"d_model": 16, "dropout": 0, "init_std": 0.2, "decoder_start_token_id": 2}
BART |= {f"{side}_{name}": 2 for side in ("encoder", "decoder") for name in ("layers", "attention_heads", "ffn_dim")}
STILL = {"hidden_dropout_prob": 0, "attention_probs_dropout_prob": 0}
UNPADDED = {"pad_token_id": None}

CAUSAL = {
    "llama": GROUPED | TIED,
    "mistral": GROUPED | WINDOW,
    "mixtral": GROUPED | EXPERTS | {"num_local_experts": 4},
    "qwen2": GROUPED | TIED | MIXED | {"use_sliding_window": True},
    "qwen2_moe": GROUPED | SPARSE | {"shared_expert_intermediate_size": 16},
    "qwen3": GROUPED,
    "qwen3_moe": GROUPED | SPARSE,
    "qwen3_5_text": GROUPED | LINEAR,
    "gemma": GROUPED,
    "gemma2": GROUPED | MIXED,
    "gemma3_text": GROUPED | MIXED,
    "gemma3": {"text_config": GROUPED | MIXED, "vision_config": SIGLIP, "mm_tokens_per_image": 4},
    "phi": DENSE,
    "phi3": DENSE | WINDOW,
    "gpt2": SMALL | {"n_positions": 32, "resid_pdrop": 0, "embd_pdrop": 0, "attn_pdrop": 0},
    "gpt_neox": DENSE,
    "gpt_oss": GROUPED | MIXED | EXPERTS | {"num_local_experts": 4},
    "opt": SMALL | {"ffn_dim": 32, "word_embed_proj_dim": 32, "dropout": 0, "init_std": 0.2},
    "bloom": SMALL,
    "falcon": SMALL,
    "olmo2": DENSE,
    "granite": DENSE | {"logits_scaling": 4.0},
    "cohere": DENSE,
    "smollm3": GROUPED,
    "lfm2": GROUPED | {"layer_types": ["conv", "full_attention"]},
    "mamba": SMALL | {"state_size": 4},
}
CLASSIFIERS = {
    "bert": DENSE | STILL,
    "roberta": DENSE | STILL,
    "modernbert": DENSE | {"local_attention": 4, "cls_token_id": 2, "sep_token_id": 3},
    "qwen3_5": {"text_config": GROUPED | LINEAR | UNPADDED, "vision_config": VISION},
}
TRANSLATORS = {
    "t5": TASKS["summaries"].config.to_diff_dict(),
    "bart": BART,
}
FAMILIES = CAUSAL | CLASSIFIERS | TRANSLATORS


def task_of(family):
    options = {name: each for name, each in copy.deepcopy(FAMILIES[family]).items() if name != "model_type"}
    if family in CLASSIFIERS:
        config = hf.AutoConfig.for_model(family, **options, **NAMED)
        kind, columns = hf.MODEL_FOR_SEQUENCE_CLASSIFICATION_MAPPING[type(config)], {"text": TEXTS, "label": TOPICS}
        return dataclasses.replace(TASKS["decoder classifier"], kind=kind, config=config, columns=columns)
    config = hf.AutoConfig.for_model(family, **options)
    if family in TRANSLATORS:
        kind = hf.MODEL_FOR_SEQ_TO_SEQ_CAUSAL_LM_MAPPING[type(config)]
        return dataclasses.replace(TASKS["summaries"], kind=kind, config=config)
    return dataclasses.replace(TASKS["completions"], kind=hf.MODEL_FOR_CAUSAL_LM_MAPPING[type(config)], config=config)


def first_step_of_trainer(task, module, directory):
    """Returns the loss and the gradient."""
    words, found = task.processor(), []

    class Watcher(hf.TrainerCallback):
        def on_pre_optimizer_step(self, *_, **__):
            parts = [torch.zeros_like(each) if each.grad is None else each.grad for each in module.parameters()]
            found.append(torch.cat([each.flatten() for each in parts]))

    module.config.get_text_config().pad_token_id = words.pad_token_id  # Trainer sets only the outer one.
    args = training_arguments(directory, max_steps=1, max_grad_norm=0, remove_unused_columns=False)
    dataset = [dict(each) for each in task.dataset(words)]
    trainer = InOrder(module, args, task.collator(words), dataset, processing_class=words, callbacks=[Watcher()])
    return trainer.train().training_loss, found[0]


def require_same_folder(task, agent, directory):
    """Compares the logits of some texts. Returns the loaded model."""
    words = task.processor()
    inputs = dict(words(TEXTS[:4], padding=True, return_tensors="pt"))
    inputs |= {"decoder_input_ids": inputs["input_ids"]} if task.config.is_encoder_decoder else {}
    with torch.no_grad():
        expected = agent.module.eval()(**inputs).logits
    restored = agent.worker().building.definition
    restored.module.load_state_dict(agent.module.state_dict())

    restored.adapter.save_pretrained(restored.module, directory, merge=True)

    saved = task.kind.from_pretrained(directory)
    torch.testing.assert_close(saved(**inputs).logits, expected, atol=2e-4 * float(expected.std()) + 1e-5, rtol=1e-3)
    return saved


@pytest.mark.filterwarnings("error:The saved model is not checked")
@pytest.mark.parametrize("family", FAMILIES)
def test_a_family_has_the_loss_and_gradient_of_trainer_and_is_saved_as_it_is(family, tmp_path):
    task = task_of(family)
    model = task.model(tmp_path / "base")
    loss, gradient = first_step_of_trainer(task, model(), tmp_path)
    collators = [{"packing": True}, {"collator": hf.DataCollatorWithFlattening()}] if family in CAUSAL else []

    for keywords in [*collators, {}]:
        agent = task.agent(model, max_grad_norm=0, learning_rate=0.01, **keywords)

        assert agent.train(epochs=0.25) == [pytest.approx(loss, rel=1e-5)], keywords
        assert (agent.service.vectors.values(GRADIENT).cpu() - gradient).norm() < 1e-4 * gradient.norm(), keywords
    assert len(agent.transform({"text": TEXTS[:2]})["prediction"]) == 2
    saved = require_same_folder(task, agent, tmp_path / "tuned")
    if family in CAUSAL:
        assert saved.generate(torch.tensor([[2, 7]]), max_new_tokens=2, min_new_tokens=2).shape == (1, 4)


@pytest.mark.parametrize(("family", "rows"), [("llama", 3), ("gemma3", 3), ("lfm2", 8), ("bloom", 8), ("mixtral", 8)])
def test_rows_are_packed_only_if_the_model_keeps_them_apart_and_balances_no_experts(family, rows, tmp_path):
    task = task_of(family)
    parts = from_transformers(task.model(tmp_path), task.processor(), packing=True, max_length=40)

    assert len(parts["prepare"]({"text": TEXTS[:8], "label": ANSWERS[:8]})["tokens"]["input_ids"]) == rows


@pytest.mark.filterwarnings("error:The saved model is not checked")
@pytest.mark.parametrize(
    ("family", "lora", "stays_tied"),
    [
        ("llama", {"target_modules": "all-linear"}, True),
        ("llama", {"target_modules": ["q_proj", "lm_head"]}, False),
        ("llama", {"target_modules": ["q_proj", "embed_tokens"]}, False),
        ("gpt2", {"target_modules": ["wte", "lm_head"], "use_dora": True}, False),
        ("llama", {"target_modules": ["q_proj"], "modules_to_save": ["lm_head"]}, False),
        ("llama", {"target_modules": ["q_proj"], "modules_to_save": ["embed_tokens"]}, False),
        ("llama", {"target_modules": ["q_proj"], "trainable_token_indices": [6, 7, 8]}, True),
        ("gemma3", {"target_modules": ["q_proj", "lm_head"]}, False),
        ("gemma2", {"target_modules": ["q_proj", "embed_tokens"]}, False),
        ("gpt2", {"target_modules": ["wte"]}, False),
        ("t5", {"target_modules": ["q", "lm_head"]}, False),
        ("bart", {"target_modules": ["q_proj", "lm_head"]}, False),
    ],
)
def test_adapters_of_tied_weights_are_merged_into_their_own(family, lora, stays_tied, tmp_path):
    task = task_of(family)
    task = dataclasses.replace(task, lora=task.lora | lora)
    agent = task.agent(task.model(tmp_path / "base", lora=True), learning_rate=0.02)
    agent.train(epochs=1)

    saved = require_same_folder(task, agent, tmp_path / "tuned")

    assert (saved.get_input_embeddings().weight is saved.get_output_embeddings().weight) == stays_tied


def test_trained_embeddings_beside_a_base_of_16_bits_are_checked(tmp_path, recwarn):
    task = dataclasses.replace(
        task_of("gemma2"), lora={"modules_to_save": ["embed_tokens"], "target_modules": ["q_proj"]}
    )
    parts = from_transformers(task.model(tmp_path / "base", torch.bfloat16, lora=True), task.processor())

    parts["adapter"].save_pretrained(parts["model"](), tmp_path / "tuned", merge=True)

    assert task.kind.from_pretrained(tmp_path / "tuned").dtype == torch.float32
    assert not [each for each in recwarn if "not checked" in str(each.message)]


def test_a_folder_that_would_differ_is_not_left_and_replaces_none(tmp_path, monkeypatch):
    task = dataclasses.replace(task_of("llama"), lora={"target_modules": ["q_proj"], "init_lora_weights": False})
    parts = from_transformers(task.model(tmp_path / "base", lora=True), task.processor())
    before = {each: each.read_bytes() for each in (tmp_path / "base").iterdir()}
    monkeypatch.setattr(peft.tuners.lora.Linear, "merge", lambda *_, **__: None)

    for folder in ("tuned", "base"):
        with pytest.raises(RejectedError, match=r"outputs would differ by .*expected merge=False"):
            parts["adapter"].save_pretrained(parts["model"](), tmp_path / folder, merge=True)

    assert not (tmp_path / "tuned").exists()
    assert {each: each.read_bytes() for each in (tmp_path / "base").iterdir()} == before


def test_a_change_that_the_folder_cannot_hold_is_refused(tmp_path):
    task = task_of("llama")
    plain = from_transformers(task.model(tmp_path / "base"), task.processor())
    adapted = from_transformers(task.model(tmp_path / "base", lora=True), task.processor())
    hooked, unfrozen = plain["model"](), adapted["model"]()
    hooked.lm_head.register_forward_hook(lambda part, inputs, output: 2 * output)
    unfrozen.base_model.model.model.norm.requires_grad_()
    adapted["adapter"].save_pretrained(adapted["model"](), tmp_path / "adapters", merge=False)

    with pytest.raises(RejectedError, match="expected one that its configuration describes"):
        plain["adapter"].save_pretrained(hooked, tmp_path / "tuned", merge=True)
    with pytest.raises(RejectedError, match=r"norm\.weight \(expected modules_to_save"):
        adapted["adapter"].save_pretrained(unfrozen, tmp_path / "tuned", merge=False)
    with pytest.raises(RejectedError, match="expected one without adapters"):
        adapted["adapter"].save_pretrained(adapted["model"](), tmp_path / "adapters", merge=True)
    assert not (tmp_path / "tuned").exists()


def test_only_the_files_of_an_earlier_save_are_replaced(tmp_path):
    task = task_of("llama")
    parts = from_transformers(task.model(tmp_path / "base"), task.processor())
    (tmp_path / "config.json").write_text("{}")
    before, module = {each: each.read_bytes() for each in tmp_path.rglob("*.*")}, parts["model"]()

    for _ in range(2):
        module.lm_head.weight.data += 1
        parts["adapter"].save_pretrained(module, tmp_path / "tuned", merge=True)
    for folder in (tmp_path, tmp_path / "base"):
        with pytest.raises(RejectedError, match="would be lost"):
            parts["adapter"].save_pretrained(module, folder, merge=True)

    assert torch.equal(task.kind.from_pretrained(tmp_path / "tuned").lm_head.weight, module.lm_head.weight)
    assert {each: each.read_bytes() for each in before} == before


def test_adapters_alone_are_refused_beside_a_random_frozen_layer(tmp_path):
    TASKS["masked"].model(tmp_path)  # It has no pooler.

    def model(**more):
        base = hf.BertForSequenceClassification.from_pretrained(tmp_path)
        return peft.get_peft_model(base, peft.LoraConfig(task_type="SEQ_CLS", **more))

    lacking, whole = (
        from_transformers(m, plain_tokenizer()) for m in (model, lambda: model(modules_to_save=["pooler"]))
    )
    torch.manual_seed(1)

    whole["adapter"].save_pretrained(whole["model"](), tmp_path / "whole", merge=False)
    with pytest.raises(RejectedError, match=r"Invalid random parameter: .*pooler"):
        lacking["adapter"].save_pretrained(lacking["model"](), tmp_path / "lacking", merge=False)


# Other values than the defaults; the arguments that are only on or off are added below.
HARMLESS = {
    "accelerator_config": {"even_batches": False, "use_seedable_sampler": False, "non_blocking": True},
    "dataloader_multiprocessing_context": "fork",
    "dataloader_num_workers": 1,
    "dataloader_prefetch_factor": 3,
    "debug": "underflow_overflow",
    "fsdp_config": {"min_num_params": 1},
    "hub_strategy": "end",
    "include_for_metrics": ["inputs"],
    "include_num_input_tokens_seen": "all",
    "label_names": ["labels"],
    "local_rank": 0,
    "log_level": "error",
    "log_level_replica": "error",
    "logging_strategy": "epoch",
    "report_to": "none",
    "save_strategy": "epoch",
}
HARMLESS |= dict.fromkeys(["ddp_broadcast_buffers", "ddp_find_unused_parameters", "ddp_static_graph"], True)
HARMLESS |= dict.fromkeys(["ddp_bucket_cap_mb", "ddp_timeout", "eval_accumulation_steps", "eval_delay"], 2)
HARMLESS |= dict.fromkeys(["logging_steps", "save_steps", "save_total_limit", "torch_empty_cache_steps"], 2)
HARMLESS |= dict.fromkeys(["hub_model_id", "hub_revision", "hub_token", "length_column_name", "project"], "other")
HARMLESS |= dict.fromkeys(["run_name", "trackio_bucket_id", "trackio_space_id", "trackio_static_space_id"], "other")
HARMLESS |= {"hub_private_repo": True}
# The first is that of Seq2SeqTrainer, and the others set up a process.
UNTRIED = {"predict_with_generate", "ddp_backend", "enable_jit_checkpoint", "full_determinism"}


@pytest.mark.parametrize("collator", [hf.DataCollatorForSeq2Seq, lambda words: hf.DataCollatorWithFlattening()])
def test_the_arguments_that_are_called_harmless_change_nothing_in_trainer(collator, tmp_path):
    """use_cache does so with packed rows, which then attend to each other. Quorum never trains with a cache."""
    task, usual = dataclasses.replace(TASKS["completions"], collator=collator), hf.Seq2SeqTrainingArguments(tmp_path)
    model, words = task.model(tmp_path / "base"), task.processor()
    names = {each for each in arguments.names() - arguments.HONOURED.keys() if arguments._HARMLESS.fullmatch(each)}
    flipped = {each: not value for each in names - UNTRIED if isinstance(value := getattr(usual, each), bool)}
    # That one excludes bf16_full_eval.
    stated = flipped | HARMLESS | {"fp16_full_eval": False, "output_dir": tmp_path}
    agent = task.agent(model, collator=collator(words), **stated | STEADY | dict.fromkeys(UNTRIED, True))
    stated["use_cache"] = collator is hf.DataCollatorForSeq2Seq
    args, dataset = hf.TrainingArguments(use_cpu=True, **stated | STEADY), list(completed(words))

    agent.train()
    InOrder(module := model(), args, collator(words), dataset, dataset, processing_class=words).train()

    assert stated.keys() | UNTRIED == names
    require_same(agent.module, module, model())


@pytest.mark.parametrize("config", [{"split_batches": True}, {"gradient_accumulation_kwargs": {"num_steps": 2}}])
def test_a_configuration_of_accelerate_that_changes_the_batch_is_refused(config, tmp_path):
    for keywords in ({"accelerator_config": config}, {"args": training_arguments(tmp_path, accelerator_config=config)}):
        with pytest.raises(RejectedError, match=r"training argument (split_batches|num_steps)"):
            from_transformers(dict, plain_tokenizer(), **keywords)

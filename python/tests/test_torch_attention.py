"""Packing and flash attention, on tiny models of Transformers."""

import peft
import pytest
import torch
import transformers as hf
from one_agent import Agent, on_the_stand_in
from pyspark import cloudpickle
from test_torch_huggingface import TEXTS, WORDS, plain_tokenizer
from torch_models import flash

from quorumsgd import QuorumTorch
from quorumsgd.torch import from_transformers

pytestmark = pytest.mark.oldest

FLASH = "flash_attention_2"
SMALL = {"vocab_size": len(WORDS), "pad_token_id": 0, "bos_token_id": 2, "eos_token_id": 3, "initializer_range": 0.3}
SMALL |= {"hidden_size": 32, "intermediate_size": 32, "num_hidden_layers": 2, "num_attention_heads": 2}
OWN = {
    "llama": {"num_key_value_heads": 1},
    "gemma2": {"num_key_value_heads": 1, "head_dim": 16, "attn_logit_softcapping": 0.1},
    "gpt_bigcode": {"resid_pdrop": 0, "embd_pdrop": 0, "attn_pdrop": 0},
    "roberta": {"is_decoder": True, "hidden_dropout_prob": 0, "attention_probs_dropout_prob": 0},
    "llama4_text": {"num_key_value_heads": 1, "head_dim": 16, "attention_chunk_size": 24, "moe_layers": []}
    | {"intermediate_size_mlp": 32},
    "lfm2": {"num_key_value_heads": 1, "layer_types": ["conv", "full_attention"]},
}


def causal(family, attention, **options):
    sizes = SMALL | OWN.get(family, {}) | options

    def model():
        torch.manual_seed(0)
        config = hf.AutoConfig.for_model(family, max_position_embeddings=64, **sizes)
        return hf.AutoModelForCausalLM.from_config(config, attn_implementation=attention)

    return model


def first_step(model, **keywords):
    """Returns the loss, and whether the rows were packed."""
    agent = Agent(from_transformers(model, plain_tokenizer(), label=None, **keywords), {"text": TEXTS})
    tokens = agent.network.rows(agent.rows.slice(0, 8))._ready()["tokens"]
    return agent.train(epochs=0.25)[0], len(tokens["input_ids"]) < 8


@pytest.mark.parametrize("asked", [{"packing": True}, {"collator": hf.DataCollatorWithFlattening()}])
@pytest.mark.parametrize(
    ("family", "attention", "packs"),
    [
        ("llama", FLASH, True),
        ("gpt_bigcode", FLASH, False),
        ("persimmon", FLASH, False),
        ("lfm2", FLASH, False),
        ("roberta", FLASH, False),
        ("llama4_text", "sdpa", False),
    ],
)
def test_rows_are_packed_only_if_that_gives_the_loss_of_padded_ones(family, attention, packs, asked):
    with flash.install():
        padded, _ = first_step(causal(family, attention))

        assert first_step(causal(family, attention), **asked) == (pytest.approx(padded, abs=1e-5), packs)


def test_a_collator_that_leaves_out_the_borders_is_not_used():
    collator = hf.DataCollatorWithFlattening(return_position_ids=False)

    assert first_step(causal("llama", "sdpa"), collator=collator) == first_step(causal("llama", "sdpa"))


@pytest.mark.parametrize(("family", "scale", "packs"), [("llama", 0.3, True), ("lfm2", 0.02, False)])
def test_16_bits_neither_prevent_packing_nor_hide_a_weak_leak(family, scale, packs):
    assert first_step(causal(family, "sdpa", initializer_range=scale), packing=True, bf16=True)[1] == packs


def test_an_offset_of_the_logits_hides_no_wrong_positions_and_all_workers_follow_the_trial():
    def model():
        module = causal("roberta", FLASH)()
        module.lm_head.bias.data -= 30
        return module

    with flash.install():
        agent = Agent(from_transformers(model, plain_tokenizer(), label=None, packing=True, bf16=True), {"text": TEXTS})
        (told := agent.worker().building).adopt(agent.layout | {"packs": True})

    assert agent.layout["packs"] is False
    assert [each[:39] for each in agent.findings["warnings"]] == ["The rows are padded instead of packed, "]
    assert len(told.network.rows(agent.rows)._ready()["tokens"]["input_ids"]) == 1


def kernels_of_a_gpu():
    """As the real ones, they take only tensors of the device. The second kind has no deterministic backward pass."""
    asked = []

    def note(query, deterministic):
        assert query.is_cuda
        asked.append(deterministic)

    def refuse(query, deterministic):
        assert not (deterministic and query.requires_grad), "deterministic backward not supported on SM 12.0"

    with flash.install(note):
        assert [first_step(causal(each, FLASH), packing=True)[1] for each in ("llama", "persimmon")] == [True, False]
    assert set(asked) == {True}
    with flash.install(refuse):
        agent = Agent(from_transformers(causal("llama", FLASH), plain_tokenizer(), label=None), {"text": TEXTS})
    assert agent.findings["nondeterministic"] == "flash attention"


def test_on_a_gpu_flash_attention_is_deterministic_and_packing_is_tried_there():
    on_the_stand_in(kernels_of_a_gpu)


@pytest.mark.parametrize("kind", ["whole", "lora", "plain"])
def test_a_model_that_was_tuned_with_flash_attention_is_used_without_it(kind, spark, tmp_path):
    cloudpickle.register_pickle_by_value(flash)
    causal("llama", None)().save_pretrained(tmp_path / "base")
    (installed := tmp_path / "installed").touch()

    def model():
        if installed.exists():
            flash.install(lambda *_: (tmp_path / "used").touch())
        base = hf.AutoModelForCausalLM.from_pretrained(tmp_path / "base", attn_implementation="flash_attention_2")
        return peft.get_peft_model(base, peft.LoraConfig(task_type="CAUSAL_LM")) if kind == "lora" else base

    parts = from_transformers(model, plain_tokenizer(), "ids", None, max_new_tokens=2, learning_rate=0.01)
    if kind == "plain":
        parts = {"model": model, "loss": lambda module, rows: module(rows["ids"], labels=rows["ids"]).loss}
        parts["predict"] = lambda module, rows: module(rows["ids"]).logits[:, -1]
    rows = spark.sql("SELECT array(2, 6 + id % 30, 7 + id % 20, 9) ids FROM range(100)")
    tuned = QuorumTorch(**parts, agents=1, epochs=1, batch_size=16).fit(rows)
    installed.unlink()
    (tmp_path / "used").unlink()

    module, ids = tuned.module(), torch.tensor([[2, 6, 7, 9]])

    assert module.config._attn_implementation == "sdpa"
    assert len(tuned.transform(rows.limit(3)).select("prediction").dropna().collect()) == 3
    if kind != "plain":
        tuned.save_pretrained(tmp_path / "adapters", merge=False)
        tuned.save_pretrained(tmp_path / "tuned")
        saved = hf.AutoModelForCausalLM.from_pretrained(tmp_path / "tuned")
        torch.testing.assert_close(saved(ids).logits, module(ids).logits, atol=1e-4, rtol=0)


def test_a_model_that_caps_its_scores_keeps_doing_so_without_flash_attention():
    parts = from_transformers(causal("gemma2", FLASH), plain_tokenizer(), label=None)
    with flash.install():
        blueprint = parts["adapter"].blueprint(parts["model"]())
    expected, ids = causal("gemma2", "eager")(), torch.tensor([[2, 6, 7, 9]])

    module = parts["adapter"].from_blueprint(blueprint)

    module.load_state_dict(expected.state_dict())
    torch.testing.assert_close(module(ids).logits, expected(ids).logits)

"""Tunes a chat model with LoRA on two executors, and with trl's SFTTrainer on two threads. Both then answer new rows.

SFTTrainer has the minibatch of both agents. TRAIN and TEST are JSON Lines files with the fields question and answer,
such as those of GSM8K (OpenAI, MIT licence). Every time includes loading the model, and Quorum's training starts Spark.
"""

import argparse
import json
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import datasets
import peft
import torch
import transformers
import trl
from pyspark.sql import SparkSession

from quorumsgd.torch import QuorumTorch, from_transformers

AGENTS, BATCH, EVALUATED, NEW_TOKENS, HELD_OUT = 2, 8, 16, 64, 8
SCHEMA = "row int, messages array<struct<role: string, content: string>>, held boolean"

Conversation = list[dict[str, str]]


def conversations(path: str, count: int) -> list[Conversation]:
    rows = map(json.loads, Path(path).read_text().splitlines()[:count])
    return [[{"role": "user", "content": r["question"]}, {"role": "assistant", "content": r["answer"]}] for r in rows]


def model(name: str) -> Any:
    base = transformers.AutoModelForCausalLM.from_pretrained(name, dtype=torch.float32)
    return peft.get_peft_model(base, peft.LoraConfig(task_type="CAUSAL_LM", target_modules="all-linear"))


def arguments(directory: str, batch_size: int) -> Any:
    """Apart from bf16, which most CPUs only emulate, these are the defaults of SFTConfig with a usual rate of LoRA."""
    return trl.SFTConfig(
        directory,
        per_device_train_batch_size=batch_size,
        per_device_eval_batch_size=EVALUATED,
        num_train_epochs=1,
        learning_rate=3e-4,
        assistant_only_loss=True,
        bf16=False,
        use_cpu=True,
        save_strategy="no",
        logging_strategy="no",
        disable_tqdm=True,
    )


@contextmanager
def timing(seconds: dict[str, float], name: str) -> Iterator[None]:
    began = time.perf_counter()
    yield
    seconds[name] = time.perf_counter() - began
    print(f"{name}: {seconds[name]:.0f} s", flush=True)


def generated(module: Any, tokenizer: Any, asked: list[Conversation]) -> list[str]:
    answers = []
    for begin in range(0, len(asked), EVALUATED):
        prompts = [each[:1] for each in asked[begin : begin + EVALUATED]]
        options = {"padding": True, "return_tensors": "pt", "tokenizer_kwargs": {"padding_side": "left"}}
        tokens = tokenizer.apply_chat_template(prompts, add_generation_prompt=True, **options)
        new = module.generate(**tokens, max_new_tokens=NEW_TOKENS)[:, tokens["input_ids"].shape[1] :]
        answers += tokenizer.batch_decode(new, skip_special_tokens=True, clean_up_tokenization_spaces=True)
    return answers


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("train", "test"):
        parser.add_argument(name)
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M-Instruct")
    parser.add_argument("--rows", type=int, default=320)
    parser.add_argument("--test-rows", type=int, default=96)
    options = parser.parse_args()
    train, test = conversations(options.train, options.rows + HELD_OUT), conversations(options.test, options.test_rows)
    tokenizer, name = transformers.AutoTokenizer.from_pretrained(options.model), options.model
    seconds: dict[str, float] = {}
    torch.set_num_threads(AGENTS)

    with tempfile.TemporaryDirectory() as directory:
        with timing(seconds, "fit"):
            quiet: dict[str, Any] = {"spark.ui.showConsoleProgress": False}
            spark = SparkSession.builder.master(f"local-cluster[{AGENTS},1,1024]").config(map=quiet).getOrCreate()
            args = arguments(directory, BATCH // AGENTS)
            parts = from_transformers(lambda: model(name), tokenizer, args=args, max_new_tokens=NEW_TOKENS)
            rows = spark.createDataFrame([(row, each, row >= options.rows) for row, each in enumerate(train)], SCHEMA)
            tuned = QuorumTorch(**parts, agents=AGENTS, validation_indicator_col="held", progress=False).fit(rows)
        print({part: round(each) for part, each in tuned.summary["time"].items()}, tuned.warnings)
        with timing(seconds, "transform"):
            rows = spark.createDataFrame([(row, each, False) for row, each in enumerate(test)], SCHEMA)
            ours = [each.prediction for each in sorted(tuned.transform(rows).collect(), key=lambda each: each.row)]
        with timing(seconds, "generate"):
            theirs = generated(module := tuned.module(), tokenizer, test)
        spark.stop()
        print(f"{sum(one == other for one, other in zip(ours, theirs, strict=True))} of {len(test)} answers are equal")

        with timing(seconds, "SFTTrainer"):
            dataset = datasets.Dataset.from_dict({"messages": train[: options.rows]})
            trainer = trl.SFTTrainer(model(name), arguments(directory, BATCH), None, dataset, None, tokenizer)
            trainer.train()
        held_out = datasets.Dataset.from_dict({"messages": test})
        of_trainer = trainer.evaluate(held_out)["eval_loss"]
        trainer.model.load_state_dict(module.state_dict())
        of_quorum = trainer.evaluate(held_out)["eval_loss"]
    print(f"test loss: {of_quorum:.4f} / {of_trainer:.4f} = {of_quorum / of_trainer:.3f}")
    print(f"time of training: {seconds['fit'] / seconds['SFTTrainer']:.2f}")
    print(f"time of answering: {seconds['transform'] / seconds['generate']:.2f}")


if __name__ == "__main__":
    main()

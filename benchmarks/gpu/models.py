"""Trains tiny forms of ordinary models on the GPU with Quorum's defaults, and applies them to their rows."""

import argparse
import sys
from collections.abc import Callable
from typing import Any

import torch
from pyspark import cloudpickle
from pyspark.sql import DataFrame, SparkSession
from torch import Tensor, nn
from torch.nn import functional

from quorumsgd.torch import QuorumTorch, from_transformers

Parts = dict[str, Any]

ROWS, SIDE = 144, 8
WORDS = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *(f"w{number}" for number in range(12))]
SIZES = {"vocab_size": len(WORDS), "hidden_size": 16, "intermediate_size": 16, "initializer_range": 0.2}
SIZES |= {"num_hidden_layers": 1, "num_attention_heads": 2, "max_position_embeddings": 16}


def table(spark: SparkSession) -> DataFrame:
    """The class sets the brightness of a row's pixels and the words of its text."""
    return spark.range(0, ROWS, 1, 2).selectExpr(
        "id % 3 AS label",
        f"transform(sequence(1, {3 * SIDE * SIDE}), i -> float(id % 3 - 1 + sin(i * id))) AS pixels",
        "repeat(concat('w', id % 3 * 4 + id % 4, ' '), int(2 + id % 5)) AS text",
        "concat('w', id % 3) AS answer",
    )


def images(rows: Any) -> Tensor:
    pixels: Tensor = rows["pixels"]
    return pixels.view(-1, 3, SIDE, SIDE)


def classifier(model: Callable[[], nn.Module]) -> Parts:
    return {
        "model": model,
        "loss": lambda module, rows: functional.cross_entropy(module(images(rows)), rows["label"]),
        "predict": lambda module, rows: module(images(rows)).cpu(),
    }


def vgg() -> Parts:
    def model() -> nn.Module:
        from torchvision.models.vgg import make_layers

        head = nn.AdaptiveAvgPool2d(7), nn.Flatten(), nn.Linear(8 * 49, 16), nn.ReLU(), nn.Dropout(), nn.Linear(16, 3)
        return nn.Sequential(make_layers([8, "M", 8, "M"]), *head)

    return classifier(model)


def resnet() -> Parts:
    def model() -> nn.Module:
        from torchvision.models.resnet import BasicBlock

        stem = nn.Conv2d(3, 8, 3, padding=1), nn.BatchNorm2d(8), nn.ReLU()
        return nn.Sequential(*stem, BasicBlock(8, 8), nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(8, 3))

    return classifier(model)


class UNet(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.first, self.last = nn.Conv2d(3, 4, 3, padding=1), nn.Conv2d(8, 2, 1)
        self.inner = nn.Sequential(nn.MaxPool2d(2), nn.Conv2d(4, 8, 3, padding=1), nn.ReLU())
        self.up = nn.ConvTranspose2d(8, 4, 2, 2)

    def forward(self, pixels: Tensor) -> Tensor:
        skipped = self.first(pixels).relu()
        scores: Tensor = self.last(torch.cat([skipped, self.up(self.inner(skipped))], 1))
        return scores


def unet() -> Parts:
    def loss(module: nn.Module, rows: Any) -> Tensor:
        return functional.cross_entropy(module(images(rows)), (images(rows)[:, 0] > 0).long())

    return {"model": UNet, "loss": loss, "predict": lambda module, rows: module(images(rows)).argmax(1)}


def tokenizer() -> Any:
    from transformers import BertTokenizer

    names = ["input_ids", "attention_mask"]
    return BertTokenizer({word: index for index, word in enumerate(WORDS)}, eos_token="[SEP]", model_input_names=names)


def bert() -> Parts:
    def model() -> Any:
        from transformers import BertConfig, BertForSequenceClassification

        return BertForSequenceClassification(BertConfig(num_labels=3, **SIZES))

    return from_transformers(model, tokenizer(), learning_rate=0.01, bf16=True, tf32=True)


def llama() -> Parts:
    def model() -> Any:
        from peft import LoraConfig, get_peft_model
        from transformers import LlamaConfig, LlamaForCausalLM

        return get_peft_model(LlamaForCausalLM(LlamaConfig(**SIZES)), LoraConfig(task_type="CAUSAL_LM"))

    return from_transformers(model, tokenizer(), label="answer", learning_rate=0.01, max_new_tokens=2)


MODELS = {each.__name__: each for each in (vgg, unet, resnet, bert, llama)}
cloudpickle.register_pickle_by_value(sys.modules[__name__])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("models", nargs="*", default=list(MODELS), metavar="|".join(MODELS))
    parser.add_argument("--device", default="cuda")
    options = parser.parse_args()
    with SparkSession.builder.master("local[2]").config("spark.ui.showConsoleProgress", False).getOrCreate() as spark:
        for name in options.models:
            estimator = QuorumTorch(**MODELS[name](), agents=2, batch_size=8, epochs=3, device=options.device)
            fitted = estimator.fit(table(spark))
            first, last = fitted.history.train_loss.iloc[[0, -1]]
            predicted = len(fitted.transform(table(spark)).select("prediction").dropna().collect())
            print(f"{name}: loss from {first:.3f} to {last:.3f}, {predicted} predictions", *fitted.warnings, sep="; ")
            if not last < first or predicted < ROWS:
                sys.exit(f"{name} has not learnt, or lacks predictions")


if __name__ == "__main__":
    main()

"""Unlike models that take some thousands of steps on one device, for many_agents.py.

DATA holds the letter.csv, shakespeare.txt and banking.csv of families.py, the ratings.csv of MovieLens latest-small
(GroupLens), and the two training files of Fashion-MNIST (Zalando).
"""

import gzip
from collections.abc import Callable
from functools import partial
from pathlib import Path

import numpy as np
import pandas as pd
import torch
from families import (
    CONTEXT,
    Characters,
    Factors,
    Family,
    Intents,
    Rows,
    classify,
    cosine,
    optimiser,
    own_loss,
    perceptron,
    read_letters,
    read_questions,
    reconstruct,
    warm_up_and_decay,
)
from torch import nn
from torch.optim import SGD, Adam, AdamW

# No constant of the default was chosen on these.
HELD_OUT = ["recurrent", "autoencoder"]
# PyTorch's Muon takes no kernels, and embeddings stay with Adam.
WITHOUT_MUON = ["convolutions", "recommender"]


def _convolutions() -> nn.Module:
    def block(inputs: int, outputs: int) -> list[nn.Module]:
        return [nn.Conv2d(inputs, outputs, 3, padding=1, bias=False), nn.BatchNorm2d(outputs), nn.ReLU()]

    layers = [*block(1, 16), nn.MaxPool2d(2), *block(16, 32), nn.MaxPool2d(2), nn.Flatten(), nn.Linear(288, 10)]
    return nn.Sequential(nn.Unflatten(1, (1, 14, 14)), *layers)


def _low_rank(layers: int) -> nn.Module:
    from peft import LoraConfig, inject_adapter_in_model

    model = Intents(77, layers)
    inject_adapter_in_model(LoraConfig(r=8, lora_alpha=16, target_modules=["query", "value", "dense"]), model.encoder)
    return model


def _fashion(data: Path) -> Rows:
    """Returns the images at half their size."""

    def read(name: str, header: int) -> torch.Tensor:
        return torch.tensor(np.frombuffer(gzip.decompress((data / name).read_bytes()), np.uint8, offset=header))

    images = read("train-images-idx3-ubyte.gz", 16).view(-1, 28, 28) / 255
    return {"x": nn.functional.avg_pool2d(images, 2).flatten(1), "y": read("train-labels-idx1-ubyte.gz", 8).long()}


def _recommender(data: Path) -> Family:
    ratings = pd.read_csv(data / "ratings.csv")
    pairs = np.stack([pd.factorize(ratings.userId)[0], pd.factorize(ratings.movieId)[0]], 1)
    stars = torch.tensor(ratings.rating.to_numpy(np.float32))
    rows = {"x": torch.tensor(pairs), "y": stars - stars.mean()}
    model = partial(Factors, *(int(count) for count in pairs.max(0) + 1))
    return Family(rows, model, own_loss, optimiser(Adam, 0.005), 1, 6400, cosine)


def recipes(data: Path) -> dict[str, Family]:
    """Returns them for one agent. The benchmark tunes their rates."""
    symbols, codes = np.unique(np.frombuffer((data / "shakespeare.txt").read_bytes(), np.uint8), return_inverse=True)
    text, count = torch.tensor(codes), len(symbols)
    lines, windows = text.unfold(0, CONTEXT + 1, CONTEXT + 1), text.unfold(0, 9, 4)
    plays = {"x": lines[:, :-1], "y": lines[:, 1:]}
    letters, fashion, questions = (read_letters(data), _fashion(data), read_questions(data))

    def of_windows() -> nn.Module:
        return nn.Sequential(nn.Embedding(count, 12), nn.Flatten(), perceptron(96, 192, count))

    def autoencoder() -> nn.Module:
        return nn.Sequential(perceptron(196, 96, 12), perceptron(12, 96, 196))

    def adam_w(rows: Rows, model: Callable[[], nn.Module], rate: float, steps: int, batch_size: int = 32) -> Family:
        return Family(rows, model, classify, optimiser(AdamW, rate), 1, steps, warm_up_and_decay, batch_size)

    momentum = optimiser(SGD, 0.05, momentum=0.9, weight_decay=5e-4)
    return {
        "letters": adam_w(letters, partial(perceptron, 16, 128, 128, 26), 0.008, 6400),
        "characters": adam_w({"x": windows[:, :8], "y": windows[:, 8]}, of_windows, 0.008, 6400),
        "images": Family(
            fashion, partial(perceptron, 196, 128, 128, 10), classify, optimiser(Adam, 0.004), 1, 6400, cosine
        ),
        "Transformer": adam_w(plays, partial(Characters, count, False), 0.01, 6400, 8),
        "convolutions": Family(fashion, _convolutions, classify, momentum, 1, 6400, cosine, 16),
        "recommender": _recommender(data),
        "pretrained": adam_w(questions, partial(Intents, 77, 1), 4e-4, 3200, 4),
        "LoRA": adam_w(questions, partial(_low_rank, 1), 0.004, 3200, 4),
        "whole MiniLM": adam_w(questions, partial(Intents, 77, 6), 2e-4, 896, 8),
        "whole MiniLM, LoRA": adam_w(questions, partial(_low_rank, 6), 0.004, 896, 8),
        "long characters": adam_w({"x": windows[:, :8], "y": windows[:, 8]}, of_windows, 0.008, 16_000),
        "long Transformer": adam_w(plays, partial(Characters, count, False), 0.01, 16_000, 8),
        "recurrent": Family(
            plays, partial(Characters, count, True), classify, optimiser(Adam, 0.005), 1, 6400, None, 8
        ),
        "autoencoder": Family(fashion, autoencoder, reconstruct, optimiser(Adam, 0.004), 1, 6400, cosine),
    }

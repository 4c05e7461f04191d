"""Models of the UCI digits for the tests of Python workers. Rows have `pixels` (64 numbers) and `label`."""

import os
import random
import signal
import time
from pathlib import Path

import numpy as np
import torch
from torch import nn
from torch.nn import functional


class Awkward(nn.Module):
    """Has every kind of state that a worker must carry, and draws from all three generators."""

    def __init__(self, width):
        super().__init__()
        self.frozen = nn.Linear(64, 64).requires_grad_(False)
        self.hidden = nn.utils.parametrizations.spectral_norm(nn.Linear(64, width))
        self.norm = nn.BatchNorm1d(width, momentum=None)
        self.sometimes = nn.Linear(width, width)
        self.tied = nn.Linear(width, width)
        self.tied.weight = self.sometimes.weight
        self.unused = nn.Linear(2, 2)
        self.output = nn.Linear(width, 10)
        self.register_buffer("mean", torch.zeros(64))
        self.register_buffer("mask", torch.full((3,), -torch.inf))

    def forward(self, pixels):
        if self.training:
            self.mean = 0.9 * self.mean + 0.1 * pixels.mean(0)
            pixels = pixels + 0.01 * (random.random() + np.random.normal())
        pixels = pixels - self.mean
        hidden = self.norm(self.hidden(pixels + self.frozen(pixels))).relu()
        if self.training and torch.rand(()) < 0.5:
            hidden = hidden + 0.1 * self.tied(self.sometimes(hidden))
        return self.output(functional.dropout(hidden, 0.1, self.training))


def predict(model, rows):
    return model(rows["pixels"] / 16)


def loss(model, rows):
    _disturb(rows.step)
    return functional.cross_entropy(predict(model, rows), rows["label"])


def optimizer(model):
    head = list(model.output.parameters())
    rest = [each for name, each in model.named_parameters() if not name.startswith("output")]
    return torch.optim.NAdam([{"params": rest}, {"params": head, "lr": 0.02, "weight_decay": 0.01}], lr=0.01)


def awkward(width=32, own_optimizer=True):
    return {
        "model": lambda: Awkward(width),
        "loss": loss,
        "predict": predict,
        "optimizer": optimizer if own_optimizer else None,
    }


def _disturb(step):
    """Does what a file `ACTION-STEP` in the directory DISTURBANCES asks for, once, and records its process in `done`."""
    for order in Path(os.environ.get("DISTURBANCES", os.devnull)).glob(f"*-{step}"):
        try:
            order.unlink()
        except FileNotFoundError:  # another agent was faster
            return
        with (order.parent / "done").open("a") as done:
            print(order.name, os.getpid(), file=done)
        action = order.name.partition("-")[0]
        if action == "raise":
            raise ArithmeticError(f"a mistake at step {step}")
        if action != "hang":
            os.kill(os.getpid() if action == "worker" else os.getppid(), signal.SIGKILL)
        time.sleep(600)

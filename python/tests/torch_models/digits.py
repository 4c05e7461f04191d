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
    return functional.cross_entropy(predict(model, rows), rows["label"])


def optimizer(model):
    head = list(model.output.parameters())
    rest = [each for name, each in model.named_parameters() if not name.startswith("output")]
    return torch.optim.NAdam([{"params": rest}, {"params": head, "lr": 0.02, "weight_decay": 0.01}], lr=0.01)


def awkward(width=32, own_optimizer=True, disturbances=None, prepares=False):
    def disturbed_loss(model, rows):
        if disturbances:
            _disturb(Path(disturbances), rows.step)
        return loss(model, rows)

    parts = {"model": lambda: Awkward(width), "loss": disturbed_loss, "predict": predict}
    if prepares:
        parts["prepare"] = lambda rows: {"pixels": rows["pixels"] + rows.training * torch.randn(rows.size, 64)}
    return parts | {"optimizer": optimizer} if own_optimizer else parts


def plain(disturbances=None):
    """Has no buffers but those of batch normalisation."""
    return awkward(disturbances=disturbances, prepares=True) | {
        "model": lambda: nn.Sequential(nn.Linear(64, 32), nn.BatchNorm1d(32), nn.ReLU(), nn.Linear(32, 10)),
        "optimizer": lambda model: torch.optim.AdamW(model.parameters(), 0.01),
    }


def _disturb(directory, step):
    """Does what a file named ACTION-STEP asks for, once, and records that and its process in the file `done`.

    An exception recurs until `repair` is called.
    """
    if (directory / f"broken-at-step-{step}.txt").exists():
        raise ArithmeticError(f"a mistake at step {step}")
    for order in directory.glob(f"*-{step}"):
        try:
            order.unlink()
        except FileNotFoundError:  # another agent was faster
            return
        with (directory / "done").open("a") as done:
            print(order.name, os.getpid(), file=done)
        action = order.name.partition("-")[0]
        if action == "raise":
            (directory / f"broken-at-step-{step}.txt").touch()
            raise ArithmeticError(f"a mistake at step {step}")
        if action != "hang":
            os.kill({"worker": os.getpid(), "jvm": jvm()}[action], signal.SIGKILL)
        time.sleep(600)


def repair(directory):
    for mistake in directory.glob("broken-at-step-*"):
        mistake.unlink()


def jvm():
    pid = os.getppid()
    while Path(f"/proc/{pid}/comm").read_text().strip() != "java":
        pid = int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])
    return pid


def ends(pid):
    """Returns whether a process is gone within ten seconds."""
    for _ in range(100):
        try:
            if Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] == "Z":
                return True
        except OSError:
            return True
        time.sleep(0.1)
    return False

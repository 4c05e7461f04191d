"""A model of the digits for PyTorch's lazy device, which computes on the CPU but rejects tensors of the host."""

from itertools import accumulate
from pathlib import Path

import torch
from torch import nn
from torch._lazy import metrics, ts_backend
from torch.nn import functional


def _set_data(parameter, values):
    """Stands in for `parameter.data = values`, which the lazy device does not have."""
    torch.utils.swap_tensors(parameter, nn.Parameter(values, parameter.requires_grad))


def _split(flat, sizes):
    """The lazy device's own `split` returns tensors of the host."""
    if isinstance(sizes, int):
        return [flat[begin : begin + sizes] for begin in range(0, len(flat), sizes)]
    return [flat[end - size : end] for size, end in zip(sizes, accumulate(sizes), strict=True)]


def _start():
    if "data" not in vars(nn.Parameter):
        ts_backend.init()
        nn.Parameter.data = property(torch.Tensor.detach, _set_data)
        torch.Tensor.split = _split


class Digits(nn.Module):
    def __init__(self):
        super().__init__()
        self.levels = nn.Embedding(17, 2)
        self.unused = nn.Linear(2, 2)
        self.layers = nn.Sequential(nn.Linear(128, 16), nn.Tanh(), nn.Linear(16, 10))
        self.register_buffer("mean", torch.zeros(128))

    def to(self, device):
        if torch.device(device).type == "lazy":
            _start()
        return super().to(device)

    def forward(self, pixels):
        features = self.levels(pixels.long()).flatten(1)
        if self.training:
            self.mean = 0.9 * self.mean + 0.1 * features.detach().mean(0)
        return self.layers(features - self.mean)


def parts(reads=None, mistake=None):
    """Each training step adds to the file `reads` how many numbers have been read from the device so far.

    While the file `mistake` exists, step 10 uses a tensor of the host.
    """

    def predict(model, rows):
        misplaced = mistake and rows.step == 10 and Path(mistake).exists()
        return model(rows["pixels"]) + (torch.ones(10) if misplaced else 0)

    def loss(model, rows):
        if reads and model.training:
            with Path(reads).open("a") as file:
                counts = [metrics.counter_value(f"aten::{name}") for name in ("_local_scalar_dense", "nonzero")]
                print(rows.step, sum(filter(None, counts)), file=file)
        return functional.cross_entropy(predict(model, rows), rows["label"])

    return {"model": Digits, "loss": loss, "predict": predict}

"""The model of bin/archive-runs. With ENVIRONMENT, it trains to the same bits on every x86-64 processor.

It avoids matrix products, transcendental functions and the square root of the unfused AdamW, which PyTorch leaves to
libraries that choose their kernels by the processor.
"""

import torch
from torch import nn

ENVIRONMENT = {"ATEN_CPU_CAPABILITY": "default", "MKL_CBWR": "COMPATIBLE"}


class Hinges(nn.Module):
    def __init__(self):
        super().__init__()
        self.slopes = nn.Parameter(torch.ones(8))
        self.knots = nn.Parameter(torch.arange(8) / 8)
        self.weights = nn.Parameter(torch.ones(8) / 8)

    def forward(self, x):
        return ((x * self.slopes - self.knots).relu() * self.weights).sum(1, keepdim=True)


def predict(model, rows):
    return model(rows["x"].float()[:, None])


def loss(model, rows):
    errors = predict(model, rows)[:, 0] - rows["price"].float()
    return (errors * errors).mean()


def parts():
    return {
        "model": Hinges,
        "loss": loss,
        "predict": predict,
        "optimizer": lambda model: torch.optim.AdamW(model.parameters(), lr=0.002, fused=True),
    }


def noisy():
    """Its loss draws random numbers, so its result also depends on the seed of each step."""
    return parts() | {"loss": lambda model, rows: loss(model, rows) * (0.5 + torch.rand(()))}

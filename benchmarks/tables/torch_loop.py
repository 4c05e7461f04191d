"""The table preset's network for the synthetic table in a plain PyTorch loop, for `bin/quorum bench`.

Two processes of one thread each work at once, as Quorum's two agents do. Their features are ready in
memory, and they exchange nothing. The answer to a positive amount is the rows per second and core over
so many steps; the answer to 0 is the GFLOP/s per core of large matrix products.
"""

import multiprocessing
import time

import torch
from contender import serve
from torch import nn

NUMBERS = 30
GROUPS = [16] * NUMBERS + [5, 7, 10, 14, 32, 202]
WIDTH = 128
BATCH = 256
ROWS = 100 * BATCH
CORES = 2


class TableNetwork(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.number_gates = nn.Parameter(torch.ones(NUMBERS))
        self.group_gates = nn.Parameter(torch.ones(len(GROUPS)))
        self.group_of_row = torch.repeat_interleave(torch.tensor(GROUPS))
        self.lookups = nn.Parameter(0.05 * torch.randn(sum(GROUPS), WIDTH))
        self.first = nn.Linear(NUMBERS, WIDTH)
        activation = (nn.ReLU(), nn.Dropout(0.05))
        self.rest = nn.Sequential(*activation, nn.Linear(WIDTH, WIDTH), *activation, nn.Linear(WIDTH, 2))

    def forward(self, numbers: torch.Tensor, encoded: torch.Tensor) -> torch.Tensor:
        gated = self.lookups * self.group_gates[self.group_of_row, None]
        logits: torch.Tensor = self.rest(self.first(numbers * self.number_gates) + encoded @ gated)
        return logits


def rows_per_second(steps: int) -> float:
    network = TableNetwork()
    optimizer = torch.optim.AdamW(network.parameters(), 0.01, fused=True)
    numbers = torch.randn(ROWS, NUMBERS)
    encoded = (torch.rand(ROWS, sum(GROUPS)) < 0.2).float()
    labels = torch.randint(2, (ROWS,))
    begin = time.perf_counter()
    for rows in torch.randint(ROWS, (steps, BATCH)):
        optimizer.zero_grad()
        loss = nn.functional.cross_entropy(network(numbers[rows], encoded[rows]), labels[rows])
        torch.autograd.backward(loss + 1e-5 * network.lookups.square().sum())
        optimizer.step()
    return steps * BATCH / (time.perf_counter() - begin)


def gigaflops() -> float:
    size, products = 1024, 100
    matrix = torch.randn(size, size)
    begin = time.perf_counter()
    for _ in range(products):
        matrix @ matrix
    return 2e-9 * size**3 * products / (time.perf_counter() - begin)


def on_one_core(amount: int) -> float:
    torch.set_num_threads(1)
    return rows_per_second(amount) if amount else gigaflops()


if __name__ == "__main__":
    with multiprocessing.get_context("spawn").Pool(CORES) as pool:
        serve(
            f"PyTorch {torch.__version__}, fused AdamW, {CORES} processes of one thread",
            lambda amount: sum(pool.map(on_one_core, [amount] * CORES, chunksize=1)) / CORES,
            sum(parameter.numel() for parameter in TableNetwork().parameters()),
        )

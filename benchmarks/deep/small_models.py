"""Measures what Quorum adds to the training of a small recommender with two embedding tables.

step     the time of a step of one agent, over that in a plain loop
fit      a whole fit on two executors, over TorchDistributor with DistributedDataParallel (DDP)
agents   the time to the first round with 32 agents, over that with 2, and the memory of all processes
"""

import argparse
import multiprocessing
import os
import statistics
import sys
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor, wait
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]
import torch
from pyspark.ml.torch.distributor import TorchDistributor
from pyspark.sql import DataFrame, SparkSession
from torch import Tensor, nn

from quorumsgd import QuorumTorch

BATCH, HELD_OUT = 256, 1000
# The rows of each table, for 80,000 and 1.3 million parameters.
SMALL, LARGE = 1000, 20_000
# A pace is the median over stretches of so many steps, each of which holds several rounds.
STRETCH = 150


class Recommender(nn.Module):
    def __init__(self, ids: int) -> None:
        super().__init__()
        self.users, self.items = nn.Embedding(ids, 32), nn.Embedding(ids, 32)
        self.head = nn.Sequential(nn.Linear(64, 128), nn.ReLU(), nn.Linear(128, 64), nn.ReLU(), nn.Linear(64, 1))

    def forward(self, user: Tensor, item: Tensor) -> Any:
        return self.head(torch.cat([self.users(user), self.items(item)], 1))[:, 0]


def loss(module: nn.Module, rows: Any) -> Tensor:
    return nn.functional.mse_loss(module(rows["user"], rows["item"]), rows["rating"])


def optimizer(module: nn.Module) -> torch.optim.Optimizer:
    return torch.optim.AdamW(module.parameters(), 1e-3, fused=True)


def session(master: str) -> SparkSession:
    quiet: dict[str, Any] = {"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False}
    return SparkSession.builder.master(master).config(map=quiet).getOrCreate()


def ratings(spark: SparkSession, ids: int, minibatches: int) -> DataFrame:
    columns = f"pmod(hash(id), {ids}) user", f"pmod(hash(id, 1), {ids}) item", "float(id % 5) rating"
    return spark.range(minibatches * BATCH + HELD_OUT).selectExpr(*columns, f"id < {HELD_OUT} held")


def fit(rows: DataFrame, ids: int, agents: int, own_loss: Any = loss) -> None:
    settings: dict[str, Any] = {"batch_size": BATCH, "epochs": 1, "validation_indicator_col": "held", "progress": False}
    QuorumTorch(model=lambda: Recommender(ids), loss=own_loss, optimizer=optimizer, agents=agents, **settings).fit(rows)


def plain_loop(module: nn.Module, ids: int, steps: int) -> list[float]:
    """Returns the time at the start of each step. The rows are already in memory."""
    count, stepper, times = steps * BATCH, optimizer(module), []
    table = {"user": torch.randint(ids, (count,)), "item": torch.randint(ids, (count,)), "rating": torch.rand(count)}
    for chosen in torch.randperm(count).split(BATCH):
        times.append(time.time())
        stepper.zero_grad()
        loss(module, {name: values[chosen] for name, values in table.items()}).backward()
        stepper.step()
    return times


def noting(file: Path, every: int) -> Any:
    """Returns a loss that notes the time at some steps. The trial takes only the first three."""

    def noted_loss(module: nn.Module, rows: Any) -> Tensor:
        if module.training and rows.step % every == 3:
            with file.open("a") as notes:
                print(rows.step, time.time(), file=notes)
        return loss(module, rows)

    return noted_loss


def noted(file: Path) -> list[tuple[int, float]]:
    return [(int(step), float(seconds)) for step, seconds in map(str.split, file.read_text().splitlines())]


def milliseconds_per_step(marks: list[float]) -> float:
    later = marks[len(marks) // 2 :]
    return 1000 * statistics.median(later[at + 1] - later[at] for at in range(len(later) - 1)) / STRETCH


def compare_steps(folder: Path, steps: int = 3000) -> None:
    with session("local[1]") as spark:
        for ids in (SMALL, LARGE):
            fit(ratings(spark, ids, steps), ids, 1, noting(file := folder / str(ids), STRETCH))
            own = milliseconds_per_step([seconds for _, seconds in noted(file)])
            plain = milliseconds_per_step(plain_loop(module := Recommender(ids), ids, steps)[::STRETCH])
            size = sum(each.numel() for each in module.parameters())
            print(f"{size:,} parameters: Quorum {own:.2f} ms, a plain loop {plain:.2f} ms: {own / plain:.2f}")


def with_ddp(steps: int) -> None:
    torch.set_num_threads(1)
    torch.distributed.init_process_group("gloo")
    plain_loop(nn.parallel.DistributedDataParallel(Recommender(LARGE), gradient_as_bucket_view=True), LARGE, steps)
    torch.distributed.destroy_process_group()


def compare_fits(steps: int = 10_000) -> None:
    with session("local-cluster[2,1,1024]") as spark:
        spark.range(100).count()
        began = time.perf_counter()
        TorchDistributor(2, local_mode=False, use_gpu=False).run(with_ddp, steps)
        between = time.perf_counter()
        fit(ratings(spark, LARGE, 2 * steps), LARGE, 2)
        own, ddp = time.perf_counter() - between, between - began
    print(f"Quorum {own:.0f} s, DDP {ddp:.0f} s: {own / ddp:.2f}")


def start(agents: int, folder: Path) -> tuple[float, float]:
    """Returns the seconds until every agent has taken its first steps, and the peak GiB of all child processes."""
    with session("local[2]") as spark:
        rows, file, peak = ratings(spark, SMALL, 3200), folder / str(agents), 0
        with ThreadPoolExecutor() as thread:
            began = time.time()
            fitted = thread.submit(fit, rows, SMALL, agents, noting(file, 1_000_000))
            while not wait([fitted], 2).done:
                with suppress(psutil.NoSuchProcess):
                    processes = psutil.Process().children(recursive=True)
                    peak = max(peak, sum(each.memory_full_info().pss for each in processes))
            fitted.result()
    return max(seconds for _, seconds in noted(file)) - began, peak / 2**30


def compare_agents(folder: Path) -> None:
    results = []
    for agents in (2, 32):  # Each gets a new JVM, and so imports PyTorch itself.
        with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as process:
            results.append(process.submit(start, agents, folder).result())
        print(f"{agents} agents: {results[-1][0]:.1f} s, {results[-1][1]:.2f} GiB")
    print(f"32 over 2 agents: {results[1][0] / results[0][0]:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=("step", "fit", "agents"))
    what = parser.parse_args().what
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", GLOO_SOCKET_IFNAME="lo", PYSPARK_PYTHON=sys.executable)
    torch.set_num_threads(1)
    with tempfile.TemporaryDirectory() as folder:
        if what == "fit":
            compare_fits()
        else:
            (compare_steps if what == "step" else compare_agents)(Path(folder))


if __name__ == "__main__":
    main()

"""Trains a recommender from raw ids on two executors, with Quorum and with TorchDistributor and sparse gradients.

The clicks are made up. A tenth of the rows belong to 20,000 regular users and the others to users who come once, and
10,000 items follow a power law. Both sides number the ids of the training rows, train for one
epoch with Adagrad, hand the module to the caller, and are judged on the same held-out rows. Spark has its defaults.
"""

import argparse
import json
import statistics
import tempfile
import time
from itertools import pairwise
from pathlib import Path
from typing import Any

import pyarrow.parquet as pq
import torch
from pyspark.ml.torch.distributor import TorchDistributor
from pyspark.sql import DataFrame, SparkSession, functions
from torch import Tensor, nn

from quorumsgd import QuorumTorch

BATCH, WIDTH, RATE, HELD_OUT = 1024, 8, 0.1, 100_000
IDS = ["user", "item"]


class Recommender(nn.Module):
    def __init__(self, sizes: dict[str, int]) -> None:
        super().__init__()
        self.user, self.item = (nn.Embedding(sizes[name], WIDTH, padding_idx=0, sparse=True) for name in IDS)
        for table in (self.user, self.item):
            table.weight.data *= 0.01
        self.head = nn.Sequential(nn.Linear(2 * WIDTH, 32), nn.ReLU(), nn.Linear(32, 1))

    def forward(self, rows: Any) -> Tensor:
        scores: Tensor = self.head(torch.cat([self.user(rows["user"]), self.item(rows["item"])], 1))
        return scores[:, 0]


def clicks(spark: SparkSession, rows: int) -> DataFrame:
    users = "IF(id % 10 = 0, floor(rand(2) * 20000), 20000 + id)"
    return (
        spark.range(0, rows + HELD_OUT, 1, 2)
        .selectExpr(
            f"xxhash64({users}) AS user", "xxhash64(floor(pow(10000, rand(3)))) AS item", f"id >= {rows} AS held"
        )
        .selectExpr("*", "float(rand(4) < 1 / (1 + exp(3 - sin(user % 1000) - sin(item % 1000)))) AS click")
    )


def noted_loss(module: nn.Module, rows: Any, times: Path) -> Tensor:
    if module.training:
        with times.open("a") as notes:
            print(torch.multiprocessing.current_process().pid, time.time(), file=notes)
    return nn.functional.binary_cross_entropy_with_logits(module(rows), rows["click"])


def optimizer(module: nn.Module) -> torch.optim.Optimizer:
    return torch.optim.Adagrad(module.parameters(), RATE, initial_accumulator_value=1e-6)


def with_quorum(table: DataFrame, work: Path, keys: dict[str, Any]) -> tuple[nn.Module, Any]:
    """Returns the module, and a function that gives it the held-out rows."""
    usual: dict[str, Any] = {"agents": 2, "batch_size": BATCH, "epochs": 1}
    fitted = QuorumTorch(
        model=Recommender,
        loss=lambda module, rows: noted_loss(module, rows, work / "quorum"),
        optimizer=optimizer,
        vocabularies=IDS,
        validation_indicator_col="held",
        **usual | keys,
    ).fit(table)
    print(fitted.summary["rounds"], "rounds;", {part: round(each) for part, each in fitted.summary["time"].items()})

    def held_out() -> dict[str, Tensor]:
        rows: Any = table.where("held").toPandas()
        known = fitted.vocabularies()
        return {name: torch.tensor(known[name].indices(rows[name])) for name in IDS} | {
            "click": torch.tensor(rows.click)
        }

    return fitted.module(), held_out


def columns(path: Path) -> dict[str, Tensor]:
    rows = pq.read_table(path)
    return {name: torch.tensor(rows[name].to_numpy()) for name in (*IDS, "click")}


def train(sizes: dict[str, int], work: Path) -> None:
    torch.distributed.init_process_group("gloo")
    torch.manual_seed(0)
    rank, module, rows = torch.distributed.get_rank(), Recommender(sizes), columns(work / "numbered" / "held=false")
    wrapped, stepper = nn.parallel.DistributedDataParallel(module), optimizer(module)
    for chosen in torch.randperm(len(rows["click"]) // 2 * 2)[rank::2].split(BATCH):
        stepper.zero_grad()
        torch.autograd.backward(noted_loss(wrapped, {name: each[chosen] for name, each in rows.items()}, work / "ddp"))
        stepper.step()
    if rank == 0:
        torch.save(module.state_dict(), work / "weights.pt")
    torch.distributed.destroy_process_group()


def with_distributor(table: DataFrame, work: Path, keys: dict[str, Any]) -> tuple[nn.Module, Any]:
    numbered, sizes = table, {}
    for name in IDS:
        distinct = table.where("NOT held").select(name).distinct().coalesce(1)
        distinct.select(name, (1 + functions.monotonically_increasing_id()).alias("index")).write.parquet(
            str(work / name)
        )
        known = table.sparkSession.read.parquet(str(work / name))
        sizes[name] = 1 + known.count()
        numbered = numbered.join(known, name, "left").drop(name).withColumnRenamed("index", name).fillna(0, name)
    numbered.write.partitionBy("held").parquet(str(work / "numbered"))
    TorchDistributor(num_processes=2, local_mode=False, use_gpu=False).run(train, sizes, work)
    module = Recommender(sizes)
    module.load_state_dict(torch.load(work / "weights.pt"))
    return module, lambda: columns(work / "numbered" / "held=true")


def with_plain_loop(table: DataFrame, work: Path, keys: dict[str, Any]) -> tuple[nn.Module, Any]:
    """One process with one agent's minibatch, for the time of a step. It numbers the held-out ids too."""
    torch.set_num_threads(1)
    rows, held = columns(work / "clicks"), torch.tensor(pq.read_table(work / "clicks")["held"].to_numpy())
    rows |= {name: 1 + rows[name].unique(return_inverse=True)[1] for name in IDS}
    stepper = optimizer(module := Recommender({name: 1 + int(rows[name].max()) for name in IDS}))
    for chosen in (~held).nonzero()[torch.randperm(int((~held).sum())), 0].split(BATCH):
        stepper.zero_grad()
        torch.autograd.backward(noted_loss(module, {name: each[chosen] for name, each in rows.items()}, work / "plain"))
        stepper.step()
    return module, lambda: {name: each[held] for name, each in rows.items()}


def median_step(times: Path) -> float:
    notes = sorted(tuple(map(float, line.split())) for line in times.read_text().splitlines())
    return statistics.median(later[1] - one[1] for one, later in pairwise(notes) if one[0] == later[0])


def main() -> None:
    programs = {"quorum": with_quorum, "ddp": with_distributor, "plain": with_plain_loop}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=5_550_000, help="the default gives 5 million users")
    parser.add_argument("--programs", nargs="+", choices=list(programs), default=["quorum", "ddp"])
    parser.add_argument("--set", type=json.loads, default={}, help="further keywords of Quorum's estimator, as JSON")
    options = parser.parse_args()
    for name in options.programs:
        builder = SparkSession.builder.master("local-cluster[2,1,1024]").config("spark.ui.showConsoleProgress", "false")
        with tempfile.TemporaryDirectory() as folder, builder.getOrCreate() as spark:
            work = Path(folder)
            clicks(spark, options.rows).write.parquet(str(work / "clicks"))
            began = time.time()
            module, held_out = programs[name](spark.read.parquet(str(work / "clicks")), work, options.set)
            seconds, rows = time.time() - began, held_out()
            with torch.no_grad():
                loss, mean = noted_loss(module.eval(), rows, work), module(rows).sigmoid().mean() / rows["click"].mean()
            users, step = len(next(module.parameters())), 1000 * median_step(work / name)
            print(f"{name}: {seconds:.0f} s for {users:,} users, and {step:.2f} ms in the median step")
            print(f"  loss {loss:.4f}; the mean prediction is {mean:.3f} of the labels' mean", flush=True)


if __name__ == "__main__":
    main()

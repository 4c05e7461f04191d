"""Measures how long an exchange stops the steps of two agents on two executors, beside an all-reduce of the same size.

The model has real parameters and AdamW's state. Its loss sleeps, as a host does while a GPU computes, and notes the
time of each step. The stall is a round's time minus that of its steps at their median pace.
"""

import argparse
import os
import tempfile
import time
from pathlib import Path
from typing import Any

import numpy as np
import torch
from pyspark.sql import SparkSession
from torch import Tensor, distributed, nn

from quorumsgd import QuorumTorch

WIDTH, SLEEP_SECONDS, WARM_ROUNDS = 1000, 0.2, 2


def all_reduce(rank: int, size: int, folder: Path) -> None:
    torch.set_num_threads(1)
    distributed.init_process_group("gloo", init_method=(folder / "meeting").as_uri(), rank=rank, world_size=2)
    values, seconds = torch.zeros(size), []
    for _ in range(7):
        distributed.barrier()
        began = time.perf_counter()
        distributed.all_reduce(values)
        seconds.append(time.perf_counter() - began)
    (folder / f"reduce-{rank}").write_text(str(np.median(seconds)))
    distributed.barrier()
    distributed.destroy_process_group()


def train(options: argparse.Namespace, folder: Path) -> tuple[float, float]:
    """Returns the seconds of the fit, and the overhead of a round as the run reports it."""
    layers = options.millions

    def loss(model: nn.Module, rows: Any) -> Tensor:
        if model.training:
            with (folder / f"steps-{os.getpid()}").open("a") as notes:
                print(rows.step, time.time(), file=notes)
        time.sleep(SLEEP_SECONDS * model.training)
        error: Tensor = model(rows["x"][:, None].expand(-1, WIDTH))[:, 0] - rows["x"].sin()
        return error.square().mean()

    memory = f"{options.megabytes}m"
    settings: dict[str, Any] = {"spark.executor.memory": memory, "spark.driver.memory": memory}
    settings |= {"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False}
    builder = SparkSession.builder.master(f"local-cluster[2,1,{options.megabytes}]")
    with builder.config(map=settings).getOrCreate() as spark:
        began = time.perf_counter()
        trained = QuorumTorch(
            model=lambda: nn.Sequential(*(nn.Linear(WIDTH, WIDTH, bias=False) for _ in range(layers))),
            loss=loss,
            optimizer=lambda model: torch.optim.AdamW(model.parameters(), 1e-4, fused=True),
            device=options.device,
            agents=2,
            batch_size=1,
            algorithm="diloco",
            coupling_period=options.period,
            rounds=options.rounds,
            exchange_delay=options.delay,
            probe_every_epochs=0,
            validation_fraction=0.005,
            progress=False,
        ).fit(spark.range(2000).selectExpr("id / 2000 AS x"))
        print(", ".join(f"{part} {seconds:.1f} s" for part, seconds in trained.summary["time"].items()))
        return time.perf_counter() - began, trained.history.overhead_seconds[WARM_ROUNDS:].median()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--millions", type=int, default=25, help="of parameters")
    parser.add_argument("--period", type=int, default=32)
    parser.add_argument("--rounds", type=int, default=8)
    parser.add_argument("--delay", type=float, default=0.25, help="exchange.delay")
    parser.add_argument("--megabytes", type=int, default=1024, help="of each JVM's heap")
    parser.add_argument("--device", default="cpu")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        folder = Path(directory)
        torch.multiprocessing.spawn(all_reduce, (options.millions * WIDTH**2, folder), 2)  # type: ignore[attr-defined, no-untyped-call]
        floor = float((folder / "reduce-0").read_text())
        seconds, reported = train(options, folder)
        times = max((step_times(file) for file in folder.glob("steps-*")), key=len)
    gaps = np.diff(times[WARM_ROUNDS * options.period :])
    rounds = gaps[: len(gaps) // options.period * options.period].reshape(-1, options.period)
    stall = np.median(rounds.sum(1)) - options.period * np.median(gaps)
    print(
        f"A step takes {np.median(gaps):.2f} s and an all-reduce {floor:.3f} s."
        f" The stall is {stall:.2f} s, or {stall / floor:.1f} all-reduces; the run reports {reported:.2f} s."
        f" {seconds - (times[-1] - times[1]):.0f} s lie outside the steps."
    )


def step_times(file: Path) -> list[float]:
    """Returns when a worker began each step. The trial has repeated the first ones."""
    return list(dict(np.loadtxt(file, ndmin=2)).values())


if __name__ == "__main__":
    main()

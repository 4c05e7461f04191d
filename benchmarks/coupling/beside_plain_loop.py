"""Divides the test loss of QuorumTorch with its default coupling by that of a plain loop, for unlike models.

The plain loop has the batch of all agents and the same steps, which is what DistributedDataParallel computes. Like
Quorum it delivers a moving average with the weight 0.5, taken every coupling.period steps, unless it has batch norm.
"""

import argparse
import tempfile
from pathlib import Path
from typing import Any

import families
import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import torch
from families import Family, Rows
from matplotlib.figure import Figure
from pyspark import cloudpickle
from pyspark.sql import SparkSession
from torch import Tensor, nn
from torch.nn.utils import parameters_to_vector, vector_to_parameters

from quorumsgd import QuorumTorch

VALIDATION_ROWS = 100


def _take(rows: Rows, index: Tensor) -> Rows:
    return {name: column[index] for name, column in rows.items()}


def plain_loop(family: Family, rows: Rows, seed: int, averaged_every: int | None) -> nn.Module:
    torch.manual_seed(seed)
    model, count, size = family.model(), len(rows["x"]), family.agents * family.batch_size
    optimizer = family.optimizer(model)
    scheduler = family.scheduler(optimizer, family.steps) if family.scheduler else None
    order = torch.cat([torch.randperm(count) for _ in range(1 + family.steps * size // count)])
    average = parameters_to_vector(model.parameters()).detach()
    for step, index in enumerate(order.split(size)[: family.steps], 1):
        optimizer.zero_grad()
        family.loss(model, _take(rows, index)).backward()
        optimizer.step()
        if scheduler and step < family.steps:
            scheduler.step()
        if (family.steps - step) % (averaged_every or 1) == 0:
            average.lerp_(parameters_to_vector(model.parameters()).detach(), 0.5 if averaged_every else 1)
    vector_to_parameters(average, model.parameters())
    return model


def compare(spark: SparkSession, family: Family, seed: int, settings: dict[str, Any]) -> dict[str, float]:
    order = torch.randperm(len(family.rows["x"]), generator=torch.Generator().manual_seed(0))
    test, rest = order[: len(order) // 6], order[len(order) // 6 :]
    training = rest[VALIDATION_ROWS:]
    columns = {name: list(column.numpy()) for name, column in _take(family.rows, rest).items()}
    with tempfile.TemporaryDirectory() as directory:
        pq.write_table(pa.table({**columns, "held": np.arange(len(rest)) < VALIDATION_ROWS}), f"{directory}/rows")
        trained = QuorumTorch(
            model=family.model,
            loss=family.loss,
            optimizer=family.optimizer,
            scheduler=family.scheduler,
            agents=family.agents,
            batch_size=family.batch_size,
            epochs=family.steps * family.agents * family.batch_size / len(training),
            seed=seed,
            validation_indicator_col="held",
            progress=False,
            **settings,
        ).fit(spark.read.parquet(f"{directory}/rows"))
    chosen = trained.configuration
    averaged_every = chosen["coupling"]["period"] if chosen["quorum"]["average"] == "exponential" else None
    plain = plain_loop(family, _take(family.rows, training), seed, averaged_every)
    with torch.no_grad():
        ours, theirs = (
            float(family.loss(model.eval(), _take(family.rows, test))) for model in (trained.module(), plain)
        )
    return {
        "agents": family.agents,
        "steps": family.steps,
        "rounds": trained.summary["rounds"],
        "ours": ours,
        "plain": theirs,
    }


def draw(results: pd.DataFrame, file: Path) -> None:
    figure = Figure(figsize=(7, 4.2), layout="constrained")
    axes = figure.subplots()
    axes.axvline(1, color="grey", linewidth=1)
    axes.plot(results.ratio, results.family + " (" + results.agents.astype(str) + " agents)", "o")
    axes.set_xlim(left=0)
    axes.invert_yaxis()
    axes.grid(axis="y", alpha=0.3)
    axes.set_xlabel("test loss over the plain loop's; one point for each seed")
    figure.savefig(file, dpi=110)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog=families.__doc__)
    parser.add_argument("data", type=Path)
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2])
    parser.add_argument("--only", nargs="+", metavar="FAMILY")
    parser.add_argument("--behaviour", type=int, help="measures the default of an earlier release")
    parser.add_argument("--delay", type=float, default=0, help="exchange.delay, which the codebook does not allow")
    parser.add_argument("--plot", type=Path, default=Path("coupling.png"))
    options = parser.parse_args()
    torch.set_num_threads(1)
    cloudpickle.register_pickle_by_value(families)
    spark = SparkSession.builder.master("local[2]").config("spark.ui.showConsoleProgress", "false").getOrCreate()
    settings = {"behaviour": options.behaviour, "exchange_delay": options.delay}
    found = []
    for name, family in families.families(options.data).items():
        for seed in options.seeds if name in (options.only or [name]) else ():
            found.append({"family": name, "seed": seed, **compare(spark, family, seed, settings)})
            print(found[-1], flush=True)
    results = pd.DataFrame(found)
    results["ratio"] = results.ours / results.groupby("family").plain.transform("mean")
    print(results.round(3).to_string(index=False))
    print(f"Geometric mean {np.exp(np.log(results.ratio).mean()):.3f}, largest {results.ratio.max():.3f}")
    draw(results, options.plot)


if __name__ == "__main__":
    main()

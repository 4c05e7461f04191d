"""Divides the test loss of QuorumTorch with the coupling that it chooses by that of a plain loop, for unlike models.

The plain loop has the batch of all agents and the same steps, as DistributedDataParallel with SyncBatchNorm has. Like
Quorum it delivers the average `recent` of its parameters, taken every coupling.period steps, unless it has batch norm.
Both start from the same parameters.
At the tuned rates, both have the plain loop's best rate on a grid of factors of two, chosen without the test rows.
Results are added to a file, and what it already holds is not measured again.
"""

import argparse
import copy
import json
import math
import tempfile
from functools import cache
from itertools import cycle, product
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

from quorumsgd import QuorumTorch, QuorumTorchModel

VALIDATION_ROWS = 100
MOST_DOUBLINGS = 6
RATES = ["usual", "tuned"]


def take(rows: Rows, index: Tensor) -> Rows:
    return {name: column[index] for name, column in rows.items()}


def plain_loop(family: Family, rows: Rows, seed: int, averaged_every: int | None) -> nn.Module:
    return last_and_average(family, rows, seed, averaged_every)[bool(averaged_every)]


def last_and_average(family: Family, rows: Rows, seed: int, averaged_every: int | None) -> tuple[nn.Module, nn.Module]:
    torch.manual_seed(seed)
    model, count, size = (family.model(), len(rows["x"]), family.agents * family.batch_size)
    optimizer = family.optimizer(model)
    scheduler = family.scheduler(optimizer, family.steps) if family.scheduler else None
    order = torch.cat([torch.randperm(count) for _ in range(1 + family.steps * size // count)])
    average = parameters_to_vector(model.parameters()).detach()
    for step, index in enumerate(order.split(size)[: family.steps], 1):
        optimizer.zero_grad()
        family.loss(model, take(rows, index)).backward()
        optimizer.step()
        if scheduler and step < family.steps:
            scheduler.step()
        if averaged_every and (family.steps - step) % averaged_every == 0:
            share = min(0.5, 10 / (10 + math.ceil(step / averaged_every)))
            average.lerp_(parameters_to_vector(model.parameters()).detach(), share)
    averaged = copy.deepcopy(model)
    vector_to_parameters(average, averaged.parameters())
    return model, averaged


def split(family: Family) -> tuple[Tensor, Tensor]:
    """Returns the test rows and the others."""
    order = torch.randperm(len(family.rows["x"]), generator=torch.Generator().manual_seed(0))
    return order[: len(order) // 6], order[len(order) // 6 :]


def best_factor(family: Family) -> float:
    """Doubles or halves the plain loop's rate while that lowers its loss on a fifth of the rows that is held out."""
    rest = split(family)[1]
    held, training = (take(family.rows, rest[: len(rest) // 5]), take(family.rows, rest[len(rest) // 5 :]))

    @cache
    def loss(doublings: int) -> float:
        model = plain_loop(family.at_rate(2.0**doublings), training, 0, None).eval()
        with torch.no_grad():
            return float(family.loss(model, held).nan_to_num(math.inf))

    best = 0
    for _ in range(MOST_DOUBLINGS):
        best = min(best, best - 1, best + 1, key=loss)
    return 2.0**best


def fit(spark: SparkSession, family: Family, rest: Tensor, seed: int, settings: dict[str, Any]) -> QuorumTorchModel:
    """Trains on these rows, except for the first few."""
    training = rest[VALIDATION_ROWS:]
    columns = {name: list(column.numpy()) for name, column in take(family.rows, rest).items()}
    with tempfile.TemporaryDirectory() as directory:
        pq.write_table(pa.table({**columns, "held": np.arange(len(rest)) < VALIDATION_ROWS}), f"{directory}/rows")
        return QuorumTorch(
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


def compare(spark: SparkSession, family: Family, seed: int, settings: dict[str, Any]) -> dict[str, Any]:
    test, rest = split(family)
    training, trained = rest[VALIDATION_ROWS:], fit(spark, family, rest, seed, settings)
    chosen = trained.configuration
    averaged_every = chosen["coupling"]["period"] if chosen["quorum"]["average"] != "none" else None
    plain = plain_loop(family, take(family.rows, training), seed, averaged_every)
    with torch.no_grad():
        ours, theirs = (
            float(family.loss(model.eval(), take(family.rows, test))) for model in (trained.module(), plain)
        )
    return {
        "algorithm": chosen["algorithm"],
        "agents": family.agents,
        "steps": family.steps,
        "rounds": trained.summary["rounds"],
        "ours": ours,
        "plain": theirs,
    }


def recorded(file: Path, **wanted: Any) -> list[dict[str, Any]]:
    lines = file.read_text().splitlines() if file.exists() else []
    return [each for each in map(json.loads, lines) if wanted.items() <= each.items()]


def report(results: pd.DataFrame, file: Path) -> None:
    results["ratio"] = results.ours / results.plain
    print(results.pivot_table(["ratio", "rounds"], "family", ["rates", "algorithm"], sort=False).round(2).to_string())
    real = results[~results.family.str.contains("made up")]
    for (rates, algorithm), own in real.groupby(["rates", "algorithm"]):
        mean, rounds = (np.exp(np.log(own.ratio).mean()), own.groupby("family").rounds.mean().sum())
        print(f"{algorithm}, {rates} rates: geometric mean {mean:.3f}, worst {own.ratio.max():.2f}, {rounds} rounds")
    figure = Figure(figsize=(9, 4.4), layout="constrained")
    for axes, rates in zip(figure.subplots(1, 2, sharex=True, sharey=True), RATES, strict=True):
        axes.axvline(1, color="grey", linewidth=1)
        for (algorithm, own), marker in zip(real[real.rates == rates].groupby("algorithm"), cycle("xo+s")):
            names = own.family + " (" + own.agents.astype(str) + " agents)"
            axes.plot(own.ratio, names, marker, alpha=0.8, label=algorithm)
        axes.set_title(f"{rates} learning rates")
        axes.grid(axis="y", alpha=0.3)
    axes.invert_yaxis()
    axes.legend()
    figure.supxlabel("test loss over the plain loop's; one point for each seed", fontsize="medium")
    figure.savefig(file, dpi=110)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog=families.__doc__)
    parser.add_argument("data", type=Path)
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2])
    parser.add_argument("--only", nargs="+", metavar="FAMILY")
    parser.add_argument("--algorithms", nargs="+", default=["qsgd", "diloco"], help="or default")
    parser.add_argument("--rates", nargs="+", choices=RATES, default=RATES)
    parser.add_argument("--results", type=Path, default=Path("coupling.jsonl"))
    parser.add_argument("--delay", type=float, help="exchange.delay, which the codebook does not allow")
    parser.add_argument("--plot", type=Path, default=Path("coupling.png"))
    options = parser.parse_args()
    torch.set_num_threads(1)
    cloudpickle.register_pickle_by_value(families)
    spark = SparkSession.builder.master("local[2]").config("spark.ui.showConsoleProgress", "false").getOrCreate()
    settings = {"exchange_delay": options.delay}
    models = families.families(options.data)
    for seed, name, rates, asked in product(options.seeds, options.only or models, options.rates, options.algorithms):
        case = {"family": name, "asked": asked, "seed": seed, **settings}
        if recorded(options.results, **case, rates=rates):
            continue
        known = recorded(options.results, family=name, rates=rates)
        factor = known[0]["factor"] if known else best_factor(models[name]) if rates == "tuned" else 1
        named = settings if asked == "default" else settings | {"algorithm": asked}
        same = recorded(options.results, **case, factor=factor)
        losses = same[0] if same else compare(spark, models[name].at_rate(factor).starting_at(seed), seed, named)
        with options.results.open("a") as file:
            print(json.dumps(losses | case | {"rates": rates, "factor": factor}), file=file)
    report(pd.DataFrame(recorded(options.results, **settings)), options.plot)


if __name__ == "__main__":
    main()

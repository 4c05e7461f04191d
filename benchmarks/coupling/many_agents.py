"""Gives recipes that are tuned on one device to many agents, and compares them with DistributedDataParallel (DDP).

All train for the same epochs. DDP is a plain loop with the batch of all agents. Its rate, like that of the recipe, is
the best on a grid of factors of two, which is chosen on validation rows. Quorum gets the recipe's rate, or DDP's.
Results are added to two files, and what they already hold is not measured again.
"""

import argparse
import json
import math
from dataclasses import replace
from functools import cache
from itertools import product
from pathlib import Path
from typing import Any

import families
import numpy as np
import pandas as pd
import recipes
import torch
from beside_plain_loop import VALIDATION_ROWS, fit, plain_loop, recorded, split, take
from families import Family
from matplotlib.figure import Figure
from pyspark import cloudpickle
from pyspark.sql import SparkSession
from torch import Tensor, nn


def parts(family: Family) -> tuple[Tensor, Tensor, Tensor]:
    """Returns the test rows, those that choose a rate, and those of a fit."""
    test, rest = split(family)
    return test, rest[: len(rest) // 8], rest[len(rest) // 8 :]


def spread_over(family: Family, agents: int) -> Family:
    return replace(family, agents=agents, steps=family.steps // agents)


@torch.no_grad()
def loss_of(family: Family, model: nn.Module, index: Tensor) -> float:
    return float(family.loss(model.eval(), take(family.rows, index)).nan_to_num(math.inf))


def reference(file: Path, name: str, recipe: Family, agents: int, seed: int) -> dict[str, Any]:
    """Returns the plain loop's losses at its best rate. The first seed in the file chooses that rate."""
    case = {"family": name, "agents": agents}
    if known := recorded(file, **case, seed=seed):
        return known[0]
    test, held, rest = parts(recipe)

    @cache
    def losses(factor: float) -> dict[str, float]:
        family = spread_over(recipe, agents).at_rate(factor).starting_at(seed)
        model = plain_loop(family, take(family.rows, rest[VALIDATION_ROWS:]), seed, None)
        return {"factor": factor, "validation": loss_of(family, model, held), "test": loss_of(family, model, test)}

    if known := recorded(file, **case):
        best = known[0]["factor"]
    else:
        best = 1.0 if agents == 1 else 2 * reference(file, name, recipe, 1, seed)["factor"]
        while (better := min(best, best / 2, best * 2, key=lambda each: losses(each)["validation"])) != best:
            best = better
    return _record(file, case | {"seed": seed} | losses(best))


def _record(file: Path, result: dict[str, Any]) -> dict[str, Any]:
    with file.open("a") as lines:
        print(json.dumps(result), file=lines)
    return result


def report(results: pd.DataFrame, references: pd.DataFrame, file: Path) -> None:
    keys = ["family", "agents", "seed"]
    alone = references[references.agents == 1].set_index(["family", "seed"]).test.rename("alone")
    table = results.join(references.set_index(keys).test.rename("DDP"), keys).join(alone, ["family", "seed"])
    table = table.assign(over_ddp=table.test / table.DDP, over_one=table.test / table.alone)
    columns = ["over_ddp", "over_one", "rounds", "useful", "warnings"]
    print(table.pivot_table(columns, ["rates", "agents", "family"], sort=False).round(2).to_string())
    for (rates, agents), own in table.groupby(["rates", "agents"]):
        mean = np.exp(np.log(own.over_ddp).mean())
        print(f"{agents} agents, rate of {rates}: over DDP {mean:.3f} (geometric mean), worst {own.over_ddp.max():.2f}")
    shown = table[table.rates == "one-device"].assign(ddp=table.DDP / table.alone)
    figure = Figure(figsize=(11, 4.6), layout="constrained")
    panels = figure.subplots(2, math.ceil(shown.family.nunique() / 2), sharex=True, squeeze=False)
    for axes, (name, own) in zip(panels.flat, shown.groupby("family", sort=False), strict=False):
        means = own.groupby("agents")[["over_one", "ddp"]].mean()
        axes.plot([1, *means.index], [1, *means.over_one], "o-", label="Quorum")
        axes.plot([1, *means.index], [1, *means.ddp], "x--", label="DDP, tuned again")
        axes.set_xscale("log", base=2)
        axes.set_xticks(ticks := [1, *sorted(set(shown.agents))], map(str, ticks))
        axes.set_title(f"{name}{' (held out)' * (name in recipes.HELD_OUT)}", fontsize="medium")
        axes.grid(alpha=0.3)
    figure.legend(*panels[0, 0].get_legend_handles_labels(), loc="outside upper center", ncols=2, frameon=False)
    figure.supxlabel("agents", fontsize="medium")
    figure.supylabel("test loss over that on one device", fontsize="medium")
    figure.savefig(file, dpi=100)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog=recipes.__doc__)
    parser.add_argument("data", type=Path)
    parser.add_argument("--agents", type=int, nargs="+", default=[8, 32])
    parser.add_argument("--seeds", type=int, nargs="+", default=[1])
    parser.add_argument("--only", nargs="+", metavar="FAMILY")
    parser.add_argument("--rates", nargs="+", choices=["one-device", "whole-batch"], default=["one-device"])
    parser.add_argument("--set", type=json.loads, default={}, help="further keywords of QuorumTorch, as JSON")
    parser.add_argument("--references", type=Path, default=Path("references.jsonl"))
    parser.add_argument("--results", type=Path, default=Path("many-agents.jsonl"))
    parser.add_argument("--plot", type=Path, default=Path("many-agents.png"))
    options = parser.parse_args()
    torch.set_num_threads(1)
    cloudpickle.register_pickle_by_value(families)
    cloudpickle.register_pickle_by_value(recipes)
    settings: dict[str, Any] = {"spark.ui.showConsoleProgress": "false", "spark.driver.memory": "3g"}
    spark = SparkSession.builder.master("local[2]").config(map=settings).getOrCreate()
    models = recipes.recipes(options.data)
    for seed, agents, name, rates in product(options.seeds, options.agents, options.only or models, options.rates):
        case = {"family": name, "agents": agents, "seed": seed, "rates": rates, "set": options.set}
        if recorded(options.results, **case):
            continue
        alone, ddp = (reference(options.references, name, models[name], each, seed) for each in (1, agents))
        factor = (alone if rates == "one-device" else ddp)["factor"]
        family = spread_over(models[name], agents).at_rate(factor).starting_at(seed)
        test, held, rest = parts(family)
        trained = fit(spark, family, rest, seed, options.set)
        model, summary = trained.module(), trained.summary
        counts = {
            "rounds": summary["rounds"],
            "useful": summary.get("useful_agents"),
            "warnings": len(trained.warnings),
        }
        losses = {"validation": loss_of(family, model, held), "test": loss_of(family, model, test)}
        _record(options.results, case | losses | counts)
    results = pd.DataFrame(recorded(options.results, set=options.set))
    report(results, pd.DataFrame(recorded(options.references)), options.plot)


if __name__ == "__main__":
    main()

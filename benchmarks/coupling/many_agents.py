"""Gives recipes that are tuned on one device to 2 to 64 agents, and compares them with DistributedDataParallel (DDP).

DDP is tuned again for each number of agents by references.py, which can also add DDP with Muon. Quorum gets the
recipe's rate, or DDP's, and trains for some shares of DDP's epochs. Between those, the report interpolates the share
and the exchanges that reach DDP's test loss. Results are added to two files, and what they hold is not measured again.
"""

import json
import math
from itertools import product
from pathlib import Path
from typing import Any

import families
import numpy as np
import pandas as pd
import recipes
import torch
from beside_plain_loop import fit, recorded
from matplotlib.figure import Figure
from pyspark import cloudpickle
from pyspark.sql import SparkSession
from references import KINDS, arguments, loss_of, parts, record, reference, spread_over

CASE = ["rates", "agents", "family", "seed"]


def _geometric_mean(values: pd.Series) -> float:
    return float(np.exp(np.log(values).mean()))


def needed(runs: pd.DataFrame) -> pd.Series:
    """Returns the least share of the epochs that reaches DDP's loss, with its exchanges. Nothing is extrapolated."""
    runs = runs.sort_values("share")
    reaching = np.flatnonzero(runs.over_ddp <= 1)
    if not len(reaching):
        return pd.Series({"epochs": f"> {runs.share.iloc[-1]:g}", "exchanges": f"> {runs.rounds.iloc[-1]}"})
    if reaching[0] == 0:
        return pd.Series({"epochs": f"< {runs.share.iloc[0]:g}", "exchanges": f"< {runs.rounds.iloc[0]}"})
    around = np.log(runs[["over_ddp", "share", "rounds"]].iloc[[reaching[0], reaching[0] - 1]])
    share, rounds = (math.exp(np.interp(0, around.over_ddp, around[name])) for name in ("share", "rounds"))
    return pd.Series({"epochs": f"{share:.2f}", "exchanges": f"{rounds:.0f}"})


def report(results: pd.DataFrame, references: pd.DataFrame) -> pd.DataFrame:
    """Prints the ratios of the test losses, and returns the results with them."""
    keys = ["family", "agents", "seed"]
    losses = references.pivot_table("test", keys, "kind").reindex(columns=KINDS)
    table = results.join(losses, keys).join(losses.ddp.xs(1, level="agents").rename("alone"), ["family", "seed"])
    table = table.assign(over_ddp=table.test / table.ddp, over_muon=table.test / table.muon)
    table["period"] = table.steps / table.rounds
    shown = table.pivot_table(["over_ddp", "over_muon", "period", "useful"], CASE, "share").round(2)
    shown[[("needs", "epochs"), ("needs", "exchanges")]] = table.groupby(CASE).apply(needed, include_groups=False)
    print(shown.to_string())
    summary = table.groupby(["rates", "share", "agents"]).agg(
        runs=("over_ddp", "count"),
        over_ddp=("over_ddp", _geometric_mean),
        worst=("over_ddp", "max"),
        with_muon=("over_muon", "count"),
        over_muon=("over_muon", _geometric_mean),
        period=("period", _geometric_mean),
    )
    print("\nGeometric means, and the worst ratio:", summary.round(3).to_string(), sep="\n")
    whole = table[(table.share == 1) & table.useful.notna()]
    by_advice = (whole.test / whole.alone).groupby((whole.agents <= whole.useful).rename("at most useful_agents"))
    print("\nOver one device:", by_advice.agg(["count", _geometric_mean, "max"]).round(3).to_string(), sep="\n")
    return table


def plot(table: pd.DataFrame, file: Path) -> None:
    shown = table[(table.rates == "one-device") & (table.share == 1)]
    shown = shown.assign(over_one=shown.test / shown.alone, ddp=shown.ddp / shown.alone)
    if shown.empty:
        return
    figure = Figure(figsize=(11, 4.6), layout="constrained")
    panels = figure.subplots(2, math.ceil(shown.family.nunique() / 2), sharex=True, squeeze=False)
    for axes, (name, own) in zip(panels.flat, shown.groupby("family", sort=False), strict=False):
        means = own.groupby("agents")[["over_one", "ddp"]].mean()
        axes.plot([1, *means.index], [1, *means.over_one], "o-", label="Quorum")
        axes.plot([1, *means.index], [1, *means.ddp], "x--", label="DDP, tuned again")
        axes.set_xscale("log", base=2)
        axes.set_xticks(ticks := [1, *sorted(set(shown.agents))], map(str, ticks))
        axes.set_title(f"{name}{' (held out)' * (name in recipes.HELD_OUT)}", fontsize="medium")
        axes.tick_params(labelbottom=True)
        axes.grid(alpha=0.3)
    for unused in panels.flat[shown.family.nunique() :]:
        unused.remove()
    figure.legend(*panels[0, 0].get_legend_handles_labels(), loc="outside upper center", ncols=2, frameon=False)
    figure.supxlabel("agents", fontsize="medium")
    figure.supylabel("test loss over that on one device", fontsize="medium")
    figure.savefig(file, dpi=100)


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("--shares", type=float, nargs="+", default=[1, 0.5], help="of DDP's epochs")
    parser.add_argument("--rates", nargs="+", choices=["one-device", "whole-batch"], default=["one-device"])
    parser.add_argument("--set", type=json.loads, default={}, help="further keywords of QuorumTorch, as JSON")
    parser.add_argument("--results", type=Path, default=Path("many-agents.jsonl"))
    parser.add_argument("--plot", type=Path, default=Path("many-agents.png"))
    options = parser.parse_args()
    torch.set_num_threads(1)
    cloudpickle.register_pickle_by_value(families)
    cloudpickle.register_pickle_by_value(recipes)
    settings: dict[str, Any] = {"spark.ui.showConsoleProgress": "false", "spark.driver.memory": "3g"}
    spark = SparkSession.builder.master("local[2]").config(map=settings).getOrCreate()
    models = recipes.recipes(options.data)
    cases = product(options.seeds, options.shares, options.agents, options.only or models, options.rates)
    for seed, share, agents, name, rates in cases:
        case = {"family": name, "agents": agents, "seed": seed, "rates": rates, "share": share, "set": options.set}
        if recorded(options.results, **case):
            continue
        alone, ddp = (reference(options.references, name, models[name], each, seed) for each in (1, agents))
        factor = (alone if rates == "one-device" else ddp)["factor"]
        family = spread_over(models[name], agents, share).at_rate(factor).starting_at(seed)
        test, held, rest = parts(family)
        trained = fit(spark, family, rest, seed, options.set)
        model, summary = trained.module(), trained.summary
        counts = {
            "algorithm": trained.configuration["algorithm"],
            "steps": family.steps,
            "rounds": summary["rounds"],
            "useful": summary.get("useful_agents"),
            "warnings": len(trained.warnings),
        }
        losses = {"validation": loss_of(family, model, held), "test": loss_of(family, model, test)}
        record(options.results, case | losses | counts)
    results = pd.DataFrame(recorded(options.results, set=options.set))
    plot(report(results, pd.DataFrame(recorded(options.references))), options.plot)


if __name__ == "__main__":
    main()

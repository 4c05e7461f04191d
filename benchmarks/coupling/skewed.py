"""Compares the loss and the mean prediction of Quorum's defaults with those of a plain loop, on skewed tables.

Both take the same steps of Adam with a linear decay from the same start. Each agent has 32 rows at a time, and the
plain loop those of all agents. The table preset has its own recipe, and stands beside the plain loop of 8 agents.
Deciles are those of the true mean among new rows. Results are added to a file, and what it holds is not measured again.
"""

import argparse
import json
import tempfile
from collections.abc import Mapping
from dataclasses import replace
from itertools import product
from pathlib import Path
from typing import Any

import families
import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import skews
import torch
from beside_plain_loop import VALIDATION_ROWS, fit, plain_loop, recorded, take
from families import Family, Rows, optimiser
from pyspark import cloudpickle
from pyspark.ml.functions import vector_to_array
from pyspark.sql import DataFrame, SparkSession
from skews import SKEWS, Skew
from torch import Tensor, nn
from torch.nn import functional
from torch.optim.lr_scheduler import LambdaLR

from quorumsgd import QuorumClassifier, QuorumRegressor

EPOCHS = 2
TEST_ROWS = 200_000
PRESET = "preset"


def _mean(loss: Any) -> Any:
    return loss["loss"] if isinstance(loss, Mapping) else loss


def _family(skew: Skew, rows: Rows, agents: int, seed: int) -> Family:
    def decay(optimizer: torch.optim.Optimizer, steps: int) -> LambdaLR:
        return LambdaLR(optimizer, lambda step: 1 - step / steps)

    steps = EPOCHS * (skew.rows - VALIDATION_ROWS) // (32 * agents)
    return Family(rows, skew.model, skew.loss, optimiser(torch.optim.Adam, 0.01), agents, steps, decay).starting_at(
        seed
    )


def _plain(skew: Skew, family: Family, seed: int) -> nn.Module:
    """A mean that is weighted within each minibatch would be biased itself, so the loop divides by the mean weight."""
    usual = family.rows["weight"].mean() if "weight" in family.rows else None

    def loss(model: nn.Module, rows: Rows) -> Any:
        return _mean(skew.loss(model, rows)) * (1 if usual is None else rows["weight"].mean() / usual)

    training = take(family.rows, torch.arange(VALIDATION_ROWS, skew.rows))
    return plain_loop(replace(family, loss=loss), training, seed, None)


def _figures(predicted: Tensor, loss: float, truth: Tensor) -> dict[str, Any]:
    deciles = [each.mean().item() for each in predicted[truth.argsort(stable=True)].chunk(10)]
    return {"mean": predicted.mean().item(), "loss": loss, "deciles": deciles}


@torch.no_grad()
def _of_module(skew: Skew, model: nn.Module, test: Rows) -> dict[str, Any]:
    return _figures(skew.predict(model.eval(), test), _mean(skew.loss(model, test)).item(), test["truth"])


def _table(spark: SparkSession, rows: Rows, path: str) -> DataFrame:
    columns = {f"x{index}": each.numpy() for index, each in enumerate(rows["x"].T.contiguous())}
    columns |= {"advert": rows["advert"].numpy().astype(str)} if "advert" in rows else {}
    columns |= {"weight": rows["weight"].numpy()} if "weight" in rows else {}
    pq.write_table(pa.table(columns | {"label": rows["y"].numpy()}), path)
    return spark.read.parquet(path).coalesce(1)


def _of_preset(spark: SparkSession, skew: Skew, rows: Rows, test: Rows, seed: int) -> dict[str, Any]:
    y, has_classes = test["y"], not test["y"].frac().any() if test["y"].is_floating_point() else True
    with tempfile.TemporaryDirectory() as directory:
        table, new = _table(spark, rows, f"{directory}/rows"), _table(spark, test, f"{directory}/test")
        features = [name for name in table.columns if name not in ("label", "weight")]
        kind = QuorumClassifier if has_classes else QuorumRegressor
        scored = kind(features_col=features, seed=seed, progress=False, **skew.preset or {}).fit(table).transform(new)
        column = vector_to_array(scored.probability) if has_classes else scored.prediction
        found = torch.tensor([row[0] for row in scored.select(column).collect()]).float()
    if not has_classes:
        return _figures(found, functional.mse_loss(found, y).item(), test["truth"])
    losses, weights = (
        functional.nll_loss(found.log(), y.long(), reduction="none"),
        test.get("weight", torch.ones(len(y))),
    )
    return _figures(found[:, int(found.shape[1] == 2)], (losses @ weights / weights.sum()).item(), test["truth"])


def compare(spark: SparkSession, skew: Skew, agents: str, seed: int) -> dict[str, Any]:
    torch.manual_seed(seed)
    rows, test = skew.draw(skew.rows), skew.draw(TEST_ROWS)
    del rows["truth"]
    family = _family(skew, rows, 8 if agents == PRESET else int(agents), seed)
    if agents == PRESET:
        ours = _of_preset(spark, skew, rows, test, seed)
    else:
        ours = _of_module(skew, fit(spark, family, torch.arange(skew.rows), seed, {}).module(), test)
    return {
        "ours": ours,
        "plain": _of_module(skew, _plain(skew, family, seed), test),
        "truth": test["truth"].mean().item(),
    }


def report(results: list[dict[str, Any]]) -> None:
    table, lines = pd.json_normalize(results), []
    for (family, agents), own in table.groupby(["family", "agents"], sort=False):
        deciles = np.mean(own["ours.deciles"].tolist(), 0) / np.mean(own["plain.deciles"].tolist(), 0)
        lines.append(
            {
                "family": family,
                "agents": agents,
                "seeds": len(own),
                "mean / plain": own["ours.mean"].mean() / own["plain.mean"].mean(),
                "mean / truth": own["ours.mean"].mean() / own.truth.mean(),
                "loss / plain": np.exp(np.log(own["ours.loss"] / own["plain.loss"]).mean()),
                "deciles / plain": " ".join(f"{each:.2f}" for each in deciles),
            }
        )
    shown = pd.DataFrame(lines).sort_values("family", kind="stable")
    print(shown.round(3).to_string(index=False))
    print(f"loss: geometric mean {np.exp(np.log(shown['loss / plain']).mean()):.3f}")
    print(f"mean prediction: at most {(shown['mean / plain'] - 1).abs().max():.1%} from the plain loop's")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog=skews.__doc__)
    parser.add_argument("--agents", nargs="+", default=["2", "8", "32", PRESET], help=f"numbers, or {PRESET}")
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3])
    parser.add_argument("--only", nargs="+", choices=SKEWS, default=list(SKEWS), metavar="FAMILY")
    parser.add_argument("--results", type=Path, default=Path("skewed.jsonl"))
    options = parser.parse_args()
    torch.set_num_threads(1)
    cloudpickle.register_pickle_by_value(families)
    cloudpickle.register_pickle_by_value(skews)
    settings: dict[str, Any] = {"spark.ui.showConsoleProgress": "false", "spark.driver.memory": "3g"}
    spark = SparkSession.builder.master("local[2]").config(map=settings).getOrCreate()
    for seed, agents, name in product(options.seeds, options.agents, options.only):
        case = {"family": name, "agents": agents, "seed": seed}
        if not recorded(options.results, **case) and (agents != PRESET or SKEWS[name].preset is not None):
            found = compare(spark, SKEWS[name], agents, seed)
            with options.results.open("a") as file:
                print(json.dumps(case | found), file=file)
    report(recorded(options.results))


if __name__ == "__main__":
    main()

"""Tunes the plain loops with which many_agents.py compares Quorum. Several processes may fill one file.

Each has the batch of all agents, as DistributedDataParallel (DDP) has. `ddp` takes the recipe's optimiser, and `muon`
gives its hidden matrices to Muon. The rate is doubled or halved until both neighbours are worse on validation rows.
These also choose between the last parameters and their moving average.
"""

import argparse
import json
import math
from dataclasses import replace
from functools import cache
from itertools import product
from pathlib import Path
from typing import Any

import recipes
import torch
from beside_plain_loop import VALIDATION_ROWS, last_and_average, recorded, split, take
from families import Family
from torch import Tensor, nn
from torch.optim import Optimizer

from quorumsgd.torch.nested_optimizers import Several

KINDS = ["ddp", "muon"]
# The moving average is updated about so often.
SAMPLES = 80


def parts(family: Family) -> tuple[Tensor, Tensor, Tensor]:
    """Returns the test rows, those that choose a rate, and those of a fit."""
    test, rest = split(family)
    return test, rest[: len(rest) // 8], rest[len(rest) // 8 :]


def spread_over(family: Family, agents: int, share: float = 1) -> Family:
    """`share` is that of the recipe's epochs."""
    return replace(family, agents=agents, steps=round(share * family.steps / agents))


@torch.no_grad()
def loss_of(family: Family, model: nn.Module, index: Tensor) -> float:
    return float(family.loss(model.eval(), take(family.rows, index)).nan_to_num(math.inf))


def _with_muon(family: Family) -> Family:
    def optimizer(model: nn.Module) -> Optimizer:
        layers = [each for each in model.modules() if isinstance(each, nn.Linear | nn.GRU | nn.MultiheadAttention)]
        layers.remove(getattr(model, "read", layers[-1]))  # the head
        hidden = {id(each) for layer in layers for each in layer.parameters(recurse=False) if each.ndim == 2}
        usual = family.optimizer(model)
        (group,) = usual.param_groups
        matrices = {id(each): each for each in group["params"] if id(each) in hidden}
        group["params"] = [each for each in group["params"] if id(each) not in matrices]
        muon = torch.optim.Muon(
            list(matrices.values()), group["lr"], group["weight_decay"], adjust_lr_fn="match_rms_adamw"
        )
        return Several([usual, muon])

    return replace(family, optimizer=optimizer)


def reference(file: Path, name: str, recipe: Family, agents: int, seed: int, kind: str = "ddp") -> dict[str, Any]:
    """Returns the plain loop's losses at its best rate. The first seed in the file chooses that rate."""
    case = {"family": name, "agents": agents, "kind": kind}
    if known := recorded(file, **case, seed=seed):
        return known[0]
    test, held, rest = parts(recipe)

    @cache
    def losses(factor: float) -> dict[str, Any]:
        family = spread_over(recipe, agents).at_rate(factor).starting_at(seed)
        family = _with_muon(family) if kind == "muon" else family
        models = last_and_average(family, take(family.rows, rest[VALIDATION_ROWS:]), seed, 1 + family.steps // SAMPLES)
        validation, averaged = min((loss_of(family, each, held), bool(place)) for place, each in enumerate(models))
        found = {"validation": validation, "test": loss_of(family, models[averaged], test)}
        return found | {"factor": factor, "averaged": averaged}

    if known := recorded(file, **case):
        best = known[0]["factor"]
    else:
        best = 1.0 if agents == 1 else reference(file, name, recipe, agents if kind == "muon" else 1, seed)["factor"]
        while (better := min(best, best / 2, best * 2, key=lambda each: losses(each)["validation"])) != best:
            best = better
    return record(file, case | {"seed": seed} | losses(best))


def record(file: Path, result: dict[str, Any]) -> dict[str, Any]:
    with file.open("a") as lines:
        print(json.dumps(result), file=lines)
    return result


def arguments(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, epilog=recipes.__doc__)
    parser.add_argument("data", type=Path)
    parser.add_argument("--agents", type=int, nargs="+", default=[2, 4, 8, 32])
    parser.add_argument("--seeds", type=int, nargs="+", default=[1])
    parser.add_argument("--only", nargs="+", metavar="FAMILY")
    parser.add_argument("--references", type=Path, default=Path("references.jsonl"))
    return parser


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("--kinds", nargs="+", choices=KINDS, default=KINDS)
    options = parser.parse_args()
    torch.set_num_threads(1)
    models = recipes.recipes(options.data)
    for seed, kind, name, agents in product(options.seeds, options.kinds, options.only or models, options.agents):
        if kind != "muon" or name not in recipes.WITHOUT_MUON:
            print(reference(options.references, name, models[name], agents, seed, kind), flush=True)


if __name__ == "__main__":
    main()

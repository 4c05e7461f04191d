"""Only the migration knows what earlier releases have stored."""

import ast
import re
from pathlib import Path
from typing import Any

import pytest
import torch

from quorumsgd.torch import migration
from quorumsgd.torch.rejection import RejectedError

PACKAGE = Path(migration.__file__).parents[1]


def looks_at_a_version(node: ast.AST) -> bool:
    if isinstance(node, ast.Constant):
        return node.value in ("version", "behaviour")
    name = getattr(node, "attr", None) or getattr(node, "id", None) or getattr(node, "arg", None) or ""
    return bool(re.search("behaviour|^VERSION$", name))


def test_no_other_module_looks_at_a_version() -> None:
    modules = [each for each in PACKAGE.rglob("*.py") if each.name != "_keys.py"]

    looking = [each for each in modules if any(map(looks_at_a_version, ast.walk(ast.parse(each.read_text()))))]

    assert looking == [Path(migration.__file__)]


OF_SFT = {"ignoresSftArguments", "plainTexts"}
OF_ADAPTERS = {"skipsRecognition", "zeroBatchIndex", *OF_SFT}


@pytest.mark.parametrize(
    ("stored", "fields"),
    [
        ({}, {"shapes", "keepsCompiled", *OF_ADAPTERS}),
        ({"behaviour": 4}, {"keepsCompiled", *OF_ADAPTERS}),
        ({"behaviour": 5}, OF_ADAPTERS),
        ({"behaviour": 6}, OF_SFT),
        ({"behaviour": 7}, set()),
    ],
)
def test_a_behaviour_becomes_named_fields_once(stored: dict[str, Any], fields: set[str]) -> None:
    migrated = migration.description({"version": 3, "layout": stored})

    assert migrated["layout"].keys() == {*fields, "cutsPromptEnd", "floatDecimals"}
    assert migration.description(migrated) == migrated


def test_the_description_of_a_later_release_is_refused() -> None:
    with pytest.raises(RejectedError, match=r"5 \(expected at most 4; a later Quorum reads it"):
        migration.description({"version": 5, "layout": {}})


@pytest.mark.parametrize(
    ("own", "further", "rate"),
    [
        ([0.5], {}, 0.5),
        (None, {}, 0.1),
        ([0.5], {migration.OWN_RATES: True}, 0.1),
        ([0.5], {"scheduled_steps": 3}, 0.1),
    ],
)
def test_only_a_scaled_rate_is_scaled_back(own: list[float] | None, further: dict[str, Any], rate: float) -> None:
    optimizer = torch.optim.SGD((module := torch.nn.Linear(1, 1)).parameters(), 0.1)

    state = migration.optimizer_state(optimizer.state_dict() | further, optimizer, module, own)

    assert state["param_groups"][0]["lr"] == rate


def test_the_moments_of_one_group_follow_their_parameters_into_two() -> None:
    old = torch.optim.AdamW((module := torch.nn.Linear(3, 2)).parameters(), 0.1)
    module(torch.ones(3)).sum().backward()
    old.step()
    new = torch.optim.AdamW([{"params": [module.bias], "weight_decay": 0}, {"params": [module.weight]}], 0.1)

    new.load_state_dict(migration.optimizer_state(old.state_dict(), new, module, None))

    assert all(torch.equal(new.state[each]["exp_avg"], old.state[each]["exp_avg"]) for each in module.parameters())
    assert [group["weight_decay"] for group in new.param_groups] == [0, 0.01]

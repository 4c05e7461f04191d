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

    assert migrated["layout"].keys() == fields
    assert migration.description(migrated) == migrated


def test_the_description_of_a_later_release_is_refused() -> None:
    with pytest.raises(RejectedError, match=r"5 \(expected at most 4; a later Quorum reads it"):
        migration.description({"version": 5, "layout": {}})


class Decaying(torch.optim.SGD):
    pass


@pytest.mark.parametrize(
    ("kind", "further", "rate"),
    [
        (torch.optim.SGD, {}, 0.5),
        (torch.optim.SGD, {migration.OWN_RATES: True}, 0.1),
        (torch.optim.SGD, {"scheduled_steps": 3}, 0.1),
        (Decaying, {}, 0.1),
    ],
)
def test_only_a_rate_that_nothing_else_has_changed_is_scaled_back(
    kind: type[torch.optim.SGD], further: dict[str, Any], rate: float
) -> None:
    optimizer = kind([torch.zeros(1, requires_grad=True)], 0.1)

    state = migration.optimizer_state(optimizer.state_dict() | further, optimizer, [0.5])

    assert state["param_groups"][0]["lr"] == rate

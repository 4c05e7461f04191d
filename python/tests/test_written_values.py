"""The loader on the cases of Java's WrittenValuesTest."""

import csv
import json
import math
import re
from contextlib import nullcontext
from datetime import timedelta, timezone

import pandas as pd
import pytest
from conftest import ROOT

from quorumsgd.quorum_serving import _Column, _refuse_unknown_fields

LINES = (ROOT / "common/src/test/resources/written-values.csv").read_text().splitlines()
CASES = list(csv.reader((line for line in LINES if not line.startswith("#")), delimiter="|"))


@pytest.mark.parametrize(("kind", "form", "text", "expected", "loader"), CASES)
def test_a_text_has_the_value_that_java_gives_it_or_is_refused(kind, form, text, expected, loader):
    zone = timezone(timedelta(hours=6))
    column = _Column(zone, "x", "x", kind.lower(), 1, missing_numbers=[-999], decimal_comma=form == "DECIMAL_COMMA")

    if loader == "refuses":
        with pytest.raises(ValueError, match="Invalid value of column x"):
            column.tensors(pd.Series([text]))
    else:
        (value,) = column.tensors(pd.Series([text]))["x"]
        assert math.isnan(value) if expected == "missing" else value == float(expected)


STRUCTS = (ROOT / "common/src/test/resources/written-structs.csv").read_text().splitlines()[1:]


@pytest.mark.parametrize(("user", "expected"), [line.split("|") for line in STRUCTS])
def test_a_field_has_the_value_that_java_gives_it(user, expected):
    found = _Column(timezone.utc, "user.home.x", "x", "number", 1).field_of(json.loads(user), "home.x")

    assert found == (None if expected == "missing" else float(expected))


UNKNOWN = (ROOT / "common/src/test/resources/unknown-fields.csv").read_text().splitlines()[1:]


@pytest.mark.parametrize(("users", "expected"), [line.split("|") for line in UNKNOWN])
def test_a_struct_needs_a_known_field_in_some_row(users: str, expected: str) -> None:
    fields = [f"user.{each}" for each in ("age", "id", "home", "home.x", "home.zip", "meta", "meta.source")]
    _refuse_unknown_fields("user", ["home.x", "age"], [], json.loads(users))  # a run of 0.5.0
    refusal = pytest.raises(ValueError, match=re.escape(f"Invalid value of {expected}"))
    with nullcontext() if expected == "accepted" else refusal:
        _refuse_unknown_fields("user", ["home.x", "age"], fields, json.loads(users))


def test_long_ids_that_pandas_has_rounded_are_refused():
    column = _Column(timezone.utc, "basket", "basket", "list", 2, keys=[str(2**62 + 1)])

    assert column.tensors(pd.Series([[2**62 + 1, None]]))["basket.indices"].tolist() == [[1]]
    with pytest.raises(ValueError, match=r"Invalid value of column basket: .* \(expected ids with all their digits"):
        column.tensors(pd.Series([[float(2**62 + 1), math.nan]]))

"""One name means the last good model of a nightly batch, in a directory and in MLflow's registry."""

import runpy
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import quorumsgd
from quorumsgd import jars
from quorumsgd.errors import InvalidInputError


@pytest.mark.long
def test_the_name_and_the_alias_skip_spoilt_and_withdrawn_nights(tmp_path: Path) -> None:
    benchmark = runpy.run_path(str(Path(__file__).parents[2] / "benchmarks/tables/unattended.py"))
    random = np.random.default_rng(0)
    weeks = pd.date_range("2025-01-03", periods=40, freq="7D").strftime("%Y-%m-%d")
    rows = pd.DataFrame({"Date": weeks.repeat(30), "Size": random.normal(size=1200)})
    rows["Weekly_Sales"] = 100 + 20 * rows.Size + random.normal(size=1200)
    nights = [*weeks[-4:-1], weeks[-2]]  # a repeated night adds no version
    benchmark["retrain"](rows, tmp_path, jars.path().resolve(), nights, {nights[1]: "shuffled labels"})


def test_the_predictor_follows_a_link_only_to_a_delivered_night(tmp_path: Path) -> None:
    name, run = tmp_path / "sales-last-good/model", tmp_path / "sales-2026-03-01/model"
    name.mkdir(parents=True)
    run.mkdir(parents=True)
    (run / "refused.txt").touch()
    (name / "last-good.txt").write_text("sales-2026-03-01/model\n")
    with pytest.raises(InvalidInputError, match="this one was refused"):
        quorumsgd.load_predictor(name)
    (name / "last-good.txt").write_text("yesterday")
    with pytest.raises(InvalidInputError, match="expected NAME-DATE/LABEL"):
        quorumsgd.load_predictor(name)

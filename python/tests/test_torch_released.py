"""The PyTorch run that bin/archive-runs lets a release write, with steered rounds, a delay and its own AdamW."""

import json
import zipfile
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from test_torch_commands import quorum
from torch_models import portable


@pytest.fixture(params=["17e971a6"])
def home(request, tmp_path, monkeypatch):
    with zipfile.ZipFile(Path(__file__).with_name(f"run-{request.param}.zip")) as archive:
        archive.extractall(tmp_path)
    for name, value in portable.ENVIRONMENT.items():
        monkeypatch.setenv(name, value)
    return tmp_path


def read(home, kind, name):
    return json.loads((home / kind / "python" / name).read_text())


@pytest.mark.parametrize("placement", ["auto", "sharded"])
def test_a_stopped_run_resumes_to_the_released_hash(home, placement):
    quorum(
        home, "train", "python.conf", "--out=interrupted", "--run-id=python", "--resume", f"--set=placement={placement}"
    )

    manifest = read(home, "interrupted", "manifest.json")
    assert manifest["resumptions"][0]["after_round"] > 0
    assert manifest["configuration"]["placement"] == placement
    assert manifest["configuration"]["coupling"]["period-rule"] == "steered"
    assert manifest["configuration"]["exchange"]["delay"] == 0.25
    whole, resumed = (read(home, kind, "summary.json") for kind in ("whole", "interrupted"))
    for figure in ("quorum_sha256", "validation_loss", "test_loss"):
        assert resumed[figure] == whole[figure]


def test_a_model_keeps_its_predictions(home):
    quorum(home, "score", "whole/python", "--data=rows.csv", "--keep=x", "--to=scores")

    expected = pd.read_json(home / "predictions/python.json", lines=True)
    scored = pd.read_parquet(home / "scores")
    np.testing.assert_allclose(np.stack(scored.prediction), np.stack(expected.prediction), rtol=1e-6)

"""The PyTorch runs that bin/archive-runs lets a release write."""

import json
import subprocess
import sys
import zipfile
from pathlib import Path

import mlflow
import numpy as np
import pandas as pd
import pytest
from test_torch_commands import quorum
from torch_models import lora, portable

from quorumsgd.torch import QuorumTorchModel


def unpack(release, home):
    with zipfile.ZipFile(Path(__file__).with_name(f"run-{release}.zip")) as archive:
        archive.extractall(home)
    return home


@pytest.fixture
def home(release, tmp_path, monkeypatch):
    for name, value in portable.ENVIRONMENT.items():
        monkeypatch.setenv(name, value)
    return unpack(release, tmp_path)


def read(run, name):
    return json.loads((run / name).read_text())


def resume_and_score(home, run, *settings):
    """Returns the summaries of the whole and the resumed run, and today's and the released predictions."""
    resume = "train", f"{run}.conf", "--out=interrupted", f"--run-id={run}", "--resume", *settings
    quorum(home, *resume, "then", "score", f"whole/{run}", "--data=rows.csv", "--keep=x", "--to=scores")
    predicted = pd.read_parquet(home / "scores"), pd.read_json(home / f"predictions/{run}.json", lines=True)
    summaries = [read(home / kind / run, "summary.json") for kind in ("whole", "interrupted")]
    return *summaries, [np.stack(each.prediction) for each in predicted]


@pytest.mark.parametrize(
    ("release", "run", "placement", "algorithm", "delay"),
    [
        ("17e971a6", "python", "auto", "diloco", 0.25),
        ("17e971a6", "python", "sharded", "diloco", 0.25),
        ("9ab00f5a", "python", "sharded", "diloco", 0.25),
        ("9ab00f5a", "sharded", "sharded", "qsgd", 0),
    ],
)
def test_a_stopped_run_resumes_to_the_released_hash_and_a_model_keeps_its_predictions(
    home, run, placement, algorithm, delay
):
    whole, resumed, predictions = resume_and_score(home, run, f"--set=placement={placement}")

    manifest = read(home / "interrupted" / run, "manifest.json")
    assert manifest["resumptions"][0]["after_round"] > 0
    assert manifest["configuration"]["placement"] == placement
    assert manifest["configuration"]["algorithm"] == algorithm
    assert manifest["configuration"]["coupling"]["period-rule"] == "steered"
    assert manifest["configuration"]["exchange"]["delay"] == delay
    for figure in ("quorum_sha256", "validation_loss", "test_loss"):
        assert resumed[figure] == whole[figure]
    np.testing.assert_allclose(*predictions, rtol=1e-6)


@pytest.mark.parametrize("release", ["e4a4e34c", "9cf37c62"])
def test_a_model_of_an_early_release_resumes_and_scores(tmp_path, release):
    """These models round differently on other processors.

    They must not have a bias directly before batch normalization. The gradient of such a bias is only rounding error,
    which Adam scales up to full steps, so the losses would differ by percents between processors.
    """
    whole, resumed, predictions = resume_and_score(unpack(release, tmp_path), "python")

    for figure in ("validation_loss", "test_loss"):
        assert resumed[figure] == pytest.approx(whole[figure], rel=1e-4)
    np.testing.assert_allclose(*predictions, rtol=1e-5)


def test_mlflow_serves_python_models_of_two_releases_side_by_side(tmp_path, monkeypatch):
    unpack("9cf37c62", tmp_path)
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    train = "train", "python.conf", "--out=new", "--run-id=python", "--set=rounds=2"
    quorum(tmp_path, *train, "then", "score", "new/python", "--data=rows.csv", "--to=scores")
    expected = {
        tmp_path / "whole/python": pd.read_json(tmp_path / "predictions/python.json", lines=True),
        tmp_path / "new/python": pd.read_parquet(tmp_path / "scores"),
    }

    models = {run: mlflow.pyfunc.load_model(str(run)) for run in expected}

    for run, model in models.items():
        served = model.predict(pd.read_csv(tmp_path / "rows.csv"))
        np.testing.assert_allclose(np.stack(served.prediction), np.stack(expected[run].prediction), atol=1e-5)
    loaders = {(run / "quorum_torch_serving.py").read_bytes() for run in models}
    assert len(loaders) == 1, "a changed loader needs a new name"


def test_a_fit_with_lora_keeps_its_predictions_and_resumes_to_its_parameters(spark, tmp_path):
    home = unpack("9ab00f5a", tmp_path)
    scored = QuorumTorchModel.load(str(home / "whole/lora")).transform(lora.rows(spark).coalesce(1)).toPandas()
    # The run is tied to its relative path, and the shared session has another working directory.
    subprocess.run([sys.executable, lora.__file__, "interrupted"], cwd=home, check=True)

    expected = pd.read_json(home / "predictions/lora.json", lines=True)
    np.testing.assert_allclose(np.stack(scored.prediction), np.stack(expected.prediction), atol=1e-4)
    assert list(scored.prediction_label) == list(expected.prediction_label)
    whole, resumed = home / "whole/lora", home / "interrupted/lora"
    manifest, rounds = read(resumed, "manifest.json"), read(whole, "summary.json")["rounds"]
    assert manifest["configuration"]["behaviour"] == 6
    assert 0 < manifest["resumptions"][0]["after_round"] < rounds == read(resumed, "summary.json")["rounds"]
    # One step of Adam moves a parameter by up to 1e-2, and another processor rounds it by about 1e-6.
    np.testing.assert_allclose(np.load(resumed / "quorum.npy"), np.load(whole / "quorum.npy"), atol=2e-4)

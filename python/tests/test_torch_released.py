"""The PyTorch runs that bin/archive-runs lets a release write."""

import json
import subprocess
import sys
import zipfile
from pathlib import Path
from typing import Any

import mlflow
import numpy as np
import pandas as pd
import pytest
from test_torch_commands import quorum
from torch_models import lora, portable

from quorumsgd.torch import QuorumTorchModel, load_module, serving

# By this share may today's training end at another loss than that of a release.
NEAR = 0.05
# Each archive and run, with the table that it has scored. Those of the first release are no MLflow models.
FIRST = [
    ("run-e4a4e34c", "python", "rows.csv"),
    ("cases-e4a4e34c", "gaps", "gaps.json"),
    ("cases-e4a4e34c", "half", "rows.csv"),
]
SERVED = [
    ("run-9cf37c62", "python", "rows.csv"),
    ("run-17e971a6", "python", "rows.csv"),
    ("cases-17e971a6", "classifier", "new.json"),
    ("cases-17e971a6", "lightning", "rows.csv"),
    ("run-9ab00f5a", "python", "rows.csv"),
    ("run-9ab00f5a", "sharded", "rows.csv"),
    ("cases-9ab00f5a", "causal", "long.json"),
    ("run-fc963a2f", "python", "rows.csv"),
    ("run-fc963a2f", "sharded", "rows.csv"),
    ("run-fc963a2f", "chat", "new.json"),
]


def unpack(archive: str, home: Path) -> Path:
    with zipfile.ZipFile(Path(__file__).with_name(f"{archive}.zip")) as files:
        files.extractall(home)
    return home


def read(run: Path, name: str) -> Any:
    return json.loads((run / name).read_text())


def assert_predicted(found: pd.DataFrame, home: Path, run: str) -> None:
    """The models round differently on other processors."""
    expected = pd.read_json(home / f"predictions/{run}.json", lines=True, dtype=False).drop(columns="x")
    assert list(found.columns) == list(expected.columns)
    if isinstance(expected.prediction[0], str):
        assert list(found.prediction) == list(expected.prediction)
    else:
        np.testing.assert_allclose(np.stack(found.prediction), np.stack(expected.prediction), rtol=1e-5, atol=1e-5)


def newest_round(run: Path) -> int:
    return max(read(each.parent, each.name)["rounds"] for each in run.glob("checkpoints/*/state.json"))


def assert_continued(home: Path, run: str, stopped_after: int) -> None:
    whole, resumed = (read(home / kind / run, "summary.json") for kind in ("whole", "interrupted"))
    resumptions = read(home / "interrupted" / run, "manifest.json")["resumptions"]
    assert [each["after_round"] for each in resumptions] == [stopped_after]
    assert stopped_after < resumed["rounds"]
    for figure in ("validation_loss", "test_loss"):
        assert resumed[figure] == pytest.approx(whole[figure], rel=NEAR, abs=0.005)


@pytest.mark.parametrize(("archive", "run", "table"), FIRST + SERVED)
def test_a_stopped_run_goes_on_to_near_the_released_loss_and_a_model_keeps_its_predictions(
    archive: str, run: str, table: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in portable.ENVIRONMENT.items():
        monkeypatch.setenv(name, value)
    home = unpack(archive, tmp_path)
    stopped_after = newest_round(home / "interrupted" / run)
    resume = "train", f"{run}.conf", "--out=interrupted", f"--run-id={run}", "--resume"
    placement = ["--set=placement=sharded"] * (archive == "run-9ab00f5a")

    quorum(home, *resume, *placement, "then", "score", f"whole/{run}", f"--data={table}", "--keep=x", "--to=scores")

    assert_predicted(pd.read_parquet(home / "scores").drop(columns="x"), home, run)
    assert_continued(home, run, stopped_after)
    layout = read(home / "interrupted" / run, "python.json")["layout"]
    assert not layout.keys() & {"behaviour", "keepsCompiled", "skipsRecognition", "ignoresSftArguments", "plainTexts"}


@pytest.mark.parametrize(("archive", "run", "table"), SERVED)
def test_a_model_keeps_its_predictions_without_java(archive: str, run: str, table: str, tmp_path: Path) -> None:
    home = unpack(archive, tmp_path)
    rows = pd.read_csv(home / table) if table.endswith(".csv") else pd.read_json(home / table, lines=True)

    assert_predicted(serving.Model(str(home / "whole" / run / "python.json")).predict(rows), home, run)


def test_a_compiled_module_of_an_early_release_keeps_the_names_of_its_state(tmp_path: Path) -> None:
    module = load_module(unpack("cases-e4a4e34c", tmp_path) / "whole/gaps")

    assert list(module.state_dict()) == ["_orig_mod.weight", "_orig_mod.bias"]


def test_mlflow_serves_python_models_of_two_releases_side_by_side(tmp_path, monkeypatch):
    unpack("run-9cf37c62", tmp_path)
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


@pytest.mark.parametrize("archive", ["run-9ab00f5a", "run-fc963a2f"])
def test_a_fit_with_lora_keeps_its_predictions_and_goes_on(spark: Any, archive: str, tmp_path: Path) -> None:
    home = unpack(archive, tmp_path)
    stopped_after = newest_round(home / "interrupted/lora")
    scored = QuorumTorchModel.load(str(home / "whole/lora")).transform(lora.rows(spark).coalesce(1)).toPandas()
    # The run is tied to its relative path, and the shared session has another working directory.
    subprocess.run([sys.executable, lora.__file__, "interrupted"], cwd=home, check=True)

    expected = pd.read_json(home / "predictions/lora.json", lines=True)
    np.testing.assert_allclose(np.stack(scored.prediction), np.stack(expected.prediction), atol=1e-4)
    assert list(scored.prediction_label) == list(expected.prediction_label)
    assert_continued(home, "lora", stopped_after)

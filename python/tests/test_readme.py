"""Runs the code blocks of the README as they are written."""

import json
import os
import re
import subprocess
from pathlib import Path
from typing import Any

import pandas as pd
import pytest
from pyspark.sql import SparkSession

ROOT = Path(__file__).resolve().parents[2]
# bin/test-python installs the package, and .ci/run calls bin/test. test_torch_checkpoints.py runs the fine-tuning.
RUN_ELSEWHERE = ("pip install ", "bin/test ")


def blocks(language: str) -> list[str]:
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```", (ROOT / "README.md").read_text(encoding="utf-8"))


@pytest.fixture(scope="module")
def clone(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A directory that looks like a clone, and takes the files that the commands write."""
    directory = tmp_path_factory.mktemp("clone")
    for name in ("bin", "conf", "examples", "spark-job"):
        (directory / name).symlink_to(ROOT / name)
    return directory


@pytest.fixture(scope="module")
def printed(clone: Path) -> list[str]:
    """Runs the shell commands in their order, and returns the output of each."""
    environment = {name: value for name, value in os.environ.items() if name not in ("QUORUM_JAR", "SPARK_HOME")}
    del environment["SPARK_SUBMIT_OPTS"]
    if (ROOT / "spark-job" / "target" / "quorum.jar").exists():
        environment["QUORUM_BUILT"] = "1"  # Maven may still be testing this jar.
    lines = "".join(blocks("sh")).replace("\\\n", "").splitlines()
    commands = [line for line in lines if not line.startswith(RUN_ELSEWHERE)]
    outputs = []
    for command in commands:
        ended = subprocess.run(["bash", "-c", command], cwd=clone, env=environment, capture_output=True, text=True)
        assert ended.returncode == 0, f"{command}\n{ended.stdout}\n{ended.stderr}"
        outputs.append(ended.stdout)
    return outputs


def test_the_first_command_trains_coupled_agents_and_names_their_report(printed: list[str]) -> None:
    (report,) = map(Path, re.findall(r"(?m)^Report: (.*)$", printed[0]))
    rounds = pd.read_csv(report.with_name("rounds.csv"))

    assert report.stat().st_size > 0
    assert json.loads(report.with_name("summary.json").read_text())["agents"] == 4
    assert (rounds.coupling_gain > 0).all()
    assert 0 < rounds.spread.iloc[-1] < rounds.spread.max() / 2


def test_spark_submit_gives_the_same_model(printed: list[str]) -> None:
    (first,), (submitted,) = (re.findall(r"quorum SHA-256 +(\w+)", output) for output in (printed[0], printed[3]))
    assert submitted == first


@pytest.mark.usefixtures("printed")
def test_the_night_does_all_its_runs(clone: Path) -> None:
    (table,) = clone.glob("runs/digits-*/batch.csv")
    assert list(pd.read_csv(table).status) == ["done"] * 10


def test_training_prints_the_metrics_that_the_readme_shows(printed: list[str]) -> None:
    def without_numbers(text: str) -> set[str]:
        return {" ".join(re.sub(r"[\d.]+", "0", line).split()) for line in text.splitlines()}

    (shown,) = blocks("text")
    assert without_numbers(shown) <= without_numbers(printed[0])


@pytest.mark.usefixtures("printed")
def test_python_and_the_command_line_give_the_same_model(spark: SparkSession, clone: Path) -> None:
    names: dict[str, Any] = {}
    (code,) = blocks("python")
    exec(code, names)

    summary = json.loads((clone / "runs" / "penguins" / "summary.json").read_text())
    assert names["model"].summary["quorum_sha256"] == summary["quorum_sha256"]
    assert names["model"].metrics["roc_auc"] > 0.9
    assert len(pd.read_parquet(clone / "scores")) == names["penguins"].count() == 344

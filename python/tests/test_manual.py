"""Runs the examples of the manual, and compares what they print with what their pages show."""

import os
import re
import subprocess
import sys

import pytest
from conftest import ROOT


def blocks(page, heading):
    """The language and text of each code block between a heading and the next."""
    section = (ROOT / "docs" / page).read_text(encoding="utf-8").split(heading + "\n", 1)[1].split("\n## ", 1)[0]
    return re.findall(r"(?ms)^```(\w+)\n(.*?)^```", section)


def words(line):
    """The numbers among them are floats."""
    return [float(word.rstrip(",.")) if re.fullmatch(r"[+-]?\d+(\.\d+)?[,.]?", word) else word for word in line.split()]


def run(command, directory):
    environment = {name: value for name, value in os.environ.items() if name != "SPARK_HOME"}
    if command[0] == "bash":
        environment.pop("QUORUM_JAR", None)
        if (ROOT / "spark-job" / "target" / "quorum.jar").exists():
            environment["QUORUM_BUILT"] = "1"  # Maven may still be testing this jar.
    ended = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True)
    assert ended.returncode == 0, f"{command}\n{ended.stdout}\n{ended.stderr}"
    return ended.stdout.replace(str(directory), "/home/you/quorum").splitlines()


@pytest.mark.parametrize(
    ("page", "heading"),
    [
        ("algorithms.md", "## Which to take"),
        ("batches.md", "# Batches: hyperparameter sweeps and nightly runs"),
        ("clusters.md", "## Sizes"),
        ("explaining.md", "# Explanations and monotone constraints"),
        ("fine-tuning.md", "## Lightning"),
        ("gate.md", "# The gate of nightly retraining"),
        ("gpu.md", "# GPUs"),
        ("images.md", "# Images"),
        ("notebooks.md", "# Python and notebooks"),
        ("objectives.md", "# Objectives and metrics"),
        ("pytorch.md", "# PyTorch models"),
        ("reading-tables.md", "# Reading tables"),
        ("reliability.md", "# Reproducibility and fault tolerance"),
        ("reliability.md", "## Resuming a PyTorch fit"),
        ("report.md", "# Reports, the Spark UI and exports"),
        ("rules.md", "# Your own coupling rule"),
        ("runs.md", "# Runs"),
        ("scoring.md", "# Scoring"),
        ("simulations.md", "# Simulations"),
        ("tables.md", "# Tables"),
        ("trained-model.md", "# The trained model"),
    ],
)
def test_an_example_prints_what_its_page_shows(page, heading, tmp_path):
    for name in ("bin", "conf", "examples", "spark-job"):
        (tmp_path / name).symlink_to(ROOT / name)
    printed, shown = [], []

    for language, text in blocks(page, heading):
        if language == "hocon":
            (tmp_path / text.split()[1]).write_text(text)
        elif language == "python":
            printed += run([sys.executable, "-c", text], tmp_path)
        else:
            commands = re.findall(r"(?m)^\$ (.*)$", text)
            printed += run(["bash", "-ec", "\n".join(commands)], tmp_path)
            shown += [line for line in text.splitlines() if line != "..." and not line.startswith("$ ")]

    assert shown
    for line in shown:
        # PyTorch rounds differently on another processor.
        assert pytest.approx(words(line), rel=0.05) in [words(each) for each in printed], "\n".join([line, *printed])

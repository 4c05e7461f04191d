"""Runs the examples of the manual, and compares what they print with what their pages show."""

import os
import re
import subprocess
import sys

import numpy as np
import pandas as pd
import pytest
from conftest import ROOT


def blocks(page, heading=None):
    """The language and text of each code block of a page, or between a heading and the next."""
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    if heading:
        text = text.split(heading + "\n", 1)[1].split("\n## ", 1)[0]
    return [each for each in re.findall(r"(?ms)^```(\w*)\n(.*?)^```", text) if each[0]]


def follow(blocks, directory):
    """Saves the files and runs the programs of these blocks. Returns what they print, and what the blocks show."""
    for name in ("bin", "conf", "examples", "spark-job"):
        (directory / name).symlink_to(ROOT / name)
    printed, shown = [], []
    for language, text in blocks:
        if language == "hocon":
            (directory / text.split()[1]).write_text(text)
        elif language == "java":
            (directory / (re.search(r"class (\w+)", text)[1] + ".java")).write_text(text)
        elif language == "python":
            printed += run([sys.executable, "-c", text], directory)
        elif language == "sh":
            printed += run(["bash", "-ec", text], directory)
        else:
            commands = re.findall(r"(?m)^\$ (.*)$", text)
            printed += run(["bash", "-ec", "\n".join(commands)], directory)
            shown += [line for line in text.splitlines() if line != "..." and not line.startswith("$ ")]
    return printed, shown


def require_shown(printed, shown):
    assert shown
    for line in shown:
        # PyTorch rounds differently on another processor.
        assert pytest.approx(words(line), rel=0.05) in [words(each) for each in printed], "\n".join([line, *printed])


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
        ("clusters.md", "# Running on a cluster"),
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
        ("rules.md", "## Write a rule"),
        ("runs.md", "# Runs"),
        ("scoring.md", "# Scoring"),
        ("simulations.md", "# Simulations"),
        ("tables.md", "# Tables"),
        ("trained-model.md", "# The trained model"),
    ],
)
def test_an_example_prints_what_its_page_shows(page, heading, tmp_path):
    require_shown(*follow(blocks(page, heading), tmp_path))


def test_the_guide_to_torchscript_runs_as_it_is_written(tmp_path):
    *steps, (_, loading) = blocks("guide-torchscript.md")
    (tmp_path / "work").mkdir()
    use = f"import torch\n{loading}assert model(torch.zeros(3, 1, 8, 8)).shape == (3, 10)"

    printed, (shown,) = follow([*steps, ("python", use)], tmp_path)

    error = next(words(line)[-1] for line in printed if line.startswith("  test error"))
    # On another processor, one more wrong image would exceed the tolerance of the other examples.
    assert error == pytest.approx(words(shown)[-1], abs=0.02)


def test_the_guide_to_pytorch_runs_on_the_command_line(tmp_path):
    page = "guide-pytorch.md"
    ((_, rows),) = blocks(page, "## 1. Get a DataFrame")
    functions = [text for _, text in blocks(page, "## 2. Write the model and its loss")]
    (_, parts), *steps = blocks(page, "## On the command line")
    (tmp_path / "digits.py").write_text("\n".join([*functions, parts]))
    saving = rows + 'train.write.parquet("digits.parquet")\ntest.write.parquet("new.parquet")'

    follow([("python", saving), *steps], tmp_path)

    scores = pd.read_parquet(tmp_path / "scores.parquet")
    assert (np.stack(scores.prediction).argmax(1) == scores.label).mean() > 0.9

"""The examples, briefly, on small real data: Python's own documentation and the UCI digits."""

import ast
import re
import runpy
import sys
from pathlib import Path
from pydoc_data.topics import topics

import numpy as np
import pandas as pd
import pytest
from PIL import Image
from sklearn.datasets import load_digits

EXAMPLES = Path(__file__).parents[1] / "examples"
DIGITS = load_digits()


@pytest.fixture
def run(spark, monkeypatch, capsys):
    def numbers_of(name, *arguments):
        assert len((EXAMPLES / name).read_text().splitlines()) <= 40
        monkeypatch.setattr(sys, "argv", [name, *map(str, arguments)])
        runpy.run_path(str(EXAMPLES / name), run_name="__main__")
        return [float(number) for number in re.findall(r"\d+\.\d+", capsys.readouterr().out)]

    return numbers_of


def test_the_transformer_tells_the_topic_of_a_line(run, tmp_path):
    names = ("debugger", "formatstrings", "string-methods")
    lines = [(line, name) for name in names for line in topics[name].splitlines() if len(line.split()) > 6]
    table = pd.DataFrame(lines, columns=["text", "category"])
    table.drop(table.index[::5]).to_csv(tmp_path / "train.csv", index=False)
    table[::5].to_csv(tmp_path / "test.csv", index=False)

    (accuracy,) = run("intents.py", tmp_path / "train.csv", tmp_path / "test.csv", 6)

    assert accuracy > table.category.value_counts(normalize=True).max() + 0.2


def test_the_language_model_beats_the_frequencies_of_the_characters(run, tmp_path):
    text = topics["specialnames"].encode()[:60_000]
    (tmp_path / "text.txt").write_bytes(text)
    shares = np.unique(list(text), return_counts=True)[1] / len(text)

    assert run("language_model.py", tmp_path / "text.txt", 2)[0] < -(shares * np.log(shares)).sum()


def test_the_recommender_completes_a_matrix_of_images_and_pixels(run, tmp_path):
    cells = pd.DataFrame(DIGITS.data[:200] / 4).stack().rename_axis(["userId", "movieId"]).rename("rating")
    cells.to_csv(tmp_path / "ratings.csv")

    rmse, rmse_of_mean = run("recommender.py", tmp_path / "ratings.csv", 8)

    assert rmse < 0.8 * rmse_of_mean


def test_the_resnet_tells_zeros_from_ones(run, tmp_path):
    for i in np.flatnonzero(DIGITS.target < 2)[:120]:
        folder = tmp_path / ("test" if i % 4 == 0 else "train") / str(DIGITS.target[i])
        folder.mkdir(parents=True, exist_ok=True)
        Image.fromarray((DIGITS.images[i] * 15).astype(np.uint8)).save(folder / f"{i}.png")

    (accuracy,) = run("resnet.py", tmp_path, 22)  # 16 steps

    assert accuracy > 0.8


@pytest.mark.long
def test_the_guide_runs_as_it_is_written(spark, tmp_path):
    guide = (EXAMPLES.parents[1] / "docs" / "guide-pytorch.md").read_text()
    code = "".join(re.findall(r"(?s)```python\n(.*?)```", guide)).replace("digits-model", str(tmp_path / "model"))
    names = {"__name__": "__main__"}

    exec(code, names)

    assert names["trained"].metrics["validation_error"] < 0.1
    (shown,) = re.findall(r"(?s)```text\n(.*?)```", guide)
    assert names["trained"].metrics.keys() == ast.literal_eval(shown).keys()

"""The oldest versions that the manual states."""

import re

import pytest
from conftest import ROOT
from test_torch_huggingface import TASKS

from quorumsgd import QuorumClassifier
from quorumsgd.torch import from_transformers
from quorumsgd.torch.rejection import RejectedError


def test_the_step_oldest_installs_the_stated_versions():
    row = re.search(r"(?m)^\| oldest \|(.*)\|$", (ROOT / "docs/notebooks.md").read_text())[1]
    pinned = " ".join(re.findall(r"(?s)\n +oldest(?:-conda)?\)(.*?);;", (ROOT / "bin/test-python").read_text()))

    for name, version in zip(("python", "pyspark", "pytorch", "transformers"), row.split("|"), strict=True):
        assert re.search(rf"\b{name}==?{re.escape(version.strip())}\b", pinned), name


def test_an_older_transformers_is_refused_in_one_line_on_the_driver_and_on_an_executor(tmp_path, monkeypatch):
    task = TASKS["names"]
    parts = from_transformers(model := task.model(tmp_path), task.processor())
    module = parts["model"]()
    monkeypatch.setattr("transformers.__version__", "4.57.6")

    for use in (lambda: from_transformers(model, task.processor()), lambda: parts["adapter"].settings(module)):
        with pytest.raises(RejectedError, match=r"^Invalid version of Transformers: 4.57.6 \(expected 5.0 or newer"):
            use()


@pytest.mark.oldest
def test_a_table_is_learnt(spark):
    penguins = spark.read.csv(str(ROOT / "examples/penguins.csv"), header=True, inferSchema=True, nullValue="NA")

    model = QuorumClassifier(features_col=["*"], label_col="species", test_fraction=0.2).fit(penguins)

    assert model.metrics["accuracy"] > 0.9
    assert model.transform(penguins).select("prediction").distinct().count() == 3

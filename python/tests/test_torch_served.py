"""The MLflow model of a PyTorch run, in processes that have no quorumsgd."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import mlflow
import pandas as pd
import pytest
from test_torch_commands import quorum
from test_torch_huggingface import TASKS, training_arguments

from quorumsgd.torch import QuorumTorch, from_lightning, from_transformers, requirements
from quorumsgd.torch.definition import Definition

SERVE = """
import importlib.util, json, sys, mlflow, pandas
assert importlib.util.find_spec("quorumsgd") is None
for run, rows in json.load(sys.stdin).items():
    print(mlflow.pyfunc.load_model(run).predict(pandas.DataFrame(rows)).to_json())
"""
SOURCE = """
import torch
def parts():
    predict = lambda model, rows: model(rows["x"][:, None])[:, 0]
    loss = lambda model, rows: (predict(model, rows) - rows["label"]).square().mean()
    return {"model": lambda: torch.nn.Linear(1, 1), "predict": predict, "loss": loss}
"""
LINE = pd.DataFrame({"x": [row / 40 for row in range(40)], "label": [row / 20 for row in range(40)]})


def functions():
    import torch

    def predict(model, rows):
        from sklearn.preprocessing import maxabs_scale

        return model(torch.tensor(maxabs_scale(rows["x"].numpy()))[:, None])[:, 0]

    def loss(model, rows):
        return (predict(model, rows) - rows["label"]).square().mean()

    return {"model": lambda: torch.nn.Linear(1, 1), "predict": predict, "loss": loss}


def recommender():
    import torch

    def predict(model, rows):
        return model(rows["user"])[:, 0]

    def loss(model, rows):
        return (predict(model, rows) - rows["label"]).square().mean()

    parts = {"model": lambda sizes: torch.nn.Embedding(sizes["user"], 1), "predict": predict, "loss": loss}
    return parts | {"vocabularies": ["user"]}


def lightning_module():
    import lightning
    import torch

    class Line(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layer = torch.nn.Linear(1, 1)

        def forward(self, x):
            return self.layer(x[:, None])[:, 0]

        def training_step(self, batch, index):
            return (self(batch[0]) - batch[1]).square().mean()

        def configure_optimizers(self):
            return torch.optim.Adam(self.parameters())

    return from_lightning(Line, lambda rows: (rows["x"], rows.get("label")))


@pytest.fixture(scope="module")
def runs(spark, tmp_path_factory):
    """Gives the directory of each kind of run, and rows for it."""
    home, task = tmp_path_factory.mktemp("served"), TASKS["numbers"]
    tuned = from_transformers(task.model(home / "base"), task.processor(), args=training_arguments(home, max_steps=2))
    fits = {"functions": (functions(), LINE), "lightning": (lightning_module(), LINE)}
    fits["transformers"] = tuned, pd.DataFrame(task.columns)
    fits["ids"] = recommender(), LINE.assign(user=[f"u{row % 4}" for row in range(40)])
    for name, (parts, rows) in fits.items():
        keys = {"agents": 1, "batch_size": 8, "rounds": 1, "progress": False, "output_dir": str(home), "resume": name}
        QuorumTorch(**parts, **keys).fit(spark.createDataFrame(rows))
    shutil.rmtree(home / "base")
    return {str(home / name): rows.drop(columns="label")[:3].to_dict("list") for name, (_, rows) in fits.items()}


def require_served(python, runs):
    served = subprocess.run([python, "-I", "-c", SERVE], input=json.dumps(runs), capture_output=True, text=True)

    assert served.returncode == 0, served.stderr
    for (run, rows), line in zip(runs.items(), served.stdout.splitlines(), strict=True):
        expected = mlflow.pyfunc.load_model(run).predict(pd.DataFrame(rows)).prediction
        for found, wanted in zip(json.loads(line)["prediction"].values(), expected, strict=True):
            assert found == pytest.approx(wanted, abs=1e-5)


def test_every_kind_of_model_predicts_with_the_code_that_it_carries(runs):
    require_served(sys.executable, runs)


def test_the_requirements_name_what_the_functions_import(runs):
    of_functions, of_lightning, of_transformers, _ = (
        {line.partition("==")[0] for line in Path(run, "requirements.txt").read_text().split()} for run in runs
    )

    assert of_functions - of_lightning == {"scikit-learn"}
    assert of_lightning - of_functions == {"lightning"}
    assert "transformers" in of_transformers


def test_the_requirements_of_a_file_name_what_it_has_imported():
    source = f"import json\nfrom PIL import Image\n{SOURCE}\ndef unused():\n    import sphinx".encode()

    found = requirements.of(Definition.build("line.py:parts", source, [], 1), "line.py:parts", source)

    assert [each.partition("==")[0] for each in found] == ["pillow"]


@pytest.mark.long
def test_every_kind_of_model_predicts_in_a_new_environment_with_its_own_requirements(runs, tmp_path):
    (tmp_path / "line.py").write_text(SOURCE)
    (tmp_path / "line.conf").write_text(
        'model.python = "line.py:parts", data.path = "rows.csv", agents = 1, rounds = 1'
    )
    LINE.to_csv(tmp_path / "rows.csv", index=False)
    quorum(tmp_path, "train", "line.conf", "--set=batch-size=8", "--run-id=file")
    subprocess.run([sys.executable, "-I", "-m", "venv", tmp_path / "venv"], check=True)
    python = tmp_path / "venv/bin/python"

    def pip(*arguments):
        return set(subprocess.check_output([python, "-I", "-m", "pip", *arguments], text=True).splitlines())

    # The first run needs only what all need, so PyTorch's gigabytes are installed once.
    common = set()
    for run, rows in ({str(tmp_path / "runs/file"): {"x": [0.5]}} | runs).items():
        pip("install", "--no-compile", "-r", f"{run}/requirements.txt")
        require_served(python, {run: rows})
        common = common or pip("freeze")
        if own := pip("freeze") - common:
            pip("uninstall", "-y", *own)
    shutil.rmtree(tmp_path / "venv")

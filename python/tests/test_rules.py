"""A user's coupling rule, from a jar, with PyTorch models and the estimators."""

import json
import os
import shutil
import subprocess
import sys

import mlflow
import pandas as pd
import pytest
from conftest import ROOT
from sklearn.datasets import load_digits
from test_torch_commands import CLUSTER, quorum
from torch_models import digits

from quorumsgd import QuorumClassificationModel, datasets, jars

SESSION = """
import mlflow
import torch
from pyspark.sql import SparkSession
from quorumsgd import QuorumClassifier, QuorumTorch, datasets

spark = SparkSession.builder.master("local[2]").config("spark.jars", "rules.jar").getOrCreate()
mlflow.set_experiment("rules")
QuorumTorch(
    model=lambda: torch.nn.Linear(64, 10),
    loss=lambda model, rows: torch.nn.functional.cross_entropy(model(rows["pixels"].float()), rows["label"]),
    algorithm="org.example.SoftClipFilter", rule={"limit": 2}, agents=2, epochs=2,
).fit(spark.read.parquet("digits.parquet"))
QuorumClassifier(
    features_col=["*"], label_col="species", algorithm="org.example.TrimmedMean", rule={"trim": 0.5}, epochs=3
).fit(datasets.load_penguins(spark)).save("penguins")
"""


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    directory = tmp_path_factory.mktemp("rules")
    sources = (ROOT / "examples" / "rules" / "src").rglob("*.java")
    subprocess.run(["javac", "-cp", jars.path(), "-d", "classes", *sources], cwd=directory, check=True)
    subprocess.run(["jar", "cf", "rules.jar", "-C", "classes", "."], cwd=directory, check=True)
    pixels, labels = load_digits(return_X_y=True)
    pd.DataFrame({"pixels": list(pixels), "label": labels}).to_parquet(directory / "digits.parquet")
    return directory


def test_a_session_trains_with_a_rule_and_another_uses_the_model_without_it(home, spark):
    store = (home / "mlruns").as_uri()
    environment = os.environ | {"MLFLOW_TRACKING_URI": store}
    subprocess.run([sys.executable, "-c", SESSION], cwd=home, env=environment, check=True)

    client = mlflow.MlflowClient(store)
    table, network = client.search_runs([client.get_experiment_by_name("rules").experiment_id])
    assert float(network.data.params["rule.limit"]) == 2
    assert network.data.metrics["rule_typical_lag"] > 0
    assert table.data.params["algorithm"] == "org.example.TrimmedMean"
    model = QuorumClassificationModel.load(str(home / "penguins"))
    assert json.loads(model.run_file("manifest.json"))["configuration"]["rule"] == {"trim": 0.5}
    assert model.transform(datasets.load_penguins(spark)).where("prediction is not null").count() == 344


@pytest.mark.long
def test_the_trimmed_mean_gives_a_pytorch_model_one_hash_on_two_executors(home):
    shutil.copy(digits.__file__, home)
    (home / "run.conf").write_text(
        f'model.python = "digits.py:awkward", python.arguments = ["disturbances={home}"], data.path = digits.parquet\n'
        "agents = 4, batch-size = 16, epochs = 5, algorithm = org.example.TrimmedMean"
    )

    output = quorum(home, "check-rule", "run.conf", "--rounds=6", spark=[*CLUSTER, "--jars", "rules.jar"])

    assert "  sharded  " in output
    assert "gives the same bits in these 3 runs." in output

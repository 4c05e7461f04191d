"""What other users of the machine get from a fit."""

import os
import stat
import subprocess
import sys

import pandas as pd
import pytest
from test_torch_commands import quorum

from quorumsgd.torch import load_module

FITS = """
import torch
from quorumsgd import QuorumRegressor
from quorumsgd.stages import active_session
from quorumsgd.torch import QuorumTorch
spark = active_session()
assert spark.conf.get("spark.authenticate") == "true"
rows = spark.sql("SELECT array(float(id / 100)) x, id / 50 label FROM range(100)")
keys = {"agents": 2, "rounds": 2, "batch_size": 8, "output_dir": "out/runs"}
QuorumRegressor(features_col=["x"], **keys).fit(rows).save("out/table/model")
loss = lambda model, rows: (model(rows["x"])[:, 0] - rows["label"]).square().mean()
QuorumTorch(model=lambda: torch.nn.Linear(1, 1), loss=loss, placement="sharded", **keys).fit(rows).save("out/torch")
rows.write.parquet("own")
"""


def test_fits_and_saved_models_follow_the_umask_in_a_session_that_authenticates(tmp_path):
    environment = os.environ | {"PYSPARK_SUBMIT_ARGS": "--master local[2] --conf spark.ui.enabled=false pyspark-shell"}

    subprocess.run([sys.executable, "-c", FITS], cwd=tmp_path, env=environment, umask=0o027, check=True)

    assert {stat.filemode(each.stat().st_mode) for each in tmp_path.glob("out/**/*")} == {"drwxr-x---", "-rw-r-----"}
    assert stat.filemode((tmp_path / "own/_SUCCESS").stat().st_mode) == "-rw-r--r--", "Spark's own writes are as ever"


def test_a_secret_among_the_arguments_is_in_no_file_and_comes_back_from_the_environment(tmp_path, monkeypatch):
    secret = "made up; 0123456789"
    (tmp_path / "line.py").write_text(
        "from torch import nn\n"
        "def predict(model, rows): return model(rows['x'][:, None])[:, 0]\n"
        "def loss(model, rows): return (predict(model, rows) - rows['label']).square().mean()\n"
        "def parts(hub_token, width):\n"
        f"    assert len(hub_token) == {len(secret)}\n"
        "    return {'model': lambda: nn.Linear(width, 1), 'loss': loss, 'predict': predict}\n"
    )
    pd.DataFrame({"x": range(100), "label": 0.5}).astype(float).to_parquet(tmp_path / "t.parquet")
    (tmp_path / "t.conf").write_text('model.python = "line.py:parts", data.path = t.parquet, agents = 1, rounds = 2')
    train = "train", "t.conf", "--run-id=r", f'--set=python.arguments=["hub_token={secret}", "width=1"]'
    spark = "--master", "local[2]", "--conf", "spark.eventLog.compress=false"

    said = quorum(tmp_path, *train, "then", *train, "--resume", spark=spark)

    written = {file: file.read_bytes() for file in tmp_path.glob("runs/**/*") if file.is_file()}
    assert {"python.json", ".events"} <= {part for file in written for part in file.parts}
    assert not [file for file, content in (written | {"console": said.encode()}).items() if b"; 0123456789" in content]
    with pytest.raises(ValueError, match=r"^Invalid environment: no QUORUM_SECRET_HUB_TOKEN \(expected the argument"):
        load_module(tmp_path / "runs/r")
    monkeypatch.setenv("QUORUM_SECRET_HUB_TOKEN", secret)
    assert load_module(tmp_path / "runs/r").in_features == 1

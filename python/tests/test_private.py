"""What other users of the machine get from a fit."""

import os
import stat
import subprocess
import sys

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

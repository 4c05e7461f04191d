"""What differs between machines: GPUs, which are only announced here, storage, and the settings of a session."""

import json
import subprocess
import sys

import pytest
import torch
from torch import nn

from quorumsgd import QuorumClassifier, QuorumTorch, QuorumTorchModel
from quorumsgd.torch.determinism import give_up
from quorumsgd.torch.service import Service

WITH_TWO_GPUS = """
import os, sys, torch
from quorumsgd import InvalidInputError, QuorumClassifier, QuorumTorch
from pyspark.sql import SparkSession

spark = SparkSession.builder.master("local-cluster[1,2,1024]").config(map={
    "spark.worker.resource.gpu.discoveryScript": os.path.abspath("discover"),
    "spark.worker.resource.gpu.amount": 2,
    "spark.executor.resource.gpu.amount": 2,
    "spark.task.resource.gpu.amount": 1,
    "spark.hadoop.hadoop.tmp.dir": "/proc/self/cwd/own",  # another directory in each process
    "spark.plugins": "org.quorumsgd.ui.QuorumPlugin",
    "spark.sql.shuffle.partitions": 2,
}).getOrCreate()
rows = spark.sql("SELECT float(id / 100) x, id % 2 label FROM range(100)")
shared = os.path.abspath("runs")
try:
    QuorumClassifier(features_col=["x"], agents=2, epochs=1).fit(rows)
except InvalidInputError as error:
    print("refused:", error)

def loss(model, batch):
    open(f"{shared}-gpu-{os.environ['CUDA_VISIBLE_DEVICES']}", "w").close()
    return model(batch["x"][:, None]).square().mean()

functions = {"model": lambda: torch.nn.Linear(1, 1), "loss": loss, "predict": lambda model, batch: batch["x"]}
fitted = QuorumTorch(**functions, agents=2, epochs=1, batch_size=8, device="cpu", output_dir=shared).fit(rows)
print("scored:", len(fitted.transform(rows).collect()))
"""


@pytest.mark.long
def test_workers_get_one_gpu_each_and_unshared_storage_is_refused(tmp_path):
    discover = tmp_path / "discover"
    discover.write_text("#!/bin/sh\necho '" + json.dumps({"name": "gpu", "addresses": ["4", "5"]}) + "'\n")
    discover.chmod(0o755)

    ran = subprocess.run([sys.executable, "-c", WITH_TWO_GPUS], cwd=tmp_path, capture_output=True, text=True)

    assert ran.returncode == 0, ran.stderr[-3000:]
    assert any(line.startswith("refused: Invalid") and "output" in line for line in ran.stdout.splitlines())
    assert sorted(file.name for file in tmp_path.glob("runs-gpu-*")) == ["runs-gpu-4", "runs-gpu-5"]
    assert "scored: 100" in ran.stdout


WITH_HALVES_OF_VISIBLE_GPUS = """
import glob, os, torch
from quorumsgd import QuorumTorch
from pyspark.sql import SparkSession

spark = SparkSession.builder.master("local-cluster[1,2,1024]").config(map={
    "spark.worker.resource.gpu.discoveryScript": os.path.abspath("discover"),
    "spark.worker.resource.gpu.amount": 2,
    "spark.executor.resource.gpu.amount": 2,
    "spark.task.resource.gpu.amount": 0.5,
    "spark.executorEnv.CUDA_VISIBLE_DEVICES": "MIG-a1,MIG-b2,MIG-c3",
    "spark.executor.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
    "spark.sql.shuffle.partitions": 2,
}).getOrCreate()
rows, home = spark.sql("SELECT float(id / 100) x FROM range(100)"), os.getcwd()
for name in ("first", "second"):
    def loss(model, batch):
        if batch.training and batch.step > 3:
            open(f"{home}/{name}-{os.environ['CUDA_VISIBLE_DEVICES']}", "w").close()
        return model(batch["x"][:, None]).square().mean()

    functions = {"model": lambda: torch.nn.Linear(1, 1), "loss": loss, "predict": lambda model, batch: batch["x"]}
    fitted = QuorumTorch(**functions, agents=2, epochs=1, batch_size=4, device="cpu").fit(rows)
    fitted.transform(rows.coalesce(1)).collect()  # Its worker waits on one of the GPUs.
    print(*sorted(glob.glob(f"{name}-*")))
"""


def test_two_agents_take_both_gpus_of_their_executor_among_the_visible_ones(tmp_path):
    (tmp_path / "discover").write_text("""#!/bin/sh\necho '{"name": "gpu", "addresses": ["0", "1"]}'\n""")
    (tmp_path / "discover").chmod(0o755)

    printed = subprocess.check_output([sys.executable, "-c", WITH_HALVES_OF_VISIBLE_GPUS], cwd=tmp_path, text=True)

    assert printed.splitlines()[-2:] == ["first-MIG-a1 first-MIG-b2", "second-MIG-a1 second-MIG-b2"]


@pytest.mark.parametrize(("determinism", "only_warns"), [("strict", False), ("warn", True)])
def test_a_worker_on_a_gpu_asks_for_deterministic_algorithms(monkeypatch, determinism, only_warns):
    monkeypatch.setattr(torch.cuda, "is_available", lambda: True)
    try:
        Service("cuda", 1, determinism)
        assert torch.are_deterministic_algorithms_enabled()
        assert torch.is_deterministic_algorithms_warn_only_enabled() == only_warns
    finally:
        give_up()


def test_a_model_of_a_gpu_transforms_on_the_cpu_and_keeps_the_callers_columns(spark, tmp_path):
    rows = spark.sql("SELECT id, float(id / 50) x FROM range(50)")
    QuorumTorch(
        model=lambda: nn.Linear(1, 1),
        loss=lambda model, batch: model(batch["x"][:, None]).square().mean(),
        predict=lambda model, batch: [str(batch.device)] * batch.size,
        input_cols=["x"],
        agents=1,
        epochs=1,
        batch_size=8,
    ).fit(rows).save(tmp_path / "model")
    file = tmp_path / "model" / "run" / "manifest.json"
    manifest = json.loads(file.read_text())
    manifest["configuration"]["python"]["device"] = "cuda:1"
    file.write_text(json.dumps(manifest))
    file.with_name(f".{file.name}.crc").unlink(missing_ok=True)

    scored = QuorumTorchModel.load(tmp_path / "model").transform(rows.crossJoin(spark.range(1)))

    assert scored.columns == ["id", "x", "id", "prediction"]
    assert sorted(scored.select(rows["id"], "prediction").collect()) == [(row, "cpu") for row in range(50)]


def test_fit_computes_the_rows_with_the_settings_of_the_session(spark, tmp_path):
    (tmp_path / "days.csv").write_text("".join(f"{day}.3.2024,{day % 2}\n" for day in range(1, 29) for _ in range(5)))
    spark.conf.set("spark.sql.legacy.timeParserPolicy", "LEGACY")
    try:
        days = spark.read.csv(str(tmp_path / "days.csv"), "day date, y int", dateFormat="dd.MM.yyyy")
        rows = days.selectExpr("y x", "if(day IS NULL, 'lost', string(y)) label")
        model = QuorumClassifier(features_col=["x"], agents=1, epochs=1).fit(rows)
    finally:
        spark.conf.unset("spark.sql.legacy.timeParserPolicy")

    assert json.loads(model.run_file("model.json"))["classes"] == ["0", "1"]

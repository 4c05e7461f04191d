"""QuorumTorch on executors whose GPU is the one of stand_in.py. Each cluster has a process of its own."""

import json
import os
import re
import signal
import subprocess
import sys
from collections import Counter
from pathlib import Path

import lightning
import numpy as np
import pytest
import torch
import troubled
from conftest import ROOT
from test_torch_cluster import play
from torch import nn
from torch.nn import functional
from torch_models import digits

from quorumsgd import InvalidInputError, QuorumTorch, TrainingError
from quorumsgd.torch import from_lightning, from_transformers

STAND_IN = str(Path(__file__).with_name("stand_in.py"))
BENCHMARKS = ROOT / "benchmarks" / "gpu"
SHORT = {"agents": 2, "batch_size": 8, "epochs": 3}
MIB = 1 << 20


def gpu_models():
    sys.path.append(str(BENCHMARKS))
    import models

    return models


def manifest(fitted):
    return json.loads(fitted.run_file("manifest.json"))


def noting_waits(parts, file):
    """Each training step adds to the file where its worker has waited for the device so far."""

    def loss(module, rows):
        if rows.training:
            assert rows.device.type == "cuda"
            with file.open("a") as notes:
                notes.write(json.dumps([os.getpid(), rows.step, torch.cuda.waits]) + "\n")
        return parts["loss"](module, rows)

    return parts | {"loss": loss}


def waits_within_rounds(fitted, file):
    """Returns the lines that have waited between two steps of a round. Its first is computed before the exchange."""
    notes = {(worker, step): Counter(lines) for worker, step, lines in map(json.loads, file.read_text().splitlines())}
    firsts = {0, *fitted.history.step}
    pairs = [(worker, step) for worker, step in notes if step > 2 and not {step, step - 1} & firsts]
    assert pairs, firsts
    return {line for worker, step in pairs for line in notes[worker, step] - notes[worker, step - 1]}


def ordinary(spark, directory, *names):
    models = gpu_models()
    for name in names:
        parts = models.MODELS[name]()
        fitted = QuorumTorch(**parts, **SHORT).fit(models.table(spark))
        inexact = [each for each in fitted.warnings if "has no deterministic form" in each]
        assert fitted.history.train_loss.iloc[-1] < 0.9 * fitted.history.train_loss.iloc[0], name
        assert (len(inexact), manifest(fitted)["bit_exact"]) == ((1, False) if name in ("vgg", "unet") else (0, True))
        assert len(fitted.transform(models.table(spark)).select("prediction").dropna().collect()) == models.ROWS
        # By default, so short a fit exchanges after every step.
        longer = QuorumTorch(
            **noting_waits(parts, directory / name), agents=2, batch_size=8, rounds=2, coupling_period=6
        )
        assert not (lines := waits_within_rounds(longer.fit(models.table(spark)), directory / name)), (name, lines)


def images(spark, directory):
    ordinary(spark, directory, "vgg", "unet", "resnet")
    with pytest.raises(InvalidInputError, match="Invalid operator: adaptive_avg_pool2d_backward_cuda"):
        QuorumTorch(**gpu_models().vgg(), **SHORT, reproducible=True).fit(gpu_models().table(spark))


def texts(spark, directory):
    """Tensor cores are asked for by keywords, and by the arguments that a driver without a GPU can make."""
    from transformers import TrainingArguments

    ordinary(spark, directory, "bert", "llama")
    models, args = gpu_models(), TrainingArguments(str(directory), bf16=True, use_cpu=True)
    parts = from_transformers(models.bert()["model"], models.tokenizer(), args=args, tf32=True)

    def loss(module, rows):
        result = parts["loss"](module, rows)
        assert rows.device.type == "cuda"
        assert torch.backends.cuda.matmul.allow_tf32
        return result

    QuorumTorch(**parts | {"loss": loss}, agents=1, rounds=1, coupling_period=1).fit(models.table(spark))


class Masked(nn.Linear):
    def __init__(self, mask):
        super().__init__(192, 192)
        self.register_buffer("mask", mask)

    def forward(self, values):
        return super().forward(values) * self.mask[:192]


def masked():
    small, large = torch.ones(192), torch.ones(5000)
    return nn.Sequential(*map(Masked, (small, small, large, large)), nn.Linear(192, 3))


class Hooked(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.layer = nn.Linear(192, 3)

    def on_before_batch_transfer(self, batch, index):
        return torch.from_numpy(np.tanh(batch[0].numpy())), batch[1]

    def training_step(self, batch, index):
        return functional.cross_entropy(self.layer(batch[0]), batch[1])

    def configure_optimizers(self):
        return torch.optim.SGD(self.parameters(), 0.01)


def habits(spark, directory):
    """Shared buffers, predictions on the host, a resume, and a hook of Lightning that uses NumPy."""
    rows, mistake = gpu_models().table(spark), directory / "mistake"

    def loss(module, rows):
        misplaced = torch.ones(3) if rows.step == 10 and mistake.exists() else 0
        return functional.cross_entropy(module(rows["pixels"]) + misplaced, rows["label"])

    parts = {"model": masked, "loss": loss, "predict": lambda module, rows: module(rows["pixels"]).cpu()}
    keys = SHORT | {"output_dir": directory / "runs", "resume": "night", "checkpoint_every_rounds": 1}
    mistake.touch()
    with pytest.raises(TrainingError, match="Expected all tensors to be on the same device"):
        QuorumTorch(**parts, **keys, placement="sharded").fit(rows)
    mistake.unlink()
    hooked = from_lightning(Hooked, lambda rows: (rows["pixels"], rows["label"]))

    for one, more in ((parts, keys | {"placement": "sharded"}), (hooked, SHORT)):
        on_gpu, on_cpu = QuorumTorch(**one, **more).fit(rows), QuorumTorch(**one, **SHORT, device="cpu").fit(rows)
        assert on_gpu.metrics == pytest.approx(on_cpu.metrics, abs=1e-3)
        assert b"stand-in" in on_gpu.run_file("agents.csv")


def crowded(spark, directory):
    """An agent takes about 60 % of a GPU, and Spark allows two tasks on each."""
    expected = troubled.sha256(troubled.estimator(directory / "undisturbed").fit(troubled.table(spark)))
    hook = troubled.once(directory, 22, lambda: os.kill(digits.jvm(), signal.SIGKILL))

    fitted = troubled.estimator(directory, hook, checkpoint_every_rounds=3).fit(troubled.table(spark))

    assert (troubled.sha256(fitted), len(troubled.restarts(fitted))) == (expected, 1)
    with pytest.raises(
        InvalidInputError, match=r"executors: 2 \(expected 3, because the GPU memory of one holds only 1"
    ):
        troubled.estimator(directory / "three", agents=3).fit(troubled.table(spark))
    wide = {
        "model": lambda: nn.Linear(1, 1),
        "loss": lambda module, rows: module(rows["label"].repeat(MIB)[:, None]).sum(),
    }
    with pytest.raises(InvalidInputError, match=r"micro_batch_size: 32 .*a step fits into the 42 MiB") as refusal:
        QuorumTorch(**wide, agents=2, batch_size=32, epochs=1).fit(troubled.table(spark))
    advised = int(re.findall(r"expected (\d+),", str(refusal.value))[0])
    assert advised > 1
    QuorumTorch(**wide, agents=2, batch_size=32, epochs=1, micro_batch_size=advised).fit(troubled.table(spark))


@pytest.mark.parametrize(
    ("scenario", "more"),
    [
        pytest.param(images, {}, marks=pytest.mark.long),
        (texts, {}),
        (habits, {}),
        pytest.param(
            crowded,
            {"spark.executorEnv.STAND_IN_BYTES": 42 * MIB, "spark.task.resource.gpu.amount": 0.5},
            marks=pytest.mark.long,
        ),
    ],
)
def test_a_fit_on_gpus(scenario, more, tmp_path):
    (tmp_path / "gpus").write_text("""#!/bin/sh\necho '{"name": "gpu", "addresses": ["0"]}'\n""")
    (tmp_path / "gpus").chmod(0o755)
    settings = {f"spark.{kind}.resource.gpu.amount": 1 for kind in ("worker", "executor", "task")}

    play(scenario, settings | {"spark.worker.resource.gpu.discoveryScript": str(tmp_path / "gpus")} | more, tmp_path)


@pytest.mark.long
def test_the_models_of_gpu_bench_have_a_dry_run():
    command = [sys.executable, BENCHMARKS / "models.py"]

    printed = subprocess.check_output(command, env=os.environ | {"PYSPARK_PYTHON": STAND_IN}, text=True)

    assert [line.partition(":")[0] for line in printed.splitlines()] == ["vgg", "unet", "resnet", "bert", "llama"]


if __name__ == "__main__":
    os.environ["PYSPARK_PYTHON"] = STAND_IN
    with troubled.cluster(Path(sys.argv[2]), **json.loads(sys.argv[3])) as session:
        globals()[sys.argv[1]](session, Path(sys.argv[2]))

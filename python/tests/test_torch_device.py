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
import pandas as pd
import pytest
import torch
import troubled
from conftest import ROOT
from one_agent import Agent, on_the_stand_in
from sklearn.datasets import load_digits
from test_torch_cluster import play
from test_torch_commands import CLUSTER, quorum
from torch import nn
from torch.nn import functional
from torch_models import digits

from quorumsgd import InvalidInputError, QuorumTorch, TrainingError
from quorumsgd.torch import from_lightning, from_transformers
from quorumsgd.torch.generators import kept_generators

STAND_IN = str(Path(__file__).with_name("stand_in.py"))
BENCHMARKS = ROOT / "benchmarks" / "gpu"
SHORT = {"agents": 2, "batch_size": 8, "epochs": 3}
# By default, so short a fit exchanges after every step.
LONG_ROUNDS = {"agents": 2, "batch_size": 8, "rounds": 2, "coupling_period": 6}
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
        longer = QuorumTorch(**noting_waits(parts, directory / name), **LONG_ROUNDS)
        assert not (lines := waits_within_rounds(longer.fit(models.table(spark)), directory / name)), (name, lines)


def images(spark, directory):
    ordinary(spark, directory, "vgg", "unet", "resnet")
    with pytest.raises(InvalidInputError, match="Invalid operator: adaptive_avg_pool2d_backward_cuda"):
        QuorumTorch(**gpu_models().vgg(), **SHORT, reproducible=True).fit(gpu_models().table(spark))


def texts(spark, directory):
    ordinary(spark, directory, "bert", "llama")
    tensor_cores(spark, directory)


def tensor_cores(spark, directory):
    """They are asked for by keywords, and by the arguments that a driver without a GPU can make."""
    from transformers import TrainingArguments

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


def classifier(**parts):
    return {
        "model": lambda: nn.Linear(192, 3),
        "loss": lambda module, rows: functional.cross_entropy(module(rows["pixels"]), rows["label"]),
        "predict": lambda module, rows: module(rows["pixels"]),
    } | parts


def assert_agrees_with_the_cpu(spark, settings, **on_gpu):
    rows = gpu_models().table(spark)
    found, expected = QuorumTorch(**settings, **on_gpu).fit(rows), QuorumTorch(**settings, device="cpu").fit(rows)
    assert b"stand-in" in found.run_file("agents.csv")
    for name in ("train_loss", "gradient_norm"):
        assert found.history[name].tolist() == pytest.approx(expected.history[name].tolist(), abs=1e-4)
    assert found.metrics == pytest.approx(expected.metrics, abs=1e-4)
    return found


def shared_buffers_and_a_resume(spark, directory):
    mistake = directory / "mistake"

    def loss(module, rows):
        misplaced = torch.ones(3) if rows.step == 10 and mistake.exists() else 0
        return functional.cross_entropy(module(rows["pixels"]) + misplaced, rows["label"])

    settings = classifier(model=masked, loss=loss, placement="sharded") | SHORT
    keys = {"output_dir": directory / "runs", "resume": "night", "checkpoint_every_rounds": 1}
    mistake.touch()
    with pytest.raises(TrainingError, match="Expected all tensors to be on the same device"):
        QuorumTorch(**settings, **keys).fit(gpu_models().table(spark))
    mistake.unlink()
    assert_agrees_with_the_cpu(spark, settings, **keys)


def predictions_on_the_host(spark, directory):
    """With Quorum's own optimiser, and agents that send their parameters to the driver."""
    own = {"optimiser_name": "adamw", "learning_rate_initial": 0.01, "gradient_clip_norm": 1, "placement": "spread"}
    assert_agrees_with_the_cpu(spark, classifier(predict=lambda m, rows: m(rows["pixels"]).cpu()) | SHORT | own)


def a_hook_with_numpy(spark, directory):
    assert_agrees_with_the_cpu(spark, from_lightning(Hooked, lambda rows: (rows["pixels"], rows["label"])) | SHORT)


def habits(spark, directory):
    for habit in (shared_buffers_and_a_resume, predictions_on_the_host, a_hook_with_numpy):
        habit(spark, directory)


def steered_momentum(spark, directory):
    parts = classifier(optimizer=lambda module: torch.optim.SGD(module.parameters(), momentum=0.5))
    assert_agrees_with_the_cpu(spark, parts | SHORT)


def a_held_agent(spark, directory):
    """From a million parameters on, an agent's state stays in its worker."""
    parts = classifier(model=lambda: nn.Sequential(nn.Linear(192, 6000), nn.Linear(6000, 3)))
    estimator = QuorumTorch(**noting_waits(parts, directory / "waits"), **LONG_ROUNDS)
    assert not (lines := waits_within_rounds(estimator.fit(gpu_models().table(spark)), directory / "waits")), lines


def a_late_operator(spark, directory):
    """Its step is repeated, and the run is resumed after it."""
    mistake = directory / "late"

    def loss(module, rows):
        assert rows.step != 10 or not mistake.exists()
        scores = module(rows["pixels"])
        if rows.step == 5:
            scores = scores + functional.adaptive_avg_pool2d(scores[None], 2).mean()
        return {"loss": functional.cross_entropy(scores, rows["label"]), "late": float(rows.step == 5)}

    settings = classifier(model=lambda: nn.Sequential(nn.BatchNorm1d(192), nn.Linear(192, 3)), loss=loss) | LONG_ROUNDS
    keys = {"output_dir": directory / "runs", "resume": "late", "checkpoint_every_rounds": 1}
    mistake.touch()
    with pytest.raises(TrainingError, match="AssertionError"):
        QuorumTorch(**settings, **keys).fit(gpu_models().table(spark))
    mistake.unlink()

    fitted = assert_agrees_with_the_cpu(spark, settings, **keys)

    assert len([each for each in fitted.warnings if "adaptive_avg_pool2d_backward_cuda" in each]) == 1
    assert not manifest(fitted)["bit_exact"]
    assert fitted.history.train_late.tolist() == pytest.approx([1 / 6, 0])


def a_resumed_vgg(spark, directory):
    parts, mistake = gpu_models().vgg(), directory / "vgg"

    def loss(module, rows):
        assert rows.step != 10 or not mistake.exists()
        return parts["loss"](module, rows)

    estimator = QuorumTorch(**parts | {"loss": loss}, **SHORT, output_dir=directory / "runs", resume="vgg")
    mistake.touch()
    with pytest.raises(TrainingError, match="AssertionError"):
        estimator.fit(gpu_models().table(spark))
    mistake.unlink()

    assert manifest(estimator.fit(gpu_models().table(spark)))["resumptions"]


def steps(spark, directory):
    for kind in (steered_momentum, a_held_agent, a_late_operator, a_resumed_vgg):
        kind(spark, directory)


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


def rare_long_rows(spark, directory):
    """Two of 400 rows are 64 times as long as the others, and a step's memory follows its longest row."""

    def loss(module, rows):
        longest = max(map(len, rows["text"]))
        return module(torch.ones(rows.size * longest * 128, 1, device=rows.device)).square().mean()

    parts = {"model": lambda: nn.Linear(1, 1), "loss": loss, "agents": 1, "batch_size": 32, "epochs": 1}
    rows = spark.sql("SELECT repeat('a', if(id % 200 = 7, 1024, 16)) || id AS text FROM range(400)")
    with pytest.raises(InvalidInputError, match=r"micro_batch_size: 32 .*a step fits into the 42 MiB") as refusal:
        QuorumTorch(**parts).fit(rows)
    QuorumTorch(**parts, micro_batch_size=int(re.findall(r"expected (\d+),", str(refusal.value))[0])).fit(rows)


@pytest.mark.parametrize(
    ("scenario", "more"),
    [
        pytest.param(images, {}, marks=pytest.mark.long),
        (texts, {}),
        (habits, {}),
        (rare_long_rows, {"spark.executorEnv.STAND_IN_BYTES": 42 * MIB}),
        pytest.param(steps, {}, marks=pytest.mark.long),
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


def built_on_the_gpu():
    def model():
        return nn.Sequential(nn.Linear(1, 2, device="cuda").requires_grad_(False), nn.Linear(2, 1, device="cuda"))

    def start(seed):
        parts = {"model": model, "loss": lambda module, rows: module(rows["x"][:, None]).square().mean()}
        return Agent(parts, {"x": [1.0] * 16}, seed=seed).module[1].weight.tolist()

    assert start(1) == start(1) != start(2)
    before = torch.cuda.get_rng_state()
    with kept_generators():
        start(3)
    assert torch.equal(torch.cuda.get_rng_state(), before)


def test_the_seed_decides_a_model_that_is_built_on_the_gpu():
    on_the_stand_in(built_on_the_gpu)


@pytest.mark.long
def test_the_command_line_agrees_with_the_cpu(tmp_path):
    pixels, labels = load_digits(return_X_y=True)
    pd.DataFrame({"pixels": list(pixels[:200]), "label": labels[:200]}).to_parquet(tmp_path / "rows.parquet")
    (tmp_path / "line.py").write_text(
        "import torch\n"
        "def parts():\n"
        "    loss = lambda model, rows: torch.nn.functional.cross_entropy(model(rows['pixels'] / 16), rows['label'])\n"
        "    return {'model': lambda: torch.nn.Linear(64, 10), 'loss': loss}\n"
    )
    (tmp_path / "run.conf").write_text(
        'model.python = "line.py:parts", data.path = rows.parquet, optimiser.name = nesterov\n'
        "agents = 2, batch-size = 8, rounds = 2, coupling.period = 2, probe.every-epochs = 0\n"
    )
    gpus = [*CLUSTER, "--conf", f"spark.pyspark.python={STAND_IN}"]

    quorum(tmp_path, "train", "run.conf", "--run-id", "gpu", "--set", "python.device=cuda", spark=gpus)
    quorum(tmp_path, "train", "run.conf", "--run-id", "cpu")

    found, expected = (json.loads((tmp_path / "runs" / run / "summary.json").read_text()) for run in ("gpu", "cpu"))
    assert all("stand-in" in each for each in pd.read_csv(tmp_path / "runs/gpu/agents.csv").device)
    assert found["validation_loss"] == pytest.approx(expected["validation_loss"], abs=1e-4)


@pytest.mark.long
def test_the_models_of_gpu_bench_have_a_dry_run():
    command = [sys.executable, BENCHMARKS / "models.py"]

    printed = subprocess.check_output(command, env=os.environ | {"PYSPARK_PYTHON": STAND_IN}, text=True)

    assert [line.partition(":")[0] for line in printed.splitlines()] == ["vgg", "unet", "resnet", "bert", "llama"]


@pytest.mark.long
def test_the_driver_sends_a_model_at_most_twice():
    printed = subprocess.check_output([sys.executable, ROOT / "benchmarks/deep/driver_traffic.py"], text=True)

    sent = dict(re.findall(r"(?m)^([a-z ]+): (\S+) models$", printed))
    print(sent)
    assert sent.keys() == {"start", "rest of the fit", "restart", "transform"}
    assert max(map(float, sent.values())) <= 2


if __name__ == "__main__":
    os.environ["PYSPARK_PYTHON"] = STAND_IN
    with troubled.cluster(Path(sys.argv[2]), **json.loads(sys.argv[3])) as session:
        globals()[sys.argv[1]](session, Path(sys.argv[2]))

"""How the processes of a fit start, and what they wait for."""

import json
import math
import os
import signal
import sys
import textwrap
import threading
import time
from pathlib import Path

import pytest
import torch
from torch import nn
from torch_models import digits

from quorumsgd import InvalidInputError, QuorumTorch, TrainingError

SETTINGS = {"batch_size": 8, "rounds": 3, "coupling_period": 8, "probe_every_epochs": 0}


@pytest.fixture(scope="module")
def rows(spark):
    return spark.sql("select float(id / 400) x from range(400)").cache()


def fit(rows, loss, **settings):
    def model():
        return nn.ModuleDict({"first": nn.Linear(1, 1, bias=False), "second": nn.Linear(1, 1, bias=False)})

    def whole_loss(module, batch):
        return loss(module, batch) + (module.second(module.first(batch["x"][:, None])) - 1).square().mean()

    return QuorumTorch(model=model, loss=whole_loss, **SETTINGS | settings).fit(rows)


@pytest.mark.parametrize("placement", ["packed", "sharded"])
def test_a_worker_finishes_its_round_while_the_jvm_is_stopped(rows, placement, tmp_path):
    def loss(module, batch):
        if module.training and batch.step == 9:
            time.sleep(1)  # for the JVM to send the round
            os.kill(digits.jvm(), signal.SIGSTOP)
            threading.Timer(5, os.kill, (digits.jvm(), signal.SIGCONT)).start()
        if module.training and batch.step == 15:
            (tmp_path / "status").write_text(Path(f"/proc/{digits.jvm()}/status").read_text())
            os.kill(digits.jvm(), signal.SIGCONT)
        return 0

    fit(rows, loss, agents=1, gradient_clip_norm=0.1, placement=placement)

    assert "State:\tT (stopped)" in (tmp_path / "status").read_text()


@pytest.mark.parametrize(
    ("settings", "spoil", "cause"),
    [
        (
            {"placement": "packed", "optimizer": lambda module: torch.optim.AdamW(module.parameters())},
            lambda module: module.second.weight.sum() * math.nan,
            r"training loss \(not finite in second.weight\) is NaN",
        ),
        (
            {"placement": "sharded"},
            lambda module: (module.first.weight - module.first.weight.detach()).sqrt().sum(),
            r"gradient norm \(not finite in first.weight\) is Infinity",
        ),
    ],
)
def test_a_value_that_is_not_finite_is_reported_with_its_step_and_ends_the_steps(rows, settings, spoil, cause):
    def loss(module, batch):
        assert batch.step <= 11 or batch.device.type == "cuda"  # A GPU is read at the end of the round.
        return spoil(module) if batch.step == 11 else 0

    with pytest.raises(TrainingError, match=rf"round 2, agent 0, step 12: {cause}"):
        fit(rows, loss, agents=1, **settings)


def test_workers_are_forked_from_one_process_and_share_neither_its_death_nor_their_state(rows, tmp_path):
    def loss(module, batch):
        if module.training and batch.step == 7:
            inherited = [os.environ.get("OWNER"), getattr(torch, "owner", None)]
            (tmp_path / str(os.getpid())).write_text(json.dumps([os.getppid(), inherited]))
        os.environ["OWNER"] = torch.owner = getattr(torch, "owner", str(os.getpid()))
        if module.training and batch.step == 9:
            parent = json.loads((tmp_path / str(os.getpid())).read_text())[0]
            if os.getppid() == parent:
                os.kill(parent, signal.SIGKILL)
        return 0

    fitted = fit(rows, loss, agents=6)

    noted = {file.name: json.loads(file.read_text()) for file in tmp_path.iterdir()}
    (parent,) = {parent for parent, _ in noted.values()}
    assert len(noted) == 6
    assert all(state == [worker, worker] for worker, (_, state) in noted.items())
    assert all(digits.ends(int(each)) for each in (parent, *noted))
    assert fitted.summary["quorum_sha256"] == fit(rows, lambda module, batch: 0, agents=6).summary["quorum_sha256"]


def test_a_long_error_in_a_long_round_is_reported(spark):
    def loss(module, batch):
        if module.training and batch.step == 5:
            raise ArithmeticError("long " * 300_000)
        return 0

    with pytest.raises(TrainingError, match="ArithmeticError: long long"):
        fit(spark.sql("select float(id) x from range(20000)"), loss, agents=1, batch_size=10_000, coupling_period=50)


def test_a_python_without_pytorch_is_named(spark, rows, tmp_path, monkeypatch):
    python = tmp_path / "python"
    python.write_text(f'#!/bin/sh\nQUORUM_FALLBACK_PATH= exec {sys.executable} -S "$@"\n')
    python.chmod(0o755)
    monkeypatch.setattr(spark.sparkContext, "pythonExec", str(python))

    with pytest.raises(InvalidInputError, match=r"^Invalid Python: .* has no module torch"):
        fit(rows, lambda module, batch: 0, agents=2)


def use_python(spark, monkeypatch, folder, script):
    """Makes a script the workers' Python."""
    python = folder / "python"
    python.write_text(f"#!{sys.executable}\nimport os, runpy, subprocess, sys\n{textwrap.dedent(script)}")
    python.chmod(0o755)
    monkeypatch.setattr(spark.sparkContext, "pythonExec", str(python))


def test_workers_start_by_themselves_if_forked_ones_are_out_of_reach(spark, rows, tmp_path, monkeypatch):
    expected = fit(rows, lambda module, batch: 0, agents=2).summary["quorum_sha256"]
    # As in a container, the server knows its workers by other numbers than the executor does.
    script = """
        fork = os.fork
        os.fork = lambda: fork() and 2**22 + 1
        runpy.run_module(sys.argv[2], run_name="__main__", alter_sys=True)
        """
    use_python(spark, monkeypatch, tmp_path, script)

    assert fit(rows, lambda module, batch: 0, agents=2).summary["quorum_sha256"] == expected


@pytest.mark.parametrize("starts_cuda", [False, pytest.param(True, marks=pytest.mark.long)])
def test_workers_of_a_gpu_are_forked_unless_an_import_has_started_cuda(spark, rows, tmp_path, monkeypatch, starts_cuda):
    # The executor asks for a GPU, and the worker computes on the CPU.
    script = f"""
        import torch
        from quorumsgd.torch import service
        print("a banner", flush=True)
        torch.importer = os.getpid()
        torch.cuda._is_in_bad_fork = lambda: {starts_cuda} and os.getpid() != torch.importer
        service._device = lambda name: torch.device("cpu")
        runpy.run_module(sys.argv[2], run_name="__main__", alter_sys=True)
        """
    use_python(spark, monkeypatch, tmp_path, script)

    def loss(module, batch):
        (tmp_path / f"forked {os.getpid() != torch.importer}").touch()
        return 0

    fit(rows, loss, agents=1, device="cuda")

    assert [file.name for file in tmp_path.glob("forked *")] == [f"forked {not starts_cuda}"]

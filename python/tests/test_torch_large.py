"""Models whose size matters: held in their workers, exchanged with a delay, and too large for a heap."""

import json
import os
import shutil
import signal
import subprocess
import sys
import time

import large_fits
import pytest
import torch
from torch import nn

from quorumsgd import InvalidInputError, QuorumTorch, QuorumTorchModel
from quorumsgd.torch import footprint


def wide(layers, optimizer):
    def predict(model, rows):
        return model(rows["x"][:, None].expand(-1, 1000))[:, 0]

    return {
        "model": lambda: nn.Sequential(*(nn.Linear(1000, 1000, bias=False) for _ in range(layers))),
        "loss": lambda model, rows: (predict(model, rows) - rows["x"]).square().mean(),
        "predict": predict,
        "optimizer": lambda model: optimizer(model.parameters(), 1e-4),
        "progress": False,
    }


def numbers(spark):
    return spark.range(400).selectExpr("id / 400 AS x")


@pytest.mark.parametrize("algorithm", ["diloco", "spectral"])
def test_a_large_model_is_delayed_by_default_and_held_with_the_same_result(spark, tmp_path, algorithm):
    settings = wide(5, torch.optim.AdamW) | {"agents": 2, "algorithm": algorithm, "coupling_period": 4, "rounds": 4}

    packed, held = (QuorumTorch(**settings, placement=each).fit(numbers(spark)) for each in ("packed", "auto"))
    held.save(str(tmp_path / "saved"))

    assert b"sharded" in held.run_file("manifest.json")
    assert held.configuration["exchange"]["delay"] == 0.25
    assert QuorumTorchModel.load(str(tmp_path / "saved")).run_file("model.safetensors") == packed.run_file(
        "model.safetensors"
    )
    assert held.history.update_cosine.equals(packed.history.update_cosine)
    assert held.run_file("layers.csv") == packed.run_file("layers.csv")
    parts = held.summary["time"]
    assert parts.pop("total") == pytest.approx(sum(parts.values()))
    assert all(parts[name] > 0 for name in ("start", "steps", "exchanges", "evaluation", "delivery"))


@pytest.mark.cpu_only
@pytest.mark.parametrize(
    ("layer", "expected"), [(nn.Linear(100, 30, bias=False), 3 * 2 * 8 * 100 * 30), (nn.Conv1d(8, 8, 3), None)]
)
def test_the_operations_of_a_step_are_counted_or_unknown(layer, expected):
    with footprint.counting() as operations:
        layer(torch.ones(8, 100, requires_grad=True)).sum().backward()

    assert operations() == expected


def test_a_buffer_that_would_miss_the_delayed_steps_is_named(spark):
    def model():
        module = nn.Linear(1, 1)
        module.register_buffer("seen", torch.zeros(()))
        return module

    def loss(module, rows):
        module.seen += module.training
        return module(rows["x"][:, None]).square().mean()

    with pytest.raises(InvalidInputError, match=r"exchange\.delay: 0\.25 \(expected 0, because the buffer seen"):
        QuorumTorch(model=model, loss=loss, agents=2, exchange_delay=0.25).fit(numbers(spark))


@pytest.mark.long
@pytest.mark.parametrize(
    "keys",
    [
        {"algorithm": "qsgd", "agents": 3, "probe_every_epochs": 0.1},
        {"algorithm": "easgd", "threads": 3, "quorum_filter": "saturating", "quorum_saturation": 0.01},
        {"algorithm": "sd-qsgd", "selection_keep": "best"},
        {"algorithm": "qsgd", "rounds": None, "epochs": 1, "batch_size": 32},
        {"agents": 1, "selection_keep": "best"},
        {"algorithm": "diloco", "exchange_precision": "int8"},
        {"algorithm": "diloco", "optimizer": None, "gradient_clip_norm": 0.1},
        {"optimizer": None, "optimiser_name": "nesterov", "learning_rate_initial": 1e-3, "coupling_velocity_gain": 9},
        {"optimizer": lambda model: torch.optim.SGD(model.parameters(), 1e-4)},
    ],
)
def test_vectors_in_files_give_the_result_of_vectors_on_the_heap(spark, keys):
    settings = wide(2, torch.optim.AdamW) | {"agents": 2, "batch_size": 8, "coupling_period": 4, "rounds": 4} | keys

    packed, sharded = (QuorumTorch(**settings, placement=each).fit(numbers(spark)) for each in ("packed", "sharded"))

    assert sharded.summary["quorum_sha256"] == packed.summary["quorum_sha256"]
    assert sharded.history.update_cosine.equals(packed.history.update_cosine)
    assert sharded.run_file("layers.csv") == packed.run_file("layers.csv")


@pytest.mark.cpu_only
def test_a_model_that_cannot_fit_is_refused_in_one_line_before_its_trial(spark):
    def model():
        return nn.ParameterList([torch.zeros(1).expand(10**13)])

    with pytest.raises(InvalidInputError) as refusal:
        QuorumTorch(**wide(1, torch.optim.AdamW) | {"model": model}, agents=2).fit(numbers(spark))

    refusal.match(
        r"^Invalid model: 10,000,000,000,000 trained parameters \(expected at most 1,073,741,819 .*"
        r"; Invalid memory of the machine: .*; Invalid spark\.local\.dir: .* for the vectors of 2 agents\)$"
    )


def test_weights_that_are_pickled_into_the_functions_must_fit_the_heap(spark):
    weights = bytes(220 << 20)

    with pytest.raises(ValueError, match=r"its pickled functions take 220 MiB .*let model\(\) load the weights"):
        QuorumTorch(**wide(1, torch.optim.SGD) | {"model": lambda: weights}).fit(numbers(spark))


LOCAL = {"spark.master": "local[2]"}
CLUSTER = {"spark.master": "local-cluster[2,1,1024]"}
DYNAMIC = CLUSTER | {"spark.dynamicAllocation.enabled": True}
# The old generation has 320 MiB, and so no room for 90 million parameters.
SMALL_HEAP = {
    f"spark.{jvm}.{key}": value
    for jvm in ("driver", "executor")
    for key, value in {"memory": "480m", "extraJavaOptions": "-XX:+UseSerialGC"}.items()
}


@pytest.fixture(autouse=True)
def default_jvm(monkeypatch):
    """New sessions get a JVM as users have it. Without its optimising compiler, hashing a checkpoint takes a minute."""
    monkeypatch.delenv("SPARK_SUBMIT_OPTS")


def command(function, directory, settings, **keys):
    directory.mkdir(exist_ok=True)
    return [sys.executable, large_fits.__file__, function, directory, json.dumps(settings), json.dumps(keys)]


def in_a_new_session(function, directory, settings, **keys):
    """Returns the hash of the model that a function of large_fits.py has trained and checked."""
    ended = subprocess.run(command(function, directory, settings, **keys), check=False, capture_output=True, text=True)
    shutil.rmtree(directory)
    assert ended.returncode == 0, ended.stderr
    assert "OutOfMemoryError" not in ended.stderr
    return ended.stdout.split()[-1]


def test_a_model_too_large_for_the_heap_is_stopped_resumed_saved_loaded_and_applied(tmp_path):
    one = {"spark.master": "local-cluster[1,1,1024]"}

    in_a_new_session("resumed", tmp_path, one | SMALL_HEAP, model=90, agents=1, batch_size=8)


@pytest.mark.long
def test_executors_that_build_other_values_take_those_of_the_trial(tmp_path):
    in_a_new_session("built_differently", tmp_path, CLUSTER, model=3)


@pytest.mark.long
def test_a_model_too_large_for_the_heap_has_a_warm_start(tmp_path):
    in_a_new_session("warm_started", tmp_path, LOCAL | SMALL_HEAP, model=90, agents=1)


@pytest.mark.long
def test_neither_limits_of_results_nor_encryption_nor_speculation_change_the_result(tmp_path):
    strict = {
        "spark.serializer": "org.apache.spark.serializer.KryoSerializer",
        "spark.kryo.registrator": "org.quorumsgd.engine.QuorumKryoRegistrator",
        "spark.driver.maxResultSize": "4m",
        "spark.authenticate": True,
        "spark.authenticate.secret": "of this test",
        "spark.network.crypto.enabled": True,
        "spark.io.encryption.enabled": True,
        "spark.speculation": True,
    }

    assert in_a_new_session("trained", tmp_path, CLUSTER | strict, model=17) == in_a_new_session(
        "trained", tmp_path, LOCAL | {"spark.driver.memory": "4g"}, model=17, placement="packed"
    )


@pytest.mark.long
def test_a_worker_and_an_executor_that_are_killed_during_exchanges_change_no_result(tmp_path):
    keys = {"model": 3, "algorithm": "diloco", "coupling_period": 4, "exchange_delay": 0.25, "rounds": 10}
    keys |= {"epochs": None, "checkpoint_every_rounds": 2}

    assert in_a_new_session("disturbed", tmp_path, CLUSTER, **keys) == in_a_new_session(
        "trained", tmp_path, LOCAL, **keys, placement="packed"
    )


@pytest.mark.long
def test_a_held_agent_moves_to_an_executor_that_joins(tmp_path):
    keys = {
        "model": 3,
        "algorithm": "diloco",
        "coupling_period": 4,
        "exchange_delay": 0.25,
        "rounds": 8,
        "epochs": None,
    }
    growing = CLUSTER | {"spark.executor.cores": 1}

    assert in_a_new_session("joined", tmp_path, growing, **keys) == in_a_new_session(
        "trained", tmp_path, LOCAL, **keys, placement="packed"
    )


@pytest.mark.long
def test_a_full_local_disk_ends_the_run_in_one_line_and_loses_no_checkpoint(tmp_path):
    (tmp_path / "local").mkdir()
    mounting = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs -o size=600m none "$0" && exec "$@"', tmp_path / "local"]
    settings = LOCAL | {"spark.local.dir": str(tmp_path / "local")}

    subprocess.run([*mounting, *command("starved", tmp_path, settings, model=3, epochs=3)], check=True)


@pytest.mark.long
def test_a_killed_fit_leaves_no_large_file(tmp_path):
    def large_files():
        found = subprocess.run(
            ["find", tmp_path, "-size", "+1M", "!", "-name", "*.jar"], capture_output=True, check=False
        )
        return found.stdout.split()

    settings = LOCAL | {"spark.local.dir": str(tmp_path), "spark.hadoop.hadoop.tmp.dir": str(tmp_path)}
    with subprocess.Popen(command("hanging", tmp_path, settings, model=3), start_new_session=True) as fit:
        while fit.poll() is None and not (tmp_path / "waiting").exists():
            time.sleep(0.2)
        before = large_files()
        os.killpg(fit.pid, signal.SIGKILL)
    deadline = time.monotonic() + 30
    while large_files() and time.monotonic() < deadline:
        time.sleep(0.5)

    assert before
    assert large_files() == []


@pytest.mark.long
def test_bert_is_fine_tuned_with_default_heaps_to_one_result_everywhere(tmp_path):
    expected = in_a_new_session("resumed", tmp_path, CLUSTER, model="base")

    assert in_a_new_session("trained", tmp_path, LOCAL, model="base") == expected
    assert in_a_new_session("trained", tmp_path, DYNAMIC, model="base") == expected


@pytest.mark.long
def test_bert_is_fine_tuned_by_qsgd_with_default_heaps(tmp_path):
    in_a_new_session("trained", tmp_path, CLUSTER, model="base", algorithm="qsgd", coupling_period=16, epochs=8)


@pytest.mark.long
def test_335_million_parameters_train_and_score_with_default_heaps(tmp_path):
    in_a_new_session("trained", tmp_path, {"spark.master": "local-cluster[1,1,1024]"}, model="large", agents=1)

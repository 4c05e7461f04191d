"""Models whose size matters: held in their workers, exchanged with a delay, and too large for a closure."""

import subprocess
import sys

import pytest
import torch
from torch import nn

from quorumsgd import InvalidInputError, QuorumTorch, QuorumTorchModel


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


def test_a_large_model_is_delayed_by_default_and_held_with_the_same_result(spark, tmp_path):
    settings = wide(5, torch.optim.AdamW) | {"agents": 2, "algorithm": "diloco", "coupling_period": 4, "rounds": 4}

    packed, held = (QuorumTorch(**settings, placement=each).fit(numbers(spark)) for each in ("packed", "sharded"))
    held.save(str(tmp_path / "saved"))

    assert held.configuration["exchange"]["delay"] == 0.25
    assert QuorumTorchModel.load(str(tmp_path / "saved")).run_file("model.safetensors") == packed.run_file(
        "model.safetensors"
    )
    assert held.history.update_cosine.equals(packed.history.update_cosine)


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


KRYO = [
    "spark.serializer=org.apache.spark.serializer.KryoSerializer",
    "spark.kryo.registrator=org.quorumsgd.engine.QuorumKryoRegistrator",
]


def fit_in_a_new_session(millions, *settings):
    command = [sys.executable, __file__, str(millions), *settings]
    return subprocess.run(command, check=False, capture_output=True, text=True)


@pytest.mark.long
def test_a_model_above_the_default_buffer_of_kryo_is_refused_and_trains_with_the_named_setting():
    refused = fit_in_a_new_session(17, *KRYO)
    ended = fit_in_a_new_session(17, *KRYO, "spark.kryoserializer.buffer.max=2047m")

    assert (
        "InvalidInputError: Invalid spark.kryoserializer.buffer.max: 67,108,864 bytes (expected more, up to 2047m,"
        " because the model's initial values take 68,000,000; set it before Spark starts)"
    ) in refused.stderr
    assert ended.returncode == 0, ended.stderr


@pytest.mark.long
def test_a_model_that_no_task_can_return_is_refused_with_the_setting():
    ended = fit_in_a_new_session(2, "spark.driver.maxResultSize=4m")

    assert (
        "InvalidInputError: Invalid spark.driver.maxResultSize: 4,194,304 bytes (expected 0, which means no limit,"
        " because the model's initial values take 8,000,000; set it before Spark starts)"
    ) in ended.stderr


@pytest.mark.long
def test_280_million_parameters_are_trained_delivered_and_scored():
    """It needs 20 GB of memory."""
    ended = fit_in_a_new_session(280, "spark.driver.maxResultSize=0")

    assert ended.returncode == 0, ended.stderr


if __name__ == "__main__":
    from pyspark.sql import SparkSession

    memory = {"spark.executor.memory": "9g", "spark.driver.memory": "6g", "spark.ui.showConsoleProgress": "false"}
    memory |= dict(setting.split("=", 1) for setting in sys.argv[2:])
    millions = int(sys.argv[1])
    with SparkSession.builder.master("local-cluster[1,1,9216]").config(map=memory).getOrCreate() as session:
        table = numbers(session).limit(40)
        trained = QuorumTorch(**wide(millions, torch.optim.SGD), agents=1, batch_size=16, epochs=1).fit(table)
        assert trained.transform(table).where("NOT isnan(prediction)").count() == 40
        assert sum(each.numel() for each in trained.module().parameters()) == millions * 1_000_000

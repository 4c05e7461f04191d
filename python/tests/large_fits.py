"""Fits of large models for test_torch_large.py, each in a Spark session of its own.

Usage: large_fits.py FUNCTION DIRECTORY SPARK-SETTINGS KEYWORDS, the last two as JSON.
"""

import json
import os
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

import pytest
import torch
from pyspark import cloudpickle
from pyspark.sql import SparkSession
from torch import nn
from torch_models import digits

from quorumsgd import InvalidInputError, QuorumTorch, QuorumTorchModel, TrainingError
from quorumsgd.torch import from_transformers

BERT = "google-bert/bert-base-uncased"


def stack(millions, optimizer=torch.optim.SGD):
    def predict(model, rows):
        values = rows["id"][:, None].expand(-1, 1000).sin()
        return sum(layer(values) for layer in model).mean(1)

    return {
        "model": lambda: nn.ModuleList(nn.Linear(1000, 1000, bias=False) for _ in range(millions)),
        "loss": lambda model, rows: (predict(model, rows) - rows["label"]).square().mean(),
        "predict": predict,
        "optimizer": lambda model: optimizer(model.parameters(), 1e-4),
    }


def bert(large=False):
    """The large one has 335 million random parameters."""
    from transformers import AutoTokenizer, BertConfig, BertForSequenceClassification

    def model():
        if not large:
            return BertForSequenceClassification.from_pretrained(BERT)
        sizes = BertConfig(hidden_size=1024, num_hidden_layers=24, num_attention_heads=16, intermediate_size=4096)
        return BertForSequenceClassification(sizes)

    return from_transformers(model, AutoTokenizer.from_pretrained(BERT))


def trained(rows, directory, parts, **keys):
    """Trains without a restart, and applies the model."""
    fitted = QuorumTorch(**parts, **keys).fit(rows)
    assert not resumptions(fitted)
    require_predictions_of_the_module(fitted, rows, parts)
    return fitted


def built_differently(rows, directory, parts, **keys):
    """Each build has other values, which no step changes."""

    def model():
        module, value = parts["model"](), 1 + int.from_bytes(os.urandom(2), "little")
        for parameter in module.parameters():
            nn.init.constant_(parameter, value)
        with (directory / "built").open("a") as notes:
            print(value, os.getpid(), file=notes)
        return module

    def loss(module, batch):
        return 0 * parts["predict"](module, batch).mean() + 1

    fitted = QuorumTorch(**parts | {"model": model, "loss": loss}, **keys).fit(rows)
    values, workers = zip(*map(str.split, (directory / "built").read_text().splitlines()), strict=True)
    of_trial = values[workers.index(max(workers, key=workers.count))]
    assert torch.cat([each.unique() for each in fitted.module().parameters()]).unique().tolist() == [int(of_trial)]
    return fitted


def resumed(rows, directory, parts, **keys):
    """Stops while its second round is being saved, resumes, saves, loads and applies."""
    stop, loss = directory / "stop", parts["loss"]
    manifest = directory / "night" / "manifest.json"

    def stopping(model, rows):
        if stop.exists() and manifest.exists() and rows.step == 2:
            raise InterruptedError("stopped")
        return loss(model, rows)

    estimator = QuorumTorch(
        **parts | {"loss": stopping},
        **keys,
        output_dir=directory,
        resume="night",
        checkpoint_every_rounds=2,
        checkpoint_every_seconds=3600,
    )
    stop.touch()
    with pytest.raises(TrainingError, match="stopped"):
        estimator.fit(rows)
    stop.unlink()
    estimator.fit(rows).save(str(directory / "saved"))
    loaded = QuorumTorchModel.load(str(directory / "saved"))
    assert resumptions(loaded)[-1] == 2
    require_predictions_of_the_module(loaded, rows, parts)
    return loaded


def warm_started(rows, directory, parts, **keys):
    """A second night, with other rows and next to no learning rate, ends where the first one has."""
    first = trained(rows.where("id > 1"), directory, parts, **keys, output_dir=directory, resume="first")
    second = trained(rows, directory, parts, **keys, start_from=str(directory / "first"), learning_rate_initial=1e-20)
    torch.testing.assert_close(second.module().state_dict(), first.module().state_dict(), atol=1e-12, rtol=0)
    return second


def disturbed(rows, directory, parts, **keys):
    """Loses a worker and an executor, each in a delayed step."""

    def loss(model, rows):
        digits._disturb(directory, rows.step)
        return parts["loss"](model, rows)

    cloudpickle.register_pickle_by_value(digits)
    for order in ("worker-11", "jvm-27"):
        (directory / order).touch()
    fitted = QuorumTorch(**parts | {"loss": loss}, **keys).fit(rows)
    assert (directory / "done").read_text().split()[::2] == ["worker-11", "jvm-27"]
    assert resumptions(fitted)[0] == 2
    return fitted


def joined(rows, directory, parts, **keys):
    """Begins on one executor, and gets a second one in its third round."""
    context = rows.sparkSession.sparkContext._jsc.sc()

    def wait_for(executors):
        while context.getExecutorMemoryStatus().size() != 1 + executors:
            time.sleep(0.2)

    def grow():
        while not (directory / "waiting").exists():
            time.sleep(0.2)
        context.requestExecutors(2)
        wait_for(2)
        time.sleep(3)
        (directory / "joined").touch()

    def loss(model, rows):
        while rows.step == 8 and not (directory / "joined").exists():
            (directory / "waiting").touch()
            time.sleep(0.2)
        (directory / f"step-{rows.step}-{digits.jvm()}").touch()
        return parts["loss"](model, rows)

    cloudpickle.register_pickle_by_value(digits)
    wait_for(2)
    context.requestExecutors(2)
    context.killExecutor("1")
    wait_for(1)
    threading.Thread(target=grow, daemon=True).start()
    fitted = trained(rows, directory, parts | {"loss": loss}, **keys)
    assert [len(list(directory.glob(f"step-{step}-*"))) for step in (7, 31)] == [1, 2]
    return fitted


def starved(rows, directory, parts, **keys):
    """Fills the local disk in its fifth round, and resumes once there is room."""
    filling = directory / "local" / "filling"

    def loss(model, rows):
        if rows.step == 4 and not (directory / "emptied").exists():
            with suppress(OSError), filling.open("ab", 0) as file:
                while True:
                    file.write(bytes(1 << 20))
        return parts["loss"](model, rows)

    estimator = QuorumTorch(
        **parts | {"loss": loss}, **keys, output_dir=directory, resume="r", checkpoint_every_rounds=2
    )
    with pytest.raises(InvalidInputError, match=r"^Invalid spark\.local\.dir: .*No space left on device.*\)$"):
        estimator.fit(rows)
    filling.unlink()
    (directory / "emptied").touch()
    fitted = estimator.fit(rows)
    assert resumptions(fitted)[0] >= 4
    return fitted


def hanging(rows, directory, parts, **keys):
    """Waits to be killed once it has written a checkpoint."""

    def loss(model, rows):
        if any(directory.rglob("round-*")):
            (directory / "waiting").touch()
            time.sleep(600)
        return parts["loss"](model, rows)

    return QuorumTorch(**parts | {"loss": loss}, **keys, checkpoint_every_rounds=1).fit(rows)


def resumptions(fitted):
    return [each["after_round"] for each in json.loads(fitted.run_file("manifest.json")).get("resumptions", [])]


@torch.no_grad()
def require_predictions_of_the_module(fitted, rows, parts):
    scored = fitted.transform(rows.coalesce(1)).collect()
    batch = {"id": torch.tensor([row.id for row in scored]), "text": [row.text for row in scored]}
    expected = parts["predict"](fitted.module(), batch | parts.get("prepare", dict)(batch))
    torch.testing.assert_close(torch.tensor([row.prediction for row in scored]), expected, atol=1e-4, rtol=1e-4)


if __name__ == "__main__":
    settings, keywords = map(json.loads, sys.argv[3:])
    model = keywords.pop("model")
    functions = bert(model == "large") if isinstance(model, str) else stack(model)
    quiet = {"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False}
    with SparkSession.builder.config(map=quiet | settings).getOrCreate() as spark:
        table = spark.range(30).selectExpr(
            "id", "id % 2 AS label", "concat('film ', id, if(id % 2 = 0, ' is dull', ' is great')) AS text"
        )
        usual = {"agents": 2, "batch_size": 4, "epochs": 1, "validation_fraction": 0.2, "progress": False}
        result = globals()[sys.argv[1]](table, Path(sys.argv[2]), functions, **usual | keywords)
        print(result.summary["quorum_sha256"])

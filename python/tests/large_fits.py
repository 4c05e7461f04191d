"""Fits of large models for test_torch_large.py, each in a Spark session of its own.

Usage: large_fits.py FUNCTION DIRECTORY SPARK-SETTINGS KEYWORDS, the last two as JSON.
"""

import json
import sys
import time
from pathlib import Path

import pytest
import torch
from pyspark.sql import SparkSession
from torch import nn

from quorumsgd import QuorumTorch, QuorumTorchModel, TrainingError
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


def resumed(rows, directory, parts, **keys):
    """Stops after the second round, resumes, saves, loads and applies."""
    stop, loss = directory / "stop", parts["loss"]
    checkpoint = directory / "night" / "checkpoints" / "round-000000002"

    def stopping(model, rows):
        if stop.exists() and checkpoint.exists():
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
    assert resumptions(loaded) == [2]
    require_predictions_of_the_module(loaded, rows, parts)
    return loaded


def warm_started(rows, directory, parts, **keys):
    """A second night, with other rows and next to no learning rate, ends where the first one has."""
    first = trained(rows.where("id > 1"), directory, parts, **keys, output_dir=directory, resume="first")
    second = trained(rows, directory, parts, **keys, start_from=str(directory / "first"), learning_rate_initial=1e-20)
    torch.testing.assert_close(second.module().state_dict(), first.module().state_dict(), atol=1e-12, rtol=0)
    return second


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

"""Models of Hugging Face and Lightning, with the real libraries on Spark."""

import dataclasses
import json
import re
import runpy
import shutil
import sys
import zipfile
from pathlib import Path
from pydoc_data.topics import topics

import lightning
import mlflow
import pandas as pd
import pytest
import torch
import transformers
from pyspark import cloudpickle
from sklearn.datasets import load_digits
from test_torch_huggingface import STEADY, TASKS, by_trainer, require_same, training_arguments
from torch import nn
from torch.nn import functional

from quorumsgd import QuorumWarning
from quorumsgd.torch import QuorumTorch, from_lightning, from_transformers

EXAMPLE = Path(__file__).parents[1] / "examples" / "fine_tuning.py"
LINES = pd.DataFrame(
    [(line, name) for name in ("debugger", "string-methods") for line in topics[name].splitlines() if len(line) > 40],
    columns=["text", "category"],
)
SIZES = {"hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 1, "intermediate_size": 16}


@pytest.fixture(scope="module")
def pretrained(tmp_path_factory):
    directory = tmp_path_factory.mktemp("bert")
    words = [
        "[PAD]",
        "[UNK]",
        "[CLS]",
        "[SEP]",
        "[MASK]",
        *sorted(set(re.findall(r"\w+", " ".join(LINES.text).lower()))),
    ]
    transformers.BertTokenizer({word: i for i, word in enumerate(words)}).save_pretrained(directory)
    torch.manual_seed(0)
    transformers.BertModel(transformers.BertConfig(vocab_size=len(words), **SIZES)).save_pretrained(directory)
    return directory


def test_the_example_fine_tunes_a_model_that_goes_back_with_save_pretrained(
    spark, pretrained, tmp_path, monkeypatch, capsys
):
    LINES.drop(LINES.index[::5]).to_csv(tmp_path / "train.csv", index=False)
    LINES[::5].to_csv(tmp_path / "test.csv", index=False)
    arguments = [pretrained, tmp_path / "train.csv", tmp_path / "test.csv", 4, 0.01]
    monkeypatch.setattr(sys, "argv", ["", *map(str, arguments)])

    trained = runpy.run_path(str(EXAMPLE), run_name="__main__")["trained"]
    trained.save_pretrained(tmp_path / "tuned")

    assert len(EXAMPLE.read_text().splitlines()) <= 25
    assert float(re.findall(r"\|\s*(\d\.\d+)\|", capsys.readouterr().out)[0]) > 0.8
    assert "validation_error" in trained.metrics
    assert trained.summary["algorithm"] == "spectral"
    loaded = transformers.AutoModelForSequenceClassification.from_pretrained(tmp_path / "tuned")
    torch.testing.assert_close(loaded.state_dict(), trained.module().state_dict(), rtol=0, atol=0)


def test_a_fit_has_the_parameters_of_trainer_and_is_served_without_its_base(spark, tmp_path):
    task, seen = TASKS["names"], tmp_path / "minibatches"
    model = task.model(tmp_path / "base")
    args = training_arguments(tmp_path, **STEADY, max_steps=10, warmup_steps=2, max_grad_norm=0.1, seed=7)
    parts = from_transformers(model, task.processor(), label="intent", args=args)

    def loss(module, rows):
        if rows.training:
            with seen.open("a") as file:
                print(rows.step, *rows["id"].tolist(), file=file)
        return parts["loss"](module, rows)

    rows = spark.createDataFrame(pd.DataFrame(task.columns).rename_axis("id").reset_index())
    keys = {"agents": 1, "batch_size": 4, "progress": False, "output_dir": str(tmp_path), "resume": "run"}
    QuorumTorch(**parts | {"loss": loss}, **keys, prediction_col="topic").save(tmp_path / "estimator")
    trained = QuorumTorch.load(tmp_path / "estimator").fit(rows)

    minibatches = {int(line.split()[0]): line.split()[1:] for line in seen.read_text().splitlines()}
    examples = task.dataset(task.processor())
    order = [examples[int(row)] for step in range(10) for row in minibatches[step]]
    args.per_device_train_batch_size = 4
    expected, start = by_trainer(dataclasses.replace(task, dataset=lambda _: order), model(), args), model()
    shutil.rmtree(tmp_path / "base")
    require_same(trained.module(), expected, start)
    assert len(minibatches) == 10
    assert "validation_error" in trained.metrics
    manifest = json.loads(trained.run_file("manifest.json"))
    assert manifest["configuration"]["seed"] == 7
    assert "As in the model's own trainer" in json.dumps(manifest["choices"])
    scored = trained.transform(rows.drop("intent")).toPandas()
    assert list(scored.columns[2:]) == ["topic", "topic_label", "topic_probability"]
    served = mlflow.pyfunc.load_model(str(tmp_path / "run")).predict(scored[["text"]])
    assert list(served.prediction_label) == list(scored.topic_label)
    assert f"transformers=={transformers.__version__}" in (tmp_path / "run" / "requirements.txt").read_text()
    with zipfile.ZipFile(tmp_path / "run" / "quorumsgd.zip") as code:
        assert "quorumsgd/torch/adapters/huggingface/adapter.py" in code.namelist()


@pytest.mark.long
def test_a_fit_has_the_defaults_of_trainer_and_says_if_its_steps_are_too_few(spark, tmp_path):
    task = TASKS["numbers"]
    rows = spark.createDataFrame(pd.concat([pd.DataFrame(task.columns)] * 20).reset_index(names="id"))
    parts = from_transformers(task.model(tmp_path), task.processor())

    with pytest.warns(QuorumWarning, match="still falling after the run's .* steps.* More epochs, a smaller batch"):
        trained = QuorumTorch(**parts, agents=2, label_col="label", metrics=lambda *_: {"one": 1}).fit(rows)

    chosen = json.loads(trained.run_file("manifest.json"))["configuration"]
    assert (chosen["batch-size"], chosen["epochs"], chosen["gradient"]["clip-norm"]) == (8, 3, 1)
    assert trained.metrics["validation_one"] == 1


def test_a_fit_on_conversations_reports_its_cuts_and_answers_wherever_it_is_used(spark, tmp_path, monkeypatch):
    from test_torch_language import MANY, MANY_ANSWERS, NEW, WANTED, llama, tokenizer, turns

    monkeypatch.setenv("MLFLOW_TRACKING_URI", f"sqlite:///{tmp_path}/mlflow.db")
    monkeypatch.chdir(tmp_path)
    schema = "messages array<struct<role: string, content: string>>"
    chats = [turns(user=one, assistant=other) for one, other in zip(MANY, MANY_ANSWERS, strict=True)]
    rows = spark.createDataFrame(zip(chats + [turns(user="w1", assistant="w2 " * 90)] * 12), schema)
    parts = from_transformers(llama(tmp_path / "base"), tokenizer(), packing=True, learning_rate=0.02)

    with (
        mlflow.start_run() as run,
        pytest.warns(QuorumWarning, match=r"Texts are cut off .*: \d\d\.\d % of the tokens"),
    ):
        trained = QuorumTorch(**parts, agents=2, epochs=6).fit(rows)

    asked = [turns(user=each) for each in NEW]
    assert 0.1 < trained.history.train_cut_tokens.mean() < 0.3
    assert [
        each.prediction for each in trained.transform(spark.createDataFrame(zip(asked), schema)).collect()
    ] == WANTED
    served = mlflow.pyfunc.load_model(f"runs:/{run.info.run_id}/model")
    assert list(served.predict(pd.DataFrame({"messages": asked})).prediction) == WANTED


class Classifier(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.layers = torch.compile(nn.Linear(64, 10), backend="eager")

    def forward(self, x):
        return self.layers(x / 16)

    def training_step(self, batch, index):
        loss = functional.cross_entropy(self(batch[0]), batch[1])
        self.log("train_step", self.global_step)
        return loss

    def validation_step(self, batch, index):
        self.log_dict({"val_accuracy": (self(batch[0]).argmax(1) == batch[1]).float().mean()})

    def on_validation_epoch_end(self):
        self.log("val_epoch", float(self.current_epoch))

    def configure_optimizers(self):
        optimizer = torch.optim.Adam(self.parameters())
        cycle = torch.optim.lr_scheduler.OneCycleLR(optimizer, 0.1, total_steps=self.trainer.estimated_stepping_batches)
        return {"optimizer": optimizer, "lr_scheduler": {"scheduler": cycle, "interval": "step"}}


def batch(rows):
    return rows["pixels"], rows.get("label")


@pytest.fixture
def by_value():
    cloudpickle.register_pickle_by_value(sys.modules[__name__])
    yield
    cloudpickle.unregister_pickle_by_value(sys.modules[__name__])


def test_a_lightning_module_trains_with_its_scheduler_and_logs(spark, by_value):
    pixels, labels = load_digits(return_X_y=True)
    rows = spark.createDataFrame(zip(pixels.tolist(), labels.tolist(), strict=True), "pixels array<float>, label int")

    trained = QuorumTorch(
        **from_lightning(Classifier, batch), agents=2, batch_size=32, epochs=4, maximize="accuracy", progress=False
    ).fit(rows)

    history = trained.history
    assert history.validation_accuracy.max() == pytest.approx(1 - trained.metrics["validation_error"])
    assert history.validation_accuracy.max() > 0.9
    assert (history.learning_rate / history.rate_factor).iloc[0] == pytest.approx(0.1 / 25)
    assert (history.learning_rate / history.rate_factor).max() == pytest.approx(0.1, rel=0.05)
    assert history.train_step.iloc[0] == (history.local_steps.iloc[0] - 1) / 2
    evaluated = history.dropna(subset="validation_epoch")
    last_step_begins = evaluated.epoch * (1 - 1 / evaluated.step)
    assert evaluated.validation_epoch.tolist() == last_step_begins.astype(int).tolist()
    assert list(trained.module().state_dict()) == ["layers.weight", "layers.bias"]
    assert len(trained.transform(rows.drop("label")).first().prediction) == 10

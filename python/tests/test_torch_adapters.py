"""Models of Hugging Face and Lightning, with the real libraries."""

import re
import runpy
import sys
from pathlib import Path
from pydoc_data.topics import topics

import lightning
import pandas as pd
import pyarrow as pa
import pytest
import torch
import torchmetrics
import transformers
from pyspark import cloudpickle
from sklearn.datasets import load_digits
from test_torch_worker import CPU, table, tried
from torch import nn
from torch.nn import functional

from quorumsgd.torch import QuorumTorch, from_lightning, from_transformers, pickling, trial
from quorumsgd.torch.definition import Definition
from quorumsgd.torch.rejection import RejectedError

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
    trained.module().save_pretrained(tmp_path / "tuned")

    assert len(EXAMPLE.read_text().splitlines()) <= 25
    assert float(re.findall(r"\|\s*(\d\.\d+)\|", capsys.readouterr().out)[0]) > 0.8
    assert "validation_error" in trained.metrics
    loaded = transformers.AutoModelForSequenceClassification.from_pretrained(tmp_path / "tuned")
    torch.testing.assert_close(loaded.state_dict(), trained.module().state_dict(), rtol=0, atol=0)


@pytest.mark.long
def test_the_guide_fine_tunes_as_it_is_written(spark, pretrained, tmp_path, monkeypatch):
    (code,) = re.findall(r"(?s)```py\n(.*?)```", (EXAMPLE.parents[2] / "docs" / "guide-pytorch.md").read_text())
    texts = spark.createDataFrame(LINES).selectExpr("text", "int(category = 'debugger') label")
    monkeypatch.chdir(tmp_path)

    exec(
        code.replace("sentence-transformers/all-MiniLM-L6-v2", str(pretrained)),
        {"__name__": "__main__", "texts": texts},
    )

    assert transformers.AutoConfig.from_pretrained(tmp_path / "tuned").num_labels == 77


@pytest.mark.parametrize("is_masked", [False, True])
def test_language_models_pass_the_trial(pretrained, is_masked):
    tokenizer = transformers.AutoTokenizer.from_pretrained(pretrained)
    collator = transformers.DataCollatorForLanguageModeling(tokenizer, mlm_probability=0.5) if is_masked else None

    def model():
        if is_masked:
            return transformers.AutoModelForMaskedLM.from_pretrained(pretrained)
        return transformers.GPT2LMHeadModel(transformers.GPT2Config(vocab_size=len(tokenizer), **SIZES))

    code = pickling.dumps(from_transformers(model, tokenizer, label=None, collator=collator, precision="bfloat16"))
    sample = table(pa.record_batch({"text": [*LINES.text[:7], None]}))

    _, findings = trial.run(lambda: Definition.build("model.pkl", code, [], 1), CPU, sample, 4, "label", behaviour=5)

    assert findings["reproducible"]
    assert not findings["predicts"]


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
    assert history.learning_rate.iloc[0] == pytest.approx(0.1 / 25)
    assert (history.learning_rate / history.rate_factor).max() == pytest.approx(0.1, rel=0.05)
    assert history.train_step.iloc[0] == 0.5
    assert list(trained.module().state_dict()) == ["layers.weight", "layers.bias"]
    assert len(trained.transform(rows.drop("label")).first().prediction) == 10


@pytest.mark.parametrize(
    ("members", "message"),
    [
        ({"automatic_optimization": False}, "LightningModule: manual optimization"),
        ({"on_train_epoch_end": print}, r"it has on_train_epoch_end \(expected no hooks, or skip=\['on_train_epoch_e"),
        ({"configure_optimizers": lambda self: [torch.optim.SGD(self.parameters())] * 2}, "2 optimizers and 0 sched"),
        ({"training_step": lambda self, *_: self.current_epoch}, "it reads trainer.current_epoch"),
    ],
)
def test_what_a_trainer_would_do_and_quorum_cannot_is_named(members, message, by_value):
    with pytest.raises(RejectedError, match=message):
        tried(**from_lightning(type("Other", (Classifier,), members), batch))


def test_a_compiled_module_with_short_signatures_and_torchmetrics_keeps_its_logs(by_value):
    class Short(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layer, self.accuracy = nn.Linear(64, 10), torchmetrics.Accuracy("multiclass", num_classes=10)

        def forward(self, x, mask):
            return self.layer(x * mask)

        def training_step(self, batch):
            self.accuracy.update(scores := self(batch[0], 1), batch[1])
            self.log("train_accuracy", self.accuracy)
            return functional.cross_entropy(scores, batch[1])

        def configure_optimizers(self):
            return torch.optim.Adam(self.parameters())

    _, findings = tried(**from_lightning(lambda: torch.compile(Short(), backend="eager"), batch))

    assert findings["metricNames"] == ["accuracy_per_batch"]
    assert findings["reproducible"]
    assert not findings["predicts"]

"""A fit minimises the user's loss over all rows, however skewed they are."""

import decimal
import math

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
import torch
from pyspark.ml.feature import StringIndexer, StringIndexerModel
from safetensors.torch import load_file
from torch import nn
from torch.nn import functional

from quorumsgd import QuorumClassifier, QuorumTorch, QuorumTorchModel
from quorumsgd.errors import InvalidInputError
from quorumsgd.torch import columns
from quorumsgd.torch.extras import Extras


@pytest.fixture
def frame(spark, tmp_path_factory):
    def of(**values):
        path = str(tmp_path_factory.mktemp("rows") / "rows.parquet")
        pq.write_table(
            pa.table({name: each.tolist() if torch.is_tensor(each) else each for name, each in values.items()}), path
        )
        return spark.read.parquet(path)

    torch.manual_seed(0)
    return of


def fit(rows, model, loss, rate=0.01, **keys):
    return QuorumTorch(
        model=model,
        loss=loss,
        optimizer=lambda module: torch.optim.Adam(module.parameters(), rate),
        scheduler=lambda optimizer, steps: torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / steps),
        **{"agents": 2, "batch_size": 32, "epochs": 1, "progress": False} | keys,
    ).fit(rows)


def fit_events(rows, features, **keys):
    return fit(
        rows,
        lambda: nn.Sequential(nn.Linear(features, 32), nn.ReLU(), nn.Linear(32, 1)),
        lambda module, rows: functional.binary_cross_entropy_with_logits(module(rows["x"])[:, 0], rows["y"]),
        **keys,
    )


@pytest.mark.parametrize("agents", [2, 8])
def test_rare_clicks_keep_their_rate(frame, agents):
    x = torch.randn(60_000, 4)
    y = torch.bernoulli((x[:, 0] - x[:, 1] / 2 - 6).sigmoid())

    module = fit_events(frame(x=x, y=y), 4, agents=agents, epochs=2).module()

    assert module(x).sigmoid().mean().item() == pytest.approx(y.mean().item(), rel=0.15)


def visitors():
    """Nothing is known of a third of them, and a tenth of those buy."""
    x = functional.pad(torch.randn(6000, 3), (0, 1))
    y = torch.bernoulli((2 * x[:, 0]).sigmoid())
    x[:2000], y[:2000] = torch.eye(4)[3], (torch.arange(2000) % 10 == 0).float()
    return x, y


def test_identical_rows_count_as_often_as_they_occur_however_the_table_is_partitioned(frame):
    x, y = visitors()
    rows = frame(x=x, y=y)
    keys = {"agents": 4, "epochs": 3, "data_validation_fraction": 0.4}

    trained, again = (fit_events(each, 4, **keys) for each in (rows, rows.repartition(5)))

    assert trained.module()(x[:1]).sigmoid().item() == pytest.approx(0.1, abs=0.03)
    assert trained.summary["quorum_sha256"] == again.summary["quorum_sha256"]


def test_identical_rows_count_as_often_in_the_table_preset(frame):
    x, y = visitors()
    rows = frame(**dict(zip("abcd", x.T, strict=True)), label=y.long())

    trained = QuorumClassifier(features_col=list("abcd"), agents=4, groups=1, progress=False).fit(rows)

    assert trained.transform(rows.where("d = 1")).first().probability[1] == pytest.approx(0.1, abs=0.03)


def tagged(frame, **others):
    """Half of the rows have one label of class 0, and the others twenty of class 1."""
    labels = torch.full((2000, 20), -100)
    labels[::2, 0], labels[1::2] = 0, 1
    x = 0.01 * torch.randn(2000, 1)
    return {"x": x, "tags": labels}, frame(x=x, tags=labels, **others)


def tagging(states_count):
    def loss(module, rows):
        scores = module(rows["x"])[..., None].expand(-1, -1, 20)
        if not states_count:
            return functional.cross_entropy(scores, rows["tags"])
        count = (rows["tags"] >= 0).sum()
        return {"loss": functional.cross_entropy(scores, rows["tags"], reduction="sum") / count, "label_count": count}

    return loss


@pytest.mark.parametrize(
    ("states_count", "keys"),
    [
        (False, {"agents": 4, "batch_size": 2}),
        (True, {"agents": 2, "batch_size": 1, "gradient_clip_norm": 5.0}),
        (False, {"agents": 1, "batch_size": 8, "micro_batch_size": 1}),
    ],
)
def test_each_label_counts_equally_in_training_and_validation(frame, states_count, keys):
    held = torch.arange(2000) % 20 < 2
    values, rows = tagged(frame, held=held)

    trained = fit(rows, lambda: nn.Linear(1, 2), tagging(states_count), 0.05, validation_indicator_col="held", **keys)

    module = trained.module()
    assert module(values["x"]).softmax(1)[:, 0].mean().item() == pytest.approx(1 / 21, abs=0.015)
    exact = tagging(False)(module, {name: each[held] for name, each in values.items()}).item()
    assert trained.metrics == {"validation_loss": pytest.approx(exact, rel=1e-5)}


def test_a_term_over_rows_is_not_weighted_by_the_labels_of_another(frame):
    _, rows = tagged(frame, amount=(torch.arange(2000) % 2).float())
    of_tags = tagging(False)

    def loss(module, rows):
        return of_tags(module[0], rows) + functional.mse_loss(module[1](rows["x"])[:, 0], rows["amount"])

    module = fit(rows, lambda: nn.ModuleList([nn.Linear(1, 2), nn.Linear(1, 1)]), loss, 0.05, batch_size=2).module()

    assert module[0](torch.zeros(1)).softmax(0)[0].item() == pytest.approx(1 / 21, abs=0.015)
    assert module[1](torch.zeros(1)).item() == pytest.approx(0.5, abs=0.06)


def test_micro_batches_of_a_loss_that_compares_rows_are_refused(frame):
    def loss(module, rows):
        return functional.cross_entropy(module(rows["a"]) @ module(rows["b"]).T, torch.arange(rows.size))

    with pytest.raises(InvalidInputError, match="micro_batch_size: 2, but the loss of 2 rows is"):
        fit(frame(a=torch.randn(200, 4), b=torch.randn(200, 4)), lambda: nn.Linear(4, 4), loss, micro_batch_size=2)


def test_synchronized_batch_norm_with_few_rows_is_refused(frame):
    with pytest.raises(InvalidInputError, match="layer 1: SyncBatchNorm, but"):
        fit(
            frame(x=torch.randn(200, 4)),
            lambda: nn.Sequential(nn.Linear(4, 4), nn.SyncBatchNorm(4)),
            lambda module, rows: module(rows["x"]).square().mean(),
            batch_size=2,
        )


def test_a_warm_start_needs_the_earlier_numbers_of_its_categories(frame, tmp_path):
    rows = frame(shop=[f"s{each % 3}" for each in range(200)], y=torch.randn(200))

    def tonight(indexer, **keys):
        return fit(
            indexer.transform(rows),
            lambda: nn.Embedding(9, 1),
            lambda module, rows: functional.mse_loss(module(rows["index"].long())[:, 0], rows["y"]),
            input_cols=["index", "y"],
            **keys,
        )

    tonight(StringIndexer(inputCol="shop", outputCol="index", stringOrderType="alphabetAsc").fit(rows)).save(
        path := str(tmp_path / "model")
    )

    grown = tonight(StringIndexerModel.from_labels(["s0", "s1", "s2", "new"], "shop", "index"), start_from=path)
    assert grown.summary["status"] == "done"
    with pytest.raises(InvalidInputError, match="column index: its StringIndexer has numbered the categories anew"):
        tonight(StringIndexerModel.from_labels(["s1", "s0", "s2"], "shop", "index"), start_from=path)


def test_whole_decimals_and_the_integers_of_a_buffer_stay_exact(frame, tmp_path):
    ids = [2**62 + 1 + 1000 * each for each in range(400)]
    rows = frame(id=pa.array(map(decimal.Decimal, ids), pa.decimal128(38, 0)), x=torch.randn(400, 1))

    def model():
        (module := nn.Linear(1, 1)).register_buffer("last", torch.zeros(48, dtype=torch.long))
        return module

    def loss(module, rows):
        if module.training:
            module.last.copy_(torch.cat([module.last, rows["id"]])[-48:])
        return module(rows["x"]).square().mean()

    fit(rows, model, loss, predict=lambda module, rows: rows["id"] - module.last[0], batch_size=8).save(
        str(tmp_path / "m")
    )

    loaded = QuorumTorchModel.load(str(tmp_path / "m"))
    last = loaded.module().last
    assert set(last.tolist()) <= set(ids)
    assert torch.equal(load_file(tmp_path / "m" / "run" / "model.safetensors")["last"], last)
    assert all(int(row.id) - row.prediction == last[0].item() for row in loaded.transform(rows).collect())


def test_any_integer_survives_the_statistics():
    values = torch.tensor([0, -1, 2**24 + 1, 2**63 - 1, -(2**63), *torch.randint(-(2**63), 2**63 - 1, (95,)).tolist()])
    extras = Extras({"buffers": [{"name": "ids", "shape": [100]}], "integers": ["ids"]})

    statistics = extras.statistics({"ids": values})

    assert torch.equal(extras.integers("ids", statistics[:100], statistics), values)


def test_the_whole_decimals_of_an_earlier_model_are_floats_and_huge_ones_are_refused():
    batch = pa.record_batch({"a": pa.array([[decimal.Decimal(10**30)]], pa.list_(pa.decimal128(38, 0)))})

    assert columns.of(columns.with_float_decimals(batch), "a", torch.device("cpu"), [1]).item() == pytest.approx(1e30)
    with pytest.raises(ValueError, match="column a: a whole decimal beyond int64"):
        columns.of(batch, "a", torch.device("cpu"), [1])


def test_a_run_without_any_label_fails(frame):
    with pytest.raises(InvalidInputError, match="Invalid labels: none in any of the"):
        fit(
            frame(x=torch.randn(400, 1), label=[-100] * 400),
            lambda: nn.Linear(1, 2),
            lambda module, rows: functional.cross_entropy(module(rows["x"]), rows["label"]),
        )


def test_a_missing_label_among_the_validation_rows_is_named(frame):
    rows = frame(x=torch.randn(400, 1), y=[math.nan, *map(float, range(399))], held=torch.arange(400) % 10 == 0)

    with pytest.raises(InvalidInputError, match="column y: missing in a validation row"):
        fit(
            rows,
            lambda: nn.Linear(1, 1),
            lambda module, rows: functional.mse_loss(module(rows["x"])[:, 0], rows["y"]),
            validation_indicator_col="held",
        )

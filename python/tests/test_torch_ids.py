"""Columns of ids that Quorum numbers, and a second night that continues the first."""

import re

import pandas as pd
import pytest
import torch
import troubled
from conftest import ROOT
from pyspark.sql import functions
from torch import nn

from quorumsgd import InvalidInputError, QuorumTorch, QuorumWarning, TrainingError
from quorumsgd.torch import QuorumTorchModel, load_module
from quorumsgd.torch.serving import Model

IDS = {"user": "user", "item": "item", "seen": "item"}


def ratings(spark, users, count=2400):
    """Each user adds the sine of its number, and each item its cosine."""
    return spark.range(0, count, 1, 3).selectExpr(
        f"concat('ü', {users.start} + id % {len(users)}) AS user",
        "9007199254740993 + id % 31 AS item",
        "IF(id % 5 = 0, NULL, array(string(9007199254740993 + id % 31), NULL)) AS seen",
        f"float(sin({users.start} + id % {len(users)}) + cos(id % 31)) AS y",
        "id AS number",
    )


def estimator(in_loss=None, width=1, **keys):
    def model(sizes):
        return nn.ModuleDict(
            {name: nn.Embedding(size, width, padding_idx=0, sparse=True) for name, size in sizes.items()}
        )

    def predict(module, rows):
        return (module.user(rows["user"]) + module.item(rows["item"])).sum(1)

    def loss(module, rows):
        if in_loss:
            in_loss(rows)
        return (predict(module, rows) - rows["y"]).square().mean()

    def optimizer(module):
        return torch.optim.SparseAdam(list(module.parameters()), 0.1)

    usual = {"model": model, "optimizer": optimizer, "vocabularies": IDS, "agents": 2, "batch_size": 32, "epochs": 4}
    return QuorumTorch(loss=loss, predict=predict, **usual | keys)


def error(fitted, rows):
    return fitted.transform(rows).selectExpr("avg(pow(prediction - y, 2))").first()[0]


@pytest.fixture(scope="module")
def first(spark):
    return estimator().fit(ratings(spark, range(40)))


@pytest.fixture(scope="module")
def saved(first, tmp_path_factory):
    first.save(path := tmp_path_factory.mktemp("ids") / "model")
    return path


def test_raw_ids_are_learnt_with_the_default_coupling(spark, first):
    assert {name: len(each) for name, each in first.vocabularies().items()} == {"user": 41, "item": 32}
    assert first.configuration["algorithm"] == "spectral"
    assert error(first, ratings(spark, range(40))) < 0.02


def test_embeddings_that_start_at_zero_keep_their_rate(spark):
    def model(sizes):
        tables = {
            name: nn.Embedding.from_pretrained(torch.zeros(size, 1), False, sparse=True) for name, size in sizes.items()
        }
        return nn.ModuleDict(tables)

    fitted = estimator(model=model, epochs=2).fit(ratings(spark, range(40)))

    assert fitted.history.learning_rate.median() == pytest.approx(0.1)
    assert fitted.metrics["validation_loss"] < 0.02


def test_every_way_to_predict_gives_an_id_the_same_index(spark, first, saved):
    rows = [("ü3", 9007199254740993), ("nobody", 9007199254740994), (None, 5), ("ü39", 9007199254740992)]
    users, items = zip(*rows, strict=True)
    known, module = first.vocabularies(), load_module(saved)
    indices = known["user"].indices(users), known["item"].indices(map(str, items))
    expected = (module.user.weight[indices[0]] + module.item.weight[indices[1]])[:, 0].tolist()

    scored = QuorumTorchModel.load(saved).transform(spark.createDataFrame(rows, "user string, item long"))
    served = Model(str(saved / "run" / "python.json")).predict(pd.DataFrame(rows, columns=["user", "item"]))

    assert [(each > 0).tolist() for each in indices] == [[True, False, False, True], [True, True, False, False]]
    assert [row.prediction for row in scored.collect()] == pytest.approx(expected)
    assert served.prediction.tolist() == pytest.approx(expected)
    assert not any("ü3".encode() in each.read_bytes() for each in (saved / "run").glob("*.safetensors"))


def test_another_predict_needs_only_its_columns_and_is_saved(spark, first, tmp_path):
    def predict(module, rows):
        return {"seen_indices": list(rows["seen"]), "vector": module.item(rows["item"])}

    rows, item = ratings(spark, range(40), 2).select("item", "seen"), 9007199254740994
    first.copy().setParams(predict=predict).save(tmp_path / "tower")
    (index,) = first.vocabularies()["item"].indices([item]).tolist()

    missing, present = QuorumTorchModel.load(tmp_path / "tower").transform(rows).orderBy("item").collect()

    assert (missing.seen_indices, present.seen_indices) == ([], [index, 0])
    assert present.vector == first.module().item.weight[index].tolist()
    assert first.transform(ratings(spark, range(40), 2)).first().prediction is not None


def test_rare_ids_and_those_of_held_out_rows_stay_unknown(spark):
    rows = spark.range(300).selectExpr(
        "double(IF(id < 200, id % 10, id)) AS user", "IF(id < 280, 1, 2) AS item", "float(1) AS y", "id >= 280 AS held"
    )
    keys = {"vocabularies": ["user", "item"], "vocabulary_min_count": 2, "validation_indicator_col": "held"}

    known = estimator(agents=1, epochs=1, **keys).fit(rows).vocabularies()

    assert sorted(known["user"].indices(torch.arange(10))) == list(range(1, 11))
    assert (len(known["user"]), known["item"].indices([1, 2]).tolist()) == (11, [1, 0])


def test_the_row_of_unknown_ids_begins_as_an_average_one(spark):
    def model(sizes):
        tables = nn.ModuleDict({name: nn.Embedding(size, 1, sparse=True) for name, size in sizes.items()})
        tables.user.weight.data[0] = 5  # as chance might have it
        return tables

    fitted = estimator(model=model).fit(ratings(spark, range(200)))
    errors = fitted.transform(ratings(spark, range(1000, 1200))).selectExpr("avg(prediction - y)")

    assert abs(errors.first()[0]) < 0.2


def test_the_second_night_keeps_old_rows_and_adds_new_ones(spark, first):
    tonight = ratings(spark, range(30, 50), 1200)

    second = estimator(initial_model=first).fit(tonight)

    absent = [f"ü{number}" for number in range(30)]
    indices = first.vocabularies()["user"].indices(absent)
    assert second.vocabularies()["user"].indices(absent).tolist() == indices.tolist()
    assert len(second.vocabularies()["user"]) == 51
    torch.testing.assert_close(second.module().user.weight[indices], first.module().user.weight[indices])
    assert error(second, ratings(spark, range(50))) < 0.05


def test_a_second_night_refuses_a_table_whose_rows_new_ids_would_shift(spark):
    def model(sizes):
        joined = nn.Embedding(sizes["user"] + sizes["item"] + 1, 1, sparse=True)
        return nn.ModuleDict({"user": joined, "item": joined})

    earlier = estimator(model=model, epochs=1).fit(ratings(spark, range(40)))

    with pytest.raises(InvalidInputError, match=r"user\.weight has the rows of several, which new ids would shift"):
        estimator(model=model, initial_model=earlier).fit(ratings(spark, range(41)))


def test_a_warm_start_keeps_what_fits_and_names_the_rest(spark, first, saved):
    def model(sizes):
        tables = {name: nn.Embedding(size + 2, 3, sparse=True) for name, size in sizes.items()}
        return nn.ModuleDict(tables | {"added": nn.Embedding(2, 2, sparse=True)})

    with pytest.warns(QuorumWarning, match=r"These tensors start afresh.*: added\.weight$"):
        wider = estimator(model=model, start_from=saved, agents=1, epochs=0.1, learning_rate=1e-20).fit(
            ratings(spark, range(40))
        )

    assert any(each.endswith("added at the end: item.weight, user.weight") for each in wider.warnings)
    torch.testing.assert_close(wider.module().user.weight[:41, :1], first.module().user.weight)
    torch.testing.assert_close(wider.module().item.weight[:32, :1], first.module().item.weight)


def test_one_hash_holds_for_other_partitions_after_a_lost_worker_and_after_a_resume(spark, first, tmp_path):
    def model(sizes):
        return nn.ModuleDict({name: nn.Embedding(size + 500_000, 1, sparse=True) for name, size in sizes.items()})

    def fail(rows):
        if rows.step == 12:
            raise ValueError("on purpose")

    keys = {"model": model, "initial_model": first, "epochs": 1, "checkpoint_every_rounds": 2, "coupling_period": 4}
    rows, kept = ratings(spark, range(30, 50), 1200), {"output_dir": str(tmp_path), "resume": "night"}
    expected = troubled.sha256(estimator(**keys).fit(rows))

    with pytest.warns(QuorumWarning, match="Restart 1"):
        restarted = estimator(troubled.once(tmp_path, 12, troubled.die), **keys).fit(rows.repartition(5))
    with pytest.raises(TrainingError, match="on purpose"):
        estimator(fail, **keys, **kept).fit(rows)
    resumed = estimator(**keys, **kept).fit(rows)

    assert troubled.sha256(restarted) == troubled.sha256(resumed) == expected
    assert b'"after_round"' in resumed.run_file("manifest.json")


@pytest.mark.parametrize(
    ("change", "keys", "line"),
    [
        ("float(1)", {}, r"type of column item: float \(expected ids as text or whole numbers"),
        ("1.5d", {}, r"id in column item: 1\.5 \(expected text or a whole number"),
        ("item", {"vocabularies": ["users"]}, r"data\.vocabularies: users \(expected a column of the table"),
        ("item", {"vocabularies": ["user", "item"]}, r"start\.from: .*numbers the column seen .*the vocabulary item\)"),
        ("item", {"vocabularies": ["item", "seen=item", "who"], "input_cols": ["y"]}, r"start\.from: .*COLUMN=user"),
    ],
)
def test_what_cannot_be_numbered_gets_one_line(spark, saved, change, keys, line):
    start = {"start_from": saved} if "start" in line else {}

    with pytest.raises(InvalidInputError, match=f"^Invalid {line}"):
        estimator(**keys, **start).fit(
            ratings(spark, range(40), 100).withColumns({"item": functions.expr(change), "who": functions.col("user")})
        )


def test_the_guide_runs_as_it_is_written(spark, tmp_path):
    import transformers

    words = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", "where", "is", "order", "parcel", *map(str, range(1000))]
    transformers.BertTokenizer({word: i for i, word in enumerate(words)}).save_pretrained(tmp_path)
    sizes = {"hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 1, "intermediate_size": 16}
    transformers.BertModel(transformers.BertConfig(vocab_size=len(words), **sizes)).save_pretrained(tmp_path)
    guide = (ROOT / "docs" / "ids.md").read_text().replace("sentence-transformers/all-MiniLM-L6-v2", str(tmp_path))
    names = {"__name__": "__main__"}

    exec("".join(re.findall(r"(?s)```python\n(.*?)```", guide)), names)

    assert (
        names["tonight"].metrics["validation_loss"]
        < 0.8 * names["recommender"].fit(names["tuesday"]).metrics["validation_loss"]
    )
    assert {len(row.vector) for row in names["vectors"].collect()} == {16}
    last_weeks = names["forecasts"].selectExpr("avg(abs(forecast - sales))", "avg(abs(week_before - sales))").first()
    assert last_weeks[0] < 0.9 * last_weeks[1]
    names["encoder"].module().save(str(tmp_path / "tuned"))
    row = names["embedded"].first()
    reopened = names["SentenceTransformer"](str(tmp_path / "tuned")).encode(row.question, normalize_embeddings=True)
    assert row.prediction == pytest.approx(reopened.tolist(), abs=1e-5)

"""What a fit reads and imports before it trains."""

import sys
import time

import numpy as np
import pytest
import torch
from pyspark.sql import functions
from torch import nn

from quorumsgd.torch import QuorumTorch, state

PARTS = {"model": lambda: nn.Linear(1, 1), "loss": lambda model, rows: model(rows["x"][:, None]).square().mean()}


@pytest.mark.parametrize(("different", "passes"), [(3000, 2), (10, 3)])
def test_distinct_rows_are_read_twice(spark, different, passes):
    seen = spark.sparkContext.accumulator(0)

    def counted(number):
        seen.add(1)
        return float(number % different)

    rows = spark.range(3000).select(functions.udf(counted, "float")("id").alias("x"))

    fitted = QuorumTorch(**PARTS, agents=2, rounds=1).fit(rows)

    assert seen.value == passes * 3000
    assert np.isfinite(fitted.metrics["validation_loss"])


def test_rows_are_partitioned_during_the_trial(spark, tmp_path):
    def noted(number):
        with (tmp_path / "read").open("a") as notes:
            notes.write(".")
        return float(number)

    def model():
        deadline = time.monotonic() + 60
        while (tmp_path / "read").stat().st_size < 2 * 100:
            assert time.monotonic() < deadline
            time.sleep(0.1)
        return nn.Linear(1, 1)

    rows = spark.range(100).select(functions.udf(noted, "float")("id").alias("x"))

    QuorumTorch(**PARTS | {"model": model}, agents=2, rounds=1).fit(rows)

    assert (tmp_path / "read").stat().st_size == 2 * 100


def test_all_agents_begin_with_the_first_module_if_each_build_differs(spark, tmp_path):
    def model():
        module, value = nn.Linear(1, 1_100_000, bias=False), np.random.default_rng().integers(1, 1 << 20)
        nn.init.constant_(module.weight, value)
        with (tmp_path / "built").open("a") as notes:
            print(value, file=notes)
        return module

    def loss(module, rows):
        return 0 * module(rows["x"][:, None]).mean() + 1

    parts = {"model": model, "loss": loss, "optimizer": lambda module: torch.optim.SGD(module.parameters(), 0.1)}

    fitted = QuorumTorch(**parts, agents=2, rounds=1, placement="sharded").fit(spark.range(99).selectExpr("id / 9 x"))

    assert fitted.module().weight.unique().tolist() == [int((tmp_path / "built").read_text().split()[0])]


def test_a_wide_table_gives_the_rows_of_a_narrow_one(spark):
    values = [
        "id",
        "float(id / 7) x",
        "if(id % 3 = 0, null, string(id * id)) text",
        "if(id % 4 = 0, null, cast(id / 3 as decimal(30, 4))) amount",
        "if(id % 5 = 0, double('nan'), -0d) odd",
        "array(named_struct('a', if(id % 2 = 0, null, id), 'b', 'c'), null) nested",
        "map('k', array(1y, null)) pairs",
    ]
    narrow = spark.range(300).selectExpr(*values)
    wide = spark.range(300).selectExpr(*values, *(f"id + {k} unused{k}" for k in range(600)))
    estimator = QuorumTorch(**PARTS, agents=2, rounds=2, id_column="id", input_cols=narrow.columns[1:])

    one, other = (estimator.fit(rows) for rows in (narrow, wide))

    assert spark.conf.get("spark.sql.codegen.factoryMode", None) is None
    assert one._json("manifest.json")["data_checksums"] == other._json("manifest.json")["data_checksums"]
    assert one.summary["quorum_sha256"] == other.summary["quorum_sha256"]


def test_transformers_is_imported_ahead_unless_the_code_may_set_its_variables_first(spark):
    def ahead():
        assert "transformers.modeling_utils" in sys.modules
        return nn.Linear(1, 1)

    def later():
        import os

        os.environ["HF_HUB_OFFLINE"] = "1"
        assert "transformers" not in sys.modules
        return nn.Linear(1, 1)

    for model in (ahead, later):
        fitted = QuorumTorch(**PARTS | {"model": model}, agents=1, rounds=1).fit(spark.range(99).selectExpr("id / 9 x"))
        assert np.isfinite(fitted.metrics["validation_loss"])


@pytest.mark.parametrize(
    "change",
    [torch.neg, lambda x: x.flip(0), lambda x: x.flip(1), lambda x: x.roll(1), lambda x: x.where(x != x.max(), 0)],
)
def test_the_digest_of_a_large_tensor_notices_signs_places_and_single_values(change):
    values = torch.randn(64, 4099, generator=torch.Generator().manual_seed(1))

    assert state.digest(values.clone()) == state.digest(values) != state.digest(change(values))

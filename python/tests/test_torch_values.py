"""What `loss` and `predict` receive is what the DataFrame has."""

import datetime
import decimal
import math
import pickle
import random
import traceback

import pyarrow as pa
import pytest
import torch
from pyspark.sql import Row
from torch import nn

from quorumsgd import QuorumTorch
from quorumsgd.torch import predictions
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

ROWS = 40


def _time(draw):
    # Some fall into the hour that Berlin's and New York's clocks skip.
    start = draw.choice([(2026, 3, 29, 2), (2026, 3, 8, 2), (1969, 12, 31, 23), (2100, 7, 1, 0)])
    return datetime.datetime(*start) + datetime.timedelta(microseconds=draw.randrange(3_600_000_000))


SCALARS = {
    "tinyint": lambda draw: draw.randrange(-128, 128),
    "smallint": lambda draw: draw.randrange(-(2**15), 2**15),
    "int": lambda draw: draw.randrange(-(2**31), 2**31),
    "bigint": lambda draw: draw.randrange(-(2**63), 2**63),
    "float": lambda draw: draw.randrange(-999, 999) / 8,
    "double": lambda draw: draw.choice([math.inf, draw.randrange(-999, 999) / 8]),
    "decimal(9,2)": lambda draw: decimal.Decimal(draw.randrange(-999, 999)) / 4,
    "boolean": lambda draw: draw.random() < 0.5,
    "string": lambda draw: draw.choice(["", " a ", "NA", "null", "007", "\u00e9\U0001f600"]),
    "binary": lambda draw: bytearray(draw.randbytes(draw.randrange(3))),
    "date": lambda draw: _time(draw).date(),
    "timestamp": lambda draw: _time(draw).replace(tzinfo=datetime.timezone.utc),
    "timestamp_ntz": _time,
    "interval day to second": lambda draw: datetime.timedelta(seconds=draw.randrange(-(10**6), 10**6)),
}


def _gaps(draw, value):
    share = draw.choice([0, 0.05, 0.5])
    return lambda draw: None if draw.random() < share else value(draw)


def _nested(draw, depth):
    """Returns a random type and a function that draws its values."""
    if depth == 0:
        kind, value = draw.choice(list(SCALARS.items()))
        return kind, _gaps(draw, value)
    kind, value = _nested(draw, depth - 1)
    fixed = draw.choice([None, 2])
    kind, whole = draw.choice(
        [(f"array<{kind}>", lambda draw: [value(draw) for _ in range(fixed or draw.randrange(3))])] * 3
        + [(f"map<string,{kind}>", lambda draw: {"k": value(draw)}), (f"struct<a:{kind}>", lambda draw: (value(draw),))]
    )
    return kind, _gaps(draw, whole)


def comparable(value):
    """Gives both sides one form: a null number is NaN in a tensor, and collect() drops the zone of an instant."""
    if isinstance(value, Row):
        value = value.asDict()
    if isinstance(value, torch.Tensor):
        value = value.tolist()
    if isinstance(value, dict):
        return {key: comparable(each) for key, each in value.items()}
    if isinstance(value, list):
        return [comparable(each) for each in value]
    if isinstance(value, datetime.datetime) and value.tzinfo:
        return value.astimezone().replace(tzinfo=None)
    return None if value != value else value


@pytest.mark.parametrize(
    ("seed", "zone", "batch_size"),
    [
        (1, "Europe/Berlin", 3),
        pytest.param(2, "America/New_York", 1, marks=pytest.mark.long),
        pytest.param(3, "Asia/Kolkata", 16, marks=pytest.mark.long),
        pytest.param(4, "UTC", 7, marks=pytest.mark.long),
    ],
)
def test_the_functions_receive_what_collect_returns(spark, tmp_path, seed, zone, batch_size):
    draw = random.Random(seed)
    columns = [(kind, _gaps(draw, value)) for kind, value in SCALARS.items()]
    columns += [_nested(draw, 1 + each % 2) for each in range(24)]
    columns += [("string", lambda draw: f"{draw.randrange(13, 29)}/10/2026"), ("string", lambda draw: "2026-01-02")]
    schema = ", ".join(["id int", *(f"c{place} {kind}" for place, (kind, _) in enumerate(columns))])
    table = spark.createDataFrame([(row, *(value(draw) for _, value in columns)) for row in range(ROWS)], schema)

    def seen(batch):
        forms = {
            name: (getattr(values, "dtype", list), getattr(values, "shape", [0])[1:]) for name, values in batch.items()
        }
        plain = {
            name: values.tolist() if isinstance(values, torch.Tensor) else values for name, values in batch.items()
        }
        return [pickle.dumps((forms, {name: lists(plain[name][at]) for name in batch})) for at in range(batch.size)]

    def lists(value):
        return (
            value.tolist()
            if isinstance(value, torch.Tensor)
            else list(map(lists, value))
            if type(value) is list
            else value
        )

    def loss(model, batch):
        # The trial's fingerprint flips a flag that is constant in its minibatch, and trains nothing.
        if "of_loss" not in (frame.name for frame in traceback.extract_stack()):
            with (tmp_path / "seen").open("ab") as file:
                pickle.dump(seen(batch), file)
        return model.weight.square().sum()

    before = spark.conf.get("spark.sql.session.timeZone")
    spark.conf.set("spark.sql.session.timeZone", zone)
    try:
        functions = {"model": lambda: nn.Linear(1, 1), "loss": loss, "predict": lambda model, batch: seen(batch)}
        fitted = QuorumTorch(**functions, agents=1, batch_size=batch_size, epochs=2).fit(table)
        predicted = [row.prediction for row in fitted.transform(table.repartition(2)).collect()]
        expected = [comparable(row) for row in table.collect()]
    finally:
        spark.conf.set("spark.sql.session.timeZone", before)
    in_loss = []
    with (tmp_path / "seen").open("rb") as file:
        while file.peek(1):
            in_loss += pickle.load(file)

    first_forms = pickle.loads(predicted[0])[0]
    dtypes = [first_forms[f"c{place}"][0] for place in range(len(SCALARS))]
    assert dtypes == [torch.int64] * 4 + [torch.float32] * 3 + [torch.bool] + [list] * 6
    for received in (in_loss, predicted):
        received = list(map(pickle.loads, received))
        assert {row["id"] for _, row in received} == set(range(ROWS))
        for forms, row in received:
            assert comparable(row) == expected[row["id"]]
            assert forms == first_forms


def test_a_null_integer_acts_like_nan_and_leaves_the_others_exact():
    big = 2**60 + 1
    rows = Rows(pa.record_batch({"id": [big, None, 7], "flag": [True, None, False]}))
    ids = rows["id"]

    assert (ids.dtype, rows["flag"].dtype) == (torch.int64, torch.bool)
    assert ids.isnan().tolist() == rows["flag"].float().isnan().tolist() == [False, True, False]
    assert ids.nan_to_num(-1).tolist() == torch.where(ids.isnan(), -1, ids).tolist() == [big, -1, 7]
    assert comparable(ids[:, None] % 10) == [[7], [None], [7]]
    assert comparable(torch.stack([ids, torch.ones(3)], 1)[1:] / 2) == [[None, 0.5], [3.5, 0.5]]
    assert (ids == big - 1).tolist() == [False] * 3
    assert ids[~ids.isnan()].tolist() == [big, 7]
    assert predictions.to_arrow(ids, 3, None)[0].to_pylist() == [big, None, 7]
    with pytest.raises(RejectedError, match="Invalid argument of embedding: a null"):
        nn.Embedding(10, 2)(ids % 10)
    ids[ids.isnan()] = 5
    assert ids.tolist() == [big, 5, 7]


def column(*values):
    return Rows(pa.record_batch({"c": list(values)}))["c"]


def test_a_null_becomes_no_class_and_no_other_value():
    big = 2**60

    with pytest.raises(IndexError, match="out of bounds"):
        nn.functional.cross_entropy(torch.zeros(3, 3), column(1, None, 2).long())
    assert column(big + 1, None).long()[0] == big + 1
    assert comparable(column(3, None, 7).unique()) == [3, 7, None]
    assert comparable(column(3, None).unsqueeze_(1)) == [[3], [None]]
    assert (column(big + 1, None)[:, None] == torch.tensor([big, big + 1])).tolist() == [[False, True], [False, False]]
    with pytest.raises(RejectedError, match=f"a null beside {big + 1}, which a double would round"):
        column(big + 1, None).numpy()


def test_nulls_are_filled_as_in_a_tensor_of_floats():
    ages, flags, ids = column(30, None, 45), column(True, None), column(1, None, 2)

    assert flags.masked_fill(flags.isnan(), -1).tolist() == [1, -1]
    assert ages.masked_fill(ages.isnan(), 0.5).tolist() == [30, 0.5, 45]
    ages[ages.isnan()] = ages.nanmean()
    assert ages.tolist() == [30, 37.5, 45]
    assert flags.nan_to_num_(0.5).tolist() == [1, 0.5]
    ids[ids.isnan()] = torch.tensor([0])
    assert nn.Embedding.from_pretrained(torch.arange(3.0)[:, None])(ids).tolist() == [[1], [0], [2]]


def test_the_training_table_decides_whether_arrays_are_a_tensor():
    batch = pa.record_batch({"x": [[1.0, 2.0], None]})

    assert comparable(Rows(batch, shapes={"x": [2]})["x"]) == [[1, 2], [None, None]]
    assert isinstance(Rows(batch.slice(0, 1), shapes={"x": [-1]})["x"], list)
    assert isinstance(Rows(batch.slice(0, 1), shapes=None)["x"], torch.Tensor)

"""Minibatches whose rows come from several Arrow batches, beside pyarrow's own `take`."""

import datetime
import decimal
import random

import pyarrow as pa
import pytest

from quorumsgd.torch.rows import Table

LEAVES = {
    pa.null(): lambda draw: None,
    pa.bool_(): lambda draw: draw.random() < 0.5,
    pa.int8(): lambda draw: draw.randrange(-128, 128),
    pa.int64(): lambda draw: draw.randrange(-(2**62), 2**62),
    pa.float32(): lambda draw: draw.random(),
    pa.decimal128(30, 2): lambda draw: decimal.Decimal(draw.randrange(10**25)) / 100,
    pa.date32(): lambda draw: datetime.date.fromordinal(draw.randrange(700_000, 800_000)),
    pa.timestamp("us", "UTC"): lambda draw: draw.randrange(10**15),
    pa.string(): lambda draw: "é" * draw.randrange(3) + "x" * draw.randrange(4),
    pa.binary(): lambda draw: draw.randbytes(draw.choice([0, 1, 2000])),
}


def any_type(draw, depth):
    shape = draw.choice(["leaf", "list", "map", "struct"]) if depth else "leaf"
    if shape == "list":
        return pa.list_(any_type(draw, depth - 1))
    if shape == "map":
        return pa.map_(pa.string(), any_type(draw, depth - 1))
    if shape == "struct":
        return pa.struct({name: any_type(draw, depth - 1) for name in "abc"[: draw.randrange(4)]})
    return draw.choice(list(LEAVES))


def any_value(draw, kind, nulls, lengths):
    if draw.random() < nulls:
        return None
    if pa.types.is_map(kind):
        return [(str(key), any_value(draw, kind.item_type, nulls, lengths)) for key in range(draw.choice(lengths))]
    if pa.types.is_list(kind):
        return [any_value(draw, kind.value_type, nulls, lengths) for _ in range(draw.choice(lengths))]
    if pa.types.is_struct(kind):
        return {field.name: any_value(draw, field.type, nulls, lengths) for field in kind}
    return LEAVES[kind](draw)


def mapped(path, batches):
    with pa.ipc.new_stream(str(path), batches[0].schema) as writer:
        for batch in batches:
            writer.write_batch(batch)
    return pa.memory_map(str(path))


@pytest.mark.parametrize("seed", range(100))
def test_rows_of_any_type_come_from_several_files_in_their_order(seed, tmp_path):
    draw = random.Random(seed)
    schema = pa.schema({name: any_type(draw, 3) for name in "xyz"})
    lengths = draw.choice([[0], [3], [0, 1, 4]])
    batches = []
    for rows in (9, 0, 1, 20, 5):
        nulls = draw.choice([0, 0, 0.3, 1])
        values = [[any_value(draw, field.type, nulls, lengths) for _ in range(rows)] for field in schema]
        batches.append(pa.record_batch(values, schema=schema))
    table = Table().add(mapped(tmp_path / "first", batches[:3]))
    table.take([0, 9])
    table.add(mapped(tmp_path / "second", batches[3:]))
    wanted = draw.choices(range(35), k=30)

    taken = table.take(wanted)

    taken.validate(full=True)
    assert taken.schema == schema
    assert taken.to_pylist() == pa.Table.from_batches(batches).take(wanted).to_pylist()


def test_rows_that_are_not_taken_stay_on_the_disk(tmp_path):
    def resident_kilobytes():
        with open("/proc/self/status") as status:
            return sum(int(line.split()[1]) for line in status if line.startswith("RssAnon"))

    batch = pa.record_batch({"values": [[1.5] * 1000] * 100, "text": ["x" * 4000] * 100})
    table = Table().add(mapped(tmp_path / "rows", [batch] * 100))
    before, allocated = resident_kilobytes(), pa.total_allocated_bytes()

    assert table.take([5, 9000]).to_pylist() == batch.slice(0, 2).to_pylist()
    assert resident_kilobytes() - before < 20_000  # of 80,000
    assert pa.total_allocated_bytes() - allocated < 20_000_000


def test_year_month_intervals_do_not_stop_a_gather(spark, tmp_path):
    months = "make_ym_interval(0, int(id))"
    frame = spark.range(0, 4, 1, 2).selectExpr("id", f"{months} m", f"array({months}) a", f"map(id, {months}) k")

    taken = Table().add(mapped(tmp_path / "rows", frame._collect_as_arrow())).take([3, 0])

    assert taken.to_pylist() == [{"id": each, "m": each, "a": [each], "k": [(each, each)]} for each in (3, 0)]

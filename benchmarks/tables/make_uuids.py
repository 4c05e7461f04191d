"""Writes a seeded table with six columns of UUIDs as Parquet files: make_uuids.py ROWS DIR

Each column has a tenth as many values as the table has rows, all equally likely. The label depends on the number `x`
and on the first two ids.
"""

import sys
import uuid
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq

FILES, COLUMNS = 40, 6


def main(rows: int, directory: Path) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    random, values = np.random.default_rng(0), rows // 10
    bits = random.bytes(16 * values)
    texts = pa.array(str(uuid.UUID(bytes=bits[at : at + 16], version=4)) for at in range(0, len(bits), 16))
    effects = random.normal(size=(2, values))
    for part in range(FILES):
        ids, x = random.integers(values, size=(COLUMNS, rows // FILES)), random.normal(size=rows // FILES)
        label = random.logistic(x + effects[0, ids[0]] + effects[1, ids[1]]) > 0
        columns = {f"id{i}": texts.take(each) for i, each in enumerate(ids)}
        pq.write_table(pa.table(columns | {"x": x, "label": label}), directory / f"part-{part}.parquet")


if __name__ == "__main__":
    main(int(sys.argv[1]), Path(sys.argv[2]))

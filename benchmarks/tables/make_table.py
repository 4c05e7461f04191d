"""Writes the benchmarks' synthetic table as eight Parquet files: make_table.py ROWS DIRECTORY

It has 30 numeric columns, of which every third is log-normal, and 6 categorical ones of 3 to 200
values. The log odds of the label are linear in all of them, plus two products, a step and a sine.
"""

import sys
from pathlib import Path

import numpy as np
import pandas as pd

FILES = 8
NUMBERS = 30
CARDINALITIES = (3, 5, 8, 12, 30, 200)


def part(rows: int, seed: int) -> pd.DataFrame:
    rule = np.random.default_rng(0)
    effects = [0.5 * rule.normal(size=size) for size in CARDINALITIES]
    slopes = 0.2 * rule.normal(size=NUMBERS)

    random = np.random.default_rng(seed)
    z = random.normal(size=(rows, NUMBERS))
    codes = [random.integers(size, size=rows) for size in CARDINALITIES]
    terms = [effect[code] for effect, code in zip(effects, codes, strict=True)]
    step = 1.5 * ((z[:, 2] > 0.5) & (z[:, 3] < 0))
    log_odds = z @ slopes + sum(terms) + z[:, 0] * z[:, 1] + terms[1] * z[:, 5]
    log_odds += step + np.sin(3 * z[:, 4])

    z[:, ::3] = np.exp(z[:, ::3])
    table = pd.DataFrame(z.astype("float32"), columns=[f"x{i}" for i in range(NUMBERS)])
    for i, (size, code) in enumerate(zip(CARDINALITIES, codes, strict=True)):
        table[f"c{i}"] = np.array([f"v{value}" for value in range(size)])[code]
    table["label"] = (random.random(rows) < 1 / (1 + np.exp(-log_odds))).astype("int32")
    return table


if __name__ == "__main__":
    directory = Path(sys.argv[2])
    directory.mkdir(parents=True)
    for file in range(FILES):
        rows = part(int(sys.argv[1]) // FILES, seed=file + 1)
        rows.to_parquet(directory / f"part-{file}.parquet", index=False)

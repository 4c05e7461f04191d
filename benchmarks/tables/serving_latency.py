"""Times one row through mlflow.pyfunc.

python serving_latency.py table wide.csv             writes a table of 180 numbers, 20 categories and a label
python serving_latency.py time wide.csv RUN [RUN...] times the runs of `quorum train wide.csv --label label` in turn
"""

import argparse
import statistics
import time

import mlflow
import numpy as np
import pandas as pd

ROWS, NUMBERS, CATEGORIES = 1000, 180, 20
WARM_UP, CALLS = 10, 100


def write_table(path: str) -> None:
    random = np.random.default_rng(1)
    columns = [*random.normal(size=(NUMBERS, ROWS)).round(4), *random.choice(list("abcde"), (CATEGORIES, ROWS))]
    named = {f"x{place}": values for place, values in enumerate(columns)}
    pd.DataFrame({**named, "label": np.where(sum(columns[:5]) > 0, 1, 0)}).to_csv(path, index=False)


def time_runs(path: str, runs: list[str]) -> None:
    rows = pd.read_csv(path).drop(columns="label")
    models = {run: mlflow.pyfunc.load_model(run) for run in runs}
    seconds: dict[str, list[float]] = {run: [] for run in runs}
    for call in range(WARM_UP + CALLS):
        for run, model in models.items():
            row = rows.iloc[[call]]  # A new frame, as in a request: pandas caches the columns of a used one.
            start = time.perf_counter()
            model.predict(row)
            seconds[run].append(time.perf_counter() - start)
    for run, times in seconds.items():
        print(f"{run}: median {1e3 * statistics.median(times[WARM_UP:]):.1f} ms, fastest {1e3 * min(times):.1f} ms")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("action", choices=["table", "time"])
    parser.add_argument("table")
    parser.add_argument("runs", nargs="*")
    arguments = parser.parse_args()
    if arguments.action == "table":
        write_table(arguments.table)
    else:
        time_runs(arguments.table, arguments.runs)

"""Measures training on records of three times an executor's memory, page cache included: small_memory.py CGROUP WORK

CGROUP is the directory of an empty control group with the memory controller, to which you may write. The one executor
joins it. The run trains without a limit, then with it, and then without it again.
"""

import csv
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq

QUORUM = Path(__file__).resolve().parents[2] / "bin" / "quorum"
ROWS, WIDTH, FILES = 4_800_000, 256, 8
LIMIT = ROWS * WIDTH * 4 // 3
SECONDS = 20
CONFIGURATION = """
agents = 2, epochs = 100, evaluation.every-epochs = 100, log.every-rounds = 1, coupling.period = 50
model.preset = table
data { path = table, label-column = label, test-fraction = 0.001, validation-fraction = 0.001 }
"""


def write_table(directory: Path) -> None:
    directory.mkdir(parents=True)
    random = np.random.default_rng(0)
    for part in range(FILES):
        x = random.integers(-8, 8, (ROWS // FILES, WIDTH), np.int8)
        columns = {"x": pa.FixedSizeListArray.from_arrays(x.ravel(), WIDTH), "label": random.logistic(x[:, 0]) > 0}
        pq.write_table(pa.table(columns), directory / f"part-{part}.parquet", row_group_size=50_000)


def adopt_executors(driver: int, group: Path) -> None:
    for children in Path(f"/proc/{driver}/task").glob("*/children"):
        with suppress(FileNotFoundError, ProcessLookupError):
            for child in children.read_text().split():
                (group / "cgroup.procs").write_text(child)


def rounds(work: Path) -> list[dict[str, str]]:
    file = work / "runs/run/rounds.csv"
    return list(csv.DictReader(file.read_text().splitlines())) if file.exists() else []


def rows_per_second(work: Path) -> float:
    time.sleep(SECONDS / 4)
    first = rounds(work)[-1]
    time.sleep(SECONDS)
    last = rounds(work)[-1]
    epochs, seconds = (float(last[name]) - float(first[name]) for name in ("epoch", "wall_seconds"))
    return ROWS * epochs / seconds if seconds else 0


def main(group: Path, work: Path) -> None:
    limit = next(file for name in ("memory.max", "memory.limit_in_bytes") if (file := group / name).exists())
    unlimited = limit.read_text()
    write_table(work / "table")
    (work / "run.conf").write_text(CONFIGURATION)
    command = [str(QUORUM), "train", "run.conf", "--run-id", "run", "--master", "local-cluster[1,2,1024]"]
    with subprocess.Popen(command, cwd=work) as run:
        try:
            while not rounds(work):
                if run.poll() is not None:
                    raise SystemExit(run.returncode)
                adopt_executors(run.pid, group)
                time.sleep(0.2)
            members = (group / "cgroup.procs").read_text()
            before = rows_per_second(work)
            limit.write_text(str(LIMIT))
            limited = rows_per_second(work)
            if not members or (group / "cgroup.procs").read_text() != members:
                raise SystemExit("The executor has not stayed in the control group")
            limit.write_text(unlimited)
            after = rows_per_second(work)
        finally:
            run.terminate()
    print(f"Rows a second: {before:,.0f} and {after:,.0f} without a limit, {limited:,.0f} with {LIMIT >> 20} MiB")


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]).resolve())

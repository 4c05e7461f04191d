"""Derives the speed-up from 2 to 32 executors on a large table from three runs on one Linux machine.

Each run makes one pass on executors of one core: SMALL with 2 and with 8, and LARGE with 2. The tables are those of
make_clicks.py. Each measured part is extrapolated linearly in the rows and in the executors. The network is
assumed to carry 10 Gbit/s. The placement is the default, which shards the run with 8 executors, as it would with 32.
"""

import argparse
import csv
import json
import os
import subprocess
import time
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import mean

QUORUM = Path(__file__).resolve().parents[2] / "bin" / "quorum"
BYTES_PER_SECOND = 1.25e9
PASSES = {2: 2.0, 32: 2.5}
ROUNDS = 100


@dataclass
class Parts:
    """Times in seconds. Serial time is that in which no task runs; processor time is that of the busiest executor."""

    rows: int
    wall: float
    serial_preparation: float
    overhead_round: float
    driver_round: float
    sharded: bool
    processor_preparation: float
    processor_pass: float
    vector_bytes: int
    shuffle_bytes: int


def busiest_executor(marker: str) -> float:
    """Returns the processor seconds so far of the busiest executor whose command line has the marker."""
    seconds = [0.0]
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            command = (process / "cmdline").read_text()
            if "ExecutorBackend" in command and marker in command:
                user, system = (process / "stat").read_text().split()[13:15]
                seconds.append((int(user) + int(system)) / os.sysconf("SC_CLK_TCK"))
    return max(seconds)


def driver_seconds(pid: int) -> float:
    """Returns the processor seconds so far of a JVM's threads, without its compilers."""
    total = 0.0
    for thread in Path(f"/proc/{pid}/task").iterdir():
        with suppress(OSError):
            if "Compiler" not in (thread / "comm").read_text():
                total += int((thread / "schedstat").read_text().split()[0]) / 1e9
    return total


def idle(tasks: list[tuple[float, float]], begin: float, end: float) -> float:
    """Returns the seconds of an interval in which no task runs."""
    total = 0.0
    for launch, finish in sorted([*tasks, (end, end)]):
        total += max(0.0, min(launch, end) - begin)
        begin = max(begin, finish)
    return total


def measure(table: Path, executors: int, work: Path) -> Parts:
    """Trains, unless the work directory has the result."""
    cache = work / "parts.json"
    if cache.exists():
        return Parts(**json.loads(cache.read_text()))
    (work / "events").mkdir(parents=True)
    (work / "run.conf").write_text(
        f"agents = {executors}, epochs = 1, model {{ preset = table, loss = cross-entropy }}\n"
        f"data {{ format = table, path = {json.dumps(str(table))}, label-column = label, split-column = split }}\n"
    )
    marker = f"-Dscaling={os.getpid()}"
    command = [str(QUORUM), "train", "run.conf", "--run-id", "run", "--master", f"local-cluster[{executors},1,3000]"]
    command.append("--")
    for setting in ("eventLog.enabled=true", f"eventLog.dir={work}/events", f"executor.extraJavaOptions={marker}"):
        command += ["--conf", f"spark.{setting}"]
    begin = time.time()
    with subprocess.Popen(command, cwd=work, stdout=subprocess.PIPE, text=True) as run:
        marks = [
            (time.time(), busiest_executor(marker), driver_seconds(run.pid))
            for line in run.stdout or ()
            if line.startswith(("Run directory", "round "))
        ]
    end = time.time()
    if run.returncode:
        raise SystemExit(run.returncode)
    events = map(json.loads, next((work / "events").glob("app*")).read_text().splitlines())
    ends = [event for event in events if event["Event"] == "SparkListenerTaskEnd"]
    tasks = [(each["Task Info"]["Launch Time"] / 1000, each["Task Info"]["Finish Time"] / 1000) for each in ends]
    (first, prepared, driver_before), (last, trained, driver_after) = marks[0], marks[-1]
    rounds = list(csv.DictReader((work / "runs/run/rounds.csv").read_text().splitlines()))
    parts = Parts(
        json.loads((table / "_truth.json").read_text())["rows"],
        end - begin,
        idle(tasks, begin, first) + idle(tasks, last, end),
        mean(float(each["overhead_seconds"]) for each in rounds[1:]),
        (driver_after - driver_before) / len(rounds),
        sum(first < launch < last for launch, _ in tasks) < executors * len(rounds),
        prepared,
        trained - prepared,
        (work / "runs/run/quorum.npy").stat().st_size,
        sum(each["Task Metrics"]["Shuffle Write Metrics"]["Shuffle Bytes Written"] for each in ends),
    )
    cache.write_text(json.dumps(asdict(parts)))
    return parts


def derive(small: Parts, many: Parts, large: Parts, rows: float, executors: int) -> dict[str, float]:
    """Returns the seconds of a default run by their cause."""

    def at(part: str, count: float) -> float:
        low, high = float(getattr(small, part)), float(getattr(large, part))
        return low + max(0.0, high - low) * (count - small.rows) / (large.rows - small.rows)

    share = rows * 2 / executors
    # The exchange of the 8 executors, which shared the cores, is taken to grow with their number, as is the driver's.
    per_executor = (many.driver_round + many.overhead_round * min(1, (os.cpu_count() or 1) / 8)) / 8
    # An executor sends about two vectors in a round, and receives two at the same time.
    traffic = ROUNDS * 2 * at("vector_bytes", rows) + at("shuffle_bytes", rows) / executors
    return {
        "executor": at("processor_preparation", share) + at("processor_pass", share * PASSES[executors]),
        "driver before and after": at("serial_preparation", rows),
        "exchanges": ROUNDS * (at("overhead_round", rows) + per_executor * (executors - 2)),
        "network": traffic / BYTES_PER_SECOND,
    }


def main() -> None:
    """Prints the measured parts and the derived times."""
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("small", "large", "work"):
        parser.add_argument(name, type=lambda path: Path(path).resolve())
    given = parser.parse_args()
    large = measure(given.large, 2, given.work / "large-2")
    small, many = (measure(given.small, count, given.work / f"small-{count}") for count in (2, 8))
    if not many.sharded:
        raise SystemExit(f"Invalid table: {given.small} (expected one whose run with 8 executors is sharded)")
    two, thirty_two = (derive(small, many, large, 1e8, count) for count in PASSES)
    print(small, many, large, two, thirty_two, sep="\n")
    print(f"Derived speed-up: {sum(two.values()) / sum(thirty_two.values()):.1f}")


if __name__ == "__main__":
    main()

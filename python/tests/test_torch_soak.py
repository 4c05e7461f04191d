"""Random faults befall a sharded fit on two executors, with authentication and encryption.

QUORUM_SOAK_SEED chooses the faults. The test runs this file in a process of its own, which has a cluster.
"""

import os
import random
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import pytest
import troubled
from torch_models import digits

from quorumsgd.torch import progress

ROUNDS, PERIOD, AGENTS = 2010, 4, 3
KEYS = {"agents": AGENTS, "coupling_period": PERIOD, "epochs": None, "rounds": ROUNDS}
MEASURED = 200, 2000
ACTIONS = {
    "hang": troubled.deadlock,
    "stop": troubled.stop,
    "kill": troubled.die,
    "raise": troubled.lose_the_connection,
    "executor": lambda: os.kill(digits.jvm(), signal.SIGKILL),
}
EARLY = ["kill", "executor", "job"]
LATER = ["hang", "stop"] + ["kill", "raise", "executor", "job"] * 5
# The growth that counts as none: MB of a JVM's heap after a collection, or else of resident memory, and MB on the disk.
LIMITS = {"heap": 6, "memory": 12, "threads": 10, "descriptors": 15, "disk": 10}
SECURE = {
    "spark.authenticate": True,
    "spark.authenticate.secret": "of this test",
    "spark.network.crypto.enabled": True,
    # Ciphers need the optimising compiler, and a collection is to free the spare arrays.
    "spark.executor.extraJavaOptions": "-XX:SoftRefLRUPolicyMSPerMB=0",
    # Spark's own history of jobs would grow up to a thousand.
    "spark.ui.retainedJobs": 20,
    "spark.ui.retainedStages": 20,
}


def processes():
    """Returns the command lines of this process and its descendants."""
    found, waiting = {}, [os.getpid()]
    for pid in waiting:
        with suppress(OSError):
            if line := Path(f"/proc/{pid}/cmdline").read_text():
                found[pid] = line.split("\0")
            for children in Path(f"/proc/{pid}/task").glob("*/children"):
                with suppress(OSError):
                    waiting += map(int, children.read_text().split())
    return found


def megabytes(files):
    total = 0
    for file in files:
        with suppress(OSError):
            total += file.stat().st_blocks * 512 / 1e6
    return total


def footprint(pid, command):
    status = dict(line.split(":", 1) for line in Path(f"/proc/{pid}/status").read_text().splitlines())
    descriptors = list(Path(f"/proc/{pid}/fd").iterdir())
    unlinked = [each for each in descriptors if os.path.realpath(each).endswith(" (deleted)")]
    found = {"threads": int(status["Threads"]), "descriptors": len(descriptors), "disk": megabytes(unlinked)}
    if not command[0].endswith("java"):
        return found | {"memory": int(status["RssAnon"].split()[0]) / 1e3}
    for _ in range(2):  # Spark frees a broadcast only after a collection has found it unreachable.
        classes = subprocess.check_output([command[0].removesuffix("java") + "jcmd", str(pid), "GC.class_histogram"])
    return found | {"heap": int(classes.split()[-1]) / 1e6}


def measure(directory):
    time.sleep(35)  # Spare files of the last peak are kept for 30 s.
    running = processes()
    with ThreadPoolExecutor() as pool:
        found = dict(zip(running, pool.map(footprint, running, running.values()), strict=True))
    return found | {each.name: {"disk": megabytes(each.rglob("*"))} for each in directory.glob("local/**/blockmgr-*")}


def plan(seed):
    """Returns the faults by their steps. Those before the first measurement fill Spark's pools."""
    draws = random.Random(seed)
    rounds = draws.sample(range(20, 150, 10), len(EARLY)) + draws.sample(range(220, 1900, 20), len(LATER))
    return {at * PERIOD + draws.randrange(PERIOD): kind for at, kind in zip(rounds, EARLY + LATER, strict=True)}


def disturbing(directory, faults):
    """Executor 0 and its first worker are spared, so that they can be measured twice."""

    def hook(rows):
        kind, is_first_executor = faults.get(rows.step), troubled.executor() == "0"
        if rows.step == 10 and is_first_executor and troubled.is_first(directory / "spared"):
            (directory / "spared").write_text(str(os.getpid()))
        if rows.step in [each * PERIOD for each in MEASURED] and troubled.is_first(directory / f"measure-{rows.step}"):
            while not (directory / f"measured-{rows.step}").exists():
                progress.advance()
                time.sleep(0.1)
        if kind is None or (directory / "spared").read_text() == str(os.getpid()):
            return
        if not (kind == "executor" and is_first_executor) and troubled.is_first(directory / f"{kind}-{rows.step}"):
            ACTIONS.get(kind, int)()

    return hook


def table(spark):
    return troubled.table(spark, ROUNDS * PERIOD * AGENTS // troubled.AGENTS)


def soak(spark, directory, faults):
    # A checkpoint's copies take room, so both measurements follow one.
    keys = KEYS | {"output_dir": directory / "runs", "deadline_floor_seconds": 1, "checkpoint_every_rounds": 200}
    estimator = troubled.estimator(directory, disturbing(directory, faults), **keys)
    footprints, jobs = [], set()
    with ThreadPoolExecutor() as pool:
        fit = pool.submit(estimator.fit, table(spark))
        while not fit.done():
            for order in set(directory.glob("job-*")) - jobs:
                jobs.add(order)
                spark.range(0, 3, 1, 3).selectExpr("reflect('java.lang.Thread', 'sleep', 4000L * id)").collect()
            for step in [each * PERIOD for each in MEASURED][len(footprints) :]:
                if (directory / f"measure-{step}").exists():
                    footprints.append(measure(directory))
                    (directory / f"measured-{step}").touch()
            time.sleep(0.1)
    fitted = fit.result()
    (directory / "sha256").write_text(troubled.sha256(fitted))

    happened = [kind for step, kind in faults.items() if (directory / f"{kind}-{step}").exists()]
    print(f"{len(happened)} faults, {len(troubled.restarts(fitted))} restarts")
    assert set(happened) == set(faults.values())
    assert len(troubled.restarts(fitted)) <= len(happened) - len(jobs)
    require_no_growth(*footprints, spared=int((directory / "spared").read_text()))


def require_no_growth(first, last, spared):
    both = [name for name in first if name in last]
    for name in both:
        print(name, *(f"{kind} {first[name][kind]:.0f} to {last[name][kind]:.0f}" for kind in first[name]), sep=", ")
    assert spared in both
    assert len([name for name in both if "heap" in first[name]]) == 2
    assert len([name for name in last if isinstance(name, int)]) <= len([n for n in first if isinstance(n, int)])
    assert not [
        (name, kind) for name in both for kind in first[name] if last[name][kind] > first[name][kind] + LIMITS[kind]
    ]


@pytest.fixture(scope="module")
def undisturbed(spark, tmp_path_factory):
    return troubled.sha256(troubled.estimator(tmp_path_factory.mktemp("undisturbed"), **KEYS).fit(table(spark)))


@pytest.mark.long
@pytest.mark.parametrize("encrypts_disk", ["false", "true"])
def test_faults_change_no_result_and_nothing_grows(undisturbed, tmp_path, encrypts_disk):
    """Slices lie in Quorum's own files, or else in Spark's encrypted blocks."""
    seed = os.environ.get("QUORUM_SOAK_SEED", "1")

    subprocess.run([sys.executable, __file__, tmp_path, seed, encrypts_disk], check=True)

    assert (tmp_path / "sha256").read_text() == undisturbed


if __name__ == "__main__":
    os.environ.pop("SPARK_SUBMIT_OPTS", None)
    with troubled.cluster(Path(sys.argv[1]), **SECURE, **{"spark.io.encryption.enabled": sys.argv[3]}) as session:
        soak(session, Path(sys.argv[1]), plan(int(sys.argv[2])))

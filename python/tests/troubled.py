"""A fit whose agents are held in their workers, and the trouble that tests cause in it."""

import ctypes
import os
import signal
import sys
import threading
import time
from typing import NamedTuple

import torch
from pyspark import cloudpickle
from pyspark.sql import SparkSession
from torch import nn
from torch_models import digits

from quorumsgd import QuorumTorch

BATCH, AGENTS = 2, 2


class Step(NamedTuple):
    number: int
    worker: int
    executor: str


def executor():
    """A standalone executor works in a directory that has its id as the name."""
    return os.path.basename(os.getcwd())


def estimator(directory, in_loss=None, in_prepare=None, **keys):
    """Returns one of a million parameters, in rounds of five steps. Its steps are noted in the directory."""
    directory.mkdir(exist_ok=True)

    def predict(model, rows):
        return model(rows["id"][:, None].float().cos().expand(-1, 1000)).mean(1)

    def loss(model, rows):
        if rows.training:
            with (directory / "steps").open("a") as steps:
                print(rows.step, os.getpid(), executor(), file=steps)
        if in_loss:
            in_loss(rows)
        return (predict(model, rows) - rows["label"]).square().mean()

    def prepare(rows):
        in_prepare(rows)
        return {}

    usual = {"agents": AGENTS, "batch_size": BATCH, "epochs": 1, "algorithm": "diloco", "coupling_period": 5}
    return QuorumTorch(
        model=lambda: nn.Linear(1000, 1000),
        loss=loss,
        predict=predict,
        prepare=prepare if in_prepare else None,
        optimizer=lambda model: torch.optim.AdamW(model.parameters(), fused=True),
        **usual | {"validation_indicator_col": "held", "placement": "sharded"} | keys,
    )


def cluster(directory, executors=2, **settings):
    """Returns a session with executors of one core, once they are there."""
    usual = {
        "spark.ui.enabled": False,
        "spark.ui.showConsoleProgress": False,
        "spark.sql.shuffle.partitions": 2,
        "spark.local.dir": str(directory / "local"),
        "spark.hadoop.hadoop.tmp.dir": str(directory / "hadoop"),
        "spark.executor.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
    }
    spark = SparkSession.builder.master(f"local-cluster[{executors},1,1024]").config(map=usual | settings).getOrCreate()
    wait_for(lambda: spark.sparkContext._jsc.sc().getExecutorMemoryStatus().size() == 1 + executors)
    cloudpickle.register_pickle_by_value(digits)
    return spark


def table(spark, steps=40):
    return spark.range(0, (steps + 2) * BATCH * AGENTS, 1, 2).selectExpr(
        "float(id % 2) AS label", "id + 1000 AS id", f"id < {2 * BATCH * AGENTS} AS held"
    )


def steps(directory):
    notes = directory / "steps"
    lines = notes.read_text().split("\n")[:-1] if notes.exists() else []
    return [Step(int(number), int(worker), where) for number, worker, where in map(str.split, lines)]


def wait_for(condition, seconds=120):
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, "waited in vain"
        time.sleep(0.05)


def at_step(directory, number, action):
    """Does something in the driver once an agent has reached a step."""

    def watch():
        wait_for(lambda: any(step.number >= number for step in steps(directory)))
        action()

    threading.Thread(target=watch, daemon=True).start()


def is_first(mark):
    try:
        mark.touch(exist_ok=False)
    except FileExistsError:
        return False
    return True


def once(directory, number, action):
    """Returns a hook that does something in the first process to reach a step."""

    def hook(rows):
        if rows.step == number and is_first(directory / f"at-{number}"):
            action()

    return hook


def deadlock():
    threading.Event().wait()


def hold_the_gil():
    ctypes.PyDLL(None).sleep(3600)


def stop():
    os.kill(os.getpid(), signal.SIGSTOP)


def wait_and_stop():
    """The worker reports its stack, that it holds the GIL, and its stack again. None of it is true when it stops."""
    time.sleep(0.5)
    ctypes.PyDLL(None).usleep(500_000)
    time.sleep(0.5)
    stop()


def die():
    os.kill(os.getpid(), signal.SIGKILL)


def lose_the_connection():
    raise ConnectionResetError("reset by the peer")


def sha256(fitted):
    return fitted.summary["quorum_sha256"]


def restarts(fitted):
    return fitted.summary.get("faults", {}).get("restarts", [])


cloudpickle.register_pickle_by_value(sys.modules[__name__])

"""Counts the bytes that the driver sends for a start, a restart and `transform`, in models of 25 million parameters.

`ss` reads the counters of the driver's TCP connections. The start lasts until the first checkpoint.
A restart is what a fit with a killed executor sends more than one without.
"""

import argparse
import os
import re
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]
import torch
from pyspark.sql import SparkSession
from torch import Tensor, nn

from quorumsgd import QuorumTorch

KILLED_STEP, STEPS, BATCH = 7, 8, 2


class Link:
    """Follows the driver's connections, of which some close before the end."""

    def __init__(self, driver: int, runs: Path) -> None:
        self._driver, self._runs = driver, runs
        self.at_first_checkpoint = 0
        self._sent: dict[str, int] = {}
        threading.Thread(target=self._follow, daemon=True).start()

    def _follow(self) -> None:
        while True:
            sent = self.sent()
            if not self.at_first_checkpoint and any(self._runs.glob("*/checkpoints/round-*")):
                self.at_first_checkpoint = sent
            time.sleep(0.3)

    def sent(self) -> int:
        listed = subprocess.check_output(["ss", "--tcp", "--info", "--numeric", "--processes", "--oneline"], text=True)
        for line in listed.splitlines():
            if f"pid={self._driver}," in line and (count := re.search(r"bytes_sent:(\d+)", line)):
                connection = " ".join(line.split()[3:5])
                self._sent[connection] = max(self._sent.get(connection, 0), int(count[1]))
        return sum(list(self._sent.values()))

    def during(self, work: Callable[[], Any]) -> tuple[int, Any]:
        before, result = self.sent(), work()
        return self.sent() - before, result


def estimator(width: int, agents: int, runs: Path, *, kills: bool) -> QuorumTorch:
    def predict(module: nn.Module, rows: Any) -> Tensor:
        predicted: Tensor = module(rows["id"][:, None].float().cos().expand(-1, width)).mean(1)
        return predicted

    def loss(module: nn.Module, rows: Any) -> Tensor:
        if kills and rows.step == KILLED_STEP:
            with suppress(FileExistsError):
                (runs / "killed").touch(exist_ok=False)
                while not any(runs.glob("*/checkpoints/round-*")):
                    time.sleep(0.2)
                os.kill(next(each for each in psutil.Process().parents() if each.name() == "java").pid, signal.SIGKILL)
        return predict(module, rows).square().mean()

    return QuorumTorch(
        model=lambda: nn.Linear(width, width),
        loss=loss,
        predict=predict,
        optimizer=lambda module: torch.optim.AdamW(module.parameters(), fused=True),
        agents=agents,
        batch_size=BATCH,
        rounds=STEPS // 2,
        coupling_period=2,
        algorithm="diloco",
        checkpoint_every_rounds=2,
        output_dir=str(runs),
        progress=False,
    )


def measure(executors: int, width: int) -> dict[str, float]:
    quiet: dict[str, Any] = {"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False}
    builder = SparkSession.builder.master(f"local-cluster[{executors},1,1024]").config(map=quiet)
    with builder.getOrCreate() as spark, tempfile.TemporaryDirectory() as folder:
        context: Any = spark.sparkContext
        while context._jsc.sc().getExecutorMemoryStatus().size() <= executors:
            time.sleep(0.2)
        rows = spark.range(0, 400, 1, 2 * executors)
        rows.selectExpr(
            "reflect('java.lang.Thread', 'sleep', 50L + id % 2)"
        ).collect()  # Every executor fetches the jar.
        link = Link(context._jvm.ProcessHandle.current().pid(), Path(folder))
        before = link.sent()
        whole, calm = link.during(lambda: estimator(width, executors, Path(folder), kills=False).fit(rows))
        both, disturbed = link.during(lambda: estimator(width, executors, Path(folder), kills=True).fit(rows))
        (restart,) = disturbed.summary["faults"]["restarts"]
        if not restart["after_round"] or calm.summary["quorum_sha256"] != disturbed.summary["quorum_sha256"]:
            raise RuntimeError(f"The restart has not returned to a checkpoint, or has changed the result: {restart}")
        scored, _ = link.during(lambda: calm.transform(rows).collect())
    size = 4 * width * (width + 1)
    start = link.at_first_checkpoint - before
    sent = {"start": start, "rest of the fit": whole - start, "restart": both - whole, "transform": scored}
    return {name: each / size for name, each in sent.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--executors", type=int, default=4)
    parser.add_argument("--width", type=int, default=5000, help="the model has its square as parameters")
    options = parser.parse_args()
    for name, models in measure(options.executors, options.width).items():
        print(f"{name}: {models:.2f} models")


if __name__ == "__main__":
    main()

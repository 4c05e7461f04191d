"""Measures what lost executors cost a long fit, beside TorchDistributor with checkpoints and retries, and torchft.

Each tool trains 5 million parameters on two workers, once undisturbed and once with the workers' hosts killed in turn.
The loss sleeps, as a host does while a GPU computes, so both runs go side by side. Quorum has its default settings.
The figure is the undisturbed time over the disturbed one.
"""

import argparse
import multiprocessing
import os
import socket
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]
import torch
from pyspark import cloudpickle
from pyspark.sql import SparkSession
from torch import Tensor, distributed, nn

WORKERS, BATCH, WIDTH, LAYERS = 2, 8, 1000, 5
SLEEP_SECONDS, CHECKPOINT_SECONDS = 0.4, 30
# The two runs do not start at the same time, so that neither slows the start of the other.
APART_SECONDS = 40
SPAWN = multiprocessing.get_context("spawn")


def model() -> nn.Module:
    return nn.Sequential(*(nn.Linear(WIDTH, WIDTH) for _ in range(LAYERS)))


def optimizer(module: nn.Module) -> torch.optim.Optimizer:
    return torch.optim.AdamW(module.parameters(), 1e-4, fused=True)


def loss(module: nn.Module, rows: Any) -> Tensor:
    time.sleep(SLEEP_SECONDS * module.training)
    ids = rows["id"].float()
    error: Tensor = module((ids[:, None] * torch.arange(WIDTH) / WIDTH).sin())[:, 0] - ids.sin()
    return error.square().mean()


def minibatch(number: int) -> dict[str, Tensor]:
    return {"id": torch.arange(number * BATCH, (number + 1) * BATCH)}


def session() -> SparkSession:
    import quorumsgd  # noqa: F401 (adds the jar to the session)

    cloudpickle.register_pickle_by_value(sys.modules[__name__])
    quiet: dict[str, Any] = {"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False}
    spark = SparkSession.builder.master(f"local-cluster[{WORKERS},1,1024]").config(map=quiet).getOrCreate()
    while len(hosts()) < WORKERS:
        time.sleep(0.2)
    spark.range(WORKERS).count()
    return spark


def hosts() -> list[Any]:
    """Returns this run's executors, or its replicas of torchft, the oldest first."""
    found = [psutil.Process(each.pid) for each in multiprocessing.active_children()]
    for child in psutil.Process().children(recursive=True):
        with suppress(psutil.Error):
            if "--executor-id" in child.cmdline():
                found.append(child)
    return sorted(found, key=lambda each: each.create_time())


def timed(train: Callable[[], object], every: float | None) -> tuple[float, int]:
    """Returns the seconds of the training, and how many hosts were killed with all their processes."""
    ended, killed = threading.Event(), []

    def kill() -> None:
        while not ended.wait(every):
            victim = hosts()[0]
            for process in [victim, *victim.children(recursive=True)]:
                with suppress(psutil.Error):
                    process.kill()
            killed.append(victim)

    threading.Thread(target=kill, daemon=True).start()
    began = time.perf_counter()
    train()
    ended.set()
    return time.perf_counter() - began, len(killed)


def quorum(steps: int, every: float | None) -> tuple[float, int, str]:
    from quorumsgd import QuorumTorch

    estimator = QuorumTorch(
        model=model,
        loss=loss,
        optimizer=optimizer,
        agents=WORKERS,
        batch_size=BATCH,
        epochs=1,
        validation_indicator_col="held",
        progress=False,
    )
    fitted = []
    with session() as spark:
        rows = spark.range((steps + 1) * WORKERS * BATCH).selectExpr("id", f"id < {WORKERS * BATCH} AS held")
        seconds, kills = timed(lambda: fitted.append(estimator.fit(rows)), every)
        summary = fitted[0].summary
    lost = sum(each["lost_seconds"] for each in summary.get("faults", {}).get("restarts", []))
    return seconds, kills, f"; {lost:.0f} s of work repeated, hash {summary['quorum_sha256'][:12]}"


def train_with_ddp(steps: int, checkpoint: Path) -> None:
    torch.set_num_threads(1)
    distributed.init_process_group("gloo")
    module, first, rank = model(), 0, distributed.get_rank()
    stepper = optimizer(module)
    if checkpoint.exists():
        weights, state, first = torch.load(checkpoint)
        module.load_state_dict(weights)
        stepper.load_state_dict(state)
    parallel, saved = nn.parallel.DistributedDataParallel(module), time.monotonic()
    for step in range(first, steps):
        loss(parallel, minibatch(step * WORKERS + rank)).backward()
        stepper.step()
        stepper.zero_grad()
        if rank == 0 and time.monotonic() - saved > CHECKPOINT_SECONDS:
            torch.save((module.state_dict(), stepper.state_dict(), step + 1), checkpoint.with_suffix(".next"))
            checkpoint.with_suffix(".next").replace(checkpoint)
            saved = time.monotonic()
    distributed.destroy_process_group()


def distributor(steps: int, every: float | None) -> tuple[float, int, str]:
    from pyspark.ml.torch.distributor import TorchDistributor

    def train(checkpoint: Path) -> None:
        for _ in range(100):
            try:
                TorchDistributor(WORKERS, local_mode=False, use_gpu=False).run(train_with_ddp, steps, checkpoint)
                return
            except Exception:  # Spark's barrier stage has failed too often, or an executor is missing.
                time.sleep(1)
        raise RuntimeError("TorchDistributor fails again and again")

    with session(), tempfile.TemporaryDirectory() as folder:
        return *timed(lambda: train(Path(folder, "checkpoint")), every), ""


def train_with_torchft(steps: int, replica: int, lighthouse: str) -> None:
    """A survivor goes on alone, so the run ends after as many minibatches as the others take, and not as many steps."""
    socket.gethostname = lambda: "localhost"
    import torchft  # type: ignore[import-not-found, unused-ignore]

    torch.set_num_threads(1)
    module = model()
    stepper = optimizer(module)

    def load(state: dict[str, Any]) -> None:
        module.load_state_dict(state["model"])
        stepper.load_state_dict(state["optimizer"])

    store = distributed.TCPStore("localhost", 0, is_master=True, wait_for_workers=False)  # type: ignore[attr-defined]
    manager = torchft.Manager(
        pg=torchft.ProcessGroupGloo(),
        load_state_dict=load,
        state_dict=lambda: {"model": module.state_dict(), "optimizer": stepper.state_dict()},
        min_replica_size=1,
        rank=0,
        world_size=1,
        store_addr="localhost",
        store_port=store.port,
        lighthouse_addr=lighthouse,
        replica_id=str(replica),
    )
    committing = torchft.Optimizer(manager, stepper)
    while manager.batches_committed() < steps * WORKERS:
        committing.zero_grad()
        loss(module, minibatch(manager.batches_committed() + replica)).backward()
        # With the DistributedDataParallel of torchft 0.2, the survivor of a kill would fail an assertion.
        for sending in [manager.allreduce(each.grad) for each in module.parameters()]:
            sending.wait()
        committing.step()
    os._exit(0)


def replicas(steps: int, every: float | None) -> tuple[float, int, str]:
    from torchft.coordination import LighthouseServer  # type: ignore[import-not-found, unused-ignore]

    lighthouse = LighthouseServer(bind="127.0.0.1:0", min_replicas=1)
    address = f"http://127.0.0.1:{lighthouse.address().rpartition(':')[2]}"

    def train() -> None:
        running: dict[int, Any] = {}
        while all(each.exitcode != 0 for each in running.values()):
            for replica in range(WORKERS):
                if replica not in running or running[replica].exitcode:
                    running[replica] = SPAWN.Process(target=train_with_torchft, args=(steps, replica, address))
                    running[replica].start()
            time.sleep(0.2)
        for each in running.values():
            each.kill()

    return *timed(train, every), ""


TOOLS = {"quorum": quorum, "distributor": distributor, "torchft": replicas}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tools", nargs="*", default=list(TOOLS), metavar="|".join(TOOLS))
    parser.add_argument("--steps", type=int, default=1400, help="of each worker")
    parser.add_argument("--every", type=float, default=120, help="seconds between two kills")
    options = parser.parse_args()
    for tool in options.tools:
        with ProcessPoolExecutor(2, SPAWN) as pool:
            first = pool.submit(TOOLS[tool], options.steps, None)
            time.sleep(APART_SECONDS)
            disturbed, calm = pool.submit(TOOLS[tool], options.steps, options.every).result(), first.result()
        for seconds, kills, remark in (calm, disturbed):
            print(f"{tool} with {kills} kills: {seconds:.0f} s{remark}")
        print(f"{tool}: {calm[0] / disturbed[0]:.2f}", flush=True)


if __name__ == "__main__":
    main()

"""Quorum and its peers in one Spark application with Spark's default settings."""

import math
import sys
import time
from pathlib import Path
from typing import Any

import pyarrow as pa
import pyarrow.parquet as pq
import tasks
import torch
from pyspark import cloudpickle
from torch import Tensor, distributed

# The seconds since the call, and the validation loss at that time.
Curve = list[tuple[float, float]]


def quorum(
    spark: Any, task: tasks.Task, rows: tuple[Tensor, Tensor], work: Path, keys: dict[str, Any]
) -> tuple[Curve, Any]:
    """Returns the curve and the model. All time outside the rounds counts for every point, also that after them."""
    for name, part in (("all", rows), ("validation", (rows[1], rows[1][:0]))):
        pq.write_table(pa.table(task.columns(*part)), work / f"{name}.parquet")
    table = spark.read.parquet(str(work / "all.parquet"))
    began = time.time()
    fitted = task.estimator(progress=False, output_dir=str(work / "runs"), **keys).fit(table)
    seconds, history = time.time() - began, fitted.history
    outside = seconds - history.wall_seconds.max()
    evaluated = history[:-1].dropna(subset="validation_loss")
    curve = list(zip(outside + evaluated.wall_seconds, evaluated.validation_loss, strict=True))
    return [
        *curve,
        (seconds, task.delivered_loss(fitted, spark.read.parquet(str(work / "validation.parquet")))),
    ], fitted


def peer(task: tasks.Task, rows: tuple[Tensor, Tensor], work: Path, settings: dict[str, Any], period: int) -> Curve:
    """Trains with TorchDistributor: DDP for a period of 1, and otherwise post-local SGD after one period of DDP."""
    from pyspark.ml.torch.distributor import TorchDistributor

    torch.save(rows[0], work / "rows.pt")
    distributor = TorchDistributor(num_processes=settings["agents"], local_mode=False, use_gpu=False)
    began = time.time()
    distributor.run(_train, task, work / "rows.pt", settings, period)
    seconds, model = time.time() - began, task.model().eval()
    model.load_state_dict(torch.load(work / "weights.pt"))
    with torch.no_grad():
        return [(seconds, task.loss(model, rows[1], settings).item())]


def _train(task: tasks.Task, file: Path, settings: dict[str, Any], period: int) -> None:
    from torch.distributed.algorithms.ddp_comm_hooks import post_localSGD_hook
    from torch.distributed.algorithms.model_averaging import averagers, utils

    hooks: Any = post_localSGD_hook
    distributed.init_process_group("gloo")
    torch.manual_seed(settings["seed"] + 1000 * distributed.get_rank())
    model = torch.nn.parallel.DistributedDataParallel(
        task.model(), gradient_as_bucket_view=True, broadcast_buffers=False
    )
    optimizer = task.optimizer(model, settings)
    own, size = torch.load(file)[distributed.get_rank() :: settings["agents"]], settings["batch-size"]
    schedule = torch.optim.lr_scheduler.LambdaLR(
        optimizer, lambda step: task.rate_factor((step + 1) * size / len(own), settings)
    )
    if period > 1:
        state = hooks.PostLocalSGDState(None, None, period, post_local_gradient_allreduce=False)
        model.register_comm_hook(state, hooks.post_localSGD_hook)
        averager = averagers.PeriodicModelAverager(period, warmup_steps=period)
    order = torch.cat([torch.randperm(len(own)) for _ in range(math.ceil(settings["steps"] * size / len(own)))])
    for chosen in order.split(size)[: settings["steps"]]:
        optimizer.zero_grad()
        torch.autograd.backward(task.loss(model, own[chosen], settings))
        optimizer.step()
        schedule.step()
        if period > 1:
            averager.average_parameters(model.parameters())
    if period > 1:
        utils.average_parameters(model.parameters(), averager.process_group)
    if distributed.get_rank() == 0:
        torch.save(model.module.state_dict(), file.with_name("weights.pt"))
    distributed.destroy_process_group()


def send_code_by_value() -> None:
    """The executors cannot import these modules."""
    pickler: Any = cloudpickle
    for module in (tasks, sys.modules[__name__]):
        pickler.register_pickle_by_value(module)

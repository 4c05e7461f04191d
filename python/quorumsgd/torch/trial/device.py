"""Repeats a trial that a GPU refuses: without deterministic algorithms, or with smaller micro-batches."""

import gc
from collections.abc import Callable
from dataclasses import replace
from typing import TypeVar

import torch

from quorumsgd.torch import determinism
from quorumsgd.torch.definition import Definition
from quorumsgd.torch.layout import DeviceMemory, Findings
from quorumsgd.torch.rejection import RejectedError

T = TypeVar("T")
Trial = Callable[[Callable[[], Definition]], tuple[T, Findings]]

# What a process takes beside its tensors, at most. Any more belongs to others.
_CONTEXT_BYTES = 1 << 30
# A model under evaluation, and the start of a coupled momentum.
_FURTHER_VECTORS = 2


def run(trial: Trial[T], build: Callable[[], Definition], device: torch.device, batch_size: int) -> tuple[T, Findings]:
    """Returns what `trial` does for the model of `build`."""
    if device.type != "cuda":
        return trial(build)
    at_once, size, group_rows = batch_size, None, 1.0
    ballast: list[torch.Tensor] = []

    def attempt() -> Definition:
        nonlocal at_once, group_rows
        definition = build() if size is None else replace(build(), micro_batch_size=size)
        at_once, group_rows = definition.at_once(batch_size), definition.form["groupRows"] if definition.form else 1
        if size is not None and not ballast:  # The advice leaves room for what an agent holds beyond the trial.
            trained = sum(each.numel() for each in definition.module.parameters() if each.requires_grad)
            ballast.append(torch.empty(_FURTHER_VECTORS * trained, device=device))
        return definition

    refused = 0
    torch.cuda.init()
    while True:
        _forget(device)
        try:
            result, findings = determinism.allowing(lambda: trial(attempt), lambda: _forget(device))
            break
        except torch.cuda.OutOfMemoryError:
            refused, size = refused or at_once, at_once // 2
        if size == 0:
            expected = f"one whose step on a single row fits into {_gpu(device)}; freeze parameters, or train adapters"
            raise RejectedError("model", "it runs out of memory", expected)
    if size is not None:
        refused, size = round(refused * group_rows), round(size * group_rows)
        raise RejectedError("micro_batch_size", refused, f"{size}, so that a step fits into {_gpu(device)}")
    findings["deviceMemory"], findings["nondeterministic"] = _memory(device), determinism.operator
    findings["reproducible"] |= determinism.operator is not None  # Its gradients differ in any case.
    return result, findings


def _forget(device: torch.device) -> None:
    gc.collect()
    torch.cuda.empty_cache()
    torch.cuda.reset_peak_memory_stats(device)


def _gpu(device: torch.device) -> str:
    return f"the {torch.cuda.mem_get_info(device)[1] >> 20:,} MiB of the GPU {torch.cuda.get_device_name(device)}"


def _memory(device: torch.device) -> DeviceMemory:
    free, total = torch.cuda.mem_get_info(device)
    context = min(_CONTEXT_BYTES, total - free - torch.cuda.memory_reserved(device))
    return {"peakBytes": torch.cuda.max_memory_reserved(device) + context, "totalBytes": total}

"""Measures and estimates the memory of a worker."""

import math
import resource
from contextlib import suppress
from pathlib import Path
from typing import Any

import pyarrow as pa
import torch

from quorumsgd.torch import (
    optimizer,
    preparation,
)
from quorumsgd.torch.definition import Definition
from quorumsgd.torch.network import Network
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.trial import exchanged

# What a forked process soon no longer shares with its worker.
_PROCESS_BYTES = 100 << 20


def size(definition: Definition, device: torch.device) -> dict[str, Any]:
    """Describes a module that has only been built, for ModelSize.java."""
    trained = sum(math.prod(each["shape"]) for each in exchanged.trained(definition))
    state_floats = trained * optimizer.least_state(optimizer.create(definition)) if definition.optimizer else 0
    on_host = device.type == "cpu"
    frozen = sum(each.numel() * each.element_size() for each in definition.module.parameters()) - 4 * trained
    return {
        "parameters": trained,
        "hasOptimiser": definition.optimizer is not None,
        "optimiserFloats": state_floats,
        "frozenBytes": frozen,
        "privateFrozenBytes": min(frozen, _status_bytes("RssAnon")),
        "onHost": on_host,
        "workerBytes": peak_bytes() + 4 * (trained + state_floats) * on_host,
    }


def heaviest(largest: bytes | None, sample: bytes, batch_size: int) -> pa.RecordBatch | None:
    """Returns a minibatch that begins with the largest rows, if there are any. Ordinary ones fill it."""
    if largest is None:
        return None
    first, usual = (pa.ipc.open_stream(each).read_all() for each in (largest, sample))
    places = [row if row < len(first) else len(first) + row % len(usual) for row in range(batch_size)]
    return pa.concat_tables([first, usual]).take(places).combine_chunks().to_batches()[0] if len(first) else None


def preparing_bytes(network: Network, batch: pa.RecordBatch, processes: int) -> int:
    """Estimates the preparing processes, each with the copies of a minibatch that are made and sent at one time."""
    if not network.preparer:
        return 0
    values = network.preparer.start(batch, 0, 0, True)().values
    try:
        size = len(preparation.dumps(values)) + batch.nbytes
    except Exception as error:
        raise RejectedError("result of prepare", error, "values that can be pickled") from None
    # Together they keep the parameters of model(), which the worker frees after it has forked them.
    inherited = sum(each.nbytes for each in network.parameters if each.is_cpu and processes)
    return int(inherited + processes * (_PROCESS_BYTES + 3 * size) + (processes + 2) * size)


def inherited_bytes(device: torch.device) -> int:
    """Returns what a forked process shares with a worker that has built its model, beyond `_PROCESS_BYTES`."""
    torch.empty(1, device=device)  # A GPU's context takes memory of the host too.
    return max(0, _status_bytes("RssAnon") - _PROCESS_BYTES)


def peak_bytes() -> int:
    # On Linux, getrusage would report the memory of the JVM that started this process.
    return _status_bytes("VmHWM") or resource.getrusage(resource.RUSAGE_SELF).ru_maxrss


def _status_bytes(name: str) -> int:
    with suppress(OSError, IndexError):
        return int(Path("/proc/self/status").read_text().partition(f"{name}:")[2].split()[0]) << 10
    return 0

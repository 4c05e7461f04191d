"""Describes what the user's functions compute, so that a resumed run notices an edit. Fingerprint.java compares."""

import hashlib
import math
import platform
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from types import CodeType

import pyarrow as pa
import torch
from torch import Tensor

from quorumsgd.torch import optimizer
from quorumsgd.torch.definition import Definition
from quorumsgd.torch.layout import Fingerprint, Trait
from quorumsgd.torch.nested_optimizers import members
from quorumsgd.torch.network import Network
from quorumsgd.torch.position import Position
from quorumsgd.torch.rows import Table
from quorumsgd.torch.vectors import Flat

_SUMS = 31  # a prime, so that no sum is one over the classes, whose gradients cancel
_BLOCK = 1 << 20
_FUNCTIONS = ("loss", "predict", "optimizer", "scheduler", "metrics", "prepare")
# These choose only the kernels, and may follow the device.
_OF_KERNELS = ("params", "param_names", "fused", "foreach", "capturable")


def of(network: Network, training: list[Trait], result: list[Trait]) -> Fingerprint:
    device = network.device
    kind = torch.cuda.get_device_name(device) if device.type == "cuda" else device.type
    kernels = _processor(), torch.backends.cpu.get_cpu_capability(), torch.get_num_threads(), torch.__version__
    return {
        "device": f"{kind} on {platform.machine()}",
        "kernels": ", ".join(map(str, kernels)),
        "training": [*_of_optimizer(network), *training],
        "result": [*_of_code(network.definition), *result],
    }


def numbers(function: str, name: str, values: Iterable[Tensor]) -> list[Trait]:
    """Folds any number of values into a few sums. Those that are not finite say nothing."""
    sums = torch.zeros(_SUMS, dtype=torch.float32)
    for flat in (each.detach().reshape(-1).float() for each in values):
        whole = len(flat) - len(flat) % _SUMS
        sums += flat[:whole].view(-1, _SUMS).sum(0).cpu()
        sums[: len(flat) - whole] += flat[whole:].cpu()
        sums = sums.roll(1)
    return [{"function": function, "name": name, "numbers": sums.tolist()}] if sums.isfinite().all() else []


def of_loss(
    network: Network, sample: Table, batch_size: int, label: str, position: Position, buffers: Tensor, gradient: Flat
) -> list[Trait]:
    """Takes a gradient at made-up parameters, because a module that the functions only refer to has other initial
    values in every process. The position must be reset afterwards."""
    generator = torch.Generator().manual_seed(0)
    for view in network.views(position):
        for block in view.detach().view(-1).split(_BLOCK):
            draws = torch.rand(len(block), generator=generator, dtype=torch.float32) - 0.5
            block.copy_(draws * math.sqrt(12 * len(view) / max(1, view.numel())) if view.dim() > 1 else draws / 2 + 0.5)
    batch = sample.take([row % len(sample) for row in range(min(batch_size, max(2, len(sample))))])
    # A repair of `prepare` may concern just the made-up values.
    prepare = _hash(_plain(getattr(network.definition.prepare, "__code__", None)))
    probes, rare, found = {"": batch}, _with_rare_values(batch, label, network.device), []
    if not rare.equals(batch):
        probes[f" on rare values (prepared by {prepare})" if network.definition.prepare else " on rare values"] = rare
    for where, rows in probes.items():
        with suppress(Exception):  # A model need not cope with made-up values.
            moved = Flat(buffers.to(network.device, copy=True))
            loss = network.gradient(network.minibatch(rows), 0, position, moved, gradient)
            found += numbers("loss", f"its value{where}", [torch.tensor(loss)])
            found += numbers("loss", f"its gradient{where}", gradient.dense_parts() or network.views(gradient))
    return found


def _with_rare_values(batch: pa.RecordBatch, label: str, device: torch.device) -> pa.RecordBatch:
    """Gives a 1 to a column of zeros, and the reverse. A few rows have no click, and so would not show its weight."""
    columns = []
    for name, column in zip(batch.schema.names, batch.columns, strict=True):
        # A GPU does not survive an index that is out of range.
        is_safe = pa.types.is_integer(column.type) and (name == label or device.type == "cpu")
        is_flag = is_safe or pa.types.is_floating(column.type) or pa.types.is_boolean(column.type)
        values = column.to_pylist() if is_flag else []
        is_constant = set(values) in ({0}, {1})
        columns.append(pa.array([type(values[0])(not values[0]), *values[1:]], column.type) if is_constant else column)
    return pa.RecordBatch.from_arrays(columns, schema=batch.schema)


def _of_optimizer(network: Network) -> Iterator[Trait]:
    definition = network.definition
    created = members(optimizer.create(definition)) if definition.optimizer else []
    groups = [group for each in created for group in each.param_groups]
    names = {id(parameter): name for name, parameter in network.module.named_parameters()}
    texts = {
        "its class": " and ".join(type(each).__name__ for each in created) or "none",
        "the hash of its groups": _hash([sorted(names.get(id(each), "") for each in g["params"]) for g in groups]),
    }
    for number, group in enumerate(groups, 1):
        for key, value in group.items():
            if key not in _OF_KERNELS and (text := _setting(value)) is not None:
                texts[f"{key} of group {number}" if len(groups) > 1 else key] = text
    return ({"function": "optimizer", "name": name, "text": text} for name, text in texts.items())


def _setting(value: object) -> str | None:
    if isinstance(value, tuple | list):
        return f"({', '.join(str(_setting(each)) for each in value)})"
    if isinstance(value, bool | str | None):
        return str(value)
    is_number = isinstance(value, int | float) or (isinstance(value, Tensor) and value.numel() == 1)
    return repr(float(value)) if is_number else None  # type: ignore[arg-type]


def _of_code(definition: Definition) -> Iterator[Trait]:
    for name in _FUNCTIONS:
        function = getattr(definition, name)
        yield {"function": name, "name": "it", "text": "given" if function else "missing"}
        if hasattr(function, "__code__") and not str(function.__module__).startswith("quorumsgd."):
            version = ".".join(platform.python_version_tuple()[:2])
            yield {"function": name, "name": f"its code in Python {version}", "text": _hash(_plain(function.__code__))}


def _plain(constant: object) -> object:
    """Leaves out what an equal function need not share: its file, its lines, and the names of its variables."""
    if isinstance(constant, CodeType):
        return constant.co_code, constant.co_names, [_plain(each) for each in constant.co_consts]
    return sorted(map(repr, constant)) if isinstance(constant, frozenset) else constant


def _hash(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()[:12]


def _processor() -> str:
    with suppress(OSError), Path("/proc/cpuinfo").open() as lines:
        return next((line.partition(":")[2].strip() for line in lines if line.startswith("model name")), "")
    return platform.processor()

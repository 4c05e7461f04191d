"""Tries a model on a few rows before training, and describes it for Trial.java."""

import gc
import math
import platform
import resource
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

import pyarrow as pa
import torch
from torch import Tensor

from quorumsgd.torch import optimizer
from quorumsgd.torch.definition import Definition, frozen_sha256, require_layout, tensors
from quorumsgd.torch.network import Network, changed_parameter
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table
from quorumsgd.torch.vectors import Flat

# A buffer up to this size is exchanged even if the trial does not change it, because a later step may.
_SMALL_BUFFER = 4096


def versions() -> dict[str, str]:
    return {"python": ".".join(platform.python_version_tuple()[:2]), "pytorch": str(torch.__version__)}


def joined(module: torch.nn.Module, described: list[dict[str, Any]]) -> Tensor:
    """Returns the values of some of a module's tensors as one float32 vector on the CPU."""
    found = tensors(module)
    parts = [found[tensor["name"]].detach().reshape(-1).float().cpu() for tensor in described]
    return torch.cat(parts) if parts else torch.empty(0, dtype=torch.float32)


def run(
    build: Callable[[], Definition], device: torch.device, sample: Table, batch_size: int, label: str
) -> tuple[Network, dict[str, Any]]:
    """Returns the network, with its initial values, and the findings."""
    half = max(1, len(sample) // 2)
    batches = [sample.take([(first + row % half) % len(sample) for row in range(batch_size)]) for first in (0, half)]
    layout, reference = _first_module(build(), device, batches[0])
    gc.collect()  # Two modules may not fit on the device.

    # This module starts with another minibatch, as a worker does that replaces a lost one.
    definition = build()
    require_layout(definition.module, layout)
    network = Network(definition, layout, device)
    module = network.module
    start, buffers = (Flat(joined(module, layout[kind]).to(device)) for kind in ("parameters", "buffers"))
    _gradient(network, Rows(batches[1], device, 1), reference.start, reference.buffers)
    repeated = [_gradient(network, Rows(batches[0], device), reference.start, reference.buffers) for _ in range(2)]
    reproducible = all(_same_bits(result, reference.result) for _, result in repeated)
    first = repeated[0][0]
    stepper = optimizer.Stepper(network) if definition.optimizer else None
    if stepper:
        stepper.step(Flat(start.values.clone()), first, stepper.first_rate)
        stepper.load(stepper.save())
    network.load(start, buffers, training=False)
    layout["inputs"], layout["label"] = _predicted(network, batches[0], label)
    network.evaluate(sample, batch_size, 0)
    network.load(start, buffers, training=False)
    return network, {
        "layout": layout,
        "versions": versions(),
        "name": type(module).__name__,
        "device": torch.cuda.get_device_name(device) if device.type == "cuda" else device.type,
        "frozen": sum(parameter.numel() for parameter in module.parameters()) - len(start.values),
        "optimiser": stepper.name if stepper else None,
        "learningRate": stepper.first_rate if stepper else 0,
        "optimiserFloats": len(stepper.save()) if stepper else 0,
        "workerBytes": _peak_bytes(),
        "predicts": definition.predict is not None,
        "reproducible": reproducible,
    }


class _Reference(NamedTuple):
    start: Tensor
    buffers: Tensor
    result: Tensor


def _first_module(
    definition: Definition, device: torch.device, batch: pa.RecordBatch
) -> tuple[dict[str, Any], _Reference]:
    """Returns the layout of a module, its initial values and its result for a minibatch."""
    module = definition.module
    layout: dict[str, Any] = {"seed": definition.seed, "parameters": _trained(definition), "buffers": [], "label": None}
    start = joined(module, layout["parameters"])
    layout["buffers"] = _changing_buffers(Network(definition, layout, device), batch)
    # A write through `.data` leaves no other trace.
    before = start.split([math.prod(each["shape"]) for each in layout["parameters"]])
    for described, values in zip(layout["parameters"], before, strict=True):
        if not _same_bits(values, module.get_parameter(described["name"]).cpu()):
            raise changed_parameter(described["name"])
    layout["frozenSha256"] = frozen_sha256(module, [each["name"] for each in layout["parameters"] + layout["buffers"]])
    buffers = joined(module, layout["buffers"])
    _, result = _gradient(Network(definition, layout, device), Rows(batch, device), start, buffers)
    return layout, _Reference(start, buffers, result)


def _gradient(network: Network, rows: Rows, start: Tensor, buffers: Tensor) -> tuple[Flat, Tensor]:
    """Returns the gradient, and one vector of it, the new buffers and the loss."""
    position, moved, gradient = (Flat(each.to(network.device, copy=True)) for each in (start, buffers, start))
    loss = network.gradient(rows, rows.step, position, moved, gradient)
    return gradient, torch.cat([gradient.values.cpu(), moved.values.cpu(), torch.tensor([loss])])


def _trained(definition: Definition) -> list[dict[str, Any]]:
    """Describes the parameters that require a gradient and, if there is an optimiser, belong to it."""
    named = dict(definition.module.named_parameters())
    chosen = {id(parameter) for parameter in named.values()}
    if definition.optimizer:
        given = {id(each) for group in optimizer.create(definition).param_groups for each in group["params"]}
        if given - chosen:
            raise RejectedError(
                "optimizer", "it has parameters of something else", "those of the model that it is given"
            )
        chosen = given
    trained = {name: each for name, each in named.items() if each.requires_grad and each.numel() and id(each) in chosen}
    if not trained:
        raise RejectedError("model", "no parameter requires a gradient", "at least one that is trained")
    for name, parameter in trained.items():
        if parameter.dtype != torch.float32:
            raise RejectedError(
                f"parameter {name}",
                parameter.dtype,
                "torch.float32 unless it is frozen; use torch.autocast in the loss",
            )
    return [{"name": name, "shape": list(parameter.shape)} for name, parameter in trained.items()]


def _changing_buffers(network: Network, batch: pa.RecordBatch) -> list[dict[str, Any]]:
    """Describes the buffers that are part of an agent's state. Masks, tables and caches stay out of the exchange."""
    module = network.module
    before = {name: buffer.clone() for name, buffer in module.named_buffers() if not buffer.is_sparse}
    network.backward(Rows(batch, network.device), 0)
    module.zero_grad()
    persistent = module.state_dict()
    changing = []
    for name, buffer in module.named_buffers():
        initial = before.get(name)
        if initial is None or initial.shape != buffer.shape:
            if name in persistent and not buffer.is_sparse:
                raise RejectedError(
                    f"buffer {name}",
                    "created or resized by the forward pass",
                    "a fixed shape, or a cache with persistent=False",
                )
            continue
        changed = not _same_bits(initial, buffer)
        exact = (
            not initial.is_complex()
            and bool(initial.isfinite().all())
            and _same_bits(initial, initial.float().to(initial))
        )
        if changed and not exact and not (initial.dtype == torch.float64 and initial.isfinite().all()):
            raise RejectedError(
                f"buffer {name}", "it changes, but float32 cannot hold it", "finite numbers, and integers up to 2^24"
            )
        if changed or (exact and name in persistent and 0 < buffer.numel() <= _SMALL_BUFFER):
            changing.append({"name": name, "shape": list(buffer.shape)})
            buffer.detach().copy_(initial)
    return changing


def _predicted(network: Network, batch: pa.RecordBatch, label: str) -> tuple[list[str], str | None]:
    """Returns the columns that `predict` reads, and the label if it returns a score for each of the label's classes."""
    if network.definition.predict is None:
        return [], None
    rows = Rows(batch, network.device)
    scores, classes = network.predict(rows), rows.get(label)
    inputs = set(rows._required)
    if label in inputs:  # rows.items() and **rows read the label without needing it
        with suppress(Exception):
            network.predict(Rows(batch.select([name for name in rows if name != label]), network.device))
            inputs.remove(label)
    of_loss = Rows(batch, network.device)
    with torch.no_grad():
        network.definition.loss(network.module, of_loss)
    classifies = (
        label in of_loss._converted
        and isinstance(scores, Tensor)
        and scores.dtype in (torch.float32, torch.float16, torch.bfloat16)
        and scores.ndim == 2
        and isinstance(classes, Tensor)
        and classes.shape == scores.shape[:1]
        and classes.dtype == torch.int64
        and scores.shape[1] > max(1, int(classes.max()))
    )
    return sorted(inputs), label if classifies else None


def _same_bits(one: Tensor, other: Tensor) -> bool:
    return torch.equal(*(tensor.detach().contiguous().reshape(-1).view(torch.uint8) for tensor in (one, other)))


def _peak_bytes() -> int:
    # On Linux, getrusage would report the memory of the JVM that started this process.
    with suppress(OSError):
        return int(Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0]) << 10
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss

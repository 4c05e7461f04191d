"""Tries a model on a few rows before training, and describes it for Trial.java."""

import copy
import gc
import platform
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

import pyarrow as pa
import torch
from torch import Tensor
from torch.utils._pytree import tree_leaves

from quorumsgd._keys import LARGE
from quorumsgd.torch import (
    determinism,
    evaluation,
    flash,
    footprint,
    loss_scale,
    optimizer,
    predictions,
    sparse,
    state,
    traits,
)
from quorumsgd.torch.adapters.base import NoPredictionError
from quorumsgd.torch.definition import Definition, frozen_sha256, require_layout, tensors
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.layout import Described, Findings, Layout
from quorumsgd.torch.momentum import momentum_gain
from quorumsgd.torch.network import Network
from quorumsgd.torch.notes import Notes
from quorumsgd.torch.position import Position
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table
from quorumsgd.torch.trial import exchanged, fingerprint, labels, means, memory, wrappers
from quorumsgd.torch.vectors import Flat, zeros


def versions() -> dict[str, str]:
    return {"python": ".".join(platform.python_version_tuple()[:2]), "pytorch": str(torch.__version__)}


def joined(module: torch.nn.Module, described: list[Described]) -> Tensor:
    """Returns the values of some of a module's tensors as one float32 vector on the CPU."""
    found = tensors(module)
    parts = [found[tensor["name"]].detach().reshape(-1).float().cpu() for tensor in described]
    return torch.cat(parts) if parts else torch.empty(0, dtype=torch.float32)


def run(
    build: Callable[[], Definition],
    device: torch.device,
    sample: Table,
    batch_size: int,
    label: str,
    shapes: dict[str, list[int]] | None = None,
    processes: int = 0,
    heaviest: pa.RecordBatch | None = None,
) -> tuple[Network, Findings]:
    """Returns the network, with its initial values, and the findings. `heaviest` is only for measuring memory."""
    half = max(1, len(sample) // 2)
    batches = [sample.take([(first + row % half) % len(sample) for row in range(batch_size)]) for first in (0, half)]
    first = build()
    inherited_bytes = memory.inherited_bytes(device)
    layout, position, reference, failed_guess = _first_module(first, device, batches, shapes or {})
    layout["form"] = first.form
    del first
    gc.collect()  # Two modules may not fit on the device.

    definition = build()
    require_layout(definition.module, layout)
    definition.adapter.is_on_trial = True
    if failed_guess is not None:
        definition = replace(definition, predict=None)
    network = Network(definition, layout, device)
    module = network.module
    unsaved = state.unsaved(module)
    buffers, gradient = Flat(reference.buffers.to(device, copy=True)), zeros(len(position.values), device)
    expected = _outputs(network, batches[1], position, buffers)
    # This module starts with other rows and parameters, as a worker does that replaces a lost one.
    _gradient(network, network.minibatch(batches[1], 1), position.perturb(2), reference.buffers, gradient)
    position.reset()
    reproducible = True
    for is_last in (False, True):
        began = time.perf_counter()
        # Nothing is compiled in the last pass. Only a large model's exchanges take time.
        with footprint.counting(is_wanted=is_last and len(position.values) >= LARGE) as operations:
            rest = _gradient(network, network.minibatch(batches[0]), position, reference.buffers, gradient)
        row_seconds = (time.perf_counter() - began) / batch_size
        reproducible &= _digests(network, gradient, rest) == reference.result
    if definition.optimizer and not getattr(definition.optimizer, "builds_scheduler", False):
        optimizer.require_no_hidden_scheduler(definition)
    stepper = optimizer.Stepper(network, 1000) if definition.optimizer else None
    of_optimizer = []
    if stepper:
        trained = [each["name"] for each in layout["parameters"]]
        before = state.checksums(module, trained)
        stepper.step(position.perturb(1), gradient, stepper.first_rate)
        for name in state.differing(before, state.checksums(module, trained)):
            raise RejectedError(f"tensor {name}", "changed by the optimiser's step", "the loss to update it")
        if not stepper.is_plain:
            stepper.load(VectorFile.of(*stepper.parts()))
            of_optimizer = wrappers.warnings(network, stepper, position, gradient)
    sparse_names = {index: layout["parameters"][index]["name"] for index in sorted(network.sparse_tables)}
    of_optimizer += _dense_steps(network, stepper, sparse_names)
    changed = state.differing(unsaved, state.unsaved(module))
    reproducible &= not changed or state.same_bits(expected, _outputs(network, batches[1], position.reset(), buffers))
    of_loss = fingerprint.of_loss(network, sample, batch_size, label, position, reference.buffers, gradient)
    # The peak is a step beside the optimiser's state. The fingerprint has taken one, but of few rows, and it may fail.
    if heaviest is not None or batch_size > len(sample) or device.type != "cpu" or not of_loss:
        _gradient(network, network.minibatch(heaviest or batches[1]), position.reset(), reference.buffers, gradient)
    del gradient
    network.load(position.reset(), buffers, training=False)
    means.require_separate_rows(network, sample, batch_size)
    labels.describe_predictions(network, batches[0], label, layout, position)
    layout["blueprint"] = _blueprint(network, layout, batches[1], position, buffers)
    layout["hasFlashAttention"] = flash.is_used(module)
    if definition.adapter.has_columns(definition.predict):
        layout["derivedColumns"] = list(definition.adapter.derived_columns)
    evaluation.sums(network, sample, batch_size, 0, parts := Notes())
    names, metrics = list(parts.take()), evaluation.early_metrics(network, sample, batch_size, 0)
    if twice := metrics.keys() & names:
        raise RejectedError("name of a metric", min(twice), "another one than that of a part of the loss")
    worker_bytes = memory.peak_bytes() + memory.preparing_bytes(network, heaviest or batches[0], processes)
    has_metrics = definition.metrics is not None or definition.adapter.has_metrics
    optimizer_name, rate = (stepper.name, stepper.first_rate) if stepper else (None, 0)
    optimizer_floats = sum(map(len, stepper.parts())) if stepper else 0
    gain = momentum_gain(stepper.optimizer) if stepper else None
    interval = stepper.interval if stepper and definition.scheduler else None
    del reference, stepper  # The next step needs their memory.
    found = traits.of(network, position) | {"momentumGain": gain}
    network.load(position.reset(), buffers, training=True)
    means.describe_counts(network, sample, batch_size, layout)
    starved_norm = means.starved_norm(network, batch_size)
    network.load(position, buffers, training=False)
    of_result = [
        *fingerprint.numbers("model", "its start", network.views(position)),
        *fingerprint.numbers("predict", "its result", [expected]),
        *fingerprint.numbers("metrics", "their result", map(torch.tensor, metrics.values())),
    ]
    return network, {
        "layout": layout,
        "versions": versions(),
        "name": type(module).__name__,
        "device": torch.cuda.get_device_name(device) if device.type == "cuda" else device.type,
        "frozen": sum(parameter.numel() for parameter in module.parameters()) - len(position.values),
        "optimiser": optimizer_name,
        "learningRate": rate,
        "optimiserFloats": optimizer_floats,
        "workerBytes": worker_bytes,
        "inheritedBytes": inherited_bytes,
        "deviceMemory": None,
        "nondeterministic": None,
        "rowSeconds": row_seconds,
        "stepOperations": operations(),
        "predicts": definition.predict is not None,
        "reproducible": reproducible,
        "unsaved": state.differing(unsaved, state.unsaved(module)),
        "schedulerInterval": interval,
        "hasMetrics": has_metrics,
        "prepares": definition.prepare is not None,
        "hasParts": network.parts is not None,
        # A function that has failed on the few rows of the trial may return any names later.
        "metricNames": [*names, *metrics] if metrics or not has_metrics else None,
        "traits": found,
        "synchronizedNorm": starved_norm,
        "embeddings": _embeddings(module),
        "sparse": list(sparse_names.values()),
        "warnings": [*definition.adapter.warnings, *of_optimizer, *filter(None, [failed_guess])],
        "fingerprint": fingerprint.of(network, *((of_loss, of_result) if reproducible else ([], []))),
    }


def _dense_steps(network: Network, stepper: optimizer.Stepper | None, names: dict[int, str]) -> list[str]:
    """Returns a warning for each sparse embedding that its optimiser steps as a whole."""
    accepted = sparse.accepted_by(stepper.optimizer) if stepper else set()
    return [
        f"The embedding {name} is sparse, but its optimiser may update all of its rows in each step. SparseAdam, and"
        " Adagrad or SGD without momentum and weight decay, update only the used ones"
        for index, name in names.items()
        if id(network.parameters[index]) not in accepted
    ]


def _embeddings(module: torch.nn.Module) -> list[str]:
    tables = {
        id(part.weight) for part in module.modules() if isinstance(part, torch.nn.Embedding | torch.nn.EmbeddingBag)
    }
    return [name for name, parameter in module.named_parameters() if id(parameter) in tables]


def _computes_in_float16(network: Network, batch: pa.RecordBatch, position: Flat, buffers: Tensor) -> bool:
    network.load(position, Flat(buffers.to(network.device)), training=True)
    # torch.func does not allow the hooks.
    with suppress(RuntimeError), loss_scale.saved_types() as types:
        network.loss(network.rows(batch.slice(0, network.definition.at_once(batch.num_rows)), training=True))
    network.reset_buffers()
    return torch.float16 in types


@torch.no_grad()
def _outputs(network: Network, batch: pa.RecordBatch, start: Flat, buffers: Flat) -> Tensor:
    """Returns the loss and the predictions in evaluation mode, as one vector."""
    network.load(start, buffers, training=False)
    seed_all(0, network.device)
    rows = network.rows(batch.slice(0, network.definition.at_once(batch.num_rows)))
    results = tree_leaves([network.loss(rows), network.definition.predict and network.predict(rows)])
    return torch.cat([each.reshape(-1).float().cpu() for each in results if isinstance(each, Tensor)])


class _Reference(NamedTuple):
    buffers: Tensor
    result: list[int]


def _first_module(
    definition: Definition, device: torch.device, batches: list[pa.RecordBatch], shapes: dict[str, list[int]]
) -> tuple[Layout, Position, _Reference, str | None]:
    """Returns the layout of a module, its initial values and its result for a minibatch, and why it cannot predict."""
    module = definition.module
    layout: Layout = {
        "shapes": shapes,
        "seed": definition.seed,
        "parameters": exchanged.trained(definition),
        "buffers": [],
        "frozenSha256": "",
        "label": None,
        "inputs": [],
    }
    network = Network(definition, layout, device)
    position = Position(network)
    layout["buffers"], layout["directions"] = exchanged.changing(network, batches, position)
    buffers = joined(module, layout["buffers"])
    if _computes_in_float16(Network(definition, layout, device), batches[0], position, buffers):
        layout["scalesLoss"] = True
    found = tensors(module)
    layout["integers"] = [
        name
        for name in (each["name"] for each in layout["buffers"])
        if found[name].dtype in (torch.int32, torch.int64) and not name.endswith("num_batches_tracked")
    ]
    layout["frozenSha256"] = frozen_sha256(module, [each["name"] for each in layout["parameters"] + layout["buffers"]])
    network, gradient = Network(definition, layout, device), zeros(len(position.values), device)
    rest = _gradient(network, network.minibatch(batches[0]), position, buffers, gradient)
    reference = _Reference(buffers, _digests(network, gradient, rest))
    network.load(position, Flat(buffers.to(device)), training=False)
    return layout, position, reference, _failed_guess(network, batches[0])


def _failed_guess(network: Network, batch: pa.RecordBatch) -> str | None:
    """Returns a warning if the adapter's own `predict` does not suit the module; an empty one if it has none."""
    adapter = network.definition.adapter
    adapter.is_on_trial = True
    try:
        if adapter.guesses(network.definition.predict):
            part = batch.slice(0, network.definition.at_once(batch.num_rows))
            determinism.allowing(lambda: predictions.types(predictions.of(network, [part], None)[0]))
    except NoPredictionError:
        return ""
    except torch.cuda.OutOfMemoryError:
        raise
    except Exception as error:
        cause = f"{type(error).__name__}: {error}".splitlines()[0]
        return f"The model has no transform, because the adapter's predict fails with {cause}. Pass your own predict"
    return None


def _blueprint(network: Network, layout: Layout, batch: pa.RecordBatch, position: Flat, buffers: Flat) -> str | None:
    """Returns the adapter's blueprint if the module that it describes computes what this one does."""
    definition, rebuilt = network.definition, copy.copy(network.definition.adapter)
    try:
        if (blueprint := rebuilt.blueprint(network.module)) is None:
            return None
        twin = rebuilt.build(rebuilt.from_blueprint(blueprint))
        if [type(part) for part in twin.modules()] != [type(part) for part in network.module.modules()]:
            return None
        if list(tensors(twin)) != list(tensors(network.module)):
            return None
        require_layout(twin, layout)
        for own, other in zip(twin.parameters(), network.module.parameters(), strict=True):
            own.data = other.data  # before they are moved, so that they take no memory
        twin_network = Network(replace(definition, module=twin), layout, network.device)
        results = [_outputs(each, batch, position, buffers) for each in (twin_network, network)]
    except Exception:  # model() builds it then.
        return None
    return blueprint if state.same_bits(*results) else None


def _gradient(network: Network, rows: Rows, position: Flat, buffers: Tensor, gradient: Flat) -> list[Tensor]:
    """Writes the gradient, and returns the new buffers and the loss."""
    moved = Flat(buffers.to(network.device, copy=True))
    return [moved.values, torch.tensor([network.gradient(rows, rows.step, position, moved, gradient)])]


def _digests(network: Network, gradient: Flat, rest: list[Tensor]) -> list[int]:
    return [state.digest(each) for each in (gradient.parts or network.views(gradient)) + rest]

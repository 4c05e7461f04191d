"""Tries a model on a few rows before training, and describes it for Trial.java."""

import copy
import gc
import math
import platform
import resource
import time
from collections import ChainMap
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

import pyarrow as pa
import torch
from torch import Tensor
from torch.overrides import TorchFunctionMode
from torch.utils._pytree import tree_leaves

from quorumsgd.torch import (
    evaluation,
    loss_scale,
    optimizer,
    predictions,
    preparation,
    requirements,
    since,
    state,
    traits,
)
from quorumsgd.torch.adapters.base import NoPredictionError
from quorumsgd.torch.definition import Definition, frozen_sha256, require_layout, seed_all, tensors
from quorumsgd.torch.files import TensorFile, VectorFile
from quorumsgd.torch.guard import changed_parameter
from quorumsgd.torch.layout import Described, Direction, Findings, Layout
from quorumsgd.torch.network import Network
from quorumsgd.torch.notes import Notes
from quorumsgd.torch.position import Position
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table
from quorumsgd.torch.vectors import Flat, zeros

# A buffer up to this size is exchanged even if the trial does not change it, because a later step may.
_SMALL_BUFFER = 4096
# The steps in which the trial watches what the module changes about itself.
_WATCHED_STEPS = 3
# What a forked process soon no longer shares with its worker.
_PROCESS_BYTES = 100 << 20


def versions() -> dict[str, str]:
    return {"python": ".".join(platform.python_version_tuple()[:2]), "pytorch": str(torch.__version__)}


def joined(module: torch.nn.Module, described: list[Described]) -> Tensor:
    """Returns the values of some of a module's tensors as one float32 vector on the CPU."""
    found = tensors(module)
    parts = [found[tensor["name"]].detach().reshape(-1).float().cpu() for tensor in described]
    return torch.cat(parts) if parts else torch.empty(0, dtype=torch.float32)


def size(definition: Definition, device: torch.device) -> dict[str, Any]:
    """Describes a module that has only been built, for ModelSize.java."""
    trained = sum(math.prod(each["shape"]) for each in _trained(definition))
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
        "workerBytes": _peak_bytes() + 4 * (trained + state_floats) * on_host,
    }


def run(
    build: Callable[[], Definition],
    device: torch.device,
    sample: Table,
    batch_size: int,
    label: str,
    shapes: dict[str, list[int]] | None = None,
    behaviour: int = 2,
    processes: int = 0,
) -> tuple[Network, Findings]:
    """Returns the network, with its initial values, and the findings."""
    half = max(1, len(sample) // 2)
    batches = [sample.take([(first + row % half) % len(sample) for row in range(batch_size)]) for first in (0, half)]
    layout, reference, failed_guess = _first_module(build(), device, batches, behaviour, shapes or {})
    gc.collect()  # Two modules may not fit on the device.

    # This module starts with another minibatch, as a worker does that replaces a lost one.
    definition = build()
    require_layout(definition.module, layout)
    definition.adapter.is_on_trial = True
    if failed_guess is not None:
        definition = replace(definition, predict=None)
    network = Network(definition, layout, device)
    module = network.module
    tracks_state = behaviour >= since.TRACKED_STATE
    unsaved = state.unsaved(module) if tracks_state else {}
    position, buffers = Position(network), Flat(joined(module, layout["buffers"]).to(device))
    gradient = zeros(len(position.values), device)
    expected = _outputs(network, batches[1], position, buffers)
    _gradient(network, network.minibatch(batches[1], 1), position.reset(reference.start), reference.buffers, gradient)
    reproducible = True
    for _ in range(2):
        began = time.perf_counter()
        rest = _gradient(network, network.minibatch(batches[0]), position, reference.buffers, gradient)
        row_seconds = (time.perf_counter() - began) / batch_size
        reproducible &= _digests(network, gradient, rest) == reference.result
    if (
        definition.optimizer
        and behaviour >= since.OWN_RATES
        and not getattr(definition.optimizer, "builds_scheduler", False)
    ):
        optimizer.require_no_hidden_scheduler(definition)
    stepper = optimizer.Stepper(network, 1000) if definition.optimizer else None
    if stepper:
        trained = [each["name"] for each in layout["parameters"]]
        before = state.checksums(module, trained)
        stepper.step(position.reset().perturb(1), gradient, stepper.first_rate)
        for name in state.differing(before, state.checksums(module, trained)) if tracks_state else ():
            raise RejectedError(f"tensor {name}", "changed by the optimiser's step", "the loss to update it")
        if not stepper.is_plain:
            stepper.load(VectorFile.of(*stepper.parts()))
    if tracks_state:
        position.reset(reference.start).perturb(2)
        _gradient(network, network.minibatch(batches[1], 2), position, reference.buffers, gradient)
        changed = state.differing(unsaved, state.unsaved(module))
        reproducible &= not changed or state.same_bits(
            expected, _outputs(network, batches[1], position.reset(), buffers)
        )
    del gradient
    network.load(position.reset(), buffers, training=False)
    _describe_predictions(network, batches[0], label, layout)
    if behaviour >= since.BLUEPRINTS:
        layout["blueprint"] = _blueprint(network, layout, batches[1], position, buffers)
    if definition.adapter.has_columns(definition.predict):
        layout["derivedColumns"] = list(definition.adapter.derived_columns)
    layout["requirements"] = requirements.of(definition)
    evaluation.sums(network, sample, batch_size, 0, parts := Notes())
    names, metrics = list(parts.take()), evaluation.early_metrics(network, sample, batch_size, 0)
    if twice := metrics.keys() & names:
        raise RejectedError("name of a metric", min(twice), "another one than that of a part of the loss")
    worker_bytes = _peak_bytes() + _preparing_bytes(network, batches[0], processes)
    has_metrics = definition.metrics is not None or definition.adapter.has_metrics
    optimizer_name, rate = (stepper.name, stepper.first_rate) if stepper else (None, 0)
    optimizer_floats = sum(map(len, stepper.parts())) if stepper else 0
    del reference, stepper  # The next step needs their memory.
    found = traits.of(network, position)
    network.load(position.reset(), buffers, training=False)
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
        "rowSeconds": row_seconds,
        "predicts": definition.predict is not None,
        "reproducible": reproducible,
        "unsaved": state.differing(unsaved, state.unsaved(module)) if tracks_state else [],
        "schedulerInterval": (definition.scheduler_interval or "step") if definition.scheduler else None,
        "hasMetrics": has_metrics,
        "prepares": definition.prepare is not None,
        "hasParts": network.parts is not None,
        # A function that has failed on the few rows of the trial may return any names later.
        "metricNames": [*names, *metrics] if metrics or not has_metrics else None,
        "traits": found,
        "embeddings": _embeddings(module),
        "warnings": [*definition.adapter.warnings, *filter(None, [failed_guess])],
    }


def _embeddings(module: torch.nn.Module) -> list[str]:
    tables = {
        id(part.weight) for part in module.modules() if isinstance(part, torch.nn.Embedding | torch.nn.EmbeddingBag)
    }
    return [name for name, parameter in module.named_parameters() if id(parameter) in tables]


def _preparing_bytes(network: Network, batch: pa.RecordBatch, processes: int) -> int:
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
    if network.behaviour < since.TRACKED_STATE:
        return torch.empty(0)
    network.load(start, buffers, training=False)
    seed_all(0, network.device)
    rows = network.rows(batch.slice(0, network.definition.at_once(batch.num_rows)))
    results = tree_leaves([network.loss(rows), network.definition.predict and network.predict(rows)])
    return torch.cat([each.reshape(-1).float().cpu() for each in results if isinstance(each, Tensor)])


class _Reference(NamedTuple):
    start: VectorFile
    buffers: Tensor
    result: list[int]


def _first_module(
    definition: Definition,
    device: torch.device,
    batches: list[pa.RecordBatch],
    behaviour: int,
    shapes: dict[str, list[int]],
) -> tuple[Layout, _Reference, str | None]:
    """Returns the layout of a module, its initial values and its result for a minibatch, and why it cannot predict."""
    module = definition.module
    layout: Layout = {
        "behaviour": behaviour,
        "shapes": shapes,
        "seed": definition.seed,
        "parameters": _trained(definition),
        "buffers": [],
        "frozenSha256": "",
        "label": None,
        "inputs": [],
    }
    network = Network(definition, layout, device)
    position = Position(network)
    layout["buffers"], layout["directions"] = _changing(network, batches, position)
    buffers = joined(module, layout["buffers"])
    if layout["behaviour"] >= since.LOSS_SCALING and _computes_in_float16(
        Network(definition, layout, device), batches[0], position, buffers
    ):
        layout["scalesLoss"] = True
    layout["frozenSha256"] = frozen_sha256(module, [each["name"] for each in layout["parameters"] + layout["buffers"]])
    network, gradient = Network(definition, layout, device), zeros(len(position.values), device)
    rest = _gradient(network, network.minibatch(batches[0]), position, buffers, gradient)
    reference = _Reference(position.initial, buffers, _digests(network, gradient, rest))
    network.load(position, Flat(buffers.to(device)), training=False)
    return layout, reference, _failed_guess(network, batches[0])


def _failed_guess(network: Network, batch: pa.RecordBatch) -> str | None:
    """Returns a warning if the adapter's own `predict` does not suit the module; an empty one if it has none."""
    adapter = network.definition.adapter
    adapter.is_on_trial = True
    try:
        if adapter.guesses(network.definition.predict):
            predictions.of(network, [batch], None)
    except NoPredictionError:
        return ""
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


def _trained(definition: Definition) -> list[Described]:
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
                "torch.float32 unless it is frozen; torch.autocast in the loss computes in bfloat16 or float16",
            )
    return [{"name": name, "shape": list(parameter.shape)} for name, parameter in trained.items()]


def _watch(network: Network, batch: pa.RecordBatch, position: Position, step: int) -> None:
    """Computes a gradient, and rejects a module that writes to its trained parameters in that."""
    position.reset()
    network.bind(Flat((position.perturb(step) if step else position).values))
    digests = [state.digest(each) for each in network.parameters]
    network.backward(network.minibatch(batch, step, step), step)
    network.module.zero_grad()
    names = {id(each): name for name, each in network.module.named_parameters()}
    for parameter, before in zip(network.parameters, digests, strict=True):
        if id(parameter) not in names or state.digest(parameter) != before:
            raise changed_parameter(names.get(id(parameter), "that was replaced"))


def _changing(
    network: Network, batches: list[pa.RecordBatch], position: Position
) -> tuple[list[Described], list[Direction]]:
    """Describes the tensors that are part of an agent's state. Masks, tables and caches stay out of the exchange."""
    module, later = network.module, network.behaviour >= since.TRACKED_STATE
    copies = {name: buffer.clone() for name, buffer in module.named_buffers() if not buffer.is_sparse}
    trained = {id(each) for each in network.parameters}
    frozen = {name: each for name, each in module.named_parameters() if id(each) not in trained and later}
    frozen = {name: each for name, each in frozen.items() if each.is_floating_point()}
    # The frozen part of a large model may fill the memory, so it is copied to a file.
    in_file = TensorFile({name: each for name, each in frozen.items() if _is_dense(each)})
    copies |= {name: each.detach().to("cpu", copy=True) for name, each in frozen.items() if name not in in_file}
    before: Mapping[str, Tensor] = ChainMap(in_file, copies)  # type: ignore[arg-type]
    for step in range(_WATCHED_STEPS if later else 1):
        _watch(network, batches[step % 2], position, step)
    found = tensors(module)
    directions: list[Direction] = [
        {"name": name, "axes": axes}
        for name, initial in before.items()
        if later and name in found and (axes := state.unit_axes(initial, found[name].to(initial.device)))
    ]
    changing = _described(module, before)

    def moved(batch: pa.RecordBatch) -> list[Tensor]:
        _watch(network, batch, position, 0)
        results = [tensors(module)[each["name"]].clone() for each in directions]
        _described(module, before)
        return results

    if directions:
        for direction, one, other in zip(directions, moved(batches[0]), moved(batches[1]), strict=True):
            direction["iterated"] = state.same_bits(one, other)
    network.bind(position.reset())
    return changing, directions


def _is_dense(tensor: Tensor) -> bool:
    """Quantized weights are often subclasses without values of their own."""
    return tensor.layout == torch.strided and type(tensor.detach()) is Tensor


def _described(module: torch.nn.Module, before: Mapping[str, Tensor]) -> list[Described]:
    """Describes what differs from these values or may do so later, and restores it."""
    persistent = module.state_dict()
    changing: list[Described] = []
    parameters = {name: each for name, each in module.named_parameters() if name in before}
    for name, buffer in (dict(module.named_buffers()) | parameters).items():
        initial = before.get(name)
        if initial is None or initial.shape != buffer.shape:
            if name in persistent and not buffer.is_sparse:
                raise RejectedError(
                    f"buffer {name}",
                    "created or resized by the forward pass",
                    "a fixed shape, or a cache with persistent=False",
                )
            continue
        changed = not state.same_bits(initial, buffer.to(initial.device))
        if name in parameters and not changed:
            continue
        exact = (
            not initial.is_complex()
            and bool(initial.isfinite().all())
            and state.same_bits(initial, initial.float().to(initial))
        )
        if changed and not exact and not (initial.dtype == torch.float64 and initial.isfinite().all()):
            raise RejectedError(
                f"buffer {name}", "it changes, but float32 cannot hold it", "finite numbers, and integers up to 2^24"
            )
        if changed or (exact and name in persistent and 0 < buffer.numel() <= _SMALL_BUFFER):
            changing.append({"name": name, "shape": list(buffer.shape)})
            buffer.detach().copy_(initial)
    return changing


class _Targets(TorchFunctionMode):
    """Notes the `ignore_index` of the loss, and the targets that it applies to."""

    def __init__(self) -> None:
        super().__init__()
        self.ignored: int | None = None
        self._seen: list[Tensor] = []

    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        if "ignore_index" in (kwargs or {}):
            self.ignored = kwargs["ignore_index"]
            self._seen += [each for each in args[1:2] if isinstance(each, Tensor)]
        return func(*args, **(kwargs or {}))

    def are_cast_from(self, labels: Tensor) -> bool:
        """Returns whether the labels are whole numbers in floats, which the loss takes for classes."""
        return bool(self._seen) and labels.is_floating_point() and not labels.nan_to_num().frac().any()

    def recode(self, labels: Tensor) -> bool:
        """Returns whether the loss numbers the classes otherwise than the labels do, as with labels of -1 and 1."""
        alike = [each for each in self._seen if each.shape == labels.shape]
        return bool(alike) and not any(((each == labels) | (each == self.ignored)).all() for each in alike)


def _describe_predictions(network: Network, batch: pa.RecordBatch, label: str, layout: Layout) -> None:
    """Sets the columns that `predict` reads, and the label if it returns a score for each of its classes."""
    if network.definition.predict is None:
        return
    batch = batch.slice(0, network.definition.at_once(batch.num_rows))
    of_loss, targets = network.rows(batch)._ready(), _Targets()
    with torch.no_grad(), targets:
        network.definition.loss(network.module, of_loss)
    if (own := network.definition.adapter.label) and label not in of_loss._read:
        if own not in of_loss and label in of_loss:
            raise RejectedError("label_col", label, f"the adapter's own keyword too: label='{label}'")
        label = own
    rows = network.rows(batch)
    scores, inputs = network.predict(rows), set(rows._required)
    classes = network.definition.adapter.classes(rows, label)
    if label in inputs:  # rows.items() and **rows read the label without needing it
        with suppress(Exception):
            network.predict(network.rows(batch.select([name for name in rows if name != label])))
            inputs.remove(label)
    classifies = (
        label in of_loss._read
        and isinstance(scores, Tensor)
        and scores.dtype in (torch.float32, torch.float16, torch.bfloat16)
        and scores.ndim == 2
        and isinstance(classes, Tensor)
        and classes.shape == scores.shape[:1]
        and (
            classes.dtype == torch.int64 or (network.behaviour >= since.CAST_LABELS and targets.are_cast_from(classes))
        )
        and scores.shape[1] > max([1, *(each for each in classes.nan_to_num().tolist() if each != targets.ignored)])
        and (network.behaviour < since.KNOWN_LABELS or not targets.recode(classes.nan_to_num()))
    )
    layout["inputs"], layout["ignoredLabel"] = sorted(inputs), targets.ignored
    layout["label"] = label if classifies else None


def _peak_bytes() -> int:
    # On Linux, getrusage would report the memory of the JVM that started this process.
    return _status_bytes("VmHWM") or resource.getrusage(resource.RUSAGE_SELF).ru_maxrss


def _status_bytes(name: str) -> int:
    with suppress(OSError, IndexError):
        return int(Path("/proc/self/status").read_text().partition(f"{name}:")[2].split()[0]) << 10
    return 0

"""Finds the tensors that make up an agent: the trained parameters, and whatever else the loss changes."""

from collections import ChainMap
from collections.abc import Mapping

import pyarrow as pa
import torch
from torch import Tensor

from quorumsgd.torch import optimizer, state
from quorumsgd.torch.definition import Definition, tensors
from quorumsgd.torch.files import TensorFile
from quorumsgd.torch.guard import changed_parameter
from quorumsgd.torch.layout import Described, Direction
from quorumsgd.torch.network import Network
from quorumsgd.torch.position import Position
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.vectors import Flat

# A buffer up to this size is exchanged even if the trial does not change it, because a later step may.
_SMALL_BUFFER = 4096
# The steps in which the trial watches what the module changes about itself.
_WATCHED_STEPS = 3


def trained(definition: Definition) -> list[Described]:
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
    found = {name: each for name, each in named.items() if each.requires_grad and each.numel() and id(each) in chosen}
    if not found:
        raise RejectedError("model", "no parameter requires a gradient", "at least one that is trained")
    for name, parameter in found.items():
        if parameter.dtype != torch.float32:
            raise RejectedError(
                f"parameter {name}",
                parameter.dtype,
                "torch.float32 unless it is frozen; torch.autocast in the loss computes in bfloat16 or float16",
            )
    return [{"name": name, "shape": list(parameter.shape)} for name, parameter in found.items()]


def changing(
    network: Network, batches: list[pa.RecordBatch], position: Position
) -> tuple[list[Described], list[Direction]]:
    """Describes the tensors that are part of an agent's state. Masks, tables and caches stay out of the exchange."""
    module = network.module
    copies = {name: buffer.clone() for name, buffer in module.named_buffers() if not buffer.is_sparse}
    ids = {id(each) for each in network.parameters}
    frozen = {name: each for name, each in module.named_parameters() if id(each) not in ids}
    frozen = {name: each for name, each in frozen.items() if each.is_floating_point()}
    # The frozen part of a large model may fill the memory, so it is copied to a file.
    in_file = TensorFile({name: each for name, each in frozen.items() if _is_dense(each)})
    copies |= {name: each.detach().to("cpu", copy=True) for name, each in frozen.items() if name not in in_file}
    before: Mapping[str, Tensor] = ChainMap(in_file, copies)  # type: ignore[arg-type]
    for step in range(_WATCHED_STEPS):
        _watch(network, batches[step % 2], position.perturb(step) if step else position, step)
    position.reset()
    found = tensors(module)
    directions: list[Direction] = [
        {"name": name, "axes": axes}
        for name, initial in before.items()
        if name in found and (axes := state.unit_axes(initial, found[name].to(initial.device)))
    ]
    described = _described(module, before)

    def moved(batch: pa.RecordBatch) -> list[Tensor]:
        _watch(network, batch, position, 0)
        results = [tensors(module)[each["name"]].clone() for each in directions]
        _described(module, before)
        return results

    if directions:
        for direction, one, other in zip(directions, moved(batches[0]), moved(batches[1]), strict=True):
            direction["iterated"] = state.same_bits(one, other)
    network.bind(position)
    return described, directions


def _watch(network: Network, batch: pa.RecordBatch, position: Position, step: int) -> None:
    """Computes a gradient, and rejects a module that writes to its trained parameters in that."""
    network.bind(Flat(position.values))
    digests = [state.digest(each) for each in network.parameters]
    network.backward(network.minibatch(batch, step, step), step)
    network.module.zero_grad()
    names = {id(each): name for name, each in network.module.named_parameters()}
    for parameter, before in zip(network.parameters, digests, strict=True):
        if id(parameter) not in names or state.digest(parameter) != before:
            raise changed_parameter(names.get(id(parameter), "that was replaced"))


def _is_dense(tensor: Tensor) -> bool:
    """Quantized weights are often subclasses without values of their own."""
    return tensor.layout == torch.strided and type(tensor.detach()) is Tensor


def _described(module: torch.nn.Module, before: Mapping[str, Tensor]) -> list[Described]:
    """Describes what differs from these values or may do so later, and restores it."""
    persistent = module.state_dict()
    found: list[Described] = []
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
                f"buffer {name}",
                "it changes, but float32 cannot hold it",
                "finite numbers, and integers up to 2^24 at first",
            )
        if changed or (exact and name in persistent and 0 < buffer.numel() <= _SMALL_BUFFER):
            found.append({"name": name, "shape": list(buffer.shape)})
            buffer.detach().copy_(initial)
    return found

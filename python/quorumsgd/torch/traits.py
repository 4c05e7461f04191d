"""Finds out how a model's optimiser behaves, for OptimiserTraits.java, and lets it follow an exchange."""

import copy
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

import torch
from torch import Tensor
from torch.optim import Optimizer

from quorumsgd.torch.definition import seed_all
from quorumsgd.torch.network import Network
from quorumsgd.torch.optimizer import create
from quorumsgd.torch.vectors import Flat

# RAdam is not adaptive before its sixth step.
_STEPS = 6


def of(network: Network, start: Tensor) -> dict[str, Any]:
    """Steps fresh optimisers on made-up gradients. The network must be bound anew afterwards."""
    traits: dict[str, Any] = {"adaptive": True, "projects": False, "copies": [], "detached": False}
    if network.definition.optimizer is None or network.behaviour < 5:
        return traits
    noise = torch.randn(len(start), generator=torch.Generator().manual_seed(0)).to(start.device)
    with suppress(Exception):  # An optimiser need not cope with made-up values.
        # Short gradients pass through clipping. Each vector has the size of the model, so none is kept for long.
        still = _stepped(network, start, 0 * noise)[0]
        small_move = (_stepped(network, start, noise / noise.norm() * 0.01)[0] - still).norm()
        large, optimizer = _stepped(network, start, noise / noise.norm() * 0.5)
        traits["adaptive"] = bool((large - still).norm() < 10 * small_move)
        del still

        def followed(position: Tensor) -> Tensor:
            result = Flat(position.clone())
            follow(network, optimizer, result, traits["copies"], True)
            return result.values

        if all(group.get("lr") for group in optimizer.param_groups):
            near, copies = large + noise / 1000, _copies(optimizer, network.parameters)
            # An average of the parameters, as in ASGD, may equal them too, but never replaces them.
            if torch.equal(followed(near), large):
                traits["copies"] = copies
                traits["detached"] = torch.equal(followed(near), large)
            del near
            far = large + 10 * noise
            traits["projects"] = not traits["detached"] and not torch.equal(followed(far), far)
    return traits


def follow(network: Network, optimizer: Optimizer, position: Flat, copies: Sequence[str], projects: bool) -> None:
    """Gives the optimiser's copies an exchanged position, which a step of length 0 first moves into its bounds."""
    network.bind(position)
    if projects:
        _write_copies(optimizer, copies)
        memory = {parameter: copy.deepcopy(own) for parameter, own in optimizer.state.items()}
        settings = [dict(group) for group in optimizer.param_groups]
        for group in optimizer.param_groups:
            group["lr"] = 0.0
        _step(network, optimizer, position, Flat(torch.zeros_like(position.values)))
        for group, own in zip(optimizer.param_groups, settings, strict=True):
            group.update(own)
        optimizer.state.clear()
        optimizer.state.update(memory)
    _write_copies(optimizer, copies)


def _stepped(network: Network, start: Tensor, gradient: Tensor) -> tuple[Tensor, Optimizer]:
    position = Flat(start.clone())
    network.bind(position)
    optimizer = create(network.definition)
    for _ in range(_STEPS):
        _step(network, optimizer, position, Flat(gradient.clone()))
    return position.values, optimizer


def _step(network: Network, optimizer: Optimizer, position: Flat, gradient: Flat) -> None:
    seed_all(0, network.device)
    for parameter, view in zip(network.parameters, network.views(gradient), strict=True):
        parameter.grad = view
    try:
        optimizer.step()
    finally:
        network.take_steps(position)


def _copies(optimizer: Optimizer, parameters: Sequence[Tensor]) -> list[str]:
    equal: dict[str, bool] = {}
    for parameter in parameters:
        for key, value in optimizer.state.get(parameter, {}).items():
            is_copy = isinstance(value, Tensor) and value.shape == parameter.shape and torch.equal(value, parameter)
            equal[key] = equal.get(key, True) and is_copy
    return [key for key, is_copy in equal.items() if is_copy and isinstance(key, str)]


@torch.no_grad()
def _write_copies(optimizer: Optimizer, copies: Sequence[str]) -> None:
    for parameter, own in optimizer.state.items():
        for key in own.keys() & copies:
            own[key].copy_(parameter)

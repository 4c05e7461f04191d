"""Finds out how a model's optimiser behaves, for OptimiserTraits.java, and lets it follow an exchange."""

import copy
import gc
from collections.abc import Sequence
from typing import Any

import torch
from torch import Tensor
from torch.optim import Optimizer

from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.nested_optimizers import members
from quorumsgd.torch.network import Network
from quorumsgd.torch.optimizer import create, is_known
from quorumsgd.torch.position import Position
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.vectors import Flat

# RAdam is not adaptive before its sixth step.
_STEPS = 6


def of(network: Network, position: Position) -> dict[str, Any]:
    """Steps fresh optimisers on made-up gradients. The position must be reset afterwards."""
    traits: dict[str, Any] = {"adaptive": True, "projects": False, "copies": [], "detached": False}
    if network.definition.optimizer is None:
        return traits
    if is_known(optimizer := create(network.definition)):
        return traits | {"adaptive": not all(isinstance(each, torch.optim.SGD) for each in members(optimizer))}
    del optimizer
    try:
        _Probe(network, position).find(traits)
    except RejectedError:
        raise
    except Exception:
        pass  # An optimiser need not cope with made-up values.
    return traits


class _Probe:
    """Keeps only a position, a gradient and one optimiser in memory, as training does. Other vectors are files."""

    def __init__(self, network: Network, position: Position) -> None:
        self._network, self._position = network, position
        noise = torch.randn(len(position.values), generator=torch.Generator().manual_seed(0)).to(position.values)
        self._noise, self._norm, self._gradient = VectorFile.of(noise), noise.norm(), Flat(noise)

    def find(self, traits: dict[str, Any]) -> None:
        values = self._position.values
        self._stepped(0)
        still = VectorFile.of(values)
        self._stepped(0.01)  # Short gradients pass through clipping.
        small_move = self._distance(still)
        optimizer = self._stepped(0.5)
        traits["adaptive"] = self._distance(still) < 10 * small_move
        has_rates = all(group.get("lr") for group in optimizer.param_groups)
        copies = _copies(optimizer, self._network.parameters)
        del optimizer, still
        if has_rates:
            large = VectorFile.of(values)
            # An average of the parameters, as in ASGD, may equal them too, but never replaces them.
            if self._ends_at(large, 1e-3, []):
                traits["copies"] = copies
                traits["detached"] = self._ends_at(large, 1e-3, copies)
            traits["projects"] = not traits["detached"] and not self._ends_at(None, 10, traits["copies"])

    def _stepped(self, gradient_norm: float) -> Optimizer:
        gc.collect()  # An earlier optimiser may refer to itself.
        self._network.bind(self._position.reset())
        optimizer = create(self._network.definition)
        for _ in range(_STEPS):
            self._noise.read(self._gradient.values).div_(self._norm).mul_(gradient_norm)
            _step(self._network, optimizer, self._position, self._gradient)
        return optimizer

    def _distance(self, other: VectorFile) -> float:
        return float(other.read(self._gradient.values).sub_(self._position.values).norm())

    def _ends_at(self, expected: VectorFile | None, move: float, copies: Sequence[str]) -> bool:
        """Moves the parameters as an exchange would, and takes a step of length 0. None expects them to stay."""
        optimizer, values = self._stepped(0.5), self._position.values
        values.add_(self._noise.read(self._gradient.values), alpha=move)
        expected = expected or VectorFile.of(values)
        _write_copies(optimizer, copies)
        for group in optimizer.param_groups:
            group["lr"] = 0.0
        self._gradient.values.zero_()
        _step(self._network, optimizer, self._position, self._gradient)
        return torch.equal(values, expected.read(self._gradient.values))


def follow(network: Network, optimizer: Optimizer, position: Flat, copies: Sequence[str], projects: bool) -> None:
    """Gives the optimiser's copies an exchanged position, which a step of length 0 first moves into its bounds."""
    network.bind(position)
    if projects:
        _write_copies(optimizer, copies)
        holders = [*members(optimizer), optimizer]
        memory = {parameter: copy.deepcopy(own) for parameter, own in optimizer.state.items()}
        owned = [list(each.state) for each in holders]
        settings = [dict(group) for group in optimizer.param_groups]
        for group in optimizer.param_groups:
            group["lr"] = 0.0
        _step(network, optimizer, position, Flat(torch.zeros_like(position.values)))
        for group, own in zip(optimizer.param_groups, settings, strict=True):
            group.update(own)
        for holder, parameters in zip(holders, owned, strict=True):
            holder.state.clear()
            holder.state.update({each: memory[each] for each in parameters})
    _write_copies(optimizer, copies)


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

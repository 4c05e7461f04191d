"""Lets the user's optimiser take an agent's steps, and turns its state into one vector and back."""

import json
from collections.abc import Iterator
from typing import Any

import torch
from torch import Tensor

from quorumsgd.torch.definition import Definition
from quorumsgd.torch.network import Network
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.vectors import Flat


def create(definition: Definition) -> torch.optim.Optimizer:
    assert definition.optimizer is not None
    optimizer = definition.optimizer(definition.module)
    if not isinstance(optimizer, torch.optim.Optimizer):
        raise RejectedError(
            "optimizer", type(optimizer).__name__, "a function from the model to a torch.optim.Optimizer"
        )
    return optimizer


class Stepper:
    """A torch.optim optimiser whose learning rates follow Quorum's schedule, in the proportions of its groups."""

    def __init__(self, network: Network) -> None:
        self._network = network
        self._optimizer = create(network.definition)
        self._rates = [float(group["lr"]) for group in self._optimizer.param_groups]
        self.name = type(self._optimizer).__name__
        self.first_rate = self._rates[0]
        if not self.first_rate > 0:
            raise RejectedError("learning rate of the first parameter group", self.first_rate, "a number above 0")
        self._initial = self.save()

    def step(self, position: Flat, gradient: Flat, rate: float) -> None:
        network = self._network
        network.bind(position)
        for group, own in zip(self._optimizer.param_groups, self._rates, strict=True):
            group["lr"] = own * (rate / self.first_rate)
        for index, (parameter, view) in enumerate(zip(network.parameters, network.views(gradient), strict=True)):
            parameter.grad = None if index in gradient.unused else view
        self._optimizer.step()
        for parameter in network.parameters:
            parameter.grad = None

    def save(self) -> Tensor:
        """Returns the state as floats: the length of a JSON text, its characters, and the tensors that it describes.

        Float32 tensors are stored as they are. Of all others each byte becomes a float, so no bit is lost.
        """
        parts: list[Tensor] = []
        text = json.dumps(_describe(self._optimizer.state_dict(), parts), separators=(",", ":")).encode()
        header = torch.tensor(divmod(len(text), 1 << 16), dtype=torch.float32)
        return torch.cat([header, torch.frombuffer(bytearray(text), dtype=torch.uint8).float(), *parts])

    def load(self, state: Tensor) -> None:
        """Restores what `save` returned; an empty state is that before the first step."""
        state = state if len(state) else self._initial
        end = 2 + (int(state[0]) << 16) + int(state[1])
        lengths: list[int] = []
        description = json.loads(state[2:end].to(torch.uint8).numpy().tobytes())
        _lengths(description, lengths)
        self._optimizer.load_state_dict(_restore(description, iter(state[end:].split(lengths) if lengths else ())))


def _describe(value: Any, parts: list[Tensor]) -> Any:
    if isinstance(value, Tensor):
        flat = value.detach().cpu().reshape(-1)
        parts.append(flat if flat.dtype == torch.float32 else flat.view(torch.uint8).float())
        return {"tensor": str(value.dtype).removeprefix("torch."), "shape": list(value.shape), "length": len(parts[-1])}
    if isinstance(value, dict):
        return {"dict": [[_describe(key, parts), _describe(item, parts)] for key, item in value.items()]}
    if isinstance(value, tuple):
        return {"tuple": _describe(list(value), parts)}
    if isinstance(value, list):
        return [_describe(item, parts) for item in value]
    if value is None or isinstance(value, bool | int | float | str):
        return value
    raise RejectedError("state of the optimizer", type(value).__name__, "tensors, numbers, text, lists and dicts")


def _lengths(description: Any, lengths: list[int]) -> None:
    if isinstance(description, dict) and "tensor" in description:
        lengths.append(description["length"])
    elif isinstance(description, dict | list):
        for item in description.values() if isinstance(description, dict) else description:
            _lengths(item, lengths)


def _restore(description: Any, parts: Iterator[Tensor]) -> Any:
    if isinstance(description, list):
        return [_restore(item, parts) for item in description]
    if not isinstance(description, dict):
        return description
    if "dict" in description:
        return dict(_restore(description["dict"], parts))
    if "tuple" in description:
        return tuple(_restore(description["tuple"], parts))
    dtype, part = getattr(torch, description["tensor"]), next(parts)
    return (part.clone() if dtype == torch.float32 else part.to(torch.uint8).view(dtype)).reshape(description["shape"])

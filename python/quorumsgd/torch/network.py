"""Computes losses, gradients and predictions of a module whose state lies in flat vectors."""

import math
from collections.abc import Mapping
from typing import Any

import torch
from torch import Tensor

from quorumsgd.torch.definition import Definition, seed_all
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table
from quorumsgd.torch.vectors import Flat


class Network:
    """A module whose trained parameters are views of a vector, and whose changing buffers are copied from another.

    Nothing else may change, so every call is a function of its arguments and can be repeated in another process.
    """

    def __init__(self, definition: Definition, layout: Mapping[str, Any], device: torch.device) -> None:
        self.definition = definition
        self.module = definition.module.to(device)
        self.device = device
        self.label: str | None = layout["label"]
        self._named = dict(self.module.named_parameters())
        self._trained = trained = [tensor["name"] for tensor in layout["parameters"]]
        self.parameters = [self._named[name] for name in trained]
        for name in self._named.keys() - trained:
            self._named[name].requires_grad_(False)
        self._shapes = [tensor["shape"] for tensor in layout["parameters"]]
        self._buffer_shapes = [tensor["shape"] for tensor in layout["buffers"]]
        changing = [tensor["name"] for tensor in layout["buffers"]]
        self._buffers = [self._place(name) for name in changing]
        persistent = self.module.state_dict()
        self._constants = {
            name: (self._place(name), buffer, buffer._version)
            for name, buffer in self.module.named_buffers()
            if name in persistent and name not in changing
        }
        self._bound: Flat | None = None
        # A frozen part that model() has put in evaluation mode stays in it, with its batch statistics.
        self._evaluating = [part for part in self.module.modules() if not part.training and _is_frozen(part)]
        self._train(True)

    def _train(self, training: bool) -> None:
        self.module.train(training)
        for part in self._evaluating:
            part.eval()

    def _place(self, name: str) -> tuple[torch.nn.Module, str]:
        """Returns where a buffer is looked up at every use, because an assignment replaces its tensor."""
        owner, _, attribute = name.rpartition(".")
        return self.module.get_submodule(owner), attribute

    def views(self, flat: Flat) -> list[Tensor]:
        """Returns a vector of shape (n,) cut into the shapes of the trained parameters."""
        return _views(flat, self._shapes)

    def bind(self, parameters: Flat) -> None:
        if self._bound is not parameters:
            for parameter, view in zip(self.parameters, self.views(parameters), strict=True):
                parameter.data = view
            self._bound = parameters

    def load(self, parameters: Flat, buffers: Flat, training: bool) -> None:
        self.bind(parameters)
        for place, view in zip(self._buffers, _views(buffers, self._buffer_shapes), strict=True):
            buffer = getattr(*place).detach()
            buffer.copy_(view if buffer.is_floating_point() else view.round())
        if self.module.training != training:
            self._train(training)

    def gradient(self, rows: Rows, key: int, parameters: Flat, buffers: Flat, gradient: Flat) -> float:
        """Returns the loss, writes its gradient, and moves the buffers on."""
        self.load(parameters, buffers, training=True)
        loss = self.backward(rows, key)
        for name, parameter, view in zip(self._trained, self.parameters, self.views(parameters), strict=True):
            if parameter.data_ptr() != view.data_ptr():  # as after flatten_parameters() of a recurrent layer
                if not torch.equal(parameter, view):
                    raise changed_parameter(name)
                parameter.data = view
        unused = []
        for index, (parameter, view) in enumerate(zip(self.parameters, self.views(gradient), strict=True)):
            if parameter.grad is None:
                unused.append(index)
                view.zero_()
            else:
                view.copy_(parameter.grad.to_dense())
                parameter.grad = None
        gradient.unused = frozenset(unused)
        for place, view in zip(self._buffers, _views(buffers, self._buffer_shapes), strict=True):
            buffer = getattr(*place)
            if buffer.shape != view.shape:
                raise RejectedError(
                    f"shape of buffer {place[1]}", list(buffer.shape), f"{list(view.shape)} at every step"
                )
            view.copy_(buffer.detach())
        for name, (place, buffer, version) in self._constants.items():
            if getattr(*place) is not buffer or buffer._version != version:
                raise RejectedError(
                    f"buffer {name}",
                    f"changed at step {rows.step}",
                    "a large buffer to change from the first step on or never; register a cache with persistent=False",
                )
        return loss

    def backward(self, rows: Rows, key: int) -> float:
        """Returns the loss, and leaves its gradient with the parameters."""
        versions = [parameter._version for parameter in self._named.values()]
        seed_all(key, self.device)
        loss = self._loss(rows)
        if not loss.requires_grad:
            raise RejectedError(
                "loss", "a tensor without a gradient", "one that is computed from the model's parameters"
            )
        loss.backward()
        for (name, parameter), version in zip(self._named.items(), versions, strict=True):
            if parameter._version != version:
                raise changed_parameter(name)
        return loss.item()

    def _loss(self, rows: Rows) -> Tensor:
        loss = self.definition.loss(self.module, rows)
        if not isinstance(loss, Tensor) or loss.numel() != 1:
            found = f"a tensor of shape {list(loss.shape)}" if isinstance(loss, Tensor) else type(loss).__name__
            raise RejectedError("result of loss", found, "a tensor with one number, the mean over the minibatch")
        return loss

    @torch.no_grad()
    def evaluate(self, table: Table, batch_size: int, key: int) -> tuple[float, int, int]:
        """Returns the sum of the rows' losses, the wrong predictions (-1 if there are no classes) and the rows."""
        seed_all(key, self.device)
        total, errors = 0.0, 0
        for batch in table.minibatches(batch_size):
            total += self._loss(Rows(batch, self.device)).item() * batch.num_rows
            if self.label is not None:
                rows = Rows(batch, self.device)
                errors += int((self.predict(rows).argmax(1) != rows[self.label]).sum())
        return total, -1 if self.label is None and len(table) else errors, len(table)

    @torch.no_grad()
    def predict(self, rows: Rows) -> Any:
        assert self.definition.predict is not None
        return self.definition.predict(self.module, rows)


def _is_frozen(module: torch.nn.Module) -> bool:
    return {parameter.requires_grad for parameter in module.parameters()} == {False}


def changed_parameter(name: str) -> RejectedError:
    return RejectedError(
        f"parameter {name}",
        "changed by the forward pass",
        "only the optimiser to change it, which rules out options such as Embedding's max_norm",
    )


def _views(flat: Flat, shapes: list[list[int]]) -> list[Tensor]:
    if flat.views is None:
        parts = flat.values.split([math.prod(shape) for shape in shapes]) if shapes else ()
        flat.views = [part.view(shape) for part, shape in zip(parts, shapes, strict=True)]
    return flat.views

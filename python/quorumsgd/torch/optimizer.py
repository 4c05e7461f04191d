"""Lets the user's optimiser and scheduler take an agent's steps, and turns their state into one vector and back."""

import json
import math
import warnings
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, nullcontext
from dataclasses import replace
from typing import Any
from unittest import mock

import torch
from torch import Tensor
from torch.optim.lr_scheduler import LRScheduler, ReduceLROnPlateau
from torch.optim.optimizer import _global_optimizer_post_hooks, _global_optimizer_pre_hooks

from quorumsgd.torch import migration, plateau, sparse
from quorumsgd.torch.adapters.base import required_arguments
from quorumsgd.torch.definition import Definition
from quorumsgd.torch.epochs import epoch_of
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.momentum import CommonMomentum, momentum_gain, without_momentum
from quorumsgd.torch.nested_optimizers import Several, loading_in_place, members
from quorumsgd.torch.network import Network
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.schedulers import Schedulers
from quorumsgd.torch.vectors import Flat

_CPU = torch.device("cpu")
_COUNTER_BYTES = 8
_KNOWN = (torch.optim.Adam, torch.optim.AdamW, torch.optim.SGD)
# AdamW's state with a coupled momentum is one vector of three times this length, which must fit a Java array.
_MOST_PARAMETERS = 700_000_000


def _adamw(module: torch.nn.Module) -> torch.optim.Optimizer:
    return torch.optim.AdamW(module.parameters())


def with_default(definition: Definition) -> Definition:
    """Gives PyTorch's AdamW to a model that has no optimiser, but something to train."""
    trained = sum(each.numel() for each in definition.module.parameters() if each.requires_grad)
    suits = not definition.optimizer and 0 < trained <= _MOST_PARAMETERS
    return replace(definition, optimizer=_adamw) if suits else definition


def create(definition: Definition) -> torch.optim.Optimizer:
    optimizer = (definition.optimizer or _adamw)(definition.module)
    if isinstance(optimizer, list | tuple) and {isinstance(each, torch.optim.Optimizer) for each in optimizer} == {
        True
    }:
        return Several(optimizer)
    if not isinstance(optimizer, torch.optim.Optimizer):
        raise RejectedError(
            "optimizer",
            type(optimizer).__name__,
            "a function from the model to a torch.optim.Optimizer or several; a scheduler has the function scheduler",
        )
    return optimizer


def require_no_hidden_scheduler(definition: Definition) -> None:
    """Rejects a scheduler that is built beside the optimiser. Nobody could step it, so its first rate would stay."""

    def refuse(scheduler: LRScheduler, name: str, value: Any) -> None:
        raise RejectedError(
            "optimizer",
            f"it builds the scheduler {type(scheduler).__name__}, which would never step",
            "the optimiser alone, and scheduler=lambda optimizer: ... beside it",
        )

    with mock.patch.object(LRScheduler, "__setattr__", refuse):
        create(definition)


def is_known(optimizer: torch.optim.Optimizer) -> bool:
    """Returns whether it consists of optimisers whose traits need not be tried."""
    return all(is_plain(each, (*_KNOWN, torch.optim.SparseAdam, torch.optim.Adagrad)) for each in members(optimizer))


def is_plain(optimizer: torch.optim.Optimizer, kinds: tuple[type, ...] = _KNOWN) -> bool:
    """Returns whether it is PyTorch's Adam, AdamW or SGD without additions."""
    hooks = [each for name, each in vars(optimizer).items() if name.endswith("_hooks")]
    hooks += [_global_optimizer_pre_hooks, _global_optimizer_post_hooks]
    return type(optimizer) in kinds and "step" not in vars(optimizer) and not any(hooks)


def _step(optimizer: torch.optim.Optimizer) -> None:
    """Leaves out the wrapper for hooks and profilers if there is no hook. It is a fifth of a small update."""
    step: Any = optimizer.step
    own_hooks = optimizer._optimizer_step_pre_hooks or optimizer._optimizer_step_post_hooks
    has_hooks = own_hooks or _global_optimizer_pre_hooks or _global_optimizer_post_hooks
    if type(optimizer) in _KNOWN and not has_hooks and "step" not in vars(optimizer) and hasattr(step, "hooked"):
        step.__wrapped__(optimizer)
    else:
        step()


@contextmanager
def _fused_on_cpu(optimizer: torch.optim.Optimizer) -> Iterator[None]:
    """Takes Adam's fused kernel where the user has chosen none.

    It is faster but rounds differently, so steps that must equal a plain loop's do not get it.
    """
    groups = [
        group
        for each in members(optimizer)
        if is_plain(each) and type(each) is not torch.optim.SGD
        for group in each.param_groups
        if group["fused"] is None and group["foreach"] is None and not (group["differentiable"] or group["capturable"])
        if all(each.grad is None or _suits_fusion(each, each.grad) for each in group["params"])
    ]
    for group in groups:
        group["fused"] = True
    try:
        yield
    finally:
        for group in groups:
            group["fused"] = None


def _suits_fusion(parameter: Tensor, gradient: Tensor) -> bool:
    """The kernel ignores strides."""
    return parameter.is_cpu and not gradient.is_sparse and parameter.is_contiguous() and gradient.is_contiguous()


def least_state(optimizer: torch.optim.Optimizer) -> int:
    """Returns how many copies of the parameters its state is sure to have."""
    return 2 if all(isinstance(each, torch.optim.Adam | torch.optim.AdamW) for each in members(optimizer)) else 0


def _rate(group: dict[str, Any]) -> float:
    return float(group.get("lr") or 0)


class Stepper:
    """A torch.optim optimiser, with its scheduler if it has one.

    The executor gives each step a rate for the first group that has one; the others keep their proportions to it.
    """

    def __init__(self, network: Network, steps: int = 1, epoch_steps: float = 1) -> None:
        """`steps` is the length of the run."""
        self._network = network
        self._length = steps, epoch_steps
        self.interval = network.definition.scheduler_interval or "step"
        self._momentum: CommonMomentum | None = None
        # The `momentum_gain` at the highest of the `factors`, because a scheduler may set the momentum too.
        self.peak_gain: float | None = None
        self._begin()
        if self._scheduler and self._scheduler.count_epochs and not network.definition.scheduler_interval:
            self.interval = "epoch"
            self._begin()
        self.name = " and ".join(type(each).__name__ for each in members(self._optimizer))
        self._initial = VectorFile.of(*self.parts())

    def _begin(self) -> None:
        definition, (steps, epoch_steps) = self._network.definition, self._length
        self._every = epoch_steps if self.interval == "epoch" else 1
        self._periods = epoch_of(steps - 1, self._every) + 1
        self._optimizer = create(definition)
        self.is_plain = is_plain(self._optimizer)
        self._rates = [_rate(group) for group in self._optimizer.param_groups]
        self._first = next((index for index, rate in enumerate(self._rates) if rate > 0), 0)
        self.first_rate = self._rates[self._first] or 1.0
        self._steps = 0
        self._scheduler: Schedulers | None = None
        self.plateau: dict[str, Any] | None = None
        if definition.scheduler:
            length = [self._periods] if required_arguments(definition.scheduler) > 1 else []
            given = definition.scheduler(self._optimizer, *length)
            if isinstance(given, ReduceLROnPlateau):  # Its reductions arrive in the rates of the steps.
                self.plateau = plateau.describe(given, self._rates)
            else:
                self._scheduler = Schedulers(given)

    @property
    def optimizer(self) -> torch.optim.Optimizer:
        return self._optimizer

    def _advance(self, steps: int) -> None:
        """Brings the scheduler to a step. It depends on the step alone, so no other state is saved."""
        if self._scheduler:
            for _ in range(epoch_of(self._steps, self._every), min(epoch_of(steps, self._every), self._periods - 1)):
                self._scheduler.step()
        self._steps = steps

    def factors(self) -> Tensor:
        """Returns the scheduler's rate for each step or epoch of the run, as a multiple of the optimiser's own."""
        factors, peak = [], -math.inf
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # that the optimiser does not step
            for period in range(self._periods):
                if period and self._scheduler:
                    self._scheduler.step()
                rate = _rate(self._optimizer.param_groups[self._first])
                factors.append(rate / self.first_rate if any(self._rates) else 1)
                if rate > peak:
                    peak, self.peak_gain = rate, momentum_gain(self._optimizer)
        self._begin()
        return torch.tensor(factors, dtype=torch.float32)

    def step(self, position: Flat, gradient: Flat, rate: float, has_momentum: bool = True) -> None:
        network, groups = self._network, self._optimizer.param_groups
        network.bind(position)
        if not any(self._rates) and rate != self.first_rate:
            raise RejectedError("learning rate", rate, f"no learning-rate settings, because {self.name} has no rate")
        own = [_rate(group) for group in groups]
        reference = own[self._first] if self._scheduler else self.first_rate
        scale = rate / reference if reference else 1
        rated = [(group, each) for group, each in zip(groups, own, strict=True) if each]
        for group, each in rated:
            group["lr"] = each * scale
        with ExitStack() as changes:
            if not has_momentum:
                changes.enter_context(without_momentum(self._optimizer))
            gradients = self._gradients(gradient)
            for index, (parameter, view) in enumerate(zip(network.parameters, gradients, strict=True)):
                parameter.grad = None if index in gradient.unused else view
            if not has_momentum:
                changes.enter_context(_fused_on_cpu(self._optimizer))
            if gradient.tables and self.is_plain and all(group.get("fused") for group in groups):
                for index in gradient.tables:  # The kernel only reads a gradient, but would mark it as overwritten.
                    network.parameters[index].grad = gradients[index].data
            _step(self._optimizer)
        if self._momentum:
            self._momentum.count_step(self._optimizer)
        network.take_steps(position)
        for group, each in rated:
            if group["lr"] == each * scale:
                group["lr"] = each
            elif scale:
                group["lr"] /= scale
        self._advance(self._steps + 1)

    def _gradients(self, gradient: Flat) -> list[Tensor]:
        """Returns one for each parameter. It is sparse where both the model and the optimiser allow that."""
        # Other optimisers may sum in an order that depends on where a gradient lies in memory.
        parts = gradient.parts if self.is_plain or gradient.entries else None
        gradients = list(parts or self._network.views(gradient))
        accepted = sparse.accepted_by(self._optimizer) if gradient.entries else set()
        for index, entries in gradient.entries.items():
            values = entries.holding(gradients[index]) if parts else entries.taken_from(gradients[index])
            gradients[index] = values if id(self._network.parameters[index]) in accepted else values.to_dense()
        return gradients

    def couple_momentum(self, position: Flat) -> None:
        """Takes the position after an exchange."""
        self._network.bind(position)
        if self._momentum:
            self._momentum.pull(self._optimizer)
        else:
            self._momentum = CommonMomentum.of(self._optimizer)

    def save(self) -> Tensor:
        """Returns the `parts` as one vector on the CPU."""
        return torch.cat([part.cpu().float() for part in self.parts()])

    def parts(self) -> list[Tensor]:
        """Returns the state: the length of a JSON text, its characters, and the tensors that it describes.

        Float32 tensors are stored as they are. Of all others each byte becomes a float, so no bit is lost.
        """
        parts: list[Tensor] = []
        state = self._optimizer.state_dict() | ({"scheduled_steps": self._steps} if self._scheduler else {})
        state[migration.OWN_RATES] = True
        if self._momentum:
            state["common_momentum"] = self._momentum.starts, self._momentum.rate_sums
        text = json.dumps(_describe(state, parts), separators=(",", ":")).encode()
        header = torch.tensor(divmod(len(text), 1 << 16), dtype=torch.float32)
        return [header, torch.frombuffer(bytearray(text), dtype=torch.uint8), *parts]

    def load(self, state: Tensor | VectorFile, *, has_scaled_rates: bool = False) -> None:
        """Restores what `save` returned; an empty state is that before the first step."""
        source, end = state if len(state) else self._initial, 0

        def take(length: int, device: torch.device = _CPU) -> Tensor:
            nonlocal end
            begin, end = end, end + length
            if isinstance(source, Tensor):
                return source[begin:end].clone()
            return source.read(torch.empty(length, dtype=torch.float32, device=device), begin)

        if type(self._optimizer).load_state_dict is torch.optim.Optimizer.load_state_dict:
            self._optimizer.state.clear()  # The new state needs its memory.
        self._momentum = None
        high, low = map(int, take(2))
        description = json.loads(take((high << 16) + low).to(torch.uint8).numpy().tobytes())
        # The host of a GPU may have no room for the moments. Counters of steps stay there.
        home = self._network.device if self.is_plain else _CPU
        restored = _restore(description, lambda length: take(length, home if length > _COUNTER_BYTES else _CPU))
        rates = self._rates if has_scaled_rates else None
        restored = migration.optimizer_state(restored, self._optimizer, self._network.module, rates)
        if "common_momentum" in restored:
            self._momentum = CommonMomentum(*restored.pop("common_momentum"))
        if (steps := restored.pop("scheduled_steps", self._steps)) != self._steps:
            self._begin()
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")
                self._advance(steps)
        with nullcontext() if self.is_plain else loading_in_place():
            self._optimizer.load_state_dict(restored)


def _describe(value: Any, parts: list[Tensor]) -> Any:
    if isinstance(value, Tensor):
        flat = value.detach().reshape(-1)
        parts.append(flat if flat.dtype == torch.float32 else flat.cpu().view(torch.uint8))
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


def _restore(description: Any, take: Callable[[int], Tensor]) -> Any:
    if isinstance(description, list):
        return [_restore(item, take) for item in description]
    if not isinstance(description, dict):
        return description
    if "dict" in description:
        return dict(_restore(description["dict"], take))
    if "tuple" in description:
        return tuple(_restore(description["tuple"], take))
    dtype, part = getattr(torch, description["tensor"]), take(description["length"])
    return (part if dtype == torch.float32 else part.to(torch.uint8).view(dtype)).reshape(description["shape"])

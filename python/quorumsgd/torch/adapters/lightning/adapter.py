"""The adapter of LightningModules."""

import contextlib
import inspect
import random
import re
import warnings
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Any

import numpy as np
import torch
from torch import Tensor, nn
from torch.optim.lr_scheduler import ReduceLROnPlateau
from torch.utils._pytree import tree_map

from quorumsgd.torch import label_counts
from quorumsgd.torch.adapters.base import Adapter, autocast, checked_precision, uncompiled
from quorumsgd.torch.adapters.lightning import memory
from quorumsgd.torch.adapters.lightning.optimizers import Follower, configured
from quorumsgd.torch.adapters.lightning.trainer import Logs, Trainer, attached, reported
from quorumsgd.torch.epochs import epoch_of, first_step
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

_VALIDATION_HOOKS = re.compile(r"on_validation_(epoch_|batch_)?(start|end)")
# The hooks that a Trainer calls and Quorum does not.
_OTHER_HOOKS = re.compile(
    r"on_(fit|train|validation_model)_\w+|on_(before|after)_(?!batch_transfer)\w+|optimizer_\w+|backward"
    r"|lr_scheduler_step|configure_(callbacks|gradient_clipping)"
)
_ANY_LENGTH = {"estimated_stepping_batches": 1000, "max_epochs": 1000}
_LOSS = "logged_loss"


def from_lightning(
    model: Callable[[], Any],
    batch: Callable[[Rows], Any],
    *,
    predict: Callable[[Any, Rows], Any] | None = None,
    precision: str = "float32",
    skip: Collection[str] = (),
) -> dict[str, Any]:
    """Returns the functions that train a LightningModule. It builds the module once here, to check it.

    >>> QuorumTorch(**from_lightning(Net, lambda rows: (rows["x"], rows.get("label"))), agents=2).fit(df)

    Parameters
    ----------
    model : () -> LightningModule
    batch : (rows) -> batch
        Makes what `training_step` gets, as a DataLoader would. It runs ahead in other processes.
    predict : (module, rows) -> tensor, optional
        By default `predict_step`, or else `forward` with the batch's first element or the entries that it names.
    precision : "float32", "bfloat16" or "float16"
    skip : names
        The module's hooks that are left out. A hook of training that Quorum cannot call is rejected otherwise.
    """
    adapter = LightningAdapter(model, batch, checked_precision(precision), sorted(skip))
    sample = uncompiled(adapter.model())
    own = adapter.own_methods(sample)
    if not getattr(sample, "automatic_optimization", True):
        raise RejectedError("LightningModule", "manual optimization", "automatic_optimization = True")
    if hooks := sorted(filter(_OTHER_HOOKS.fullmatch, own)):
        raise RejectedError(
            "LightningModule", f"it has {', '.join(hooks)}", f"no hooks, or skip={hooks} if training does not need them"
        )
    schedule = configured(sample, **_ANY_LENGTH)[1]
    if not schedule:
        configured(sample)  # The optimiser itself is built before the run's length is known.
    return {
        "model": adapter.model,
        "prepare": adapter.prepare,
        "loss": adapter.loss,
        "predict": predict or (adapter.predict if own & {"predict_step", "forward"} else None),
        "optimizer": adapter.optimizer,
        "scheduler": adapter.scheduler if schedule else None,
        "scheduler_interval": schedule and schedule["interval"],
        "adapter": adapter,
    }


class LightningAdapter(Adapter):
    """Calls a module's steps and hooks in the order of a Trainer."""

    def __init__(self, model: Callable[[], Any], batch: Callable[[Rows], Any], precision: str, skip: list[str]) -> None:
        super().__init__(model, batch, precision, skip)
        self._batch, self._precision, self._skip = batch, precision, skip
        self._own: dict[type, set[str]] = {}

    def own_methods(self, module: nn.Module) -> set[str]:
        kind = type(module)
        if kind not in self._own:
            libraries = ("lightning", "pytorch_lightning", "lightning_fabric", "torch")
            written = [each for each in kind.__mro__ if each.__module__.partition(".")[0] not in libraries]
            self._own[kind] = {name for each in written for name in vars(each)}.difference(self._skip)
        return self._own[kind]

    def _hook(self, module: nn.Module, name: str, *arguments: Any) -> Any:
        """Calls a method if the user has written it, with as many arguments as it takes."""
        if name not in self.own_methods(module):
            return None
        method = getattr(module, name)
        taken = inspect.signature(method).parameters.values()
        return method(*arguments[: None if any(each.kind is each.VAR_POSITIONAL for each in taken) else len(taken)])

    def _has_validation_hooks(self, module: nn.Module) -> bool:
        own = self.own_methods(module)
        return "validation_step" in own and any(map(_VALIDATION_HOOKS.fullmatch, own))

    def adopt(self, module: nn.Module) -> None:
        module = uncompiled(module)
        if not hasattr(module, "training_step"):
            raise RejectedError("model", type(module).__name__, "a function that returns a LightningModule")
        self.has_metrics = self._has_validation_hooks(module)
        with attached(module, Trainer(module), Logs()):
            try:
                self._hook(module, "setup", "fit")
            except RejectedError:
                raise
            except Exception as error:
                cause = f"{type(error).__name__}: {error}".splitlines()[0]
                expected = "one that needs no data of its own, or skip=['setup'] if it only loads them"
                raise RejectedError("setup of the LightningModule", cause, expected) from error
            self._hook(module, "configure_model")

    def evaluating(self, module: nn.Module) -> list[nn.Module]:
        """A Trainer leaves every part in the mode that it finds."""
        if not module.training:
            return super().evaluating(module)
        idle = {name: part for name, part in module.named_modules() if not part.training}
        outer = [name for name in idle if name.rpartition(".")[0] not in idle]
        self.warnings = [
            f"{name} stays in evaluation mode, as in Lightning. If it should use dropout and update its batch "
            "statistics, call its train() in __init__"
            for name in outer
            if any(each.requires_grad for each in idle[name].parameters())
        ]
        return list(idle.values())

    def keep_evaluating(self, parts: list[nn.Module]) -> None:
        for part in parts:
            part.training = False  # eval() would also reach a new head inside it.

    def optimizer(self, module: nn.Module) -> Any:
        made = configured(uncompiled(module), **_ANY_LENGTH)[0]
        for group in made.param_groups:
            group["lr"] = group.pop("initial_lr", group["lr"])
        made.quorum_module = uncompiled(module)
        return made

    vars(optimizer)["builds_scheduler"] = True

    def scheduler(self, optimizer: Any, periods: int) -> Any:
        """Configures the module again, now that the length of the run is known."""
        module = optimizer.quorum_module
        is_by_steps = (configured(module, **_ANY_LENGTH)[1] or {})["interval"] == "step"
        length = self._lengths() | {"estimated_stepping_batches" if is_by_steps else "max_epochs": periods}
        twin, schedule = configured(module, **length)
        assert schedule is not None
        made = schedule["scheduler"]
        if not isinstance(made, ReduceLROnPlateau):
            return Follower(optimizer, twin, schedule)
        name = reported(schedule["monitor"])
        name = "loss" if name == _LOSS and not self._has_validation_hooks(module) else name
        vars(made).update(quorum_monitor=name, quorum_frequency=schedule["frequency"])
        return made

    def _lengths(self) -> dict[str, int]:
        steps, epoch_steps = self.length
        return {"estimated_stepping_batches": steps, "max_epochs": epoch_of(steps - 1, epoch_steps) + 1}

    def prepare(self, rows: Rows) -> dict[str, Any]:
        return {"batch": self._batch(rows)}

    def _transferred(self, module: Any, rows: Rows) -> Any:
        batch, own = rows["batch"], self.own_methods(module)
        has_hooks = {"on_before_batch_transfer", "transfer_batch_to_device"} & set(own)
        if has_hooks and rows.device.type != "cpu":
            batch = rows._on_host("batch")
        if "on_before_batch_transfer" in own:
            batch = self._hook(module, "on_before_batch_transfer", batch, 0)
        if "transfer_batch_to_device" not in self._skip:
            batch = module.transfer_batch_to_device(batch, rows.device, 0)
        elif rows.device.type != "cpu":
            batch = tree_map(rows._on_device, batch)
        return self._hook(module, "on_after_batch_transfer", batch, 0) if "on_after_batch_transfer" in own else batch

    @contextlib.contextmanager
    def _running(self, module: Any, logs: Logs, step: int, done: int) -> Iterator[Trainer]:
        """`step` decides the epoch, and `done` is the number of steps before this call."""
        trainer = Trainer(
            module,
            global_step=done,
            current_epoch=epoch_of(step, self.length[1]),
            training=module.training,
            validating=not module.training,
            **self._lengths(),
        )
        try:
            with attached(module, trainer, logs):
                yield trainer
        finally:
            memory.reset_metrics(module)

    def loss(self, wrapped: nn.Module, rows: Rows) -> dict[str, Any]:
        module = uncompiled(wrapped)
        if module.training:
            return self._training_step(module, rows)
        remembered = memory.Memory(module)
        try:
            if "validation_step" not in self.own_methods(module):
                return self._training_step(module, rows)
            parts, of_epoch = self._validation_step(module, rows)
            if "loss" in parts:
                return parts
            trained = self._training_step(module, rows._fresh()._ready())
            shown = {"loss"} if self._has_validation_hooks(module) else trained.keys() - of_epoch
            return {name: value for name, value in trained.items() if name in shown} | parts
        finally:
            remembered.restore()

    def _index(self, rows: Rows) -> int:
        """Returns batch_idx."""
        epoch_steps = self.length[1]
        return rows.step - first_step(epoch_of(rows.step, epoch_steps), epoch_steps) + rows._index

    def _training_step(self, module: Any, rows: Rows) -> dict[str, Any]:
        logs = Logs()
        with self._running(module, logs, rows.step, rows.step), autocast(self._precision, rows):
            result = self._hook(module, "training_step", self._transferred(module, rows), self._index(rows))
            parts = _parts(logs)
        parts.pop(_LOSS, None)
        if result is None:  # Lightning skips the minibatch. This mean over nothing gives no parameter a gradient.
            result = torch.empty(0, device=rows.device, requires_grad=True).mean()
        if isinstance(result, Mapping) and label_counts.KEY in result:
            parts[label_counts.KEY] = result[label_counts.KEY]
        return parts | {"loss": result.get("loss") if isinstance(result, Mapping) else result}

    def _validation_step(self, module: Any, rows: Rows) -> tuple[dict[str, Any], set[str]]:
        """Returns the values whose mean over minibatches is right, and the names of those that need a whole epoch."""
        logs = Logs()
        with self._running(module, Logs(), 0, 0):
            self._begin_validation(module)
            with self._running(module, logs, 0, 0) as trainer:
                result = self._validate(module, rows)
                parts = _parts(logs)
        of_epoch = {reported(name) for name in self._of_epoch(module, logs, trainer)}
        self.has_metrics |= bool(of_epoch)
        # Lightning ignores what the step returns, which may be an accuracy.
        returned = result.get("loss") if isinstance(result, Mapping) else None
        is_mean = all(how == "mean" for name, how in logs.reductions.items() if reported(name) == _LOSS)
        loss = parts.pop(_LOSS, returned)
        parts = {name: value for name, value in parts.items() if name not in of_epoch}
        is_loss = isinstance(loss, Tensor) and loss.numel() == 1 and is_mean
        return parts | ({"loss": loss} if is_loss else {}), of_epoch

    def _of_epoch(self, module: Any, logs: Logs, trainer: Trainer) -> set[str]:
        """Returns the logged names that `metrics` reports."""
        reads_time = bool(trainer.read & {"current_epoch", "global_step"})
        is_whole = reads_time or self._has_validation_hooks(module)
        return {name for name, how in logs.reductions.items() if is_whole or how != "mean"} | logs.objects.keys()

    def _begin_validation(self, module: Any) -> None:
        self._hook(module, "on_validation_start")
        self._hook(module, "on_validation_epoch_start")

    def _validate(self, module: Any, rows: Rows) -> Any:
        batch = self._transferred(module, rows)
        self._hook(module, "on_validation_batch_start", batch, self._index(rows), 0)
        with autocast(self._precision, rows):
            result = self._hook(module, "validation_step", batch, self._index(rows))
        self._hook(module, "on_validation_batch_end", result, batch, self._index(rows), 0)
        return result

    def metrics(self, wrapped: nn.Module, minibatches: Iterable[Rows]) -> dict[str, float]:
        """Runs a validation epoch."""
        module, logs, step = uncompiled(wrapped), Logs(), self.evaluated_step
        if "validation_step" not in self.own_methods(module):
            return {}
        remembered = memory.Memory(module)
        try:
            with self._running(module, logs, max(0, step - 1), step) as trainer:
                self._begin_validation(module)
                for rows in minibatches:
                    logs.rows = rows.size
                    self._validate(module, rows)
                found, before = logs.computed(), memory.versions(module)
                trainer._known["callback_metrics"] = logs.values() | found
                self._hook(module, "on_validation_epoch_end")
                # The hook may have reset a metric that a step has logged.
                found |= {name: each.compute() for name, each in logs.objects.items() if each.update_called}
                self._hook(module, "on_validation_end")
            for name, version in memory.versions(module).items():
                if before.get(name) != version:
                    raise _lasting(name)
            self._require_no_effect(module, rows, remembered)
        finally:
            remembered.restore()
        found = logs.values() | found
        wanted = {name: found[name] for name in sorted(self._of_epoch(module, logs, trainer))}
        return {reported(name): float(value) for name, value in wanted.items() if _is_number(value)}

    def _require_no_effect(self, module: Any, rows: Rows, remembered: memory.Memory) -> None:
        """Refuses attributes that validation sets for training to read, because the other agents would miss them."""

        def training_loss() -> float:
            for seed in (torch.manual_seed, random.seed, np.random.seed):
                seed(0)
            return float(self._training_step(module, rows._fresh()._ready())["loss"].nan_to_num())

        if replaced := remembered.replaced():
            with_them = training_loss()
            remembered.restore()
            memory.Memory(module)  # for copies of the lists
            if with_them != training_loss() == training_loss():
                raise _lasting(", ".join(replaced))

    def guesses(self, predict: Any) -> bool:
        return bool(predict == self.predict)

    def predict(self, wrapped: nn.Module, rows: Rows) -> Any:
        module = uncompiled(wrapped)
        trainer = Trainer(module, global_step=0, current_epoch=0, training=False, validating=False)
        with attached(module, trainer, Logs()), autocast(self._precision, rows):
            batch = self._transferred(module, rows)
            if "predict_step" in self.own_methods(module):
                return self._hook(module, "predict_step", batch, 0 if self.run.zero_batch_index else self._index(rows))
            try:
                return wrapped(batch[0] if isinstance(batch, list | tuple) else batch)
            except (TypeError, AttributeError):
                taken = inspect.signature(module.forward).parameters
                if not isinstance(batch, Mapping) or not batch.keys() & taken:
                    raise
            return wrapped(**{name: value for name, value in batch.items() if name in taken})


def _parts(logs: Logs) -> dict[str, Any]:
    """Returns what one step has logged."""
    parts = {reported(name): value for name, value in logs.last.items()}
    for name, metric in logs.objects.items():
        with contextlib.suppress(ValueError), warnings.catch_warnings():  # A minibatch may lack rows or classes.
            warnings.simplefilter("ignore")
            parts[reported(f"{name}_per_batch")] = metric.compute()
    return parts


def _is_number(value: Any) -> bool:
    return isinstance(value, Tensor) and value.numel() == 1


def _lasting(names: str) -> RejectedError:
    return RejectedError(
        "LightningModule", f"validation changes {names}", "hooks that only compute metrics, or skip with their names"
    )

"""Runs the user's code and builds its model."""

import hashlib
import importlib
import json
import linecache
import os
import pickle
import sys
import types
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import nullcontext
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import torch
from torch import Tensor, nn

from quorumsgd.torch import flash
from quorumsgd.torch.adapters.base import BUILDING, Adapter, Run
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.layout import Form, Layout, groups_for
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows

_PARTS = ("model", "loss", "predict", "optimizer", "scheduler", "metrics", "prepare")
_OPTIONS = ("scheduler_interval", "micro_batch_size")
# What PythonArguments.java saves in place of a secret.
_MASK = "*********"
_AVERAGED_ROWS = 1024


@dataclass(frozen=True)
class Definition:
    """A newly built module, with the functions that belong to it."""

    module: nn.Module
    loss: Callable[[nn.Module, Rows], Any]
    predict: Callable[[nn.Module, Rows], Any] | None
    optimizer: Callable[[nn.Module], torch.optim.Optimizer] | None
    seed: int
    scheduler: Callable[..., Any] | None = None
    metrics: Callable[[nn.Module, Iterable[Rows]], Any] | None = None
    scheduler_interval: str | None = None
    micro_batch_size: int | None = None
    prepare: Callable[[Rows], Mapping[str, Any]] | None = None
    adapter: Adapter = field(default_factory=Adapter)
    form: Form | None = None

    @property
    def counts_labels(self) -> bool | None:
        """The adapter's answer, unless it has none to count and the user has replaced its loss."""
        is_replaced = self.loss != getattr(self.adapter, "loss", None)
        return None if is_replaced and not self.adapter.counts_labels else self.adapter.counts_labels

    def at_once(self, batch_size: int) -> int:
        """Returns the number of rows, or else of groups, that go through the module at a time."""
        of_adapter = self.adapter.micro_batch_size and groups_for(self.adapter.micro_batch_size, self.form)
        return min(batch_size, self.micro_batch_size or of_adapter or batch_size)

    def evaluated_at_once(self, batch_size: int) -> int:
        """Does the same without gradients. The trial has the batch size of training."""
        if self.adapter.evaluates_whole and not self.adapter.is_on_trial:
            return min(batch_size, self.micro_batch_size or batch_size)
        return self.at_once(batch_size)

    @staticmethod
    def build(
        reference: str,
        content: bytes,
        arguments: list[str],
        seed: int,
        run: Run | None = None,
        gpu: torch.device | None = None,
    ) -> "Definition":
        """Builds the model of a PythonCode.java. The same seed gives the same initial values."""
        may_have_flash = run and (run.has_flash_attention or run.blueprint)
        with flash.replaced(unless_available=gpu is not None) if may_have_flash else nullcontext():
            parts = _parts(reference, content, arguments, partial(seed_all, seed, gpu), run)
            adapter = parts.get("adapter") or Adapter()
            form = run.form if run else None
            adapter.sizes = form["sizes"] if form else None
            module = adapter.build(adapter.from_blueprint(run.blueprint) if run and run.blueprint else parts["model"])
        for name, tensor in tensors(module).items():
            if nn.parameter.is_lazy(tensor):
                raise RejectedError(
                    f"parameter {name}", "not initialised", "a shape; call a lazy module once where you build it"
                )
        if form:
            _centre_unknown_rows(module, form["sizes"].values())
        later: dict[str, Any] = {name: parts.get(name) for name in (*_PARTS[4:], *_OPTIONS)}
        later["adapter"], later["form"] = adapter, form
        if later["micro_batch_size"]:
            later["micro_batch_size"] = groups_for(later["micro_batch_size"], form)
        return Definition(module, parts["loss"], parts.get("predict"), parts.get("optimizer"), seed, **later)


@torch.no_grad()
def _centre_unknown_rows(module: nn.Module, sizes: Collection[int]) -> None:
    """Training may never use the row of unknown ids. A random one would shift all their predictions alike."""
    for part in module.modules():
        if isinstance(part, nn.Embedding | nn.EmbeddingBag) and part.num_embeddings in sizes:
            rows = part.weight
            if rows.requires_grad and rows[0].any():
                rows[0] = rows[:_AVERAGED_ROWS].double().mean(0)


def _parts(reference: str, content: bytes, arguments: list[str], seed: Callable[[], None], run: Run | None) -> Any:
    seed()
    outer = BUILDING.set(run)
    try:
        if reference.endswith(".pkl"):
            parts = pickle.loads(content)
        else:
            function = _function(reference, content)
            seed()
            parts = function(**dict(map(_keyword, arguments)))
    finally:
        BUILDING.reset(outer)
    _check(reference, parts)
    return parts


def _check(reference: str, parts: Any) -> None:
    if not isinstance(parts, Mapping) or not {"model", "loss"} <= set(parts) <= {*_PARTS, *_OPTIONS, "adapter"}:
        found = f"the keys {', '.join(map(str, parts))}" if isinstance(parts, Mapping) else type(parts).__name__
        optional = ", ".join(_PARTS[2:] + _OPTIONS)
        raise RejectedError(f"result of {reference}", found, f"a dict of model, loss and optionally {optional}")
    for name in _PARTS:
        if not callable(part := parts.get(name)) and (part is not None or name in ("model", "loss")):
            raise RejectedError(name, type(part).__name__, "a function")
    if not isinstance(parts.get("adapter"), Adapter | None):
        raise RejectedError("adapter", type(parts["adapter"]).__name__, "that of from_transformers or from_lightning")
    if parts.get("scheduler") and not parts.get("optimizer"):
        raise RejectedError("optimizer", "none", "the function whose optimiser the scheduler gets")
    if parts.get("scheduler_interval") not in (None, "step", "epoch"):
        raise RejectedError("scheduler_interval", parts["scheduler_interval"], "step or epoch")
    if (size := parts.get("micro_batch_size")) is not None and not (isinstance(size, int) and size > 0):
        raise RejectedError("micro_batch_size", size, "a whole number above 0")


def _function(reference: str, content: bytes) -> Any:
    place, _, name = reference.rpartition(":")
    if place.endswith(".py"):
        module = sys.modules["quorum_model"] = types.ModuleType("quorum_model")
        # The file is not on this machine, but tracebacks should show its lines.
        linecache.cache[place] = (len(content), None, content.decode(errors="replace").splitlines(True), place)
        exec(compile(content, place, "exec"), module.__dict__)
    else:
        try:
            module = importlib.import_module(place)
        except ModuleNotFoundError as error:
            if not f"{place}.".startswith(f"{error.name}."):
                raise
            raise RejectedError(
                "model.python",
                reference,
                "a module that is installed or in --py-files; file.py:function sends a file along",
            ) from error
    if not callable(getattr(module, name, None)):
        raise RejectedError("model.python", reference, f"a function of {place}")
    return getattr(module, name)


def _keyword(argument: str) -> tuple[str, Any]:
    name, _, text = argument.partition("=")
    if text == _MASK:
        variable = f"QUORUM_SECRET_{name.upper()}"
        if variable not in os.environ:
            expected = f"the argument {name}, a secret that the run has not saved; on a cluster, in spark.executorEnv"
            raise RejectedError("environment", f"no {variable}", expected)
        text = os.environ[variable]
    try:
        return name, json.loads(text)
    except ValueError:
        return name, text


def tensors(module: nn.Module) -> dict[str, Tensor]:
    """Returns parameters and buffers by name; tied ones appear once."""
    return {**dict(module.named_parameters()), **dict(module.named_buffers())}


def frozen_sha256(module: nn.Module, exchanged: Collection[str]) -> str:
    """Returns a hash of the module's persistent tensors, apart from those that are exchanged."""
    digest = hashlib.sha256()
    persistent = module.state_dict()
    for name, tensor in tensors(module).items():
        if name in persistent and name not in exchanged:
            digest.update(name.encode())
            digest.update(tensor.detach().to_dense().cpu().contiguous().reshape(-1).view(torch.uint8).numpy())
    return digest.hexdigest()


def require_layout(module: nn.Module, layout: Layout) -> None:
    """Rejects a module that is not the one which a Layout.java describes."""
    found = tensors(module)
    exchanged = {tensor["name"]: tensor["shape"] for tensor in layout["parameters"] + layout["buffers"]}
    for name, shape in exchanged.items():
        actual = list(found[name].shape) if name in found else "missing"
        if actual != shape:
            raise RejectedError(
                f"tensor {name} of the model", actual, f"the shape {shape}, as at the start of training"
            )
    if frozen_sha256(module, exchanged) != layout["frozenSha256"]:
        raise RejectedError(
            "model",
            "its frozen parameters or constant buffers differ from those at the start of training",
            "code that builds the same model every time and on every machine",
        )

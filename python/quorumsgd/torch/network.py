"""Computes losses, gradients and predictions of a module whose state lies in flat vectors."""

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, nullcontext
from functools import partial
from operator import attrgetter
from typing import Any

import pyarrow as pa
import torch
from torch import Tensor

from quorumsgd.torch import columns, determinism, label_counts, sparse, state
from quorumsgd.torch.definition import Definition
from quorumsgd.torch.embeddings import Embeddings
from quorumsgd.torch.empty_means import EmptyMeans
from quorumsgd.torch.extras import Extras
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.guard import WriteGuard, changed_parameter
from quorumsgd.torch.label_counts import Balance, CrossEntropies, Term
from quorumsgd.torch.layout import Layout
from quorumsgd.torch.loss_scale import LossScale
from quorumsgd.torch.notes import Notes, numbers_of
from quorumsgd.torch.preparation import Preparer
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Section
from quorumsgd.torch.vectors import Flat, Unjoined

# The steps of a power iteration after averaging.
_SETTLING_PASSES = 20
_VERSION = attrgetter("_version")


class Network:
    """A module whose trained parameters are views of a vector, and whose changing buffers are copied from another.

    A frozen parameter that the loss changes, such as a moving average, counts as a buffer. Nothing else may change,
    so every call is a function of its arguments and can be repeated in another process.
    """

    def __init__(self, definition: Definition, layout: Layout, device: torch.device, processes: int = 0) -> None:
        """`processes` run the user's `prepare`; without any, this one does."""
        self.definition = definition
        self.module = _moved(definition.module, device)
        definition.adapter.measure(layout)
        self.device = device
        self.label: str | None = layout["label"]
        self.ignored_label: int = -1 if (ignored := layout.get("ignoredLabel")) is None else ignored
        self.inputs: list[str] = layout["inputs"]
        self.shapes: dict[str, list[int]] | None = layout["shapes"]
        self.preparer = Preparer(definition.prepare, self.shapes, processes) if definition.prepare else None
        self.scales_loss = bool(layout.get("scalesLoss"))
        self.extras = Extras(layout)
        self.counts_labels = bool(layout.get("countedTerms"))
        self.has_other_terms = bool(layout.get("hasOtherTerms"))
        # The only agent of a run weighs its minibatches as a plain loop does.
        self.is_alone = True
        self._balance: Balance | None = None
        self._weight: Tensor | None = None
        self._label_count: Any = None
        self._float_decimals = bool(layout.get("floatDecimals"))
        self.notes = Notes()
        self.embeddings: Embeddings | None = None
        # The other numbers that the last call of the loss has returned; None if it returns no dict.
        self.parts: dict[str, Any] | None = None
        self._directions = layout.get("directions") or []
        self._named = dict(self.module.named_parameters())
        self._trained = trained = [tensor["name"] for tensor in layout["parameters"]]
        self.parameters = [self._named[name] for name in trained]
        tables = sparse.tables(self.module)
        # The indices of those that belong to sparse embeddings.
        self.sparse_tables = {index for index, each in enumerate(self.parameters) if id(each) in tables}
        self.guard = WriteGuard(dict(zip(trained, self.parameters, strict=True)))
        self._frozen = {name: each for name, each in self._named.items() if name not in trained}
        for name in self._frozen:
            self._named[name].requires_grad_(False)
        self._shapes = [tensor["shape"] for tensor in layout["parameters"]]
        self._buffer_shapes = [tensor["shape"] for tensor in layout["buffers"]]
        self._changing = changing = [tensor["name"] for tensor in layout["buffers"]]
        self._buffers = [self._place(name) for name in changing]
        persistent = self.module.state_dict()
        self._constants = {
            name: (self._place(name), buffer, buffer._version)
            for name, buffer in self.module.named_buffers()
            if name in persistent and name not in changing
        }
        self._exchanged = {*trained, *changing}
        self._checksums = state.checksums(self.module, self._exchanged)
        self._bound: Flat | None = None
        self._loaded = Flat(torch.empty(0))
        self._evaluating = definition.adapter.evaluating(self.module)
        self._train(True)

    def _train(self, training: bool) -> None:
        self.module.train(training)
        self.definition.adapter.keep_evaluating(self._evaluating)

    def _place(self, name: str) -> tuple[torch.nn.Module, str]:
        """Returns where a buffer is looked up at every use, because an assignment replaces its tensor."""
        owner, _, attribute = name.rpartition(".")
        return self.module.get_submodule(owner), attribute

    def rows(self, batch: pa.RecordBatch | Section, step: int = 0, key: int = 0, training: bool = False) -> Rows:
        """Returns rows whose preparation has begun. `key` seeds it."""
        if self._float_decimals:
            batch = columns.with_float_decimals(batch)
        rows = Rows(batch, self.device, step, self.shapes)
        rows.training = training
        rows._prepared = self.preparer.start(rows._units, step, key, training) if self.preparer else None
        return rows

    def minibatch(self, batch: pa.RecordBatch, step: int = 0, key: int = 0) -> Rows:
        """Returns the rows of a step, whose micro-batches are prepared one by one."""
        size = self.definition.at_once(batch.num_rows)
        if size == batch.num_rows:
            return self.rows(batch, step, key, training=True)
        rows = Rows(batch, self.device, step, self.shapes)
        rows._micro_batches = [
            self.rows(batch.slice(begin, size), step, key + begin, training=True)
            for begin in range(0, len(batch), size)
        ]
        return rows

    def ahead(self, batches: Iterable[tuple[pa.RecordBatch, int]]) -> Iterator[Rows]:
        """Yields rows to evaluate, each with its key, while the next ones are prepared."""
        started = (self.rows(batch, key=key) for batch, key in batches)
        for index, rows in enumerate(self.preparer.ahead(started) if self.preparer else started):
            self.reset_buffers()
            rows._index = index
            yield rows._ready()

    def views(self, flat: Flat) -> list[Tensor]:
        """Returns a vector of shape (n,) cut into the shapes of the trained parameters."""
        return _views(flat, self._shapes)

    def bind(self, parameters: Flat) -> None:
        if self._bound is not parameters:
            for parameter, view in zip(self.parameters, self.views(parameters), strict=True):
                parameter.data = view
            self._bound = parameters

    @property
    def bound(self) -> Flat | None:
        return self._bound

    def take_steps(self, position: Flat) -> None:
        """Drops the gradients after an optimiser's step, and makes sure that the step is in the vector."""
        for parameter, view in zip(self.parameters, self.views(position), strict=True):
            parameter.grad = None
            if parameter.data_ptr() != view.data_ptr():  # as after `p.data = p.data - ...`
                parameter.data = view.copy_(parameter.data)

    def load(self, parameters: Flat, buffers: Flat, training: bool) -> None:
        self.bind(parameters)
        self._loaded = buffers
        self.reset_buffers()
        if self.module.training != training:
            self._train(training)

    def reset_buffers(self) -> None:
        """Undoes what a pass has changed, so that every minibatch meets the module that is delivered."""
        views = _views(self._loaded, self._buffer_shapes)
        for name, place, view in zip(self._changing, self._buffers, views, strict=True):
            buffer = getattr(*place).detach()
            buffer.copy_(view if buffer.is_floating_point() else self.extras.integers(name, view, self._loaded.values))

    @torch.no_grad()
    def settled(self, parameters: Flat, buffers: Flat, sample: pa.RecordBatch) -> Flat:
        """Returns a mean of agents' buffers in which unit vectors have the length 1 again.

        Those that follow from the parameters alone, as in spectral normalisation, are computed for these parameters.
        """
        result = Flat(buffers.values.clone())
        views = dict(zip(self._buffers, _views(result, self._buffer_shapes), strict=True))
        for direction in self._directions:
            view = views[self._place(direction["name"])]
            view.copy_(torch.nn.functional.normalize(view, dim=direction["axes"]))  # type: ignore[arg-type]
        if iterated := [self._place(each["name"]) for each in self._directions if each["iterated"]]:
            self.load(parameters, result, training=True)
            seed_all(0, self.device)
            for _ in range(_SETTLING_PASSES):
                self.loss(self.rows(sample, training=True))
            for place in iterated:
                views[place].copy_(getattr(*place))
        return result

    @contextmanager
    def unchanged(self) -> Iterator[None]:
        """Rejects changes of trained parameters inside the block, and of anything constant up to its end."""
        with self.guard.fully():
            yield
        for name in state.differing(self._checksums, state.checksums(self.module, self._exchanged)):
            raise RejectedError(
                f"tensor {name}",
                "changed during training, but not by the loss of the first steps",
                "the loss to change it from the first step on, or nothing to change it",
            )

    def gradient(self, rows: Rows, key: int, parameters: Flat, buffers: Flat, gradient: Flat) -> float:
        """Returns the loss, writes its gradient, and moves the buffers on."""
        loss = self._gradient(rows, key, parameters, buffers, gradient).item()
        if math.isnan(loss) and all(each.isfinite().all() for each in gradient.parts or [gradient.values]):
            return self.defined_training_loss(rows, key)  # A plain loop goes on then.
        return loss

    def unchecked_gradient(self, rows: Rows, key: int, *vectors: Flat) -> Tensor:
        """Does the same without waiting for the device. The caller looks at the loss and asks the guard later."""
        with self.guard.postponing():
            return self._gradient(rows, key, *vectors).to(self.device).double().reshape(())

    def _gradient(self, rows: Rows, key: int, parameters: Flat, buffers: Flat, gradient: Flat) -> Tensor:
        # The new gradient needs their memory, and a norm in single precision depends on how it is cut.
        if isinstance(gradient, Unjoined):
            gradient.forget()
        self.load(parameters, buffers, training=True)
        backward = self._scaled_backward if self.scales_loss else self.backward
        step, undo = partial(backward, rows, key), partial(self._undo, rows)
        if self.device.type != "cpu":
            step = partial(determinism.allowing, step, undo, self.notes.restorer())
        loss = self.guard.step(parameters.values, step, undo)
        self._collect(rows, parameters, buffers, gradient)
        return loss

    def defined_training_loss(self, rows: Rows, key: int) -> float:
        seed_all(key, self.device)
        return sum(self.defined_loss(part) * part.size for part in self._micro_batches(rows)) / rows.size

    def _scaled_backward(self, rows: Rows, key: int) -> Tensor:
        scale = LossScale(self.extras.loss_scale(self._loaded.values))
        while not scale.accepts(loss := self.backward(rows, key, scale.factor), self.parameters):
            self._undo(rows)
        return loss

    def _undo(self, rows: Rows) -> None:
        """Allows a pass to be repeated."""
        self.module.zero_grad()
        if self.embeddings:
            self.embeddings.forget()
        self.reset_buffers()
        rows._micro_batches = [part._fresh() for part in self._micro_batches(rows)]

    def _collect(self, rows: Rows, parameters: Flat, buffers: Flat, gradient: Flat) -> None:
        """Moves the module's gradients and buffers into their vectors."""
        for name, parameter, view in zip(self._trained, self.parameters, self.views(parameters), strict=True):
            if parameter.data_ptr() != view.data_ptr():  # as after flatten_parameters() of a recurrent layer
                if not torch.equal(parameter, view):
                    raise changed_parameter(name)
                parameter.data = view
        for name, parameter in self._frozen.items():
            if parameter.grad is not None:
                raise RejectedError(
                    f"parameter {name}",
                    f"unfrozen at step {rows.step}",
                    "model() to decide what is trained; detach() leaves a trained one out of some steps",
                )
        self._take_gradients(gradient)
        gradient.weight = self._weight
        if self._balance:
            self.extras.label_counts(buffers.values).copy_(self._balance.state)
        for name, place, view in zip(self._changing, self._buffers, _views(buffers, self._buffer_shapes), strict=True):
            buffer = getattr(*place)
            if buffer.shape != view.shape:
                raise RejectedError(
                    f"shape of buffer {place[1]}", list(buffer.shape), f"{list(view.shape)} at every step"
                )
            self.extras.write_integers(name, buffer, view.copy_(buffer.detach()), buffers.values)
        for name, (place, buffer, version) in self._constants.items():
            if getattr(*place) is not buffer or buffer._version != version:
                raise RejectedError(
                    f"buffer {name}",
                    f"changed at step {rows.step}",
                    "a large buffer to change from the first step on or never; register a cache with persistent=False",
                )

    def _take_gradients(self, gradient: Flat) -> None:
        if self.embeddings:
            gradient.tables = self.embeddings.gradients(gradient.tables)
            gradient.squares = {index: table.squares for index, table in gradient.tables.items()}
        gradient.unused = frozenset(index for index, each in enumerate(self.parameters) if each.grad is None)
        storages, entries = set(), {}
        for index, parameter in enumerate(self.parameters):
            values, parameter.grad = parameter.grad, None
            if values is None:
                values = sparse.no_rows(parameter) if index in self.sparse_tables else torch.zeros_like(parameter)
            if values.is_sparse:
                values = values.detach().coalesce()
                entries[index] = sparse.Entries(values.indices(), values.shape)
                values = values.to_dense() if gradient.parts is None else values.values()
            elif values.requires_grad or values.layout != torch.strided:
                values = values.detach().to_dense()
            if gradient.parts is None:
                self.views(gradient)[index].copy_(values)
            else:  # Gradients that share memory would be clipped twice.
                storage = values.untyped_storage().data_ptr()
                gradient.parts.append((values.clone() if storage in storages else values).contiguous())
                storages.add(storage)
        gradient.entries = entries

    def defined_loss(self, rows: Rows) -> float:
        """Returns the loss, in which a mean over no labels counts as 0 instead of NaN."""
        with EmptyMeans():
            return float(self.loss(rows).item())

    def _micro_batches(self, rows: Rows) -> Iterator[Rows]:
        units = rows.size if rows._groups is None else len(rows._groups)
        if rows._micro_batches or self.definition.at_once(units) == units:
            return iter(rows._micro_batches or [rows])
        return iter(self.minibatch(rows._units, rows.step)._micro_batches)

    def backward(self, rows: Rows, key: int, scale: float = 1) -> Tensor:
        """Returns the loss, and leaves its gradient with the parameters. Micro-batches count by rows or tokens."""
        versions = list(map(_VERSION, self.parameters))
        seed_all(key, self.device)
        parts = list(self._micro_batches(rows))
        weights = [self.definition.adapter.weight(part) for part in parts]
        self._begin_balance(rows, weights)
        if len(parts) == 1:
            loss = self._backward(parts[0], 1, scale)
        else:
            losses = [
                self._backward(part, weight / sum(weights) if weight else 1, scale).double().reshape(())
                for part, weight in zip(parts, weights, strict=True)
                if weight or not any(weights)
            ]
            loss = sum(losses[1:], losses[0])
        if versions != list(map(_VERSION, self.parameters)):
            for name, parameter, version in zip(self._trained, self.parameters, versions, strict=True):
                if parameter._version != version:
                    raise changed_parameter(name)
        return loss

    def _begin_balance(self, rows: Rows, weights: list[int]) -> None:
        """An adapter that counts the labels does so before the passes, and weighs its micro-batches itself."""
        is_known = self.definition.adapter.counts_labels
        self._balance = self._weight = None
        if self.counts_labels and (not self.is_alone or (len(weights) > 1 and not is_known)):
            kept = self.extras.label_counts(self._loaded.values)
            self._balance = Balance(kept) if len(kept) else None
        if self._balance and is_known:
            self._weight = self._balance.weights([torch.full((), sum(weights), device=self.device)], rows.size)[0]

    def _weighted_loss(self, part: Rows, share: float) -> tuple[Tensor, Tensor]:
        """Returns the loss to differentiate, and its value with the weight of its labels."""
        if self._weight is not None and self.definition.adapter.counts_labels:
            return (loss := self.loss(part) * self._weight), loss
        loss, terms = self.counted_loss(part, watches=self._balance is not None)
        if not (self._balance and terms):
            return loss, loss
        weight = self._balance.weigh(terms, part.size)
        if self.has_other_terms:  # They keep their weight, so the gradient is at least as long as without the counts.
            self._weight = (weight if self._weight is None else self._weight.maximum(weight)).clamp(min=1)
            return loss, loss
        self._weight = share * weight + (0 if self._weight is None else self._weight)
        return loss, torch.where(weight > 0, loss.detach() * weight, 0)

    def _backward(self, part: Rows, share: float, scale: float) -> Tensor:
        # The rows' gradients are kept until the step ends, which would undo the saving of micro-batches.
        embeddings = self.embeddings if share == 1 else None
        if embeddings:
            embeddings.begin_forward()
        loss, value = self._weighted_loss(part, share)
        if not loss.requires_grad:
            expected = "one that is computed from the model's parameters"
            raise RejectedError("loss", "a tensor without a gradient", expected)
        if self.parts:
            self.notes.add(self.parts, part.size)
        for name, (number, weight) in self.definition.adapter.notes(part).items():
            self.notes.add({name: number}, weight)
        loss = loss if share == 1 else loss * share
        scaled = loss if scale == 1 else loss.float() * scale
        if embeddings:
            embeddings.backward(scaled)
        else:
            scaled.backward()
        return value.detach() if share == 1 else value.detach() * share

    def counted_loss(self, rows: Rows, *, watches: bool) -> tuple[Tensor, list[Term]]:
        """Returns the loss, and if it `watches` the means in it. A count that the loss returns is that of all of it."""
        if not watches:
            return self.loss(rows), []
        adapter, found = self.definition.adapter, CrossEntropies()
        rows._ready()
        with nullcontext() if adapter.counts_labels else found:
            loss = self.loss(rows)
        count = adapter.weight(rows) if adapter.counts_labels else self._label_count
        if count is None:
            return loss, found.terms
        return loss, [Term(loss, loss.grad_fn, torch.as_tensor(count, device=self.device).detach().float().reshape(()))]

    def loss(self, rows: Rows) -> Tensor:
        loss, self._label_count = self.definition.loss(self.module, rows._ready()), None
        if not isinstance(loss, Tensor) and isinstance(loss, Mapping) and "loss" in loss:
            self.parts, self._label_count, loss = numbers_of(loss), loss.get(label_counts.KEY), loss["loss"]
        if not isinstance(loss, Tensor) or loss.numel() != 1:
            found = f"a tensor of shape {list(loss.shape)}" if isinstance(loss, Tensor) else type(loss).__name__
            raise RejectedError("result of loss", found, "the minibatch's mean as a tensor, or a dict with it as loss")
        return loss

    @torch.no_grad()
    def predict(self, rows: Rows) -> Any:
        assert self.definition.predict is not None
        return self.definition.predict(self.module, rows._ready())

    @torch.no_grad()
    def columns(self, rows: Rows) -> Any:
        """Returns what `transform` adds."""
        if self.definition.adapter.has_columns(self.definition.predict):
            return self.definition.adapter.columns(self.module, rows._ready())
        return self.predict(rows)


def _moved(module: torch.nn.Module, device: torch.device) -> torch.nn.Module:
    """`to` gives each layer its own copy of a buffer that several share."""
    owners = defaultdict(list)
    for part in module.modules():
        for name, buffer in part.named_buffers(recurse=False, remove_duplicate=False):
            owners[id(buffer)].append((part, name))
    module = module.to(device)
    for first, *others in owners.values():
        for part, name in others:
            setattr(part, name, getattr(*first))
    return module


def _views(flat: Flat, shapes: list[list[int]]) -> list[Tensor]:
    if flat.views is None:
        lengths = [math.prod(shape) for shape in shapes]
        parts = flat.values[: sum(lengths)].split(lengths) if shapes else ()  # A loss scale may follow.
        flat.views = [part.view(shape) for part, shape in zip(parts, shapes, strict=True)]
    return flat.views

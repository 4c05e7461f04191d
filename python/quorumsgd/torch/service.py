"""The functions that an executor calls in its worker."""

import gc
import math
import time
from functools import cached_property, partial
from typing import Any

import pyarrow as pa
import torch
from torch import Tensor

from quorumsgd.torch import evaluation, predictions, since, traits, trial
from quorumsgd.torch.adapters.base import Run
from quorumsgd.torch.clock import ExchangeClock
from quorumsgd.torch.definition import Definition, require_layout, tensors
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.guard import LARGE
from quorumsgd.torch.network import Network
from quorumsgd.torch.notes import WAITING, Notes
from quorumsgd.torch.optimizer import Stepper
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table
from quorumsgd.torch.vectors import Flat, Operand, Vectors


class Service(Vectors):
    """One model with its rows and vectors. `build` comes first, and then `trial` or `adopt`."""

    _build: "partial[Definition] | None" = None
    _network: Network

    def __init__(self, device: str, threads: int, determinism: str = "strict", processes: int = 0) -> None:
        """`determinism` is strict, warn or off. A device such as `cuda?` becomes the CPU on a machine without it."""
        if device.endswith("?"):
            wanted = torch.device(device[:-1])
            present = getattr(torch, wanted.type, None)
            usable = present is not None and present.is_available() and (wanted.index or 0) < present.device_count()
            device = str(wanted) if usable else "cpu"
        if device.startswith("cuda") and not torch.cuda.is_available():
            raise RejectedError(
                "device", device, f"a GPU that PyTorch {torch.__version__} can use; python.device = cpu trains without"
            )
        super().__init__(torch.device(device))
        torch.set_num_threads(threads)
        if self.device.type != "cpu" and determinism != "off":
            torch.use_deterministic_algorithms(True, warn_only=determinism == "warn")
        self._processes = processes
        self._clock = ExchangeClock(self.device)
        self._ahead: dict[int, Rows] = {}
        self._length: tuple[int, float] = 1, 1
        self._spared: list[tuple[Tensor, Tensor]] = []
        self._tables: dict[str, Table] = {}
        self._sums: list[Tensor] = []
        self._checks_each_step = self.device.type == "cpu"

    def require_versions(self, expected: dict[str, str]) -> None:
        if trial.versions() != expected:
            raise RejectedError("versions on an executor", trial.versions(), f"{expected}, as on the others")

    def build(self, reference: str, content: bytes, arguments: list[str], seed: int, run: dict[str, Any]) -> None:
        """Names the model. One that has been built ahead is kept."""
        given = reference, content, arguments, seed, Run(**run)
        if self._build is None or self._build.args != given:
            self._forget()
        self._build = partial(Definition.build, *given)

    def _forget(self) -> None:
        for name in ("_definition", "_network", "_stepper"):
            vars(self).pop(name, None)

    def is_worth_keeping(self) -> bool:
        """Returns whether this worker should go on as an agent, which saves a large model's imports."""
        # Preparing processes would inherit the files and threads that `prepare` has opened in the trial.
        is_allowed = "_network" not in vars(self) or (
            self._network.behaviour >= since.LEAN_LARGE_MODELS and not self._network.preparer
        )
        return is_allowed and sum(each.numel() for each in self._definition.module.parameters()) >= LARGE

    def build_ahead(self) -> None:
        """Replaces a module that has been used, so that an agent meets what it would in a fresh worker."""
        if "_network" in vars(self):
            self._forget()
            torch.compiler.reset()  # The shapes that it has seen decide its kernels.
            gc.collect()
        self._definition = self._unused_definition()

    @cached_property
    def _definition(self) -> Definition:
        return self._unused_definition()

    def settings(self) -> dict[str, dict[str, Any]]:
        return self._definition.adapter.settings(self._definition.module)

    def size(self) -> dict[str, Any]:
        return trial.size(self._definition, self.device)

    def _unused_definition(self) -> Definition:
        """Gives away the module that `size` has built, or builds another."""
        assert self._build is not None
        return vars(self).pop("_definition", None) or self._build()

    def trial(
        self, sample: bytes, batch_size: int, label: str, shapes: dict[str, list[int]], behaviour: int
    ) -> dict[str, Any]:
        rows = Table().add(sample)
        self._network, findings = trial.run(
            self._unused_definition, self.device, rows, batch_size, label, shapes, behaviour, self._processes
        )
        self._definition = self._network.definition
        return findings

    def write_initial(self, file: VectorFile, described: list[dict[str, Any]]) -> None:
        found = tensors(self._definition.module)
        file.write(found[tensor["name"]] for tensor in described)

    def adopt(self, layout: dict[str, Any]) -> None:
        require_layout(self._definition.module, layout)
        self._network = Network(self._definition, layout, self.device, self._processes)
        is_large = sum(each.numel() for each in self._network.parameters) >= LARGE
        self.sums_quickly = (
            is_large and self._network.behaviour >= since.LEAN_LARGE_MODELS and self.device.type == "cpu"
        )
        if self._network.preparer:
            self._network.preparer.fork()

    def map_rows(self, name: str, path: str) -> int:
        return len(self._tables.setdefault(name, Table()).add(pa.memory_map(path)))

    def expect(self, rows: list[int], step: int, key: int) -> None:
        """Begins to prepare a step. Only the newest few are kept, so a round that starts again leaves none behind."""
        self._ahead[key] = self._minibatch(rows, step, key)
        if len(self._ahead) > self._processes + 2:
            del self._ahead[next(iter(self._ahead))]

    def _minibatch(self, rows: list[int], step: int, key: int) -> Rows:
        if key in self._ahead:
            return self._ahead.pop(key)
        return self._network.minibatch(self._tables["training"].take(rows), step, key)

    def gradient(self, rows: list[int], step: int, key: int, parameters: Operand, buffers: int, result: int) -> float:
        self._clock.step()
        preparer, began, loss = self._network.preparer, time.perf_counter(), 0.0
        waited = preparer.waited_seconds if preparer else 0
        batch = self._minibatch(rows, step, key)
        vectors = self.flat(parameters), self.flat(buffers), self.flat(result)
        if self._sums:
            self._sums[0] += self._network.unchecked_gradient(batch, key, *vectors)
        else:
            loss = self._network.gradient(batch, key, *vectors)
        if preparer:
            seconds = time.perf_counter() - began
            self._network.notes.add({WAITING: (preparer.waited_seconds - waited) / seconds}, seconds)
        return loss

    def probe(self, rows: list[int], step: int, key: int, parameters: Operand, buffers: int, result: int) -> float:
        """Computes a gradient that is no part of the round's notes."""
        notes, self._network.notes = self._network.notes, Notes()
        loss = self.gradient(rows, step, key, parameters, buffers, result)
        self._network.notes = notes
        return loss

    def notes(self) -> dict[str, tuple[float, float]]:
        return self._network.notes.take()

    def begin_move(self) -> None:
        self._clock.begin_move()

    def end_move(self) -> None:
        self._clock.end_move()

    def end_delayed_steps(self) -> None:
        self._clock.end_delayed_steps()

    def move_towards(self, y: int, target: Operand, a: float) -> None:
        """The pull of the quorum variable comes within a round's first step, but belongs to the exchange."""
        self._clock.begin_move()
        super().move_towards(y, target, a)
        self._clock.end_move()

    def end_round(self) -> float:
        """Returns the seconds that the exchange has taken from its steps."""
        self._network.guard.check_next_step_fully()
        return self._clock.end_round()

    def begin_sums(self) -> bool:
        """Returns whether losses and gradient norms are now summed on the device, as StepSums.java describes."""
        if not self._checks_each_step and not self._network.scales_loss:
            self._sums = [torch.zeros((), dtype=torch.float64, device=self.device) for _ in range(2)]
        return bool(self._sums)

    def add_and_clip(self, gradient: int, limit: float) -> None:
        values = self.values(gradient)
        norm = self._dot(values, values).sqrt()
        self._sums[1] += norm
        if math.isfinite(limit):
            values.mul_((limit / norm).clamp(max=1).float())
        values.nan_to_num_(0, 0, 0)  # The sum shows a divergence; the user's code might not survive NaN parameters.

    def end_sums(self) -> list[float]:
        totals, self._sums = [each.item() for each in self._sums], []
        # A loss that is NaN for minibatches without labels would otherwise have most rounds repeated.
        self._checks_each_step = not math.isfinite(sum(totals))
        return totals

    def plan(self, steps: int, epoch_steps: float) -> None:
        """Tells the length of the run, which a scheduler may need."""
        self._length = self._definition.adapter.length = steps, epoch_steps

    def at_step(self, step: int) -> None:
        """Tells the step of the model whose metrics follow."""
        self._definition.adapter.evaluated_step = step

    def schedule(self) -> Tensor:
        return self._stepper.factors()

    def plateau(self) -> dict[str, Any] | None:
        return self._stepper.plateau

    def spare(self, gradient: Operand, vectors: list[int]) -> None:
        """Notes the parts of some vectors that belong to parameters without a gradient."""
        unused = self.flat(gradient).unused
        views = [self._network.views(self.flat(each)) for each in vectors] if unused else []
        self._spared = [(each[index], each[index].clone()) for each in views for index in unused]

    def restore_spared(self) -> None:
        for view, values in self._spared:
            view.copy_(values)
        self._spared = []

    @cached_property
    def _stepper(self) -> Stepper:
        return Stepper(self._network, *self._length)

    def step(self, position: int, gradient: Operand, rate: float) -> None:
        self._stepper.step(self.flat(position), self.flat(gradient), rate)

    def follow(self, position: int, copies: list[str], projects: bool) -> None:
        traits.follow(self._network, self._stepper.optimizer, self.flat(position), copies, projects)

    def couple_momentum(self, position: int) -> None:
        self._stepper.couple_momentum(self.flat(position))

    def save_optimizer(self) -> Tensor:
        return self._stepper.save()

    def optimizer_length(self) -> int:
        return sum(map(len, self._stepper.parts()))

    def write_optimizer(self, file: VectorFile) -> None:
        file.write(self._stepper.parts())

    def load_optimizer(self, state: Tensor | VectorFile) -> None:
        self._stepper.load(state)

    def restore(self, parameters: Operand, buffers: Operand) -> None:
        self._network.load(self._visiting(parameters), self.flat(buffers), training=False)

    def _visiting(self, parameters: Operand) -> Flat:
        """Returns the parameters of a model to evaluate, in the memory of the last such model if that is still held."""
        last = self._network.bound
        if isinstance(parameters, VectorFile) and last is not None and last not in self._held.values():
            return Flat(parameters.read(last.values))  # It is bound anew, because cuDNN moves recurrent weights.
        return self.flat(parameters)

    def settled(self, parameters: Operand, buffers: Operand, sample: bytes, batch_size: int) -> Tensor:
        batch = next(Table().add(sample).minibatches(self._definition.at_once(batch_size)))
        return self._network.settled(self._visiting(parameters), self.flat(buffers), batch).values

    def evaluate(self, name: str, batch_size: int, key: int) -> tuple[float, int, int, dict[str, tuple[float, float]]]:
        """Evaluates what `restore` has loaded, and also returns the parts of its loss."""
        notes = Notes()
        return *evaluation.sums(self._network, self._tables[name], batch_size, key, notes), notes.take()

    def early_metrics(self, name: str, batch_size: int, key: int) -> dict[str, tuple[float, float]]:
        found = evaluation.early_metrics(self._network, self._tables[name], batch_size, key)
        return {name: (value, 1) for name, value in found.items()}

    def metrics(self, name: str, batch_size: int, key: int) -> dict[str, float]:
        return evaluation.metrics(self._network, self._tables[name], batch_size, key)

    def device_type(self) -> str:
        return self.device.type

    def predict(self, stream: bytes, batch_size: int, schema_stream: bytes | None) -> bytes:
        """Returns the predictions for some rows. Without a schema, the first minibatch decides their types."""
        schema = None if schema_stream is None else pa.ipc.open_stream(schema_stream).schema
        results = predictions.of(self._network, Table().add(stream).minibatches(batch_size), schema)
        sink = pa.BufferOutputStream()
        with pa.ipc.new_stream(sink, results[0].schema) as writer:
            for result in results:
                writer.write_batch(result)
        return bytes(sink.getvalue())

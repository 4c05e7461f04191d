"""Builds and tries the model, and maps its rows."""

import gc
from dataclasses import replace
from functools import cached_property, partial
from typing import Any

import pyarrow as pa
import torch

from quorumsgd._keys import LARGE
from quorumsgd.torch import determinism, requirements, state, trial
from quorumsgd.torch.adapters.base import Run
from quorumsgd.torch.definition import Definition, require_layout, tensors
from quorumsgd.torch.embeddings import Embeddings
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.layout import Described, Findings, Layout
from quorumsgd.torch.network import Network
from quorumsgd.torch.optimizer import Stepper, with_default
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Table
from quorumsgd.torch.trial import device as on_device
from quorumsgd.torch.trial import exchanged, memory
from quorumsgd.torch.vectors import Vectors


class Building:
    """Holds the model, its optimiser and the tables for the other parts. `network` exists after `trial` or `adopt`."""

    network: Network

    def __init__(self, vectors: Vectors, processes: int) -> None:
        """`processes` run the user's `prepare`."""
        self._vectors, self.processes = vectors, processes
        self._build: partial[Definition] | None = None
        self._tries_default_optimizer = False
        # The steps of the run, and those of an epoch.
        self._length: tuple[int, float] = 1, 1
        self.has_scaled_rates = False
        self.tables: dict[str, Table] = {}

    def require_versions(self, expected: dict[str, str]) -> None:
        if trial.versions() != expected:
            raise RejectedError("versions on an executor", trial.versions(), f"{expected}, as on the others")

    def device_type(self) -> str:
        return self._vectors.device.type

    def build(self, reference: str, content: bytes, arguments: list[str], seed: int, run: dict[str, Any]) -> None:
        """Names the model. One that has been built ahead is kept."""
        given = reference, content, arguments, seed, Run.of(run)
        if self._build is None or self._build.args != given:
            self._forget()
        device = self._vectors.device
        self._build = partial(Definition.build, *given, gpu=None if device.type == "cpu" else device)

    def _forget(self) -> None:
        for name in ("definition", "network", "stepper"):
            vars(self).pop(name, None)

    def is_worth_keeping(self) -> bool:
        """Returns whether this worker should go on as an agent, which saves a large model's imports."""
        # Preparing processes would inherit the files and threads that `prepare` has opened in the trial.
        is_allowed = "network" not in vars(self) or not self.network.preparer
        return is_allowed and sum(each.numel() for each in self.definition.module.parameters()) >= LARGE

    def build_ahead(self) -> None:
        """Replaces a module that has been used, so that an agent meets what it would in a fresh worker."""
        if "network" in vars(self):
            self._forget()
            torch.compiler.reset()  # The shapes that it has seen decide its kernels.
            gc.collect()
        self.definition = self._unused_definition()

    @cached_property
    def definition(self) -> Definition:
        return self._unused_definition()

    def settings(self) -> dict[str, Any]:
        return self.definition.adapter.settings(self.definition.module)

    def try_default_optimizer(self) -> None:
        """Lets `size` and `trial` describe a model without an optimiser as one with AdamW."""
        self._tries_default_optimizer = True

    def _tried(self, definition: Definition) -> Definition:
        return with_default(definition) if self._tries_default_optimizer else definition

    def size(self) -> dict[str, Any]:
        return memory.size(self._tried(self.definition), self._vectors.device)

    def _unused_definition(self) -> Definition:
        """Gives away the module that `size` has built, or builds another."""
        assert self._build is not None
        return vars(self).pop("definition", None) or self._build()

    def trial(
        self, sample: bytes, batch_size: int, label: str, shapes: dict[str, list[int]], largest: bytes | None = None
    ) -> Findings:
        """`largest` has the rows that need the most memory, if they differ in size."""
        rows, device = Table().add(sample), self._vectors.device
        heaviest = memory.heaviest(largest, sample, batch_size)
        self.network, findings = on_device.run(
            lambda build: trial.run(build, device, rows, batch_size, label, shapes, self.processes, heaviest),
            lambda: self._tried(self._unused_definition()),
            device,
            batch_size,
        )
        self.definition = self.network.definition
        assert self._build is not None
        findings["layout"]["requirements"] = requirements.of(self.definition, *self._build.args[:2])
        return findings

    def give_up_determinism(self) -> None:
        determinism.give_up()

    def least_size(self) -> dict[str, Any]:
        """Leaves the optimiser out, because building one might change a module that an agent will get."""
        return memory.size(replace(self.definition, optimizer=None), self._vectors.device)

    def trainable(self) -> list[Described]:
        """Describes the parameters that an optimiser is likely to get."""
        return exchanged.trained(replace(self.definition, optimizer=None))

    def write_initial(self, file: VectorFile, described: list[Described]) -> None:
        found = tensors(self.definition.module)
        file.write(found[tensor["name"]] for tensor in described)

    def initial_digest(self, described: list[Described]) -> int:
        found = tensors(self.definition.module)
        return hash(tuple(state.checksum(found[each["name"]]) if each["name"] in found else () for each in described))

    def adopt(self, layout: Layout) -> None:
        require_layout(self.definition.module, layout)
        self.network = network = Network(self.definition, layout, self._vectors.device, self.processes)
        self._vectors.sums_quickly = network.device.type == "cpu"
        if network.device.type == "cpu" and not network.scales_loss:
            network.embeddings = Embeddings.of(network.module, network.parameters)
        if network.preparer:
            network.preparer.fork()

    def plan(self, steps: int, epoch_steps: float, has_scaled_rates: bool = False, agents: int = 1) -> None:
        """Tells the length of the run, which a scheduler may need, and the quirk SCALED_RATES of Quirk.java."""
        self.has_scaled_rates = has_scaled_rates
        if agents > 1:
            self.network.is_alone = False
        self._length = self.definition.adapter.length = steps, epoch_steps

    @cached_property
    def stepper(self) -> Stepper:
        return Stepper(self.network, *self._length)

    def map_rows(self, name: str, path: str) -> int:
        return len(self.tables.setdefault(name, Table()).add(pa.memory_map(path)))

"""The functions that an executor calls in its worker."""

import zlib
from collections.abc import Callable
from functools import cached_property, partial
from typing import Any

import pyarrow as pa
import torch
from torch import Tensor

from quorumsgd.torch import predictions, trial
from quorumsgd.torch.definition import Definition, require_layout, seed_all
from quorumsgd.torch.network import Network
from quorumsgd.torch.optimizer import Stepper
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table
from quorumsgd.torch.vectors import Operand, Vectors


class Service(Vectors):
    """One model with its rows and vectors. `build` comes first, and then `trial` or `adopt`."""

    _build: Callable[[], Definition]
    _network: Network

    def __init__(self, device: str, threads: int) -> None:
        if device.startswith("cuda") and not torch.cuda.is_available():
            raise RejectedError(
                "device", device, f"a GPU that PyTorch {torch.__version__} can use; python.device = cpu trains without"
            )
        super().__init__(torch.device(device))
        torch.set_num_threads(threads)
        if self.device.type != "cpu":
            torch.use_deterministic_algorithms(True, warn_only=True)
        self._tables: dict[str, Table] = {}

    def require_versions(self, expected: dict[str, str]) -> None:
        if trial.versions() != expected:
            raise RejectedError("versions on an executor", trial.versions(), f"{expected}, as on the others")

    def build(self, reference: str, content: bytes, arguments: list[str], seed: int) -> None:
        self._build = partial(Definition.build, reference, content, arguments, seed)
        vars(self).pop("_definition", None)

    @cached_property
    def _definition(self) -> Definition:
        return self._build()

    def trial(self, sample: bytes, batch_size: int, label: str) -> dict[str, Any]:
        self._network, findings = trial.run(self._build, self.device, Table().add(sample), batch_size, label)
        self._definition = self._network.definition
        return findings

    def initial(self, described: list[dict[str, Any]]) -> Tensor:
        return trial.joined(self._definition.module, described)

    def adopt(self, layout: dict[str, Any]) -> None:
        require_layout(self._definition.module, layout)
        self._network = Network(self._definition, layout, self.device)

    def map_rows(self, name: str, path: str) -> int:
        return len(self._tables.setdefault(name, Table()).add(pa.memory_map(path)))

    def gradient(self, rows: list[int], step: int, key: int, parameters: Operand, buffers: int, result: int) -> float:
        batch = Rows(self._tables["training"].take(rows), self.device, step)
        return self._network.gradient(batch, key, self.flat(parameters), self.flat(buffers), self.flat(result))

    @cached_property
    def _stepper(self) -> Stepper:
        return Stepper(self._network)

    def step(self, position: int, gradient: Operand, rate: float) -> None:
        self._stepper.step(self.flat(position), self.flat(gradient), rate)

    def save_optimizer(self) -> Tensor:
        return self._stepper.save()

    def load_optimizer(self, state: Tensor) -> None:
        self._stepper.load(state)

    def restore(self, parameters: Operand, buffers: Operand) -> None:
        self._network.load(self.flat(parameters), self.flat(buffers), training=False)

    def evaluate(
        self, name: str, batch_size: int, key: int, parameters: Operand, buffers: Operand
    ) -> tuple[float, int, int]:
        self.restore(parameters, buffers)
        return self._network.evaluate(self._tables[name], batch_size, key)

    def predict(self, stream: bytes, batch_size: int, schema_stream: bytes | None) -> bytes:
        """Returns the predictions for some rows. Without a schema, the first minibatch decides their types."""
        schema = None if schema_stream is None else pa.ipc.open_stream(schema_stream).schema
        results = []
        for batch in Table().add(stream).minibatches(batch_size):
            # Random draws follow the rows, so a repeated task predicts the same.
            seed_all(zlib.crc32(batch.serialize()), self.device)
            result = self._network.predict(Rows(batch, self.device))
            results.append(predictions.to_arrow(result, batch.num_rows, schema))
            schema = results[0].schema
        sink = pa.BufferOutputStream()
        with pa.ipc.new_stream(sink, schema) as writer:
            for result in results:
                writer.write_batch(result)
        return bytes(sink.getvalue())

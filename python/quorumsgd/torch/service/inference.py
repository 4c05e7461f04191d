"""Evaluates a model and computes its predictions."""

import pickle
from dataclasses import replace
from functools import partial

import pyarrow as pa
from torch import Tensor

from quorumsgd.torch import determinism, evaluation, groups, predictions
from quorumsgd.torch.batching import Batching
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.notes import Notes
from quorumsgd.torch.rows import Table
from quorumsgd.torch.service.building import Building
from quorumsgd.torch.vectors import Flat, Operand, Vectors


class Inference:
    """Works on the model that `restore` has loaded. `name` is that of a mapped table."""

    def __init__(self, vectors: Vectors, building: Building) -> None:
        self._vectors, self._building = vectors, building

    def restore(self, parameters: Operand, buffers: Operand) -> None:
        self._building.network.load(self._visiting(parameters), self._vectors.flat(buffers), training=False)

    def _visiting(self, parameters: Operand) -> Flat:
        """Returns the parameters of a model to evaluate, in the memory of the last such model if that is still held."""
        last = self._building.network.bound
        if isinstance(parameters, VectorFile) and last is not None and not self._vectors.holds(last):
            return Flat(parameters.read(last.values))  # It is bound anew, because cuDNN moves recurrent weights.
        return self._vectors.flat(parameters)

    def at_step(self, step: int) -> None:
        """Tells the step of the model whose metrics follow."""
        self._building.definition.adapter.evaluated_step = step

    def settled(self, parameters: Operand, buffers: Operand, sample: bytes, batch_size: int) -> Tensor:
        batch = next(Table().add(sample).minibatches(self._building.definition.at_once(batch_size)))
        return self._building.network.settled(self._visiting(parameters), self._vectors.flat(buffers), batch).values

    def evaluate(
        self, name: str, batch_size: int, key: int
    ) -> tuple[float, int, int, float, dict[str, tuple[float, float]]]:
        """Returns the sums of an evaluation, and the parts of its loss."""
        notes = Notes()
        sums = partial(
            evaluation.sums,
            self._building.network,
            self._building.tables[name],
            batch_size,
            key,
            notes,
            is_complete=name == "validation",
        )
        return *determinism.allowing(sums, notes.clear), notes.take()

    def early_metrics(self, name: str, batch_size: int, key: int) -> dict[str, tuple[float, float]]:
        network, table = self._building.network, self._building.tables[name]
        found = determinism.allowing(lambda: evaluation.early_metrics(network, table, batch_size, key))
        return {name: (value, 1) for name, value in found.items()}

    def metrics(self, name: str, batch_size: int, key: int) -> dict[str, float]:
        network, table = self._building.network, self._building.tables[name]
        return determinism.allowing(lambda: evaluation.metrics(network, table, batch_size, key))

    def use_predict(self, pickled: bytes) -> None:
        """Takes another function in place of the model's `predict`, or that again if there are no bytes."""
        own = self._building.definition
        self._building.network.definition = replace(own, predict=pickle.loads(pickled)) if pickled else own

    def begin_predictions(self, batch_size: int, is_stated: bool, schema_stream: bytes) -> None:
        """Begins a partition."""
        schema = pa.ipc.open_stream(schema_stream).schema
        self._batching = Batching(self._building.network, batch_size, schema, is_stated=is_stated, owns_process=True)

    def predict(self, stream: bytes) -> bytes:
        """Returns the predictions for the partition's next rows."""
        return _stream(self._batching.predict(pa.ipc.open_stream(stream).read_all()))

    def predict_groups(self, stream: bytes, sizes: list[int], at_once: int) -> bytes:
        return _stream(self._batching.predict_groups(pa.ipc.open_stream(stream).read_all(), sizes, at_once))

    def predicted_types(self, sample: bytes, batch_size: int, is_group: bool = False) -> bytes:
        """Returns a stream without rows that has the types of the predictions."""
        network = self._building.network
        table = Table().add(sample)
        first, *others = table.minibatches(len(table) if is_group else network.definition.at_once(batch_size))
        first = groups.nested(first, [len(table)]) if is_group else first
        schema = predictions.types(determinism.allowing(lambda: predictions.of(network, [first], None))[0])
        determinism.allowing(lambda: predictions.of(network, others, schema))
        return _stream(schema.empty_table())


def _stream(table: pa.Table) -> bytes:
    sink = pa.BufferOutputStream()
    with pa.ipc.new_stream(sink, table.schema) as writer:
        writer.write_table(table)
    return bytes(sink.getvalue())

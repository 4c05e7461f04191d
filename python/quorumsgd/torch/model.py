"""The Spark ML model that QuorumTorch fits."""

from __future__ import annotations

import mmap
import os
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyspark.ml import Model
from pyspark.sql import DataFrame

from quorumsgd.errors import InvalidInputError, ParameterError
from quorumsgd.params import declare, with_aliases
from quorumsgd.results import RunResults
from quorumsgd.torch.stage import Reader, TorchStage, calling, decoded, encoded, pickled
from quorumsgd.usable import Files

if TYPE_CHECKING:
    import torch

    from quorumsgd.torch.vocabulary import Vocabulary


@with_aliases
class QuorumTorchModel(TorchStage, Model, RunResults):
    """A trained PyTorch model. `transform` appends what its `predict` returns.

    `load` opens a saved model or the directory of a run with `model.python`. Using either executes its Python code.
    """

    predict = declare("predict", "Function of the model and a minibatch that transform calls in place of the fit's.")
    device = declare("device", "The device of transform; by default the GPU that Spark assigns, if there is one.", str)
    threads = declare("threads", "PyTorch's threads in each worker of transform; by default as in training.", int)
    batch_size = declare("batch_size", "The rows in a call of predict, in their order; by default Quorum chooses.", int)

    def __init__(self, run: Any) -> None:
        """Wraps an org.quorumsgd.ml.PythonRun; models come from `fit` or `load`."""
        super().__init__()
        self._run = run

    def module(self) -> torch.nn.Module:
        """Returns a new plain module with the trained values, on the CPU and in evaluation mode."""
        from quorumsgd.torch.saved import restore

        return restore(self._files())

    def vocabularies(self) -> dict[str, Vocabulary]:
        """Returns the vocabularies by their names. `indices(ids)` of each gives the indices that the module takes."""
        from quorumsgd.torch.saved import vocabularies

        return vocabularies(self._files())

    def save_pretrained(self, path: str | os.PathLike[str], *, merge: bool = True) -> None:
        """Writes a model of `from_transformers` with its configuration and tokenizer to a local directory.

        `pipeline` and `from_pretrained` open it. LoRA is merged into the model, in float32; with `merge=False`, the
        directory gets only the adapters.
        """
        from quorumsgd.torch.saved import save_pretrained

        save_pretrained(self._files(), path, merge=merge)

    def _files(self) -> Files:
        return Files(self._mapped_file, "run", InvalidInputError)

    def _mapped_file(self, name: str) -> Any:
        """Large weights are not copied into memory a second time."""
        if name.endswith(".safetensors") and (copy := self._run.localCopy(name)):
            with Path(copy).open("rb") as file:
                return mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
        return self.run_file(name)

    def run_file(self, name: str) -> bytes | None:
        if copy := self._run.localCopy(name):
            return Path(copy).read_bytes()
        content = self._run.file(name)
        return None if content is None else bytes(content)

    def _mlflow_record(self) -> str:
        return str(self._run.mlflowRecord())

    @property
    def metrics(self) -> dict[str, float]:
        """The loss, a classifier's error rate and your own metrics, on the validation rows and on any test rows."""
        names = ("validation_loss", "validation_error", "test_loss", "test_error")
        reported = {name: value for name, value in self.summary.items() if name in names and value is not None}
        return reported | self._json("metrics.json")

    def _transform(self, dataset: DataFrame) -> DataFrame:
        predict = self._paramMap.get(self.getParam("predict"))
        if not (predict is None or callable(predict)):
            raise ParameterError(f"Invalid predict: {type(predict).__name__} (expected a function)")
        function = None if predict is None else pickled(predict, "predict")
        with calling(dataset):
            options = (self._paramMap.get(self.getParam(name)) for name in ("device", "threads", "batch_size"))
            scored = self._run.transform(dataset._jdf, self.getPredictionCol(), *options, function)
            return DataFrame(scored, dataset.sparkSession)

    def _saved_params(self) -> dict[str, Any]:
        return encoded(super()._saved_params(), {"predict"})

    def _save_data(self, path: str) -> None:
        with calling():
            self._run.write(path)

    @classmethod
    def load(cls, path: str | os.PathLike[str], *, unfinished: bool = False) -> QuorumTorchModel:
        """Loads a saved model, or that of a finished run.

        `unfinished=True` also opens what an interrupted, stopped or diverged run has saved.
        """
        model: QuorumTorchModel = Reader(cls, unfinished=unfinished).load(os.fspath(path))
        return model

    @classmethod
    def _restored(cls, path: str, params: dict[str, Any], *, unfinished: bool = False) -> QuorumTorchModel:
        with calling() as package:
            load = package.PythonRun.loadUnfinished if unfinished else package.PythonRun.load
            return cls(load(path)).setParams(**decoded(params, {"predict"}))

"""The models that the estimators return."""

from __future__ import annotations

import errno
import json
import os
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any, overload

from pyspark.ml.linalg import Vector
from pyspark.ml.wrapper import JavaModel
from pyspark.sql import DataFrame

from quorumsgd import explanations, predictor
from quorumsgd.errors import one_line
from quorumsgd.params import declare, with_aliases
from quorumsgd.results import RunResults
from quorumsgd.stages import JAVA_PACKAGE, ClassifierStage, Stage, active_session

if TYPE_CHECKING:
    import pandas as pd


class _Model(Stage, JavaModel, RunResults):
    describe = declare("describe", "Internal: makes transform describe the model instead of applying it.", str)

    _predictor: predictor.Predictor | None = None

    def _transfer_params_to_java(self) -> None:
        assert self._java_obj is not None
        for param in self.params:
            if not self.isSet(param):
                self._java_obj.clear(self._java_obj.getParam(param.name))
        super()._transfer_params_to_java()

    def _transform(self, dataset: DataFrame) -> DataFrame:
        with one_line():
            predictions = super()._transform(dataset)
            _ = predictions.schema  # Spark Connect reports a missing column only now.
        return predictions

    def _describe(self, part: str) -> DataFrame:
        """Spark Connect calls only a fixed list of methods on a model, so all else travels through transform."""
        return self.transform(active_session().range(0), {self.describe: part})

    def run_file(self, name: str) -> bytes | None:
        """Returns a file of the run directory, such as model.onnx, or None if the run has no such file."""
        return next((bytes(row["content"]) for row in self._describe("file:" + name).collect()), None)

    def _mlflow_record(self) -> str:
        return str(self._describe("mlflow").collect()[0][0])

    def run_files(self) -> dict[str, bytes]:
        """Returns all files of the run directory by their names."""
        return {name: bytes(content) for name, content in self._describe("files").collect()}

    def save_run(self, directory: str | os.PathLike[str]) -> None:
        """Writes the run's files to a new local directory, which is also an MLflow model."""
        self._refuse_thresholds()
        files = self.run_files()
        target = Path(directory)
        if target.exists():
            raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST), str(target))
        target.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix=".saving-", dir=target.parent) as draft:
            for name, content in files.items():
                Path(draft, "run", name).parent.mkdir(parents=True, exist_ok=True)
                Path(draft, "run", name).write_bytes(content)
            Path(draft, "run").rename(target)

    @property
    def feature_names(self) -> list[str]:
        """The names that the feature columns had in training."""
        return [row[0] for row in self._describe("features").collect()]

    @property
    def column_kinds(self) -> dict[str, str]:
        """How each column is treated, such as "number and category" for a code."""
        return {row["name"]: row["kind"] for row in self._describe("kinds").collect()}

    @property
    def background(self) -> pd.DataFrame:
        """The made-up rows against which contributions are measured, without free text and sparse vectors."""
        import pandas as pd

        return pd.DataFrame(json.loads(self._required_file("background.json"))["rows"])

    def explain(self, rows: DataFrame) -> Any:
        """Collects the rows with their contributions, as a shap.Explanation."""
        model = self.copy().setParams(predContribCol=explanations.COLUMN, predContribTop=None)
        return explanations.explanation(model.transform(rows).collect(), self._json("background.json"))

    @property
    def numFeatures(self) -> int:
        """The number of values in a row: one for each column, and the length of each array or vector."""
        return int(self._call_java("numFeatures"))

    def _apply(self, method: str, features: Vector) -> Any:
        with one_line():
            return self._call_java(method, features)

    @overload
    def predict(self, value: Vector) -> float: ...

    @overload
    def predict(self, value: pd.DataFrame) -> pd.DataFrame: ...

    def predict(self, value: Any) -> Any:
        """Predicts for the rows of a pandas DataFrame without Spark, as the MLflow model does, or for one vector.

        For a vector and a label that is not a number, it returns the index in `classes`.
        """
        if not hasattr(value, "columns"):
            return float(self._apply("predict", value))
        self._refuse_thresholds()
        if self._predictor is None:
            self._predictor = predictor.Predictor(self._serving_onnx())
        return self._predictor.predict(value)

    def _refuse_thresholds(self) -> None:
        if self.hasParam("thresholds") and self.isSet("thresholds"):
            predictor.refuse_thresholds(self.getOrDefault("thresholds"))

    def _serving_onnx(self) -> bytes | None:
        """The JVM of a classic session outlives it. On Spark Connect, the model is only a reference."""
        java: Any = self._java_obj
        if not hasattr(java, "servingOnnx"):
            return self.run_file(predictor.FILE)
        content = java.servingOnnx().orElse(None)
        return None if content is None else bytes(content)


@with_aliases
class QuorumClassificationModel(_Model, ClassifierStage):
    """A fitted classifier. `transform` adds the columns rawPrediction, probability and prediction."""

    __module__ = JAVA_PACKAGE

    @property
    def numClasses(self) -> int:
        """The length of a probability vector."""
        return int(self._call_java("numClasses"))

    @property
    def classes(self) -> list[Any]:
        """The label of each place in a probability vector."""
        return [row[0] for row in self._describe("classes").collect()]

    @property
    def positive_class(self) -> Any:
        """The label that the decision threshold, precision and recall refer to; None unless there are two classes."""
        return next((row[0] for row in self._describe("positive").collect()), None)

    @property
    def decision_threshold(self) -> float | None:
        """The probability from which on the positive class is predicted, if the fit has set one."""
        threshold = self._json("preparation.json").get("threshold")
        return None if threshold is None else float(threshold)

    def predictProbability(self, value: Vector) -> Vector:
        """Returns the probability of each class for one vector."""
        probabilities: Vector = self._apply("predictProbability", value)
        return probabilities

    def predictRaw(self, value: Vector) -> Vector:
        """Returns the log probability of each class for one vector."""
        logarithms: Vector = self._apply("predictRaw", value)
        return logarithms


@with_aliases
class QuorumRegressionModel(_Model):
    """A fitted regressor. `transform` adds the column prediction, and further ones for quantiles or labels."""

    __module__ = JAVA_PACKAGE

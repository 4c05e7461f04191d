"""Predicts on pandas DataFrames with a table's model, without Spark or Java."""

from __future__ import annotations

import importlib.util
import os
from pathlib import Path
from typing import TYPE_CHECKING

from quorumsgd.errors import InvalidInputError, ParameterError
from quorumsgd.usable import files_in, locate

if TYPE_CHECKING:
    import pandas as pd

FILE = "serving.onnx"


def is_available() -> bool:
    return importlib.util.find_spec("onnxruntime") is not None


class Predictor:
    """A table's model in ONNX Runtime; `load_predictor` returns one."""

    def __init__(self, content: bytes | None) -> None:
        if not is_available():
            raise ImportError("Predicting without Spark needs ONNX Runtime: pip install onnxruntime")
        if content is None:
            raise InvalidInputError(f"Invalid model: it has no {FILE} (expected a preset that was trained on a table)")
        from quorumsgd.quorum_serving import Model

        self._model = Model(content)

    def predict(self, rows: pd.DataFrame) -> pd.DataFrame:
        """Returns the predictions and each class's probability, with the index of the rows."""
        import pandas as pd

        if not isinstance(rows, pd.DataFrame):
            kind = f"{type(rows).__module__}.{type(rows).__name__}"
            raise ParameterError(f"Invalid rows: {kind} (expected a pandas DataFrame)")
        try:
            return self._model.predict(rows)
        except ValueError as error:
            raise InvalidInputError(str(error)) from None


def refuse_thresholds(thresholds: list[float] | None) -> None:
    if thresholds:
        raise InvalidInputError(f"Invalid thresholds: {thresholds} (expected none, because only Spark applies them)")


def load_predictor(path: str | os.PathLike[str], *, unfinished: bool = False) -> Predictor:
    """Loads a run or a saved Spark ML model from a local directory. No code in that directory is executed.

    `unfinished=True` also opens what an interrupted, stopped or diverged run has saved.
    """
    run = locate(path, InvalidInputError, unfinished=unfinished)
    stage = files_in(Path(path, "metadata"), InvalidInputError)
    for metadata in Path(path).glob("metadata/part-*"):
        refuse_thresholds(stage.json(metadata.name).get("paramMap", {}).get("thresholds"))
    if not (run / "manifest.json").is_file() and not (run / FILE).is_file():
        raise InvalidInputError(f"Invalid model: {path} (expected the local directory of a run or of a saved model)")
    return Predictor(files_in(run, InvalidInputError).read(FILE) if (run / FILE).is_file() else None)

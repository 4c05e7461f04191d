"""Predicts on pandas DataFrames with a table's model, without Spark or Java."""

from __future__ import annotations

import importlib.util
import json
import os
import re
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorumsgd.errors import InvalidInputError, ParameterError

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


def load_predictor(path: str | os.PathLike[str]) -> Predictor:
    """Loads a run or a saved Spark ML model from a local directory. No code in that directory is executed."""
    run = _linked(Path(path))
    if (run / "refused.txt").is_file():
        expected = "a delivered model; refused.txt says why this one was refused"
        raise InvalidInputError(f"Invalid run directory: {path} (expected {expected})")
    if not (run / "manifest.json").is_file() and (run / "run").is_dir():
        for metadata in run.glob("metadata/part-*"):
            refuse_thresholds(_json(metadata).get("paramMap", {}).get("thresholds"))
        run /= "run"
    manifest = _json(run / "manifest.json")
    if not manifest and not (run / FILE).is_file():
        raise InvalidInputError(f"Invalid model: {path} (expected the local directory of a run or of a saved model)")
    if manifest.get("configuration", {}).get("selection", {}).get("refit"):
        run /= "final"
        if _json(run / "manifest.json").get("status") != "done":
            expected = "its final training on all rows, which train --resume finishes"
            raise InvalidInputError(f"Invalid run directory: {path} (expected {expected})")
    return Predictor((run / FILE).read_bytes() if (run / FILE).is_file() else None)


def _linked(directory: Path) -> Path:
    """Returns the run that NAME-last-good/LABEL stands for, or any other directory as it is."""
    link = directory / "last-good.txt"
    if not link.is_file():
        return directory
    target = link.read_text(errors="replace").strip()
    if not re.fullmatch(r"[\w.-]+-\d{4}-\d\d-\d\d/(?!\.)[\w.=,-]+", target):
        raise InvalidInputError(f"Invalid {link}: {target!r} (expected NAME-DATE/LABEL)")
    return directory.resolve().parents[1] / target


def _json(file: Path) -> dict[str, Any]:
    return dict(json.loads(file.read_bytes())) if file.is_file() else {}

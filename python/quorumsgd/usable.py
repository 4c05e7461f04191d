"""Lets only a finished and intact model be used. MLflow loads ONNX models with a copy, so it imports no Quorum."""

from __future__ import annotations

import hashlib
import importlib
import json
import os
import re
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any


@dataclass(frozen=True)
class Files:
    """The files of a model. `find` returns one, or None; `place` names them in an `error`."""

    find: Callable[[str], bytes | None]
    place: object
    error: type[ValueError] = ValueError

    def read(self, name: str) -> bytes:
        """Returns a file, if it has the hash that training recorded."""
        if (content := self.find(name)) is None:
            raise self.error(f"Invalid model: {self.place} has no {name} (expected the files that training wrote)")
        if expected := self.json("checksums.json").get("sha256", {}).get(name):
            self.require_hash(name, content, expected)
        return content

    def require_hash(self, name: str, content: bytes | memoryview, expected: str) -> None:
        if (found := hashlib.sha256(content).hexdigest()) != expected:
            cause = "which training recorded; the file is damaged or of another run"
            raise self.invalid(name, f"its SHA-256 is {found}", f"{expected}, {cause}")

    def json(self, name: str) -> dict[str, Any]:
        """Returns an empty dict for a file that is not there."""
        try:
            return {} if (content := self.find(name)) is None else dict(json.loads(content))
        except (ValueError, TypeError, RecursionError):
            raise self.invalid(name, "damaged", "the file that training wrote") from None

    def invalid(self, name: str, found: str, expected: str) -> ValueError:
        return self.error(f"Invalid {self.place}/{name}: {found} (expected {expected})")


def files_in(directory: Path, error: type[ValueError] = ValueError) -> Files:
    return Files(lambda name: file.read_bytes() if (file := directory / name).is_file() else None, directory, error)


def locate(path: str | os.PathLike[str], error: type[ValueError] = ValueError, *, unfinished: bool = False) -> Path:
    """Returns the directory with the model of a run, of a saved Spark ML model, or of NAME-last-good/LABEL.

    MLflow's copy of a model has no manifest. Only finished runs have such a copy.
    """
    run = _linked(Path(path), error)
    if not (run / "manifest.json").is_file() and (run / "run").is_dir():
        run /= "run"
    manifest, expected = files_in(run, error).json("manifest.json"), ""
    if (run / "refused.txt").is_file():
        expected = "a delivered model; refused.txt says why this one was refused"
    elif (status := manifest.get("status", "done")) != "done" and not unfinished:
        expected = f"a finished run; its status is {status}, so resume it, or open it with unfinished=True"
    elif (run.resolve().parent / f".{run.resolve().name}.held").is_file() and not unfinished:
        expected = "a finished run; the gate has not checked this model, so resume it, or open it with unfinished=True"
    elif manifest.get("configuration", {}).get("selection", {}).get("refit") and not _is_first_model(run):
        run /= "final"
        if files_in(run, error).json("manifest.json").get("status") != "done":
            expected = "its final training on all rows, which train --resume finishes"
    if expected:
        raise error(f"Invalid run directory: {path} (expected {expected})")
    return run


def _is_first_model(run: Path) -> bool:
    return run.resolve().name == "first" and (run.resolve().parent / "manifest.json").is_file()


def _linked(directory: Path, error: type[ValueError]) -> Path:
    link = directory / "last-good.txt"
    if not link.is_file():
        return directory
    target = link.read_text(errors="replace").strip()
    if not re.fullmatch(r"[\w.-]+-\d{4}-\d\d-\d\d/(?!\.)[\w.=,-]+", target):
        raise error(f"Invalid {link}: {target!r} (expected NAME-DATE/LABEL)")
    return directory.resolve().parents[1] / target


def _load_pyfunc(path: str) -> Any:
    """MLflow calls this function."""
    name, run = Path(path).name, locate(Path(path).parent)
    files_in(run).read(name)
    loader = importlib.import_module("quorum_serving_5" if name == "serving.onnx" else "mlflow.onnx")
    return loader._load_pyfunc(str(run / name))

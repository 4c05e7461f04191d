"""What QuorumTorch and its model share: calls to the JVM, saving and loading."""

from __future__ import annotations

import base64
import os
import pickle
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

from py4j.protocol import Py4JJavaError
from pyspark.ml import Model
from pyspark.ml.param.shared import HasPredictionCol
from pyspark.ml.util import DefaultParamsReader, DefaultParamsWriter, MLReadable, MLReader, MLWritable, MLWriter
from pyspark.sql import DataFrame

from quorumsgd import jars
from quorumsgd.errors import InvalidInputError, ParameterError, TrainingError, one_line
from quorumsgd.params import KeywordParams
from quorumsgd.stages import active_session, is_connect
from quorumsgd.torch import live_classes, pickling

S = TypeVar("S", bound="TorchStage")


@contextmanager
def calling(dataset: DataFrame | None = None) -> Iterator[Any]:
    """Yields the Java package org.quorumsgd.ml, whose workers then use pyspark's Python, and translates its errors."""
    if dataset is not None and not hasattr(dataset, "sparkSession"):
        raise ParameterError(f"Invalid dataset: {type(dataset).__name__} (expected a Spark DataFrame)")
    session = active_session() if dataset is None else dataset.sparkSession
    if is_connect(session):
        raise InvalidInputError("Invalid session: Spark Connect (expected a classic one, which QuorumTorch needs)")
    jars.require(session)
    context: Any = session.sparkContext
    package = context._jvm.org.quorumsgd.ml
    properties = {"quorum.python.executable": context.pythonExec, "quorum.python.path": os.pathsep.join(sys.path)}
    for name, value in properties.items():
        context.setLocalProperty(name, value)
    try:
        with one_line():
            try:
                yield package
            except Py4JJavaError as error:
                failure = package.PythonFit.failure(error.java_exception)
                if failure is None:
                    raise
                raise (InvalidInputError if failure.startswith("Invalid ") else TrainingError)(failure) from None
    finally:
        for name in properties:
            context.setLocalProperty(name, None)


def pickled(functions: Any, names: str) -> bytes:
    try:
        return pickling.dumps(functions)
    except Exception as error:
        raise ParameterError(
            f"Invalid {names}: {str(error).splitlines()[0]} "
            "(expected functions that can be pickled, which rules out the session, DataFrames and open files)"
        ) from None


def encoded(params: dict[str, Any], functions: set[str]) -> dict[str, Any]:
    """Turns the functions among some parameters into text."""
    return params | {
        name: base64.b64encode(pickling.dumps(params[name])).decode() for name in params.keys() & functions
    }


def decoded(params: dict[str, Any], functions: set[str]) -> dict[str, Any]:
    with live_classes.restored():
        return params | {name: pickle.loads(base64.b64decode(params[name])) for name in params.keys() & functions}


class TorchStage(KeywordParams, HasPredictionCol, MLReadable[Any], MLWritable):
    """A stage that is saved as Spark ML's metadata, and for a model its run beside that."""

    def _saved_params(self) -> dict[str, Any]:
        return {param.name: value for param, value in self._paramMap.items()}

    def _save_data(self, path: str) -> None:
        """Saves what the stage has beside its parameters."""

    @classmethod
    def _restored(cls, path: str, params: dict[str, Any]) -> Any:
        raise NotImplementedError

    def write(self) -> MLWriter:
        return _Writer(self)

    @classmethod
    def read(cls) -> MLReader[Any]:
        return Reader(cls)

    def save(self, path: str | os.PathLike[str]) -> None:
        """Saves the stage on any Hadoop file system. `write().overwrite().save(path)` replaces an earlier one."""
        super().save(os.fspath(path))

    @classmethod
    def load(cls: type[S], path: str | os.PathLike[str]) -> S:
        """Loads a saved stage."""
        stage: S = cls.read().load(os.fspath(path))
        return stage


class _Writer(MLWriter):
    def __init__(self, stage: TorchStage) -> None:
        super().__init__()
        self._stage = stage

    def save(self, path: str) -> None:
        session: Any = self.sparkSession._jsparkSession
        if not self.shouldOverwrite:
            with calling() as package:
                package.StageReplacement.requireVacant(session, path)
            self.saveImpl(path)
            return
        with calling() as package:
            replacement = package.StageReplacement(session, path)
        try:
            self.saveImpl(replacement.draft())
            replacement.publish()
        finally:
            replacement.close()

    def saveImpl(self, path: str) -> None:
        context: Any = active_session().sparkContext
        umask, hadoop = context._jvm.org.quorumsgd.platform.io.Umask, context._jsc.hadoopConfiguration()
        params = self._stage._saved_params()
        umask.applyTo(path, hadoop)
        DefaultParamsWriter.saveMetadata(self._stage, path, self.sc, paramMap=params)
        self._stage._save_data(path)
        umask.applyTo(path, hadoop)


class Reader(MLReader[Any]):
    def __init__(self, kind: type[TorchStage], **options: bool) -> None:
        super().__init__()
        self._kind, self._options = kind, options

    def load(self, path: str) -> Any:
        with calling() as package:
            if issubclass(self._kind, Model) and not package.PythonRun.isSavedStage(path):
                return self._kind._restored(path, {}, **self._options)
        name = f"{self._kind.__module__}.{self._kind.__name__}"
        metadata = DefaultParamsReader.loadMetadata(path, self.sc)
        if metadata["class"] != name:
            raise InvalidInputError(f"Invalid stage in {path}: {metadata['class']} (expected {name})")
        return self._kind._restored(path, metadata["paramMap"], **self._options)._resetUid(metadata["uid"])

"""What the estimators and models share: their columns, and their link to the Java classes of the same names."""

from __future__ import annotations

import os
from typing import Any, TypeVar

from pyspark.ml.param.shared import (
    HasFeaturesCol,
    HasLabelCol,
    HasPredictionCol,
    HasProbabilityCol,
    HasRawPredictionCol,
    HasThresholds,
)
from pyspark.ml.util import JavaMLReadable, JavaMLWritable
from pyspark.ml.wrapper import JavaParams
from pyspark.sql import SparkSession

from quorumsgd import jars
from quorumsgd.errors import one_line
from quorumsgd.params import KeywordParams, declare

JAVA_PACKAGE = "org.quorumsgd.ml"

S = TypeVar("S", bound="Stage")
C = TypeVar("C", bound="ClassifierStage")


def active_session() -> SparkSession:
    """Returns the session, which is started if there is none, with Quorum's jar on it."""
    session = SparkSession.getActiveSession() or jars.own_session()
    jars.require(session)
    return session


def is_connect(session: SparkSession) -> bool:
    return type(session).__module__.startswith("pyspark.sql.connect")


class Stage(
    KeywordParams, JavaParams, HasFeaturesCol, HasLabelCol, HasPredictionCol, JavaMLReadable[Any], JavaMLWritable
):
    """A stage of a Spark ML pipeline.

    pyspark derives the name of the Java class from `__module__`, so the public classes name the Java package there.
    """

    predContribCol = declare("predContribCol", "Column for each feature's contribution (its SHAP value).", str)
    predContribTop = declare("predContribTop", "How many of the strongest contributions each row gets.", int)

    def setPredContribCol(self: S, value: str) -> S:
        """Sets the name of the column of contributions, which transform then adds."""
        return self.setParams(predContribCol=value)

    def setFeaturesCol(self: S, value: str | list[str]) -> S:
        """Sets the feature column; an estimator also takes a list of columns."""
        return self.setParams(featuresCol=value)

    def setPredictionCol(self: S, value: str) -> S:
        """Sets the name of the column of predictions."""
        return self.setParams(predictionCol=value)

    def _transfer_params_to_java(self) -> None:
        """Sends only what has been set, because the Java classes have the same defaults."""
        assert self._java_obj is not None
        for param, value in self._paramMap.items():
            self._java_obj.set(self._make_java_param_pair(param, value))

    def save(self, path: str | os.PathLike[str]) -> None:
        """Saves the stage on any Hadoop file system. `write().overwrite().save(path)` replaces an earlier one."""
        with one_line():
            super().save(os.fspath(path))

    @classmethod
    def load(cls: type[S], path: str | os.PathLike[str]) -> S:
        """Loads a saved stage. A model also opens from the directory of a finished run."""
        active_session()
        with one_line():
            stage: S = cls.read().load(os.fspath(path))
        return stage


class ClassifierStage(Stage, HasProbabilityCol, HasRawPredictionCol, HasThresholds):
    """The further columns of a classifier."""

    def setProbabilityCol(self: C, value: str) -> C:
        """Sets the name of the column of probabilities; an empty name leaves it out."""
        return self.setParams(probabilityCol=value)

    def setRawPredictionCol(self: C, value: str) -> C:
        """Sets the name of the column of log probabilities; an empty name leaves it out."""
        return self.setParams(rawPredictionCol=value)

    def setThresholds(self: C, value: list[float]) -> C:
        """Sets one threshold for each class. The class with the largest probability / threshold is predicted."""
        return self.setParams(thresholds=value)

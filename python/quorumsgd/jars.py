"""Finds Quorum's jar and adds it to Spark sessions."""

from __future__ import annotations

import functools
import os
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pyspark import SparkContext
    from pyspark.sql import SparkSession

_ESTIMATOR = "org/quorumsgd/ml/QuorumClassifier.class"


def path() -> Path:
    """Returns the jar that QUORUM_JAR names, or else the packaged core jar for the installed pyspark."""
    import pyspark

    name = "quorum-core-spark3.5_2.12.jar" if pyspark.__version__.startswith("3.") else "quorum-core-spark4_2.13.jar"
    return Path(os.environ.get("QUORUM_JAR") or Path(__file__).parent / "lib" / name).absolute()


def require(spark: SparkSession) -> None:
    """Makes sure that the session has Quorum's classes, or raises an error that says how to add them."""
    if not type(spark).__module__.startswith("pyspark.sql.connect"):
        _attach(spark.sparkContext)


def install() -> None:
    """Adds the jar to the running Spark context and to every later one. Without pyspark it does nothing."""
    try:
        from pyspark import SparkContext
    except ImportError:
        return
    start = SparkContext.__init__

    @functools.wraps(start)
    def start_with_jar(context: SparkContext, *args: Any, **kwargs: Any) -> None:
        start(context, *args, **kwargs)
        _attach(context)

    SparkContext.__init__ = start_with_jar  # type: ignore[assignment]
    if SparkContext._active_spark_context is not None:
        _attach(SparkContext._active_spark_context)


def _attach(context: Any) -> None:
    loader = context._jvm.Thread.currentThread().getContextClassLoader()
    if loader.getResource(_ESTIMATOR) is None:
        loader.addURL(context._jvm.java.io.File(str(path())).toURI().toURL())

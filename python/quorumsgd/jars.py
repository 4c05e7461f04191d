"""Finds Quorum's jar and adds it to Spark sessions.

The jar is added as spark-submit's option --jars would add it, but after the session has started. The user's own
settings therefore stay as they are, and a jar of Quorum that the user has given, such as the full one, is preferred.
"""

from __future__ import annotations

import contextlib
import functools
import os
import subprocess
import weakref
from collections.abc import Iterator
from contextvars import ContextVar
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pyspark import SparkContext
    from pyspark.sql import SparkSession

_CORE_JARS = {"3.5": "quorum-core-spark3.5_2.12.jar", "4": "quorum-core-spark4_2.13.jar"}
_SCALA = {"3.5": "2.12", "4": "2.13"}
_JAVA = 17
# As in SparkDefaults.java. The optimizing compiler would otherwise take a fifth of a short fit's processor time.
_OPTIMIZES_LATE = (
    "-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000"
    " -XX:Tier4BackEdgeThreshold=400000 -XX:CompileCommand=quiet"
    " -XX:CompileCommand=CompileThresholdScaling,org.quorumsgd.*::*,0.1"
    " -XX:CompileCommand=dontinline,org.quorumsgd.platform.disk.*::*"
    " -XX:CompileCommand=dontinline,org.quorumsgd.vector.LaneSums::add*"
)
_VERSIONS = "org.quorumsgd.platform.driver.Versions"
_MARKER = "org/quorumsgd/cli/Quorum.class"  # in the jar of every release
_VECTOR_MODULE = "jdk.incubator.vector"

_checked: weakref.WeakSet[SparkSession] = weakref.WeakSet()
_starts_own_session = ContextVar("starts_own_session", default=False)


class JarError(RuntimeError):
    """Quorum's classes are not available in a Spark session. The message says why, and what to do."""


def path() -> Path:
    """Returns the jar that the variable QUORUM_JAR names, or else the packaged core jar for the installed pyspark."""
    named = os.environ.get("QUORUM_JAR")
    if named:
        if not Path(named).is_file():
            raise JarError(f"Invalid QUORUM_JAR: {named} (expected a jar file on this machine)")
        return Path(named).absolute()
    package = Path(__file__).absolute().parent
    if package.parent.is_file():  # imported from the jar itself
        return package.parent
    jar = package / "lib" / _CORE_JARS[_spark_line()]
    if not jar.is_file():
        raise JarError(f"Invalid installation: {jar} is missing (expected quorumsgd installed by pip, or QUORUM_JAR)")
    return jar


def require(spark: SparkSession) -> None:
    """Makes sure that the session has Quorum's classes, or raises a JarError that says how to add them."""
    if spark in _checked:
        return
    if type(spark).__module__.startswith("pyspark.sql.connect"):
        _check_server(spark)
    else:
        _attach(spark.sparkContext)
    _checked.add(spark)


def own_session() -> SparkSession:
    """Returns the session for a user who has not asked for one. If it starts on this machine, it authenticates."""
    from pyspark.sql import SparkSession

    outer = _starts_own_session.set(True)
    try:
        return SparkSession.builder.getOrCreate()
    finally:
        _starts_own_session.reset(outer)


def install() -> None:
    """Adds the jar to the running Spark context and to every later one.

    It does nothing without pyspark. A problem is not reported here but by `require`, when Quorum is first used.
    """
    try:
        from pyspark import SparkContext
    except ImportError:
        return
    start = SparkContext.__init__

    @functools.wraps(start)
    def start_with_jar(context: SparkContext, *args: Any, **kwargs: Any) -> None:
        with _jvm_options() if SparkContext._gateway is None else contextlib.nullcontext():
            start(context, *args, **kwargs)
        _try_to_attach(context)

    create = SparkContext._initialize_context

    @functools.wraps(create)
    def create_with_plugin(context: Any, conf: Any) -> Any:
        if _starts_own_session.get() and conf.get("spark.master").partition("[")[0] == "local":
            conf.setIfMissing("spark.authenticate", "true")
        # Spark loads plugins while the context starts, on the executors too.
        if "org.quorumsgd." in conf.get("spark.plugins", ""):
            with contextlib.suppress(JarError):
                if (url := _load(context)) is not None:
                    conf.set("spark.jars", ",".join(filter(None, (conf.get("spark.jars", ""), url))))
        return create(context, conf)

    SparkContext._initialize_context = create_with_plugin  # type: ignore[method-assign, assignment]
    SparkContext.__init__ = start_with_jar  # type: ignore[assignment]
    if SparkContext._active_spark_context is not None:
        _try_to_attach(SparkContext._active_spark_context)


def _spark_line() -> str:
    from pyspark import __version__ as version

    for line in _CORE_JARS:
        if version.startswith(line + "."):
            return line
    raise JarError(f"Invalid pyspark: {version} (expected 3.5 or 4)")


@contextlib.contextmanager
def _jvm_options() -> Iterator[None]:
    """Gives a driver that starts now and its executors the commands' compiler thresholds, and the vector module."""
    from pyspark import __version__ as version

    before, options = os.environ.get("SPARK_SUBMIT_OPTS"), _OPTIMIZES_LATE
    if version.startswith("3.") and _java_has_vector_module():  # Spark 4 adds the module by itself
        options += f" --add-modules={_VECTOR_MODULE}"
    os.environ["SPARK_SUBMIT_OPTS"] = f'{options} "-Dspark.executor.defaultJavaOptions={options}" {before or ""}'
    try:
        yield
    finally:
        if before is None:
            os.environ.pop("SPARK_SUBMIT_OPTS", None)
        else:
            os.environ["SPARK_SUBMIT_OPTS"] = before


def _java_has_vector_module() -> bool:
    home = os.environ.get("JAVA_HOME")
    java = os.path.join(home, "bin", "java") if home else "java"
    try:
        return _VECTOR_MODULE.encode() in subprocess.run([java, "--list-modules"], capture_output=True).stdout
    except OSError:
        return False


def _try_to_attach(context: SparkContext) -> None:
    with contextlib.suppress(JarError):
        _attach(context)


def _attach(context: Any) -> None:
    from py4j.protocol import Py4JError

    url = _load(context)
    try:
        scala_context = context._jsc.sc()
        if (
            url
            and not scala_context.isLocal()
            and f"/{path().name}\n" not in scala_context.listJars().mkString("", "\n", "\n")
        ):
            context._jsc.addJar(url)
    except Py4JError as error:
        raise _missing("spark.jars") from error


def _load(context: Any) -> str | None:
    """Gives the driver the jar and returns its URL, unless the user has given another jar."""
    from py4j.protocol import Py4JError

    loader = context._jvm.java.lang.Thread.currentThread().getContextClassLoader()
    found = loader.getResource(_MARKER)
    try:
        jar = path()
    except JarError:
        if found is None:
            raise
        return None
    url = context._jvm.java.io.File(str(jar)).toURI().toURL()
    if found is not None and not found.toString().startswith(f"jar:{url.toString()}!"):
        return None
    try:
        if found is None:
            _check_platform(context._jvm)
            _application_loader(context, loader).addURL(url)
    except Py4JError as error:
        raise _missing("spark.jars") from error
    return str(url.toString())


def _check_platform(jvm: Any) -> None:
    java = jvm.java.lang.System.getProperty("java.specification.version")
    if int(java.split(".")[0]) < _JAVA:
        raise JarError(f"Invalid JAVA_HOME: Java {java} (expected Java {_JAVA} or newer)")
    scala, line = jvm.scala.util.Properties.versionNumberString(), _spark_line()
    if not scala.startswith(_SCALA[line] + "."):
        raise JarError(f"Invalid SPARK_HOME: Spark {line} built for Scala {scala} (expected Scala {_SCALA[line]})")


def _application_loader(context: Any, loader: Any) -> Any:
    """Returns the class loader that spark-submit has made for the application; all threads of the driver see it."""
    from py4j.java_gateway import is_instance_of

    outermost = None
    while loader is not None:
        if is_instance_of(context._gateway, loader, "org.apache.spark.util.MutableURLClassLoader"):
            outermost = loader
        loader = loader.getParent()
    if outermost is None:
        raise _missing("spark.jars")
    return outermost


def _check_server(spark: SparkSession) -> None:
    from pyspark.errors import AnalysisException

    if spark.version.startswith("3."):
        raise JarError(f"Invalid Spark Connect server: Spark {spark.version} (expected Spark 4, or a classic session)")
    try:
        spark.sql(f"SELECT reflect('{_VERSIONS}', 'quorum')").schema  # noqa: B018 (the analysis loads the class)
    except AnalysisException as error:
        if _VERSIONS in str(error):  # a server may also forbid the function
            raise _missing("the Connect server's option --jars") from None


def _missing(setting: str) -> JarError:
    return JarError(f"Invalid Spark session: it lacks Quorum's jar (expected {path()} in {setting} at its start)")

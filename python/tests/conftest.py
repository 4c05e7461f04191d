"""The Spark session that all tests share.

The installed pyspark decides between Spark 3.5 and 4. QUORUM_TEST_SESSION=connect asks for a Spark Connect session,
and QUORUM_JAR names another jar than the packaged one.
"""

import os
import signal
import socket
import sys
from collections.abc import Iterator
from pathlib import Path

import pyspark
import pytest
from passed_tests import PassedTests
from pyspark.sql import SparkSession

import quorumsgd  # noqa: F401 (adds the jar to the session)

ROOT = Path(__file__).resolve().parents[2]
CONNECT = os.environ.get("QUORUM_TEST_SESSION") == "connect"
LONG_TEST_SECONDS = 2 * 3600

os.environ.update(
    PYSPARK_PYTHON=sys.executable,
    SPARK_LOCAL_IP="127.0.0.1",
    OMP_NUM_THREADS="1",
    MLFLOW_DISABLE_TELEMETRY="true",
    LOG4J_CONFIGURATION_FILE=str(ROOT / "conf" / "log4j2.properties"),
)
# Most code of a test runs too few times for the optimising compiler to pay.
os.environ.setdefault("SPARK_SUBMIT_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ReservedCodeCacheSize=240m")
# bin/phase sends SIGINT at its time limit, which a background job would ignore.
signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--stand-in", action="store_true", help="compute PyTorch models on the GPU of stand_in.py")


def pytest_configure(config: pytest.Config) -> None:
    if config.getoption("--stand-in"):
        import stand_in

        stand_in.install(only_for="quorumsgd")
        os.environ.update(PYSPARK_PYTHON=stand_in.__file__, STAND_IN_DEVICE="cuda")
    if file := os.environ.pop("QUORUM_PASSED_TESTS", ""):
        config.pluginmanager.register(PassedTests(Path(file), f"{pyspark.__version__}{'-connect' * CONNECT}"))


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if not CONNECT:
        items[:] = [item for item in items if not item.get_closest_marker("connect_only")]
    if config.getoption("--stand-in"):
        items[:] = [item for item in items if not item.get_closest_marker("cpu_only")]
    for item in items:
        if item.get_closest_marker("long") and not item.get_closest_marker("timeout"):
            item.add_marker(pytest.mark.timeout(LONG_TEST_SECONDS))


def pytest_keyboard_interrupt() -> None:
    print(f"\n[ERROR] Interrupted in {os.environ.get('PYTEST_CURRENT_TEST', 'no test')}", file=sys.stderr, flush=True)


@pytest.fixture(scope="session")
def spark(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SparkSession]:
    """A local session with two cores. Tests must not stop it."""
    builder = SparkSession.builder.config(
        map={
            "spark.driver.memory": "2g",
            "spark.ui.enabled": "false",
            "spark.ui.showConsoleProgress": "false",
            "spark.sql.shuffle.partitions": "2",
            "spark.sql.warehouse.dir": str(tmp_path_factory.mktemp("warehouse")),
            "spark.broadcast.blockSize": "256k",
            "spark.buffer.pageSize": "1m",
        }
    )
    session = (_connect(builder) if CONNECT else builder.master("local[2]")).getOrCreate()
    yield session
    session.stop()


def _connect(builder: SparkSession.Builder) -> SparkSession.Builder:
    """Asks for a local Connect server on a free port, so that several test runs can share a machine."""
    from pyspark.sql.connect.client import DefaultChannelBuilder

    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    DefaultChannelBuilder.default_port = staticmethod(lambda: port)
    binding = {"spark.connect.grpc.binding.address": "127.0.0.1", "spark.connect.grpc.binding.port": port}
    return builder.config(map=binding).remote("local[2]")

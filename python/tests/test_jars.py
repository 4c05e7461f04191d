"""The package brings its jar to a session, or says how to."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from pyspark import SparkContext
from pyspark.sql import SparkSession

from quorumsgd import jars

ON_A_RUNNING_CLUSTER = """
from pyspark.sql import SparkSession
spark = SparkSession.builder.master("local-cluster[1,2,1024]").config(map={
    "spark.executor.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
    "spark.sql.shuffle.partitions": "2",
    "spark.ui.enabled": "false",
}).getOrCreate()
rows = spark.sql("SELECT double(id) x, if(id < 100, 'low', 'high') label FROM range(200)")
rows.count()

from quorumsgd import QuorumClassifier
model = QuorumClassifier(features_col=["x"], agents=2, epochs=5).fit(rows)
print(model.transform(rows).where("prediction = label").count())
"""


@pytest.mark.spark4
@pytest.mark.connect
def test_a_session_that_starts_after_the_import_has_the_jar_and_the_vector_module(spark: SparkSession) -> None:
    assert spark.sql("SELECT reflect('org.quorumsgd.platform.driver.Versions', 'quorum')").first()[0][0].isdigit()
    jars.require(spark)
    assert SparkContext._jvm.java.lang.ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent()


@pytest.mark.spark4
@pytest.mark.connect
def test_a_session_without_the_classes_gets_one_line(spark: SparkSession, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(jars, "_VERSIONS", "org.quorumsgd.Absent")
    monkeypatch.setattr(jars, "_MARKER", "org/quorumsgd/Absent.class")
    monkeypatch.setattr(jars, "_checked", set())
    monkeypatch.setenv("QUORUM_JAR", "absent.jar")
    with pytest.raises(
        jars.JarError, match=r"^Invalid QUORUM_JAR: absent.jar \(expected a jar file on this machine\)$"
    ):
        jars.require(spark)


@pytest.mark.connect_only
def test_a_server_without_the_classes_is_told_the_jar(spark: SparkSession, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(jars, "_VERSIONS", "org.quorumsgd.Absent")
    monkeypatch.setattr(jars, "_checked", set())
    with pytest.raises(jars.JarError, match=r"\.jar in the Connect server's option --jars at its start\)$"):
        jars.require(spark)


@pytest.mark.long
@pytest.mark.spark4
def test_the_import_brings_the_jar_to_executors_that_already_run(tmp_path: Path) -> None:
    import pyspark

    home = tmp_path / "spark"  # a local cluster writes into its home
    home.mkdir()
    for entry in Path(os.environ.get("SPARK_HOME") or Path(pyspark.__file__).parent).iterdir():
        (home / entry.name).symlink_to(entry)
    scala = "2.12" if pyspark.__version__.startswith("3.") else "2.13"
    environment = {**os.environ, "SPARK_HOME": str(home), "SPARK_SCALA_VERSION": scala}
    done = subprocess.run(
        [sys.executable, "-c", ON_A_RUNNING_CLUSTER], cwd=tmp_path, env=environment, capture_output=True, text=True
    )
    assert done.returncode == 0, done.stderr
    assert int(done.stdout.split()[-1]) > 180

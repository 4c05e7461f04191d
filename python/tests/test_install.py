"""pip builds the package, with its jars, from a git URL. The wheel of the other tests takes jars that exist."""

import os
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest
from conftest import ROOT

FIT = """
from pyspark.sql import SparkSession
from quorumsgd import QuorumClassifier, jars
spark = SparkSession.builder.master("local[2]").config("spark.ui.enabled", "false").getOrCreate()
rows = spark.sql("SELECT double(id) x, if(id < 100, 'low', 'high') label FROM range(200)")
assert QuorumClassifier(features_col=["x"], agents=2, epochs=1).fit(rows).transform(rows).count() == 200
print(jars.path().parent)
"""


@pytest.mark.long
def test_the_package_from_a_git_url_has_both_jars_and_trains(tmp_path: Path) -> None:
    copy, site = tmp_path / "checkout", tmp_path / "site"
    environment = {name: value for name, value in os.environ.items() if name not in ("QUORUM_JAR", "QUORUM_BUILT")}
    environment["PYTHONPATH"] = str(site)

    def run(*command: str | Path) -> str:
        return subprocess.check_output(command, cwd=tmp_path, env=environment, text=True)

    run("git", "init", "-q", copy)
    run("git", f"--git-dir={copy}/.git", f"--work-tree={ROOT}", "-C", ROOT, "add", "-A")
    author = ["-c", "user.name=test", "-c", "user.email=test@example.org"]
    run("git", "-C", copy, *author, "commit", "-q", "--no-gpg-sign", "-m", "The working tree")
    options = ["--no-build-isolation", "--no-deps", "--no-index", "--no-cache-dir", f"--target={site}"]
    url = copy.as_uri().replace("file://", "file://localhost")  # Older versions of pip require a host.
    run(sys.executable, "-m", "pip", "install", *options, f"quorumsgd @ git+{url}#subdirectory=python")

    lib = site / "quorumsgd" / "lib"
    assert run(sys.executable, "-c", FIT).splitlines()[-1] == str(lib)
    with zipfile.ZipFile(lib / "quorum-core-spark4_2.13.jar") as jar:
        assert "org/quorumsgd/cli/Quorum.class" in jar.namelist()

"""Builds the core jars with Maven and puts them into the package. Everything else is in pyproject.toml."""

import os
import shutil
import subprocess
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py
from setuptools.command.sdist import sdist

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent
LIB = HERE / "quorumsgd" / "lib"
PACKED = [
    "spark-job/target/quorum-core-spark3.5_2.12.jar",
    "spark-job/spark-4/target/quorum-core-spark4_2.13.jar",
    "LICENSE",
    "NOTICE",
    "examples/penguins.csv",
]
MAVEN_ARGUMENTS = "-B -q -Pspark4 -pl spark-job/spark-4 -am package -Dcore-only -Dmaven.test.skip"


def find(program: str, name: str, folder: str | None = None) -> str:
    found = shutil.which(program, path=folder)
    if found is None:
        raise SystemExit(
            f"Invalid {'JAVA_HOME' if folder else 'PATH'}: no {program} (expected {name} to build the jars)"
        )
    return found


def run_maven() -> None:
    java_home = os.environ.get("JAVA_HOME")
    find("javac", "JDK 17 or newer", os.path.join(java_home, "bin") if java_home else None)
    maven = find("mvn", "Maven 3.10 or newer")
    if subprocess.run([maven, *MAVEN_ARGUMENTS.split()], cwd=ROOT).returncode:
        raise SystemExit("Maven could not build Quorum's jars; its errors are above")


def build_jars() -> None:
    if not (ROOT / "spark-job" / "pom.xml").is_file():
        if not all((LIB / Path(file).name).is_file() for file in PACKED):
            raise SystemExit(f"Invalid source: {HERE} (expected the folder python of a whole checkout of Quorum)")
        return  # a source distribution, which has the jars already
    if not os.environ.get("QUORUM_BUILT"):  # bin/release and the tests have run Maven themselves
        run_maven()
    shutil.copytree(ROOT / "licenses", LIB / "licenses", dirs_exist_ok=True)
    for file in PACKED:
        shutil.copy(ROOT / file, LIB)


class BuildWithJars(build_py):
    def run(self) -> None:
        build_jars()
        super().run()


class SourcesWithJars(sdist):
    def run(self) -> None:
        build_jars()
        super().run()


setup(cmdclass={"build_py": BuildWithJars, "sdist": SourcesWithJars})

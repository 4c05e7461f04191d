"""The driver of a fit is stopped at a seeded moment, a retry finishes the run, and the driver wakes up.

Each driver is this file as a program, and StalledDriverIT does the same with commands.
"""

import json
import os
import random
import signal
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from contextlib import contextmanager, suppress
from pathlib import Path
from xml.etree import ElementTree

import pytest
import torch
from conftest import ROOT
from pyspark.sql import SparkSession

from quorumsgd import QuorumTorch, TrainingError

JARS = ROOT / "spark-job/object-store/target"
ROUNDS = 12


def session(settings):
    usual = {"spark.ui.enabled": False, "spark.sql.shuffle.partitions": 2, "spark.hadoop.quorum.writer.timeout": 4}
    return SparkSession.builder.master("local[2]").config(map=usual | settings).getOrCreate()


def fit(spark, directory, name):
    rows = spark.range(0, 200, 1, 2).selectExpr("array(float(id / 200)) x", "array(float(id / 70)) y")
    return QuorumTorch(
        model=lambda: torch.nn.Linear(1, 1),
        loss=lambda model, rows: (model(rows["x"]) - rows["y"]).square().mean(),
        **{"agents": 2, "batch_size": 8, "rounds": ROUNDS, "coupling_period": 1, "checkpoint_every_rounds": 1},
        output_dir=directory,
        resume=name,
    ).fit(rows)


class Driver:
    """A process that fits each run whose name it is given, and answers with the hash or the error."""

    def __init__(self, place):
        command = [sys.executable, __file__, place.directory, json.dumps(place.settings)]
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True
        )

    def begin(self, name):
        print(name, file=self.process.stdin, flush=True)

    def end(self):
        return next(line for line in self.process.stdout if line.startswith("=")).strip("=\n")

    def signal(self, number):
        os.killpg(self.process.pid, number)


class Disk:
    def __init__(self, home):
        self.directory, self.settings = str(home / "runs"), {}

    def files(self, name):
        found = {}
        for folder, _, names in os.walk(Path(self.directory, name)):
            for file in (Path(folder, each) for each in names):
                with suppress(FileNotFoundError):
                    found[str(file)] = file.stat().st_mtime_ns, file.read_bytes()
        return found


class Store:
    def __init__(self, address):
        self.directory, self._bucket = "s3a://quorum/runs", f"{address}/quorum"
        client = {
            "endpoint": address,
            "endpoint.region": "us-east-1",
            "path.style.access": True,
            "access.key": "any",
            "secret.key": "any",
            "aws.credentials.provider": "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider",
        }
        self.settings = {f"spark.hadoop.fs.s3a.{key}": value for key, value in client.items()}
        for _ in range(600):
            with suppress(urllib.error.URLError):
                urllib.request.urlopen(urllib.request.Request(self._bucket, method="PUT")).close()
                break
            time.sleep(0.1)

    def files(self, name):
        with urllib.request.urlopen(f"{self._bucket}?prefix=runs/{name}/") as answer:
            listed = ElementTree.parse(answer).findall("{*}Contents")
        found = {each.findtext("{*}Key"): [part.text for part in each] for each in listed}
        return {key: value for key, value in found.items() if not key.endswith("/")}


@contextmanager
def store(home):
    assert JARS.is_dir(), "bin/install-tools store"
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"http://127.0.0.1:{probe.getsockname()[1]}"
    settings = f"s3proxy.endpoint={address} s3proxy.authorization=none jclouds.provider=transient"
    (home / "s3proxy").write_text(f"{settings} jclouds.identity=any jclouds.credential=any".replace(" ", "\n"))
    (home / "logback.xml").write_text('<configuration><root level="WARN"/></configuration>')
    java = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{home}:{JARS}/server/*", "org.gaul.s3proxy.Main"]
    with subprocess.Popen([*java, "--properties", home / "s3proxy"]) as server:
        try:
            yield Store(address)
        finally:
            server.kill()


@pytest.fixture(params=["disk", "store"])
def place(request, tmp_path, monkeypatch):
    if request.param == "disk":
        yield Disk(tmp_path)
    else:
        monkeypatch.setenv("SPARK_DIST_CLASSPATH", f"{JARS}/client/*")
        with store(tmp_path) as started:
            yield started


@pytest.mark.parametrize("seeds", [range(2), pytest.param(range(2, 12), marks=pytest.mark.long)], ids=["few", "many"])
def test_the_files_of_the_finished_run_never_change(place, seeds):
    stalled, retry = Driver(place), Driver(place)
    try:
        retry.begin("whole")
        undisturbed, ends = None, []
        for seed in seeds:
            name, draw = f"run-{seed}", random.Random(seed)
            sign = f"checkpoints/round-{draw.randrange(1, ROUNDS - 2):09d}"
            stalled.begin(name)
            while not any(sign in file or file.endswith("summary.json") for file in place.files(name)):
                assert stalled.process.poll() is None
                time.sleep(0.005)
            time.sleep(draw.random() / 20)
            stalled.signal(signal.SIGSTOP)
            undisturbed = undisturbed or retry.end()

            retry.begin(name)
            assert retry.end() == undisturbed
            finished = place.files(name)
            stalled.signal(signal.SIGCONT)
            ends.append(stalled.end())

            assert place.files(name) == finished, f"seed {seed}"
        superseded = [end for end in ends if end != undisturbed]
        assert superseded
        assert all(end.endswith("because another attempt has taken over") for end in superseded), superseded
    finally:
        for driver in (stalled, retry):
            driver.signal(signal.SIGKILL)
            driver.process.communicate()


if __name__ == "__main__":
    spark = session(json.loads(sys.argv[2]))
    for line in sys.stdin:
        try:
            print(f"={fit(spark, sys.argv[1], line.strip()).summary['quorum_sha256']}", flush=True)
        except TrainingError as error:
            print(f"={error}", flush=True)

"""Times each call that users make beside the plain code that it replaces, at a usual size and at ten times that.

It prints the ratios of the median times, worst first. Each program has run once before it is timed, except the
commands, whose start counts. It needs an idle machine, a built checkout, QUORUM_JAR=spark-job/target/quorum.jar, and
torch, transformers, xgboost, scikit-learn, pillow, matplotlib, mlflow and onnxruntime.
"""

import argparse
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from functools import cached_property, partial
from pathlib import Path
from typing import Any, NamedTuple

import kinds
import pandas as pd
import plain
import pyspark
from kinds import FILES, SUBJECTS, Module, Subject
from pyspark import cloudpickle
from pyspark.sql import DataFrame, SparkSession

from quorumsgd import QuorumClassificationModel, QuorumTorchModel

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
QUORUM = ROOT / "bin" / "quorum"
SIZES = (1, 10)
# A program returns its own seconds if only a part of it counts.
Program = Callable[[], object]
Transform = Callable[[DataFrame], DataFrame]


class Call(NamedTuple):
    name: str
    peer: str
    programs: Callable[[], tuple[Program, Program]]
    warms_up: bool = True


def run(*command: object) -> str:
    """The commands find their own jar and Spark."""
    hidden = ("QUORUM_JAR", "SPARK_HOME") if command[0] == QUORUM else ()
    options: Any = {"cwd": ROOT, "env": {name: value for name, value in os.environ.items() if name not in hidden}}
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False, **options)
    if done.returncode:
        sys.exit(f"{command[:2]} has failed:\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
    return str(done.stdout)


def drain(transform: Transform, rows: DataFrame) -> None:
    transform(rows).write.format("noop").mode("overwrite").save()


class ModelCalls:
    """The calls of one subject at one size. Rows and models are made when a call first needs them."""

    def __init__(self, spark: SparkSession, name: str, size: int, work: Path) -> None:
        self.spark, self.name, self.size, self.folder = spark, name, size, work / name / str(size)
        self.subject: Subject = SUBJECTS[name]
        self.saved, self.plain = str(work / name / "saved"), str(work / name / "plain")
        self.folder.mkdir(parents=True)

    @cached_property
    def rows(self) -> DataFrame:
        (self.folder / "rows").mkdir()
        for file in range(FILES):
            part = self.subject.part(self.subject.rows * self.size // FILES, file)
            part.to_parquet(self.folder / "rows" / f"{file}.parquet")
        return self.spark.read.parquet(str(self.folder / "rows"))

    @cached_property
    def model(self) -> Any:
        """All sizes apply the same models."""
        if not Path(self.saved).exists():
            usual = self.rows.sample(1 / self.size, seed=1)
            self.subject.fit(usual).save(self.saved)
            self.subject.plain_fit(usual, self.plain)
        stage: Any = QuorumClassificationModel if self.name in ("table", "images") else QuorumTorchModel
        return stage.load(self.saved)

    def all(self) -> Iterator[Call]:
        is_module = isinstance(self.subject, Module)
        peer = "mapInArrow" if is_module else "xgboost.spark"
        yield Call("fit", "TorchDistributor" if is_module else peer, self.fit, warms_up=False)
        yield Call("transform", peer, partial(self.applying, drain))
        if is_module:
            yield Call("transform", "predict_batch_udf", partial(self.applying, drain, udf=True))
        yield Call("stream", "predict_batch_udf" if is_module else peer, partial(self.applying, self.stream, is_module))
        yield Call("load and transform", peer, self.load)
        yield Call("score", f"a script with {peer}", self.score, warms_up=False)
        if self.name != "images":  # Their MLflow model takes pixels, and no files.
            yield Call("served model", "mlflow.pyfunc of the plain model", self.served)

    def fit(self) -> tuple[Program, Program]:
        self.model  # noqa: B018 (its fits are the warm-up)
        plain = partial(self.subject.plain_fit, self.rows, str(self.folder / "plain"))
        return partial(self.subject.fit, self.rows), plain

    def applying(self, use: Callable[[Transform, DataFrame], None], udf: bool = False) -> tuple[Program, Program]:
        ours, subject = self.model.transform, self.subject
        plain = subject.udf(self.plain) if udf and isinstance(subject, Module) else subject.plain_load(self.plain)
        return partial(use, ours, self.rows), partial(use, plain, self.rows)

    def stream(self, transform: Transform, rows: DataFrame) -> None:
        """Each file is a micro-batch."""
        files = self.spark.readStream.schema(rows.schema).option("maxFilesPerTrigger", 1)
        written = transform(files.parquet(str(self.folder / "rows"))).writeStream.format("noop")
        with tempfile.TemporaryDirectory() as state:
            written.option("checkpointLocation", state).trigger(availableNow=True).start().awaitTermination()

    def load(self) -> tuple[Program, Program]:
        few = self.spark.createDataFrame(self.rows.take(10 * self.size), self.rows.schema).coalesce(1).cache()
        stage = type(self.model)
        return (
            lambda: drain(stage.load(self.saved).transform, few),
            lambda: drain(self.subject.plain_load(self.plain), few),
        )

    def score(self) -> tuple[Program, Program]:
        self.model, self.rows  # noqa: B018 (they are written)
        rows, to = self.folder / "rows", self.folder / "scores"
        return (
            partial(run, QUORUM, "score", self.saved, "--data", rows, "--to", to, "--overwrite"),
            partial(run, sys.executable, HERE / "plain.py", "score", self.name, self.plain, rows, f"{to}-plain"),
        )

    def served(self) -> tuple[Program, Program]:
        import mlflow

        self.model  # noqa: B018 (it is written)
        rows = self.subject.part(self.subject.served_rows * self.size, FILES).drop(columns="label")
        ours = mlflow.pyfunc.load_model(f"{self.saved}/run")
        predict = self.subject.plain_served(self.plain)

        class Plain(mlflow.pyfunc.PythonModel):  # type: ignore[name-defined, misc]
            def predict(self, context: Any, model_input: pd.DataFrame, params: Any = None) -> Any:
                return predict(model_input)

        signature = mlflow.models.infer_signature(rows.head())
        mlflow.pyfunc.save_model(self.folder / "served", python_model=Plain(), signature=signature, pip_requirements=[])
        return partial(ours.predict, rows), partial(mlflow.pyfunc.load_model(str(self.folder / "served")).predict, rows)


def other_calls(size: int, work: Path) -> Iterator[Call]:
    def train(configuration: str, name: str, *options: object) -> Path:
        folder = Path(tempfile.mkdtemp(dir=work))
        run(QUORUM, "train", configuration, "--run-id", name, "--set", f"output.dir={folder}", *options)
        return folder / name

    def export() -> tuple[Program, Program]:
        trained = train("conf/digits.conf", "run", "--set", f"epochs={3 * size}", "--set", "model.preset=mlp")
        return (
            partial(run, QUORUM, "export", trained, "--to", trained.parent / "ours"),
            partial(run, sys.executable, HERE / "plain.py", "export", trained, trained.parent / "plain"),
        )

    def master(name: str) -> float:
        path = f"{ROOT}/spark-job/target/quorum.jar{os.pathsep}{Path(pyspark.__file__).parent}/jars/*"
        source = ROOT / "benchmarks/deeplearning4j/src/main/java/org/quorumsgd/peers/Masters.java"
        opened = (f"--add-opens=java.base/{each}=ALL-UNNAMED" for each in ("sun.nio.ch", "java.nio", "java.util"))
        return float(run("java", *opened, "-cp", path, source, name, 10_000 * size).split()[-1])

    def round_seconds(placement: str, *options: object) -> float:
        stated = ("--set", f"epochs={3 * size}", "--set", f"placement={placement}")
        rounds = pd.read_csv(train("conf/digits.conf", "run", *stated, *options) / "rounds.csv")
        return float((rounds.wall_seconds.diff() / rounds["round"].diff())[len(rounds) // 2 :].median())

    executors = partial(round_seconds, "spread", "--master", "local-cluster[2,1,1024]")
    masters = partial(master, "quorum"), partial(master, "averaging")
    yield Call("export", "a script with pandas and matplotlib", export, warms_up=False)
    yield Call("Deeplearning4j's master", "ParameterAveragingTrainingMaster", lambda: masters, warms_up=False)
    yield Call("QSGD round on executors", "threads", lambda: (executors, partial(round_seconds, "packed")), False)


def medians(call: Call, runs: int) -> list[float]:
    programs = call.programs()
    turns = [[timed(program) for program in programs] for _ in range(runs + call.warms_up)]
    return [statistics.median(seconds) for seconds in zip(*turns[-runs:], strict=True)]


def timed(program: Program) -> float:
    began = time.perf_counter()
    result = program()
    return result if isinstance(result, float) else time.perf_counter() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", default="", help="a regular expression for 'SUBJECT CALL xSIZE'")
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", GLOO_SOCKET_IFNAME="lo", PYSPARK_PYTHON=sys.executable)
    os.environ.update(OMP_NUM_THREADS="1", MLFLOW_DISABLE_TELEMETRY="true")
    cloudpickle.register_pickle_by_value(kinds)
    lines = []
    with plain.session() as spark, tempfile.TemporaryDirectory() as work:
        os.chdir(work)  # MLflow leaves a database there.
        for name in [*SUBJECTS, "other"]:
            for size in SIZES:
                calls = ModelCalls(spark, name, size, Path(work)).all() if name in SUBJECTS else None
                for call in calls or other_calls(size, Path(work)):
                    if re.search(options.only, title := f"{name} {call.name} x{size}"):
                        ours, peers = medians(call, options.runs)
                        lines.append((ours / peers, f"{title:40} {ours:8.3f} s {peers:8.3f} s  {call.peer}"))
                        print(f"{lines[-1][0]:6.2f}  {lines[-1][1]}", file=sys.stderr, flush=True)
    print(f"{'ratio':>6}  {'call':40} {'Quorum':>10} {'peer':>10}")
    for ratio, line in sorted(lines, reverse=True):
        print(f"{ratio:6.2f}  {line}")


if __name__ == "__main__":
    main()

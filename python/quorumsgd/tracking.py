"""Logs a fit to MLflow with MLflow's own client, so that every tracking URI and every kind of credentials works.

It logs what `org.quorumsgd.tracking.MlflowRecord` logs for the command line. A failure is a warning and never an error.
"""

import csv
import importlib.util
import io
import json
import logging
import math
import os
import re
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

_LOG = logging.getLogger(__name__)
_VARIABLES = ("MLFLOW_TRACKING_URI", "MLFLOW_EXPERIMENT_NAME", "MLFLOW_EXPERIMENT_ID", "MLFLOW_RUN_ID")

_MODEL = (
    "model.json",
    "preparation.json",
    "checksums.json",
    "quorum_usable_1.py",
    "conda.yaml",
    "python_env.yaml",
    "requirements.txt",
    "MLmodel",
)
# The files of each kind of model. The first one tells the kind.
_KINDS = (
    ("serving.onnx", "quorum_serving.py", *(f"quorum_serving_{version}.py" for version in (2, 3, 4, 5))),
    (
        "python.json",
        "model.safetensors",
        "model.pkl",
        "model.py",
        "reading.json",
        "quorum_torch_serving.py",
        "quorumsgd.zip",
    ),
    ("model.onnx",),
)
_ARTIFACTS = ("report.html", "model.zip", "model.onnx")
_FILES = (
    "manifest.json",
    "summary.json",
    "evaluation.json",
    "metrics.json",
    "rounds.csv",
    "metrics.csv",
    *_ARTIFACTS,
    *_MODEL,
)

# An MLflow run that has this tag holds a training run already.
_DIRECTORY_TAG = "quorum.directory"
# It is set last, to the time at which the training has ended.
_LOGGED_TAG = "quorum.end"
_WITHOUT_EFFECT = re.compile(
    r"name|placement|shuffle|gradient\.prefetch|evaluation\.(every-epochs|each-agent)"
    r"|data\.(detection|table)|(probe|theory|log|checkpoint|lineage|deadline|output)\..*"
)
_NOT_IN_A_NAME = re.compile(r"[^\w.\- /]")  # MLflow rejects the whole batch for one such character.
_CREDENTIALS = re.compile(r"://[^/\s]+@")  # MLflow's errors quote the tracking URI.
_LONGEST_VALUE = 500
_MOST_ROUNDS = 1000
_FINAL_METRICS = ("train_loss", "validation_loss", "validation_error", "test_loss", "test_error")

# Parallel fits, as in a CrossValidator, must not take the same run or create the same store.
_ONE_AT_A_TIME = threading.Lock()


def is_wanted() -> bool:
    """Returns whether this thread has an active run, or the user has chosen an experiment or a tracking URI."""
    if any(os.environ.get(name) for name in _VARIABLES):  # set_experiment and set_tracking_uri set these too
        return "mlflow" in sys.modules or importlib.util.find_spec("mlflow") is not None
    mlflow = sys.modules.get("mlflow")
    return mlflow is not None and mlflow.active_run() is not None


def log_fit(read: Callable[[str], bytes | None], *, is_repeated: bool = False) -> None:
    """Logs a finished run. `read` returns one of its files, or None if it has no such file.

    A run that an earlier fit has finished is logged only if that one has not got so far.
    """
    try:
        kind = next((names for names in _KINDS if read(names[0]) is not None), ())
        files = {name: content for name in {*_FILES, *kind} if (content := read(name)) is not None}
        with _ONE_AT_A_TIME:
            if not (is_repeated and _is_logged(json.loads(files["manifest.json"]))):
                _log(files, (*kind, *_MODEL))
    except Exception as error:
        cause = _CREDENTIALS.sub("://*********@", " ".join(str(error).split()))
        _LOG.warning("The fit is not logged to MLflow: %s", cause)


def _is_logged(manifest: Mapping[str, Any]) -> bool:
    import mlflow

    found = f"tags.`{_DIRECTORY_TAG}` = '{manifest['run_id']}' and tags.`{_LOGGED_TAG}` = '{manifest['end']}'"
    return len(mlflow.search_runs(filter_string=found, search_all_experiments=True, max_results=1)) > 0


def _log(files: Mapping[str, bytes], model: tuple[str, ...]) -> None:
    import mlflow
    from mlflow.entities import Metric, Param, RunTag

    manifest = json.loads(files["manifest.json"])
    client = mlflow.MlflowClient()
    with _run(client, manifest["run_id"]) as run:
        run_id: str = run.info.run_id
        tags = {_DIRECTORY_TAG: manifest["run_id"], "quorum.configuration_sha256": manifest["configuration_sha256"]}
        start = datetime.fromisoformat(manifest["start"][:19] + "+00:00").timestamp()
        client.log_batch(
            run_id,
            tags=[RunTag(*tag) for tag in tags.items()],
            # MLflow refuses to change a parameter that the user has logged.
            params=[Param(*each) for each in _params(manifest["configuration"]) if each[0] not in run.data.params],
            metrics=[
                Metric(key, value, int(1000 * (start + seconds)), step)
                for key, value, seconds, step in _metrics(files)
                if math.isfinite(value)
            ],
        )
        with tempfile.TemporaryDirectory() as folder:
            _write_artifacts(files, model, Path(folder))
            client.log_artifacts(run_id, folder)
    if "MLmodel" in files and (name := os.environ.get("MLFLOW_REGISTERED_MODEL")):
        mlflow.register_model(f"runs:/{run_id}/model", name)
    client.set_tag(run_id, _LOGGED_TAG, manifest["end"])


@contextmanager
def _run(client: Any, name: str) -> Iterator[Any]:
    """Gives the active run, or a child of it if it holds a fit already, or else a new run of the active experiment."""
    import mlflow

    active = mlflow.active_run()
    given = active.info.run_id if active else os.environ.get("MLFLOW_RUN_ID")
    if not given:
        with mlflow.start_run(run_name=name) as run:
            yield run
    elif _DIRECTORY_TAG not in (run := client.get_run(given)).data.tags:
        yield run
    else:
        child = client.create_run(run.info.experiment_id, tags={"mlflow.parentRunId": given}, run_name=name)
        _LOG.warning("MLflow run %s holds a fit already, so this one is logged to %s", given, child.info.run_id)
        status = "FAILED"
        try:
            yield child
            status = "FINISHED"
        finally:
            client.set_terminated(child.info.run_id, status)


def _params(section: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, str]]:
    for name, value in section.items():
        if isinstance(value, dict):
            yield from _params(value, f"{prefix}{name}.")
        elif value is not None and not _WITHOUT_EFFECT.fullmatch(prefix + name):
            yield prefix + name, (value if isinstance(value, str) else json.dumps(value))[:_LONGEST_VALUE]


def _metrics(files: Mapping[str, bytes]) -> Iterator[tuple[str, float, float, int]]:
    """Gives the name, value, seconds and step of each metric of the rounds, and then of the delivered model."""
    rows = list(csv.DictReader(io.StringIO(files.get("rounds.csv", b"").decode())))
    every = 1 + (len(rows) - 1) // _MOST_ROUNDS
    logged = {}
    for place, row in enumerate(rows):
        if place % every == 0 or place == len(rows) - 1 or row["validation_loss"] or row.get("distortion"):
            logged[row["round"]] = float(row["wall_seconds"])
            for key, value in row.items():
                if value and key != "round":
                    yield key, float(value), float(row["wall_seconds"]), int(row["round"])
    for row in csv.DictReader(io.StringIO(files.get("metrics.csv", b"").decode())):
        if row["round"] in logged and row["value"]:
            yield _allowed(row["name"]), float(row["value"]), logged[row["round"]], int(row["round"])
    summary = json.loads(files["summary.json"])
    delivered = {key: summary[key] for key in _FINAL_METRICS if summary.get(key) is not None}
    if "evaluation.json" in files:
        report = json.loads(files["evaluation.json"])
        for metric in report["metrics"]:
            key = metric["name"].lower().replace("roc ", "").replace("\u00b2", "2").replace(" ", "_")
            delivered[f"{report['split']}_{key}"] = metric["model"]
    delivered.update({f"test_{key}": value for key, value in summary.get("test_measures", {}).items()})
    delivered.update(json.loads(files.get("metrics.json", b"{}")))
    # MLflow shows a metric's last step, so those of the delivered model follow the last round.
    for key, value in delivered.items():
        yield _allowed(key), float(value), summary["seconds"], summary["rounds"] + 1


def _allowed(name: str) -> str:
    """MLflow also takes a name for a path, and rejects one that is not normal."""
    return re.sub(r"/(?=[./]|$)", "_", _NOT_IN_A_NAME.sub("_", name.replace("@", "_at_")))[:250]


def _write_artifacts(files: Mapping[str, bytes], model: tuple[str, ...], folder: Path) -> None:
    """Puts the model into `model`, where MLflow's users look for it, and at the root, where scripts for 0.1 do."""
    paths = [*_ARTIFACTS, *model]
    if "MLmodel" in files:
        (folder / "model").mkdir()
        paths += [f"model/{name}" for name in model]
    for path in map(folder.joinpath, paths):
        if path.name in files:
            path.write_bytes(files[path.name])

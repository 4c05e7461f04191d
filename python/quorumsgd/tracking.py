"""Logs a fit to MLflow with MLflow's own client, so that every tracking URI and every kind of credentials works.

`org.quorumsgd.store.mlflow.MlflowRecord` decides what is logged. A failure is a warning and never an error.
"""

import importlib.util
import json
import logging
import os
import re
import sys
import tempfile
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import lru_cache
from pathlib import Path
from typing import Any

from quorumsgd.results import RunResults

_LOG = logging.getLogger(__name__)
_VARIABLES = ("MLFLOW_TRACKING_URI", "MLFLOW_EXPERIMENT_NAME", "MLFLOW_EXPERIMENT_ID", "MLFLOW_RUN_ID")

# An MLflow run that has this tag holds a training run already.
_DIRECTORY_TAG = "quorum.directory"
# It is set last, to the time at which the training has ended.
_LOGGED_TAG = "quorum.end"
_CREDENTIALS = re.compile(r"://[^/\s]+@")  # MLflow's errors quote the tracking URI.

# Parallel fits, as in a CrossValidator, must not take the same run or create the same store.
_ONE_AT_A_TIME = threading.Lock()


def is_wanted() -> bool:
    """Returns whether this thread has an active run, or the user has chosen an experiment or a tracking URI."""
    if any(os.environ.get(name) for name in _VARIABLES):  # set_experiment and set_tracking_uri set these too
        return "mlflow" in sys.modules or importlib.util.find_spec("mlflow") is not None
    mlflow = sys.modules.get("mlflow")
    return mlflow is not None and mlflow.active_run() is not None


def log_fit(model: RunResults, *, is_repeated: bool = False) -> None:
    """Logs a finished run. One that an earlier fit has finished is logged only if that one has not got so far."""
    try:
        record = json.loads(model._mlflow_record())
        with _ONE_AT_A_TIME:
            if not (is_repeated and _is_logged(record)):
                _log(record, model)
    except Exception as error:
        cause = _CREDENTIALS.sub("://*********@", " ".join(str(error).split()))
        _LOG.warning("The fit is not logged to MLflow: %s", cause)


def _is_logged(record: Mapping[str, Any]) -> bool:
    import mlflow

    found = f"tags.`{_DIRECTORY_TAG}` = '{record['tags'][_DIRECTORY_TAG]}' and tags.`{_LOGGED_TAG}` = '{record['end']}'"
    return len(mlflow.search_runs(filter_string=found, search_all_experiments=True, max_results=1)) > 0


def _log(record: Mapping[str, Any], model: RunResults) -> None:
    import mlflow
    from mlflow.entities import Metric, Param, RunTag

    client = mlflow.MlflowClient()
    with _run(client, record["name"]) as run:
        run_id: str = run.info.run_id
        client.log_batch(
            run_id,
            tags=[RunTag(*tag) for tag in record["tags"].items()],
            # MLflow refuses to change a parameter that the user has logged.
            params=[Param(key, value) for key, value in record["params"].items() if key not in run.data.params],
            metrics=[Metric(**metric) for metric in record["metrics"]],
        )
        with tempfile.TemporaryDirectory() as folder:
            read = lru_cache(1)(model._required_file)  # A model's file has two paths.
            for path, file in sorted(record["artifacts"].items(), key=lambda each: each[1]):
                Path(folder, path).parent.mkdir(exist_ok=True)
                Path(folder, path).write_bytes(read(file))
            client.log_artifacts(run_id, folder)
    if "MLmodel" in record["artifacts"] and (name := os.environ.get("MLFLOW_REGISTERED_MODEL")):
        mlflow.register_model(f"runs:/{run_id}/model", name)
    client.set_tag(run_id, _LOGGED_TAG, record["end"])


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

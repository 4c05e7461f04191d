"""What a finished run says about its training and its model."""

from __future__ import annotations

import html
import io
import json
import os
import re
import tempfile
from abc import ABC, abstractmethod
from pathlib import Path
from typing import TYPE_CHECKING, Any

from quorumsgd.durable import replace_synced
from quorumsgd.errors import InvalidInputError

if TYPE_CHECKING:
    import pandas as pd

_REPORT = re.compile(rb"<!DOCTYPE html>.* - Quorum</title>", re.DOTALL)


class Report:
    """A run's HTML report. A notebook shows it inline."""

    def __init__(self, page: str) -> None:
        self.html = page

    def save(self, path: str | os.PathLike[str]) -> None:
        """Writes the report to a local file, which needs no network to be viewed. It replaces only another report."""
        file = Path(path).resolve()
        if file.exists() and file.stat().st_size and not _REPORT.match(file.read_bytes()):
            raise InvalidInputError(f"Invalid path: {path} (expected a new file, or a report of Quorum)")
        with tempfile.TemporaryDirectory(prefix=".saving-", dir=file.parent) as folder:
            Path(folder, file.name).write_text(self.html, encoding="utf-8")
            replace_synced(Path(folder, file.name), file)

    def _repr_html_(self) -> str:
        return (
            '<iframe title="Quorum report" sandbox="allow-scripts" style="width: 100%; height: 720px; border: 0" '
            f'srcdoc="{html.escape(self.html)}"></iframe>'
        )

    def __repr__(self) -> str:
        return "<Quorum report: a notebook shows it, and save(path) writes it to a file>"


class RunResults(ABC):
    """The results of a run, read from its files."""

    @abstractmethod
    def run_file(self, name: str) -> bytes | None:
        """Returns a file of the run directory, or None if the run has no such file."""

    @abstractmethod
    def _mlflow_record(self) -> str:
        """Returns the run's parameters, tags, metrics and artifacts for MLflow, as JSON."""

    def _required_file(self, name: str) -> bytes:
        content = self.run_file(name)
        if content is None:
            raise InvalidInputError(f"Invalid run: it has no {name} (expected the files that the run wrote)")
        return content

    def _json(self, name: str) -> dict[str, Any]:
        return dict(json.loads(self.run_file(name) or "{}"))

    @property
    def summary(self) -> dict[str, Any]:
        """The run's summary.json: final losses, the delivered round and the hash of the parameters."""
        return self._json("summary.json")

    @property
    def configuration(self) -> dict[str, Any]:
        """The value of every configuration key in the run, including those that were chosen automatically."""
        return dict(self._json("manifest.json")["configuration"])

    @property
    def warnings(self) -> list[str]:
        """What the run has warned of."""
        return (self.run_file("warnings.txt") or b"").decode().splitlines()

    @property
    def history(self) -> pd.DataFrame:
        """A pandas DataFrame with one row per logged round: epoch, train_loss, validation_loss and more."""
        import pandas as pd

        rounds = pd.read_csv(io.BytesIO(self._required_file("rounds.csv")))
        if (own := self.run_file("metrics.csv")) is None:
            return rounds
        values = pd.read_csv(io.BytesIO(own)).pivot(index="round", columns="name", values="value")
        return rounds.join(values, on="round", rsuffix="_own")

    @property
    def evaluation(self) -> dict[str, Any]:
        """The run's evaluation.json: metrics, confusion matrix and curves. It is empty if no rows were held out."""
        return self._json("evaluation.json")

    @property
    def metrics(self) -> dict[str, float]:
        """Metrics such as roc_auc or rmse on the test rows, or else on the validation rows."""
        return {_identifier(metric["name"]): float(metric["model"]) for metric in self.evaluation.get("metrics", [])}

    @property
    def feature_importance(self) -> pd.DataFrame:
        """A pandas DataFrame of how much log loss or RMSE rises when a column is shuffled, the largest rise first."""
        import pandas as pd

        columns = (self.evaluation.get("importance") or {}).get("columns", [])
        rows = [(column["name"], float(column["increase"]), float(column["standard_error"])) for column in columns]
        return pd.DataFrame(rows, columns=["feature", "importance", "standard_error"])

    def report(self) -> Report:
        """Returns the run's report, with curves, metrics and feature importance."""
        return Report(self._required_file("report.html").decode())


def _identifier(name: str) -> str:
    return re.sub(r"\W+", "_", name.replace("²", "2").lower()).strip("_")

"""Nightly warm starts beside cold starts on weekly sales: nights.py SALES.csv WORK [KEY=VALUE...]

SALES.csv has the columns Date and Weekly_Sales. Each night gets four more weeks, and its models are scored on the four
weeks that follow. The first night has nothing to start from, so both of its runs are the same.
"""

import json
import subprocess
import sys
from pathlib import Path

import pandas as pd

QUORUM = Path(__file__).resolve().parents[2] / "bin" / "quorum"
NIGHTS = 5
WEEKS = 4
BATCH = """
name = sales, agents = 4, selection.refit = true
model { preset = table, loss = quantile }
data { path = past.csv, label-column = Weekly_Sales, time-column = Date }
batch.runs = [{ label = cold }, { label = warm, start.from = last-night }]
"""


def quorum(work: Path, *words: str) -> None:
    with (work / "log.txt").open("a") as log:
        subprocess.run([QUORUM, *words], cwd=work, stdout=log, stderr=log, check=True)


def measure(work: Path, run: Path) -> dict[str, float]:
    """Returns the metrics on the next weeks, and the steps of all trainings of the run."""
    quorum(work, "score", str(run), "--data", "next.csv", "--report", f"{run.parent.name}-{run.name}.json")
    metrics = json.loads((work / f"{run.parent.name}-{run.name}.json").read_text())["metrics"]
    return {**metrics, "steps": sum(json.loads(file.read_text())["steps"] for file in run.rglob("summary.json"))}


def main(table: str, directory: str, *settings: str) -> None:
    work = Path(directory).resolve()
    work.mkdir(parents=True)
    (work / "sales.conf").write_text(BATCH)
    rows = pd.read_csv(table).drop(columns="split", errors="ignore")
    weeks = sorted(rows.Date.unique())
    print("| Night | Pinball loss, cold | Warm over cold | Steps, warm over cold | 80 % coverage, cold and warm |")
    for end in range(len(weeks) - NIGHTS * WEEKS, len(weeks), WEEKS):
        night = weeks[end]
        rows[rows.Date < night].to_csv(work / "past.csv", index=False)
        rows[rows.Date.isin(weeks[end : end + WEEKS])].to_csv(work / "next.csv", index=False)
        quorum(work, "batch", "sales.conf", "--date", night, *(f"--set={setting}" for setting in settings))
        cold, warm = (measure(work, work / "runs" / f"sales-{night}" / label) for label in ("cold", "warm"))
        loss, steps = (warm[name] / cold[name] for name in ("pinball_loss", "steps"))
        coverage = f"{cold['80_coverage']:.3f}, {warm['80_coverage']:.3f}"
        print(f"| {night} | {cold['pinball_loss']:.1f} | {loss:.3f} | {steps:.2f} | {coverage} |", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])

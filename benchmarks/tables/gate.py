"""Counts the good nights and days that Quorum rejects, and the spoilt nights that it delivers without their cause.

DATA holds sales.csv and bookings.csv as industrial.py writes them, and as bike.csv the hourly table of UCI's Bike
Sharing (Fanaee-T and Gama). Each is retrained on a growing and on a rolling window, for a first night and ten more.
Two of these are first tried with a spoilt export, which is withdrawn if it was delivered. Every night has a final
training, and after each good one, `score --fail-on-warnings` gets the rows of the next day.
"""

import argparse
import json
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np
import pandas as pd

NIGHTS = 10
SPOILT_NIGHTS = (4, 8)
OF_THE_GATE = ("last good night", "After the final training")
UNUSED = ["split", "instant", "casual", "registered"]


@dataclass(frozen=True)
class Accident:
    """`spoil` gets the rows and which of them are new. The gate has to say `cause`."""

    name: str
    cause: str
    spoil: Callable[[pd.DataFrame, "pd.Series[bool]"], pd.DataFrame]


@dataclass(frozen=True)
class Series:
    table: str
    label: str
    loss: str
    time: str
    first_night: str
    days_between: int
    window_days: int | None
    accidents: Sequence[Accident]

    @property
    def name(self) -> str:
        return f"{self.table}-{'rolling' if self.window_days else 'growing'}"


def _next_code(codes: "pd.Series[int]") -> "pd.Series[int]":
    known = np.sort(codes.unique())
    return codes.map(dict(zip(known, np.roll(known, 1), strict=True)))


def _shuffled(values: "pd.Series[int]") -> "pd.Series[int]":
    return values.sample(frac=1, random_state=0).set_axis(values.index)


SALES = [
    Accident("a store is lost", "Store", lambda rows, _: rows[rows.Store != 22]),
    Accident(
        "the new week is in cents",
        "Weekly_Sales",
        lambda rows, new: rows.assign(Weekly_Sales=rows.Weekly_Sales * np.where(new, 100, 1)),
    ),
    Accident("departments get the next code", "Dept", lambda rows, _: rows.assign(Dept=_next_code(rows.Dept))),
    Accident("a join repeats holidays and a store", "repeat", lambda rows, _: _repeated(rows)),
]
BOOKINGS = [
    Accident(
        "a status gives the label away",
        "status",
        lambda rows, _: rows.assign(status=np.where(rows.is_canceled == 1, "Canceled", "Check-Out")),
    ),
    Accident(
        "the new labels are flipped",
        "is_canceled",
        lambda rows, new: rows.assign(is_canceled=rows.is_canceled.where(~new, 1 - rows.is_canceled)),
    ),
    Accident("countries are respelt", "country", lambda rows, _: rows.assign(country=rows.country.str.lower())),
    Accident(
        "the labels are shuffled", "is_canceled", lambda rows, _: rows.assign(is_canceled=_shuffled(rows.is_canceled))
    ),
]
BIKE = [
    Accident("the export ends early", "are gone", lambda rows, _: rows[: len(rows) * 4 // 5]),
    Accident("temperatures are in Fahrenheit", "temp", lambda rows, _: rows.assign(temp=rows.temp * 1.8 + 32)),
    Accident("the hour is empty", "hr", lambda rows, _: rows.assign(hr=np.nan)),
    Accident(
        "revenue is a new column", "revenue", lambda rows, _: rows.assign(revenue=rows.cnt * (2 + rows.workingday))
    ),
]
# The nights pass through Thanksgiving and Christmas, a change of the seasons, and a hurricane.
SERIES = [
    Series("sales", "Weekly_Sales", "squared", "Date", "2011-11-04", 7, None, SALES[:2]),
    Series("sales", "Weekly_Sales", "squared", "Date", "2012-01-13", 7, 84, SALES[2:]),
    Series("bookings", "is_canceled", "cross-entropy", "arrival", "2016-11-13", 7, None, BOOKINGS[:2]),
    Series("bookings", "is_canceled", "cross-entropy", "arrival", "2017-01-01", 7, 91, BOOKINGS[2:]),
    Series("bike", "cnt", "poisson", "dteday", "2012-10-24", 1, None, BIKE[:2]),
    Series("bike", "cnt", "poisson", "dteday", "2012-02-05", 7, 56, BIKE[2:]),
]


def _repeated(rows: pd.DataFrame) -> pd.DataFrame:
    return pd.concat([rows, rows[rows.IsHoliday | (rows.Store == 8)]])


@dataclass(frozen=True)
class Night:
    series: str
    date: str
    accident: Accident | None
    is_delivered: bool
    said: list[str]
    score_warnings: Sequence[str] = ()

    @property
    def is_right(self) -> bool:
        if self.accident is None:
            return self.is_delivered and not self.score_warnings
        return any(self.accident.cause in line for line in self.said)

    def __str__(self) -> str:
        export = self.accident.name if self.accident else "good"
        said = " ".join(self.said)
        verdict = "delivered" if self.is_delivered else "refused"
        return f"| {self.series} | {self.date} | {export} | {verdict} | {said} | {' '.join(self.score_warnings)} |"


def retrain(series: Series, table: pd.DataFrame, work: Path, quorum: Path, earlier_days: int) -> Iterator[Night]:
    export, batch = work / f"{series.name}.csv", work / f"{series.name}.conf"
    batch.write_text(f"""
        name = {series.name}, agents = 2, effort = fast, start.from = last-night, batch.runs = [{{ label = model }}]
        model {{ preset = table, loss = {series.loss} }}, selection.refit = true
        data {{ path = "{export}", label-column = {series.label}, time-column = {series.time} }}
    """)

    def run(*arguments: str | Path) -> int:
        with (work / f"{series.name}.log").open("a") as log:
            return subprocess.run([quorum, *arguments], stdout=log, stderr=log, check=False).returncode

    def night(date: str, rows: pd.DataFrame, accident: Accident | None) -> Night:
        rows.to_csv(export, index=False)
        is_delivered = run("batch", batch, "--out", work, "--date", date) == 0
        model = work / f"{series.name}-{date}/model"
        file = model / ("warnings.txt" if is_delivered else "refused.txt")
        lines = file.read_text().splitlines() if file.exists() else []
        said = [line.strip() for line in lines if not is_delivered or any(words in line for words in OF_THE_GATE)]
        if is_delivered and accident and run("withdraw", model):
            sys.exit(f"{model} could not be withdrawn")
        return Night(series.name, date, accident, is_delivered, said)

    def score(rows: pd.DataFrame) -> list[str]:
        new, report = work / "new.csv", work / "report.json"
        rows.drop(columns=series.label).to_csv(new, index=False)
        report.unlink(missing_ok=True)
        model = work / f"{series.name}-last-good/model"
        if run("score", model, "--data", new, "--report", report, "--fail-on-warnings") == 0:
            return []
        return list(json.loads(report.read_text())["warnings"]) or ["score has failed"]

    times = pd.to_datetime(table[series.time])
    for number in range(NIGHTS + 1):
        end = pd.Timestamp(series.first_night) + pd.Timedelta(days=number * series.days_between - earlier_days)
        age = (end - times).dt.days
        rows = table[(age >= 0) & (age < (series.window_days or np.inf))]
        if number in SPOILT_NIGHTS:
            accident = series.accidents[SPOILT_NIGHTS.index(number)]
            yield night(str(end.date()), accident.spoil(rows, age[rows.index] < series.days_between), accident)
        good = night(str(end.date()), rows, None)
        if number > 0:
            yield replace(good, score_warnings=score(table[times == times[times > end].min()]))
        elif not good.is_delivered:
            sys.exit(f"The first night has failed: {good}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("data", type=Path)
    parser.add_argument("work", type=Path, help="a new directory")
    parser.add_argument("--only", nargs="+", choices=[series.name for series in SERIES])
    parser.add_argument("--earlier", type=int, default=0, metavar="DAYS", help="moves all nights back")
    parser.add_argument("--quorum", type=Path, default=Path(__file__).parents[2] / "bin/quorum")
    options = parser.parse_args()
    options.work.mkdir(parents=True)
    nights = []
    print("| Table | Night | Export | Verdict | The gate says | `score` says |\n|---|---|---|---|---|---|")
    for series in SERIES:
        if series.name in (options.only or [series.name]):
            table = pd.read_csv(options.data / f"{series.table}.csv").drop(columns=UNUSED, errors="ignore")
            for night in retrain(series, table, options.work.resolve(), options.quorum, options.earlier):
                print(night, flush=True)
                nights.append(night)
    good = [night for night in nights if night.accident is None]
    spoilt = [night for night in nights if night.accident is not None]
    print(
        f"\nOf {len(good)} good nights, {sum(not night.is_delivered for night in good)} were refused",
        f"and {sum(night.is_delivered and bool(night.said) for night in good)} delivered with a warning.",
        f"{sum(bool(night.score_warnings) for night in good)} of the next days failed score --fail-on-warnings.",
        f"Of {len(spoilt)} spoilt nights, {sum(not night.is_delivered for night in spoilt)} were refused,",
        f"and the gate named the cause of {sum(night.is_right for night in spoilt)}.",
    )
    sys.exit(not all(night.is_right for night in nights))


if __name__ == "__main__":
    main()

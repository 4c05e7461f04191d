"""Seven public tables with ids, dates and text, built from copies on GitHub at fixed commits.

Sales, access and clicks come from competitions and are subject to their rules. Check the publishers' terms before you
use a table for anything but measuring, and do not redistribute them.
"""

import hashlib
import random
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from io import BytesIO
from pathlib import Path
from urllib.parse import quote
from urllib.request import urlopen
from zipfile import ZipFile

import numpy as np
import pandas as pd
from numpy.typing import NDArray

PARTS = ("train", "validation", "test")
BOUNDARIES = (0.64, 0.8)
SPLIT_SEED = 1
SAMPLE_SEED = 2


@dataclass(frozen=True)
class Source:
    repository: str
    commit: str
    path: str

    def read(self, clones: Path | None) -> BytesIO:
        if clones is None:
            address = f"https://raw.githubusercontent.com/{self.repository}/{self.commit}/{quote(self.path)}"
            with urlopen(address, timeout=60) as response:
                return BytesIO(response.read())
        clone = clones / self.repository.replace("/", "+")
        if (clone / "repo").is_dir():
            clone /= "repo"
        found = subprocess.run(
            ["git", "-C", clone, "cat-file", "blob", f"{self.commit}:{self.path}"], capture_output=True
        )
        if found.returncode:
            raise SystemExit(f"Invalid clone: {clone} (expected {self.repository} with the commit {self.commit})")
        return BytesIO(found.stdout)


@dataclass(frozen=True)
class Table:
    """A table and its task. Only the trees are told which columns are dates, codes and texts."""

    source: Source
    build: Callable[[BytesIO], pd.DataFrame]
    sha256: str
    label: str
    is_binary: bool = False
    is_split_by_time: bool = False
    dates: tuple[str, ...] = ()
    codes: tuple[str, ...] = ()
    texts: tuple[str, ...] = ()

    def provide(self, file: Path, clones: Path | None) -> None:
        """Writes the table with a column split, unless the file already holds it."""
        if file.exists() and _sha256(file) == self.sha256:
            return
        self.build(self.source.read(clones)).to_csv(file, float_format="%.10g", lineterminator="\n", index=False)
        if _sha256(file) != self.sha256:
            raise SystemExit(f"Invalid SHA-256 of {file}: {_sha256(file)} (expected {self.sha256})")


def _sha256(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def _zipped_csv(file: BytesIO, *nested: str) -> pd.DataFrame:
    for name in nested:
        with ZipFile(file) as archive:
            file = BytesIO(archive.read(name))
    return pd.read_csv(file)


def _uniform(count: int, seed: int) -> NDArray[np.float64]:
    """Uses Python's generator, whose sequence is the same in every version."""
    return np.fromiter(iter(random.Random(seed).random, None), np.float64, count)


def _sample(rows: pd.DataFrame, share: float) -> pd.DataFrame:
    return rows.loc[_uniform(len(rows), SAMPLE_SEED) < share]


def _random_split(rows: pd.DataFrame, boundaries: tuple[float, ...] = BOUNDARIES) -> pd.DataFrame:
    return rows.assign(split=np.take(PARTS, np.digitize(_uniform(len(rows), SPLIT_SEED), boundaries)))


def _time_split(rows: pd.DataFrame, date: str) -> pd.DataFrame:
    """Keeps the rows of a day together."""
    ordered = rows.sort_values(date, kind="stable")
    passed = sum(ordered[date] >= ordered[date].iloc[int(share * len(rows))] for share in BOUNDARIES)
    return ordered.assign(split=np.take(PARTS, passed))


def _sales(file: BytesIO) -> pd.DataFrame:
    """Walmart's Store Sales Forecasting (Kaggle, 2014), for one store in seven."""
    weeks = _zipped_csv(file, "train.csv.zip", "train.csv")
    conditions = _zipped_csv(file, "features.csv.zip", "features.csv")
    stores = _zipped_csv(file, "stores.csv")
    rows = weeks.query("Store % 7 == 1").merge(stores, on="Store").merge(conditions, on=["Store", "Date", "IsHoliday"])
    return _time_split(rows, "Date")


def _bookings(file: BytesIO) -> pd.DataFrame:
    """Hotel booking demand, by Antonio, de Almeida and Nunes (Data in Brief, 2019), less what is known only later."""
    rows = _sample(_zipped_csv(file, "hotel_bookings.csv"), 0.4)
    month = pd.to_datetime(rows.arrival_date_month, format="%B").dt.month
    arrival = pd.to_datetime({"year": rows.arrival_date_year, "month": month, "day": rows.arrival_date_day_of_month})
    known = rows.filter(regex="^(?!arrival_date|reservation_status|assigned_room)")
    return _time_split(known.assign(arrival=arrival), "arrival")


def _access(file: BytesIO) -> pd.DataFrame:
    """Amazon's Employee Access Challenge (Kaggle, 2013)."""
    return _random_split(pd.read_csv(file))


def _claims(file: BytesIO) -> pd.DataFrame:
    """The motor policies beMTPL97 of Dutang and Charpentier's CASdatasets (GPL 2 or later)."""
    import pyreadr

    with tempfile.TemporaryDirectory() as directory:
        copy = Path(directory, "policies.rda")
        copy.write_bytes(file.getvalue())
        (policies,) = pyreadr.read_r(copy).values()
    revealing = ["claim", "nclaims", "average"]
    decimals = dict.fromkeys(["expo", "long", "lat"], 4) | {"amount": 2}
    return _random_split(policies.round(decimals).drop(columns=["id", *revealing]))


def _clicks(file: BytesIO) -> pd.DataFrame:
    """The sample of TalkingData's AdTracking Fraud Detection (Kaggle, 2018)."""
    return _random_split(pd.read_csv(file, usecols=lambda name: name != "attributed_time"))


def _reviews(file: BytesIO) -> pd.DataFrame:
    """Women's E-Commerce Clothing Reviews, by Nick Brooks (Kaggle, 2018). The stars would reveal the label."""
    rows = _zipped_csv(file, "Womens Clothing E-Commerce Reviews.csv").iloc[:, 1:]
    rows = rows.rename(columns=lambda name: "_".join(name.lower().split())).drop(columns="rating")
    texts = ["title", "review_text"]
    rows[texts] = rows[texts].map(lambda text: " ".join(text.split()), na_action="ignore")
    return _random_split(rows)


def _blogs(file: BytesIO) -> pd.DataFrame:
    """BlogFeedback, by Krisztian Buza (UCI, 2014), with its own test days."""
    names = [*(f"x{number}" for number in range(1, 281)), "log_comments"]
    with ZipFile(file) as archive:

        def read(prefix: str) -> pd.DataFrame:
            members = sorted(member for member in archive.namelist() if member.startswith(prefix))
            return pd.concat(pd.read_csv(archive.open(member), names=names) for member in members).copy()

        earlier = _random_split(_sample(read("blogData_train"), 0.2), (0.8,))
        rows = pd.concat([earlier, read("blogData_test").assign(split="test")], ignore_index=True)
    return rows.assign(log_comments=np.round(np.log1p(rows.log_comments), 5))


TABLES = {
    "sales": Table(
        Source(
            "dsrscientist/dataset4",
            "f3d6ed5581fe267d727e3780bb6406a0378ddd69",
            "walmart-recruiting-store-sales-forecasting.zip",
        ),
        _sales,
        "076935aa8031b57e38ea0ebd18ad6371e1c691d1f3ae8b04e7cd76b65ec765ea",
        label="Weekly_Sales",
        is_split_by_time=True,
        dates=("Date",),
        codes=("Store", "Dept"),
    ),
    "bookings": Table(
        Source(
            "ChakrabortyJoy/Exploratory-Data-Analysis-on-Hotel-Booking",
            "af27da935216cd97c3792ae15a9daa509894f0db",
            "hotel_bookings.csv.zip",
        ),
        _bookings,
        "3fc74958efc11e6abf0651c7b2517492c1a7140d0fcd413ec0f3f4518d905618",
        label="is_canceled",
        is_binary=True,
        is_split_by_time=True,
        dates=("arrival",),
        codes=("agent", "company"),
    ),
    "access": Table(
        Source("pyduan/amazonaccess", "f8addfefcee80f0ca15e416954af3926f3007d16", "data/train.csv"),
        _access,
        "f0206d33526be2cf4f7ca46ff85e6b945468d354ac62fd8530c94e0a51f90b0d",
        label="ACTION",
        is_binary=True,
        codes=(
            "RESOURCE",
            "MGR_ID",
            "ROLE_ROLLUP_1",
            "ROLE_ROLLUP_2",
            "ROLE_DEPTNAME",
            "ROLE_TITLE",
            "ROLE_FAMILY_DESC",
            "ROLE_FAMILY",
            "ROLE_CODE",
        ),
    ),
    "claims": Table(
        Source("dutangc/CASdatasets", "dbac69aca3dc8dc872a744e20b94c60c06cbd440", "data/beMTPL97.rda"),
        _claims,
        "c21599e5321c9bfb407810e04ac1cc551a2f111875d3fc2fefe90d4452ecc5b2",
        label="amount",
    ),
    "clicks": Table(
        Source(
            "edugvs/Project01-AdTracking-Fraud-Detection",
            "9f67b02a14ddbe2766c216fe018a67a462c0e861",
            "train_sample.csv",
        ),
        _clicks,
        "1a4536902adff62a0625471133c305815c817b6431039120f52c4dfb9ee036af",
        label="is_attributed",
        is_binary=True,
        dates=("click_time",),
        codes=("ip", "app", "device", "os", "channel"),
    ),
    "reviews": Table(
        Source(
            "irmakozveren01/Womens-clothing-text-analysis",
            "18e084eca89ca3f0fe66ee29933876c2e8b909af",
            "Womens Clothing E-Commerce Reviews.csv.zip",
        ),
        _reviews,
        "3520e485f80a1f820b521e350edfa3b3dee7c4b141b83c49b7c78a5983a08d0e",
        label="recommended_ind",
        is_binary=True,
        codes=("clothing_id",),
        texts=("title", "review_text"),
    ),
    "blogs": Table(
        Source("Akshaya0909/enigma", "b722038f1c9ecd6d030e72805b3c359a33e413df", "BlogFeedback.zip"),
        _blogs,
        "3b894251497b58a8bf9a773da688e6ec83d8963aa2a62e226bea50fc0ef127d3",
        label="log_comments",
    ),
}

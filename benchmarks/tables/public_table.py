"""Builds and splits a public table from its copy on GitHub at a fixed commit."""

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
import pyreadr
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
    has_classes: bool = False
    is_split_by_time: bool = False
    dates: tuple[str, ...] = ()
    codes: tuple[str, ...] = ()
    texts: tuple[str, ...] = ()

    def provide(self, file: Path, clones: Path | None) -> None:
        """Writes the table with a column split, unless the file already holds it."""
        if file.exists() and _sha256(file) == self.sha256:
            return
        rows = self.build(self.source.read(clones))
        rows.to_csv(file, float_format="%.10g", lineterminator="\n", index=False)
        if _sha256(file) != self.sha256:
            raise SystemExit(f"Invalid SHA-256 of {file}: {_sha256(file)} (expected {self.sha256})")


def _sha256(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def zipped_csv(file: BytesIO, *nested: str) -> pd.DataFrame:
    for name in nested:
        with ZipFile(file) as archive:
            file = BytesIO(archive.read(name))
    return pd.read_csv(file)


def r_data(file: BytesIO) -> pd.DataFrame:
    with tempfile.TemporaryDirectory() as directory:
        copy = Path(directory, "table.rda")
        copy.write_bytes(file.getvalue())
        (rows,) = pyreadr.read_r(copy).values()
    return rows


def _uniform(count: int, seed: int) -> NDArray[np.float64]:
    """Uses Python's generator, whose sequence is the same in every version."""
    return np.fromiter(iter(random.Random(seed).random, None), np.float64, count)


def sample(rows: pd.DataFrame, share: float) -> pd.DataFrame:
    return rows.loc[_uniform(len(rows), SAMPLE_SEED) < share]


def shuffled(rows: pd.DataFrame) -> pd.DataFrame:
    return rows.iloc[np.argsort(_uniform(len(rows), SAMPLE_SEED))]


def random_split(rows: pd.DataFrame, boundaries: tuple[float, ...] = BOUNDARIES) -> pd.DataFrame:
    return rows.assign(split=np.take(PARTS, np.digitize(_uniform(len(rows), SPLIT_SEED), boundaries)))


def time_split(rows: pd.DataFrame, date: str) -> pd.DataFrame:
    """Keeps the rows of a day together."""
    ordered = rows.sort_values(date, kind="stable")
    passed = sum(ordered[date] >= ordered[date].iloc[int(share * len(rows))] for share in BOUNDARIES)
    return ordered.assign(split=np.take(PARTS, passed))

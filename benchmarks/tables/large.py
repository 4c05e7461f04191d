"""Compares Quorum with LightGBM on three public tables of several hundred thousand rows."""

from dataclasses import replace
from functools import partial
from io import BytesIO

import industrial
import numpy as np
import pandas as pd
from beside_trees import main
from public_table import Source, Table, random_split, zipped_csv

STATIONS = (
    "Aotizhongxin Changping Dingling Dongsi Guanyuan Gucheng Huairou Nongzhanguan Shunyi Tiantan Wanliu Wanshouxigong"
)

_beijing = partial(
    Source, "Peiris94-dev/Beijing-Multi-Site-Air-Quality-Analysis", "0aa46c055fcca7da49ebac9329435ffe674b74c3"
)


def _air(*stations: BytesIO) -> pd.DataFrame:
    """Beijing multi-site air quality, by Zhang et al. (UCI, 2017), without the other pollutants."""
    hours = pd.concat(map(pd.read_csv, stations), ignore_index=True).dropna(subset="PM2.5")
    known = hours.filter(["station", "TEMP", "PRES", "DEWP", "RAIN", "wd", "WSPM"])
    known.insert(0, "time", pd.to_datetime(hours.filter(["year", "month", "day", "hour"])))
    return random_split(known.assign(pm25=hours["PM2.5"]))


def _kernels(file: BytesIO) -> pd.DataFrame:
    """SGEMM GPU kernel performance, by Paredes and Ballester-Ripoll (UCI)."""
    rows = zipped_csv(file, "sgemm_product_dataset/sgemm_product.csv")
    runs = rows.filter(like="Run")
    return random_split(rows.drop(columns=runs.columns).assign(log_ms=np.log(runs.mean(axis=1)).round(5)))


TABLES = {
    "air": Table(
        tuple(_beijing(f"PRSA_Data_{station}_20130301-20170228.csv") for station in STATIONS.split()),
        _air,
        "05e00f383931dad4b0ddef5716d794cf7a91e6dabeb6a8eaaacb3105b465e964",
        label="pm25",
        dates=("time",),
    ),
    "kernels": Table(
        Source(
            "Eeshan007/Clustering-Feature-Selection-Classification",
            "944229a1faa5999906ce37296d569c0432f15f86",
            "sgemm_product_dataset.zip",
        ),
        _kernels,
        "87268461fb673d91498aa54a22b4cf8549b5c82fa9fd5f50b7d656c77f3e3bdf",
        label="log_ms",
    ),
    "stores": replace(
        industrial.TABLES["sales"],
        build=partial(industrial.sales, one_in=1),
        sha256="6f87345a9f8302b2aee74db8706162832b67bddd0bbdb2038619ca30e0736a55",
        refits=True,
    ),
}

if __name__ == "__main__":
    main(TABLES, ["LightGBM"])

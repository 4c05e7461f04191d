"""Compares Quorum with boosted trees on seven public tables with ids, dates and text.

Sales, access and clicks come from competitions and are subject to their rules. Check the publishers' terms before you
use a table for anything but measuring, and do not redistribute them.
"""

from io import BytesIO
from zipfile import ZipFile

import numpy as np
import pandas as pd
from beside_trees import main
from public_table import Source, Table, r_data, random_split, sample, time_split, zipped_csv


def sales(file: BytesIO, one_in: int = 7) -> pd.DataFrame:
    """Walmart's Store Sales Forecasting (Kaggle, 2014), for one store in so many."""
    weeks = zipped_csv(file, "train.csv.zip", "train.csv")
    conditions = zipped_csv(file, "features.csv.zip", "features.csv")
    stores = zipped_csv(file, "stores.csv")
    weeks = weeks[(weeks.Store - 1) % one_in == 0]
    rows = weeks.merge(stores, on="Store").merge(conditions, on=["Store", "Date", "IsHoliday"])
    return time_split(rows, "Date")


def _bookings(file: BytesIO) -> pd.DataFrame:
    """Hotel booking demand, by Antonio, de Almeida and Nunes (Data in Brief, 2019), less what is known only later."""
    rows = sample(zipped_csv(file, "hotel_bookings.csv"), 0.4)
    month = pd.to_datetime(rows.arrival_date_month, format="%B").dt.month
    arrival = pd.to_datetime({"year": rows.arrival_date_year, "month": month, "day": rows.arrival_date_day_of_month})
    known = rows.filter(regex="^(?!arrival_date|reservation_status|assigned_room)")
    return time_split(known.assign(arrival=arrival), "arrival")


def _access(file: BytesIO) -> pd.DataFrame:
    """Amazon's Employee Access Challenge (Kaggle, 2013)."""
    return random_split(pd.read_csv(file))


def _claims(file: BytesIO) -> pd.DataFrame:
    """The motor policies beMTPL97 of Dutang and Charpentier's CASdatasets (GPL 2 or later)."""
    revealing = ["claim", "nclaims", "average"]
    decimals = dict.fromkeys(["expo", "long", "lat"], 4) | {"amount": 2}
    return random_split(r_data(file).round(decimals).drop(columns=["id", *revealing]))


def _clicks(file: BytesIO) -> pd.DataFrame:
    """The sample of TalkingData's AdTracking Fraud Detection (Kaggle, 2018)."""
    return random_split(pd.read_csv(file, usecols=lambda name: name != "attributed_time"))


def _reviews(file: BytesIO) -> pd.DataFrame:
    """Women's E-Commerce Clothing Reviews, by Nick Brooks (Kaggle, 2018). The stars would reveal the label."""
    rows = zipped_csv(file, "Womens Clothing E-Commerce Reviews.csv").iloc[:, 1:]
    rows = rows.rename(columns=lambda name: "_".join(name.lower().split())).drop(columns="rating")
    texts = ["title", "review_text"]
    rows[texts] = rows[texts].map(lambda text: " ".join(text.split()), na_action="ignore")
    return random_split(rows)


def _blogs(file: BytesIO) -> pd.DataFrame:
    """BlogFeedback, by Krisztian Buza (UCI, 2014), with its own test days."""
    names = [*(f"x{number}" for number in range(1, 281)), "log_comments"]
    with ZipFile(file) as archive:

        def read(prefix: str) -> pd.DataFrame:
            members = sorted(member for member in archive.namelist() if member.startswith(prefix))
            return pd.concat(pd.read_csv(archive.open(member), names=names) for member in members).copy()

        earlier = random_split(sample(read("blogData_train"), 0.2), (0.8,))
        rows = pd.concat([earlier, read("blogData_test").assign(split="test")], ignore_index=True)
    return rows.assign(log_comments=np.round(np.log1p(rows.log_comments), 5))


TABLES = {
    "sales": Table(
        Source(
            "dsrscientist/dataset4",
            "f3d6ed5581fe267d727e3780bb6406a0378ddd69",
            "walmart-recruiting-store-sales-forecasting.zip",
        ),
        sales,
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
        has_classes=True,
        is_split_by_time=True,
        dates=("arrival",),
        codes=("agent", "company"),
    ),
    "access": Table(
        Source("pyduan/amazonaccess", "f8addfefcee80f0ca15e416954af3926f3007d16", "data/train.csv"),
        _access,
        "f0206d33526be2cf4f7ca46ff85e6b945468d354ac62fd8530c94e0a51f90b0d",
        label="ACTION",
        has_classes=True,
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
        has_classes=True,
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
        has_classes=True,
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

if __name__ == "__main__":
    main(TABLES)

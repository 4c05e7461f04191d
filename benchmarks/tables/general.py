"""Compares Quorum with boosted trees on ten public tables of numbers and categories, split at random."""

from functools import partial
from io import BytesIO

import pandas as pd
from beside_trees import main
from public_table import Source, Table, r_data, random_split

_brownlee = partial(Source, "jbrownlee/Datasets", "d20fcb6402ae34e653d4513b00f39257bb37ed7f")
# The R package modeldata, by Max Kuhn, whose manual credits each table's authors.
_modeldata = partial(Source, "tidymodels/modeldata", "5c22676a2deab18170885be4dd6e55068a669bb3")


def _whole_csv(file: BytesIO) -> pd.DataFrame:
    return random_split(pd.read_csv(file))


def _whole_r_data(file: BytesIO) -> pd.DataFrame:
    return random_split(r_data(file))


def _mammography(file: BytesIO) -> pd.DataFrame:
    """Microcalcifications in mammograms, by Woods et al."""
    rows = pd.read_csv(file, names=[*(f"x{number}" for number in range(1, 7)), "calcified"])
    return random_split(rows.assign(calcified=(rows.calcified == "'1'").astype(int)))


def _beijing(file: BytesIO) -> pd.DataFrame:
    """Beijing PM2.5 (UCI), without the row number and the hours that lack a measurement."""
    return random_split(pd.read_csv(file).drop(columns="No").dropna(subset="pm2.5"))


def _cells(file: BytesIO) -> pd.DataFrame:
    """The column case is the authors' own split."""
    return random_split(r_data(file).drop(columns="case"))


TABLES = {
    # California housing, by Pace and Barry.
    "housing": Table(
        Source("ageron/data", "2ea73147454d2ff8c8a933913be4606f05b352ca", "housing/housing.csv"),
        _whole_csv,
        "5a97cde8a348b120ec059779a00994e70dcb783bd426b948aec33971fe9483ca",
        label="median_house_value",
    ),
    # From the R package ggplot2.
    "diamonds": Table(
        Source("mwaskom/seaborn-data", "71e2436a092d714350de0fc409ca8a8714e7e78f", "diamonds.csv"),
        _whole_csv,
        "20d8a49b8e71167d9eb5babc48f3f0ed47cfc8c8711fdc6f0baae790773be6e6",
        label="price",
    ),
    "mammography": Table(
        _brownlee("mammography.csv"),
        _mammography,
        "f5e7724feee68da8db1ce4415d70e184c974691310f88ae820a0be76cb1a91b1",
        label="calcified",
        has_classes=True,
    ),
    "beijing": Table(
        _brownlee("pollution.csv"),
        _beijing,
        "edbb6567031f839c65cb3409308e948cf1c89dcc510101b647fc69346f6be790",
        label="pm2.5",
    ),
    "lending_club": Table(
        _modeldata("data/lending_club.rda"),
        _whole_r_data,
        "4ef36778b4bcae7ee810324db980571f7559159fb87dfc8ebbcbffb0f4b54611",
        label="Class",
        has_classes=True,
    ),
    "hotel_rates": Table(
        _modeldata("data/hotel_rates.rda"),
        _whole_r_data,
        "8a8bbd9ee7caa4d1854af0a45986ae72b044e51702d2495e603855fb4869d77e",
        label="avg_price_per_room",
        dates=("arrival_date",),
    ),
    "deliveries": Table(
        _modeldata("data/deliveries.rda"),
        _whole_r_data,
        "01ba13f34eef983c01d2bfe302650eeec9ebf139b17dde559b0e1017c35ef9b1",
        label="time_to_delivery",
    ),
    "cells": Table(
        _modeldata("data/cells.RData"),
        _cells,
        "56078c539cb8bd3fc50ceb91f07e1be13dc11ae9d3aaaba9fe289ff42ba2c9e7",
        label="class",
        has_classes=True,
    ),
    "hpc_data": Table(
        _modeldata("data/hpc_data.RData"),
        _whole_r_data,
        "f92e39693f6fdcf45ccb4a65f9df31705e7fd3ec7f473e62953bf8f95dc42ce6",
        label="class",
        has_classes=True,
    ),
    "attrition": Table(
        _modeldata("data/attrition.RData"),
        _whole_r_data,
        "91907f3fd9586ca6b319cef75fc8a5f8e54e25843d8dd3259b7bef3cc5b128b7",
        label="Attrition",
        has_classes=True,
    ),
}

if __name__ == "__main__":
    main(TABLES)

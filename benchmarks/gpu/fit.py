"""Fits a small QuorumTorch model for defaults.py. Arguments: output directory, name of the run, device, rounds."""

import sys

from pyspark.sql import SparkSession
from torch import nn

from quorumsgd import QuorumTorch

ROWS = "SELECT array(sin(id), cos(3 * id)) x, int(sin(id) * cos(3 * id) > 0) label FROM range(4000)"


def fit(output: str, name: str, device: str, rounds: str) -> None:
    with SparkSession.builder.master("local[2]").getOrCreate() as spark:
        QuorumTorch(
            model=lambda: nn.Sequential(nn.Linear(2, 64), nn.ReLU(), nn.BatchNorm1d(64), nn.Linear(64, 2)),
            loss=lambda model, rows: nn.functional.cross_entropy(model(rows["x"]), rows["label"]),
            predict=lambda model, rows: model(rows["x"]),
            device=device,
            agents=2,
            coupling_period=4,
            rounds=int(rounds),
            test_fraction=0.2,
            output_dir=output,
            resume=name,
        ).fit(spark.sql(ROWS))


if __name__ == "__main__":
    fit(*sys.argv[1:])

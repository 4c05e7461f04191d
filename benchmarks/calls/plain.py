"""The scripts that a user would run in place of Quorum's commands.

plain.py score SUBJECT MODEL ROWS TO
plain.py export RUN TO
"""

import shutil
import sys
from pathlib import Path
from typing import Any

WORKERS = 2


def session() -> Any:
    from pyspark.sql import SparkSession

    quiet: Any = {"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False, "spark.driver.memory": "4g"}
    return SparkSession.builder.master(f"local[{WORKERS}]").config(map=quiet).getOrCreate()


def score(subject: str, model: str, rows: str, to: str) -> None:
    """Imports only what such a model needs."""
    from pyspark import cloudpickle
    from pyspark.ml import PipelineModel

    with session() as spark:
        if subject == "table":
            transform: Any = PipelineModel.load(model).transform
        else:
            import kinds

            cloudpickle.register_pickle_by_value(kinds)
            transform = kinds.SUBJECTS[subject].plain_load(model)
        transform(spark.read.parquet(rows)).write.mode("overwrite").parquet(to)


def export(run: str, to: str) -> None:
    import pandas as pd

    Path(to).mkdir(exist_ok=True)
    for file in [*Path(run).glob("*.csv"), *Path(run).glob("*.npy")]:
        shutil.copy(file, to)
        if file.suffix == ".csv":
            pd.read_csv(file).to_parquet(Path(to, f"{file.stem}.parquet"))
    rounds = pd.read_csv(Path(run, "rounds.csv"))
    curves = rounds.plot(x="round", y=["train_loss", "test_loss", "test_error", "spread"], subplots=True)
    for suffix in ("svg", "png"):
        curves[0].figure.savefig(Path(to, f"curves.{suffix}"))


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])

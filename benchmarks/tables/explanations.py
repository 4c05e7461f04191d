"""Contributions and monotone constraints beside their peers. It needs pyspark, shap, xgboost and lightgbm.

explanations.py exact|speed TABLE.csv LABEL
explanations.py monotone TABLE.csv LABEL COLUMN=1 COLUMN=-1 ...

The table has a column split with train, validation and test. A label with two values is a class.
"""

import sys
import time
from importlib import import_module
from typing import Any

import numpy as np
import pandas as pd
from pyspark.ml.feature import VectorAssembler
from pyspark.sql import SparkSession

from quorumsgd import QuorumClassifier, QuorumRegressor


class Table:
    def __init__(self, path: str, label: str) -> None:
        self.spark = SparkSession.builder.master("local[2]").config("spark.driver.memory", "3g").getOrCreate()
        self.x = pd.read_csv(path, skipinitialspace=True)
        self.split, self.y = self.x.pop("split"), self.x.pop(label)
        self.binary = self.y.nunique() == 2
        self.y = self.y.astype("category").cat.codes.astype(int) if self.binary else self.y
        self.texts = list(self.x.select_dtypes(exclude=["number", "bool"]))
        self.x[self.texts] = self.x[self.texts].fillna("")
        self.codes = self.x.assign(**{name: self.x[name].astype("category").cat.codes for name in self.texts})

    def rows(self, x: pd.DataFrame, *parts: str) -> Any:
        frame = x.assign(label=self.y, held=self.split == "validation")
        return self.spark.createDataFrame(frame[self.split.isin(parts)])

    def fit(self, **keys: Any) -> Any:
        estimator = QuorumClassifier if self.binary else QuorumRegressor
        return estimator(features_col=list(self.x), validation_indicator_col="held", **keys).fit(
            self.rows(self.x, "train", "validation")
        )

    def predict(self, model: Any, x: pd.DataFrame) -> Any:
        return model.predict(x)["probability_1" if self.binary else "prediction"].to_numpy(float)

    def loss(self, predictions: Any) -> float:
        y = self.y[self.split == "test"].to_numpy()
        if self.binary:
            return float(-np.log(np.where(y, predictions, 1 - predictions)).mean())
        return float(np.sqrt(((y - predictions) ** 2).mean()))


def exact(table: Table) -> None:
    """shap masks numbers only, so it gets the positions of the values in a pool. Behaviour 3 does not centre."""
    model, rows = table.fit(behaviour=3), table.x[table.split == "test"].head(20)
    pool = pd.concat([rows, model.background], ignore_index=True)[model.feature_names]
    positions = np.arange(len(pool))[:, None].repeat(pool.shape[1], axis=1)

    def explained(chosen: Any) -> Any:
        mixed = {name: pool[name].to_numpy()[chosen[:, i].astype(int)] for i, name in enumerate(pool)}
        values = table.predict(model, pd.DataFrame(mixed))
        return np.log(values / (1 - values)) if table.binary else values

    theirs = import_module("shap").explainers.Exact(explained, positions[len(rows) :])(positions[: len(rows)]).values
    ours = model.explain(table.spark.createDataFrame(rows)).values
    print(f"Mean difference over mean magnitude: {np.abs(ours - theirs).mean() / np.abs(theirs).mean():.4f}")


def speed(table: Table) -> None:
    assembler = VectorAssembler(inputCols=list(table.x), outputCol="features", handleInvalid="keep")
    peer = getattr(import_module("xgboost.spark"), "SparkXGBClassifier" if table.binary else "SparkXGBRegressor")
    vectors = assembler.transform(table.rows(table.codes, "train")).cache()
    subjects = {
        "Quorum": (table.fit(pred_contrib_col="why"), table.rows(table.x, "train").cache()),
        "XGBoost": (peer(pred_contrib_col="why").fit(vectors), vectors),
    }
    for name, (model, rows) in 2 * list(subjects.items()):
        count, start = rows.count(), time.perf_counter()
        model.transform(rows).select("why").write.format("noop").mode("overwrite").save()
        print(f"{name}: {count / (time.perf_counter() - start):,.0f} rows per second", flush=True)


def monotone(table: Table, *entries: str) -> None:
    lightgbm = import_module("lightgbm")
    constraints = {name: int(sign) for name, sign in (entry.split("=") for entry in entries)}
    train, validation, test = (table.split == part for part in ("train", "validation", "test"))
    signs = [constraints.get(name, 0) for name in table.x]
    peer = (lightgbm.LGBMClassifier if table.binary else lightgbm.LGBMRegressor)(
        n_estimators=2000, n_jobs=1, verbose=-1, monotone_constraints=signs
    ).fit(
        table.codes[train],
        table.y[train],
        eval_set=[(table.codes[validation], table.y[validation])],
        categorical_feature=table.texts,
        callbacks=[lightgbm.early_stopping(50, verbose=False)],
    )
    theirs = table.loss(peer.booster_.predict(table.codes[test]))
    ours = table.loss(table.predict(table.fit(monotone_constraints=constraints), table.x[test]))
    print(f"Test loss: Quorum {ours:.5g}, LightGBM {theirs:.5g}, ratio {ours / theirs:.3f}")


if __name__ == "__main__":
    measures: dict[str, Any] = {"exact": exact, "speed": speed, "monotone": monotone}
    measures[sys.argv[1]](Table(*sys.argv[2:4]), *sys.argv[4:])

"""Compares untuned Quorum with default CatBoost, LightGBM and XGBoost on public tables.

A ratio is Quorum's test loss over the lowest of the trees'. Tables and results are cached in the work directory,
Quorum's for each list of settings. Needs pandas, pyarrow, pyreadr, scikit-learn, catboost, lightgbm and xgboost.
"""

import argparse
import hashlib
import json
import shutil
import statistics
import subprocess
from collections.abc import Callable, Iterator
from functools import partial
from importlib.metadata import version
from pathlib import Path
from typing import Any

import catboost
import lightgbm
import numpy as np
import pandas as pd
import xgboost
from numpy.typing import ArrayLike
from public_table import PARTS, Table
from sklearn.feature_extraction.text import CountVectorizer

QUORUM = Path(__file__).resolve().parents[2] / "bin" / "quorum"
PATIENCE = 50
MOST_TREES = 2000
MOST_WORDS = 1000
LEAST_PROBABILITY = 1e-7

Examples = tuple[pd.DataFrame, pd.Series]


def targets(table: Table, labels: pd.Series) -> pd.Series:
    """Returns the labels as numbers. Classes must be names, or 0 and 1, which Quorum also sorts."""
    return labels.astype("category").cat.codes if table.has_classes else labels.astype(float)


def loss(table: Table, truth: pd.Series, predictions: ArrayLike) -> float:
    """Returns the log loss of each row's probabilities of all classes, or the RMSE of numbers."""
    predicted = np.asarray(predictions, float)
    if table.has_classes:
        return float(-np.log(np.maximum(predicted[np.arange(len(truth)), truth], LEAST_PROBABILITY)).mean())
    return float(np.sqrt(np.square(truth - predicted).mean()))


def encoded(table: Table, column: pd.Series, is_training: pd.Series) -> Iterator[pd.Series]:
    """Yields the features that the trees get for a column."""
    if column.name in table.dates:
        times = pd.to_datetime(column)
        yield (times - pd.Timestamp("1970-01-01")).dt.total_seconds() / 86_400
        yield from (getattr(times.dt, part) for part in ("month", "day", "weekday", "dayofyear", "hour"))
    elif column.name in table.texts:
        texts = column.fillna("")
        vocabulary = CountVectorizer(
            token_pattern=r"\w+", binary=True, min_df=5, max_features=MOST_WORDS, dtype="uint8"
        )
        vocabulary.fit(texts[is_training])
        yield from map(pd.Series, vocabulary.transform(texts).T.toarray())
    elif column.name in table.codes or column.dtype.kind not in "biuf":
        # The category 0 stands for values that training has not seen, and 1 for a missing one.
        ranks = column.astype("category").cat.codes.astype(int) + 2
        yield (ranks * ranks.isin(ranks[is_training])).astype("category")
    else:
        yield column.astype(float)


def fit_catboost(table: Table, training: Examples, validation: Examples) -> Any:
    estimator = catboost.CatBoostClassifier if table.has_classes else catboost.CatBoostRegressor
    categories = [name for name, kind in training[0].dtypes.items() if kind == "category"]
    model = estimator(cat_features=categories, thread_count=1, silent=True, allow_writing_files=False)
    return model.fit(*training, eval_set=validation, early_stopping_rounds=PATIENCE)


def fit_lightgbm(table: Table, training: Examples, validation: Examples) -> Any:
    estimator = lightgbm.LGBMClassifier if table.has_classes else lightgbm.LGBMRegressor
    model = estimator(n_estimators=MOST_TREES, early_stopping_round=PATIENCE, n_jobs=1, verbose=-1)
    return model.fit(*training, eval_set=[validation])


def fit_xgboost(table: Table, training: Examples, validation: Examples) -> Any:
    estimator = xgboost.XGBClassifier if table.has_classes else xgboost.XGBRegressor
    model = estimator(n_estimators=MOST_TREES, early_stopping_rounds=PATIENCE, n_jobs=1, enable_categorical=True)
    return model.fit(*training, eval_set=[validation], verbose=False)


TREES = {"CatBoost": fit_catboost, "LightGBM": fit_lightgbm, "XGBoost": fit_xgboost}


def tree_loss(table: Table, file: Path, library: str) -> float:
    rows = pd.read_csv(file)
    split, labels = rows.pop("split"), targets(table, rows.pop(table.label))
    columns = [feature for name in rows for feature in encoded(table, rows[name], split == "train")]
    features = pd.concat(columns, axis=1, ignore_index=True).add_prefix("f")
    training, validation, (unseen, truth) = ((features[split == part], labels[split == part]) for part in PARTS)
    model = TREES[library](table, training, validation)
    return loss(table, truth, model.predict_proba(unseen) if table.has_classes else model.predict(unseen))


def quorum_loss(table: Table, file: Path, work: Path, program: Path, settings: list[str]) -> float:
    """Runs train. Of a table that is split by time, Quorum chooses its own validation rows."""
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir()
    rows = pd.read_csv(file, dtype=str, na_filter=False)
    if table.is_split_by_time:
        is_test = rows.pop("split") == "test"
        rows[is_test].to_csv(work / "test.csv", index=False)
        rows, settings = rows[~is_test], ["data.test-path=test.csv", *settings]
    rows.to_csv(work / "rows.csv", index=False)
    command = [str(program), "train", "rows.csv", f"--label={table.label}", "--out=.", "--run-id=run"]
    command += [f"--set={each}" for each in (settings if table.has_classes else ["model.loss=squared", *settings])]
    with (work / "log.txt").open("w") as log:
        if subprocess.call(command, cwd=work, stdout=log, stderr=log):
            raise SystemExit(f"quorum train has failed; see {log.name}")
    summary = json.loads((work / "run/summary.json").read_text())
    return float(summary["test_loss"] if table.has_classes else summary["test_measures"]["rmse"])


def cached(file: Path, measure: Callable[[], float]) -> float:
    if not file.exists():
        file.write_text(repr(measure()))
    return float(file.read_text())


def compare(name: str, table: Table, options: argparse.Namespace) -> float:
    """Prints the row of a table, and returns its ratio."""
    directory = options.work / name
    directory.mkdir(parents=True, exist_ok=True)
    file = directory / f"{name}.csv"
    table.provide(file, options.clones)
    trees = [cached(directory / f"{each}-{version(each)}.txt", partial(tree_loss, table, file, each)) for each in TREES]
    program = options.quorum.resolve()
    key = hashlib.sha256(json.dumps([str(program), *options.set]).encode()).hexdigest()[:12]
    work = directory / f"quorum-{key}"
    if options.retrain:
        (work / "loss.txt").unlink(missing_ok=True)
    own = cached(work / "loss.txt", partial(quorum_loss, table, file, work, program, options.set))
    ratio = own / min(trees)
    losses = " | ".join(f"{each:,.0f}" if each >= 1000 else f"{each:#.4g}" for each in (own, *trees))
    print(f"| {name} | {'log loss' if table.has_classes else 'RMSE'} | {losses} | {ratio:.3f} |", flush=True)
    return ratio


def main(tables: dict[str, Table]) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("work", type=Path, help="the directory for tables, runs and results")
    parser.add_argument("--only", default=",".join(tables), metavar="TABLE,...", help="default: %(default)s")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a setting of Quorum")
    parser.add_argument("--clones", type=Path, help="read clones in CLONES/OWNER+NAME[/repo], and download nothing")
    parser.add_argument("--quorum", type=Path, default=QUORUM, help="the bin/quorum of another installation")
    parser.add_argument("--retrain", action="store_true", help="measure Quorum again, as after a change of its code")
    options = parser.parse_args()
    names = options.only.split(",")
    if not tables.keys() >= set(names):
        parser.error(f"Invalid --only: {options.only} (expected some of {', '.join(tables)})")
    print(f"| Table | Test loss | Quorum | {' | '.join(TREES)} | Ratio |")
    print("|---|---|" + "--:|" * (len(TREES) + 2))
    ratios = {name: compare(name, tables[name], options) for name in names}
    highest, worst = max((ratio, name) for name, ratio in ratios.items())
    print(f"\nGeometric mean: {statistics.geometric_mean(ratios.values()):.3f}. Highest: {highest:.3f} ({worst}).")
    print(f"Median: {statistics.median(ratios.values()):.3f}.")
    print(", ".join(f"{library} {version(library)}" for library in TREES))

"""Compares a recommender's second night with a cold start and with a plain loop, on MovieLens' ratings.csv (GroupLens).

The first night has the oldest 80 % of the ratings, and the second has all. Each fit takes the same number of epochs,
and all are judged on the same tenth of the rows, which none is trained on. With --faults, the three fits are
repeated with a killed executor, and with a failure and a resume, and must end at the same weights.
"""

import argparse
import os
import signal
import tempfile
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]
import torch
from pyspark.sql import DataFrame, SparkSession
from torch import Tensor, nn

from quorumsgd import QuorumTorch, TrainingError

IDS, BATCH, MEAN = ["userId", "movieId"], 256, 3.5
TROUBLED_STEP = 100


class Factors(nn.Module):
    """The first number of each vector is its bias."""

    def __init__(self, sizes: dict[str, int]) -> None:
        super().__init__()
        self.tables = nn.ModuleList(nn.Embedding(sizes[name], 17, padding_idx=0, sparse=True) for name in IDS)
        for table in self.parameters():
            table.data *= 0.01

    def forward(self, rows: Any) -> Tensor:
        user, movie = (table(rows[name]) for table, name in zip(self.tables, IDS, strict=True))
        error = MEAN + user[:, 0] + movie[:, 0] + (user[:, 1:] * movie[:, 1:]).sum(1) - rows["rating"]
        loss: Tensor = (error.square() + 0.1 * self.training * (user.square() + movie.square()).sum(1)).mean()
        return loss


def optimizer(module: nn.Module) -> torch.optim.Optimizer:
    return torch.optim.SparseAdam(list(module.parameters()), 0.01)


def plain_loop(ratings: DataFrame, known: dict[str, Any], options: argparse.Namespace) -> float:
    """It has the minibatch of all agents."""
    table: Any = ratings.toPandas()
    rows = {name: torch.tensor(known[name].indices(table[name])) for name in IDS}
    rows["rating"], held = torch.tensor(table.rating).float(), torch.tensor(table.held)
    torch.manual_seed(0)
    stepper = optimizer(module := Factors({name: len(each) for name, each in known.items()}))
    training = (~held).nonzero()[:, 0]
    for _ in range(options.epochs):
        for chosen in training[torch.randperm(len(training))].split(options.agents * BATCH):
            stepper.zero_grad()
            module({name: each[chosen] for name, each in rows.items()}).backward()
            stepper.step()
    return float(module.eval()({name: each[held] for name, each in rows.items()}).detach())


def disturbed(action: Callable[[], None]) -> Callable[[nn.Module, Any], Any]:
    def loss(module: nn.Module, rows: Any) -> Any:
        if rows.step == TROUBLED_STEP:
            action()
        return module(rows)

    return loss


def hashes_after_faults(estimator: QuorumTorch, ratings: DataFrame, work: Path) -> list[str]:
    def kill_executor() -> None:
        with suppress(FileExistsError):
            (work / "killed").touch(exist_ok=False)
            os.kill(next(each.pid for each in psutil.Process().parents() if each.name() == "java"), signal.SIGKILL)

    def fail() -> None:
        raise ValueError("on purpose")

    estimator = estimator.copy().setParams(output_dir=str(work), checkpoint_every_rounds=5)
    restarted = estimator.copy().setParams(loss=disturbed(kill_executor)).fit(ratings)
    with suppress(TrainingError):
        estimator.copy().setParams(loss=disturbed(fail), resume="night").fit(ratings)
    resumed = estimator.setParams(resume="night").fit(ratings)
    assert (work / "killed").exists()
    assert b"after_round" in (resumed.run_file("manifest.json") or b"")
    return [each.summary["quorum_sha256"] for each in (restarted, resumed)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ratings")
    parser.add_argument("--agents", type=int, default=2)
    parser.add_argument("--epochs", type=int, default=2)
    parser.add_argument("--faults", action="store_true")
    options = parser.parse_args()
    master = "local-cluster[2,1,1024]" if options.faults else "local[2]"
    spark = SparkSession.builder.master(master).config("spark.ui.showConsoleProgress", "false").getOrCreate()
    ratings = spark.read.csv(options.ratings, header=True, inferSchema=True)
    ratings = ratings.selectExpr("*", "pmod(hash(userId, movieId), 10) = 0 AS held")
    (midnight,) = ratings.approxQuantile("timestamp", [0.8], 0)
    estimator = QuorumTorch(
        model=Factors,
        loss=lambda module, rows: module(rows),
        optimizer=optimizer,
        vocabularies=IDS,
        validation_indicator_col="held",
        agents=options.agents,
        batch_size=BATCH,
        epochs=options.epochs,
    )

    def fit(rows: DataFrame) -> Any:
        fitted = estimator.fit(rows)
        if options.faults:
            with tempfile.TemporaryDirectory() as work:
                hashes = [fitted.summary["quorum_sha256"], *hashes_after_faults(estimator, rows, Path(work))]
            print("undisturbed, restarted and resumed:", *(each[:12] for each in hashes))
            assert len(set(hashes)) == 1
        return fitted

    first, cold = fit(ratings.where(f"timestamp <= {midnight}")), fit(ratings)
    estimator.setParams(initial_model=first)
    second = fit(ratings)
    print(f"second night: mean squared error {second.metrics['validation_loss']:.4f}")
    print(f"cold start: {cold.metrics['validation_loss']:.4f}")
    print(f"plain loop from a cold start: {plain_loop(ratings, cold.vocabularies(), options):.4f}")


if __name__ == "__main__":
    main()

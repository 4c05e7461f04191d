"""Fits on two executors that are shared, killed, decommissioned or slow.

Each test calls a function of this file in a process of its own, which has a cluster.
"""

import inspect
import json
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pyspark
import pytest
import torch
import troubled
from pyspark.ml.evaluation import RegressionEvaluator
from pyspark.ml.tuning import CrossValidator, ParamGridBuilder
from torch_models import digits
from troubled import estimator, once, restarts, sha256, steps, table

from quorumsgd import QuorumTorch, TrainingError


def paced(rows):
    time.sleep(0.1 * rows.training)


def undisturbed(spark, directory):
    return sha256(estimator(directory / "undisturbed").fit(table(spark)))


def beside_another_job(spark, directory):
    expected = undisturbed(spark, directory)
    with ThreadPoolExecutor() as pool:
        fit = pool.submit(estimator(directory, paced).fit, table(spark))
        troubled.wait_for(lambda: any(each.number > 12 for each in steps(directory)))
        spark.range(0, 1, 1, 1).selectExpr("reflect('java.lang.Thread', 'sleep', 8000L + id)").collect()
        assert not fit.done()
        fitted = fit.result()
    assert sha256(fitted) == expected
    assert not restarts(fitted)
    assert len([each for each in steps(directory) if each.number >= 10]) == 2 * 30

    with ThreadPoolExecutor() as pool:
        both = list(pool.map(lambda name: estimator(directory / name, paced).fit(table(spark)), "ab"))
    assert [(sha256(each), restarts(each)) for each in both] == [(expected, [])] * 2
    assert all(digits.ends(each.worker) for name in "ab" for each in steps(directory / name) if each.number >= 10)


def with_a_spare_executor(spark, directory):
    """One of four executors is taken for good. Short fits share the others with a long one; a core is always free."""
    context = spark.sparkContext
    endless = spark.range(0, 1, 1, 1).selectExpr("reflect('java.lang.Thread', 'sleep', 600000L + id)")
    threading.Thread(target=endless.collect, daemon=True).start()
    troubled.wait_for(context.statusTracker().getActiveJobsIds)
    held_up = estimator(directory, lambda rows: time.sleep(0.1 * is_held_up(directory)))
    with ThreadPoolExecutor() as pool:
        long = pool.submit(held_up.fit, table(spark, 900))
        troubled.wait_for(lambda: any(each.number > 12 for each in steps(directory)))
        short = [estimator(directory / name).fit(table(spark)) for name in "ab"]
        assert not long.done()
        (directory / "over").touch()
        assert not any(map(restarts, [*short, long.result()]))


def killed_beside_a_busy_executor(spark, directory):
    """One of four executors is taken for good, and one of the two with agents is killed. The fit waits for neither."""
    endless = spark.range(0, 1, 1, 1).selectExpr("reflect('java.lang.Thread', 'sleep', 900000L + id)")
    threading.Thread(target=endless.collect, daemon=True).start()
    troubled.wait_for(spark.sparkContext.statusTracker().getActiveJobsIds)
    expected = undisturbed(spark, directory)
    for name in "abc":  # Each fit deals its agents out from another executor on.
        hook = once(directory / name, 22, lambda: os.kill(digits.jvm(), signal.SIGKILL))
        fitted = estimator(directory / name, hook, checkpoint_every_rounds=3).fit(table(spark))
        assert (sha256(fitted), len(restarts(fitted))) == (expected, 1)


def killed_with_ids_and_groups(spark, directory):
    def fit(hook):
        def loss(model, rows):
            hook(rows)
            return sum(each.softmax(0)[0] for each in model(rows["item"])[:, 0].split(rows.group_sizes))

        return QuorumTorch(
            model=lambda sizes: torch.nn.Embedding(sizes["item"], 1024, sparse=True),
            loss=loss,
            optimizer=lambda model: torch.optim.Adagrad(model.parameters()),
            vocabularies=["item"],
            group_column="query",
            agents=2,
            batch_size=64,
            epochs=1,
            checkpoint_every_rounds=3,
        ).fit(spark.range(4000).selectExpr("id DIV 8 AS query", "concat('i', id % 1499) AS item"))

    expected = sha256(fit(lambda rows: None))
    fitted = fit(once(directory, 12, lambda: os.kill(digits.jvm(), signal.SIGKILL)))
    assert (sha256(fitted), len(restarts(fitted))) == (expected, 1)


def is_held_up(directory):
    return not (directory / "over").exists()


def cross_validated(spark, directory):
    base = estimator(directory, output_dir=directory)
    grid = ParamGridBuilder().addGrid(base.getParam("learning-rate.initial"), [1e-3, 1e-4]).build()
    validator = CrossValidator(
        estimator=base, estimatorParamMaps=grid, evaluator=RegressionEvaluator(), numFolds=2, parallelism=2, seed=1
    )
    first, second = validator.fit(table(spark)).avgMetrics
    summaries = [json.loads(each.read_text()) for each in directory.glob("*/summary.json")]
    assert first != second
    assert [each.get("faults") for each in summaries] == [None] * 5


def killed(spark, directory):
    expected = undisturbed(spark, directory)
    hook = once(directory, 22, lambda: os.kill(digits.jvm(), signal.SIGKILL))
    fitted = estimator(directory, hook, checkpoint_every_rounds=3).fit(table(spark))
    (restart,) = restarts(fitted)
    assert sha256(fitted) == expected
    assert restart["cause"].startswith("Executor ")
    assert " is lost (" in restart["cause"]
    before, after = ([each.worker for each in steps(directory) if each.number == step] for step in (10, 39))
    assert len(set(before[:2]) & set(after)) == 1


def decommissioned(spark, directory):
    expected = undisturbed(spark, directory)
    leave = once(directory, 22, lambda: (os.kill(digits.jvm(), signal.SIGPWR), time.sleep(2)))
    fitted = estimator(directory, leave).fit(table(spark))
    (restart,) = restarts(fitted)
    assert sha256(fitted) == expected
    assert restart.pop("cause").startswith("Executors are decommissioned: ")
    assert restart == {"after_round": 5, "lost_rounds": 0, "lost_seconds": 0}


def slow(spark, directory):
    def throttled(rows):
        time.sleep(0.25 * (rows.training and troubled.executor() == "1"))

    fitted = estimator(directory, throttled).fit(table(spark, 60))
    assert fitted.summary["faults"] == {"restarts": [], "slow_executors": ["1"]}
    assert len([each for each in fitted.warnings if each.startswith("Executor 1 on ") and " is slow" in each]) == 1


def deserted(spark, directory):
    context = spark.sparkContext._jsc.sc()
    context.requestTotalExecutors(0, 0, spark._jvm.PythonUtils.toScalaMap({}))
    spark.conf.set("spark.quorum.executors.timeout", "3s")
    with pytest.raises(TrainingError, match=r"no executor has started within spark\.quorum\.executors\.timeout = 3s"):
        estimator(directory, lambda rows: rows.step == 22 and os.kill(digits.jvm(), signal.SIGKILL)).fit(table(spark))


def failed(spark, directory):
    with pytest.raises(TrainingError, match=r"^The worker of agent \d on executor \d failed at step 22 with Conn"):
        estimator(
            directory, lambda rows: rows.step == 22 and troubled.lose_the_connection(), checkpoint_every_rounds=3
        ).fit(table(spark))
    assert list(directory.glob("hadoop/**/round-000000003"))
    spark.stop()
    assert not list(directory.glob("hadoop/**/round-*"))


def on_slow_storage(spark, directory):
    """The first checkpoint takes 15 s, and the limit without progress is 10 s."""
    keys = {"output_dir": f"slow://{directory}", "resume": "night", "checkpoint_every_rounds": 3}
    hook = once(directory, 37, troubled.die)
    fitted = estimator(directory, hook, deadline_floor_seconds=1, **keys).fit(table(spark))
    assert [each["after_round"] for each in restarts(fitted)] == [3]
    assert sha256(fitted) == undisturbed(spark, directory)


LEAVING = {"spark.decommission.enabled": True}
MIGRATING = LEAVING | {f"spark.storage.decommission{kind}.enabled": True for kind in ("", ".rddBlocks")}


@pytest.mark.parametrize(
    ("scenario", "settings"),
    [
        (beside_another_job, {"spark.locality.wait": 0}),
        (killed, {}),
        (killed_with_ids_and_groups, {}),
        (decommissioned, MIGRATING),
        pytest.param(beside_another_job, {}, marks=pytest.mark.long),
        pytest.param(with_a_spare_executor, {"spark.locality.wait": 0, "executors": 4}, marks=pytest.mark.long),
        pytest.param(killed_beside_a_busy_executor, {"spark.locality.wait": 0, "executors": 4}, marks=pytest.mark.long),
        pytest.param(cross_validated, {}, marks=pytest.mark.long),
        pytest.param(decommissioned, LEAVING, marks=pytest.mark.long),
        pytest.param(decommissioned, MIGRATING | {"spark.io.encryption.enabled": True}, marks=pytest.mark.long),
        pytest.param(slow, {}, marks=pytest.mark.long),
        pytest.param(deserted, {"spark.executor.cores": 1}, marks=pytest.mark.long),
        pytest.param(failed, {}, marks=pytest.mark.long),
    ],
)
def test_a_fit_on_executors(scenario, settings, tmp_path):
    play(scenario, settings, tmp_path)


@pytest.mark.long
def test_a_checkpoint_is_given_up_only_without_progress(tmp_path):
    jars, source = Path(pyspark.__file__).parent / "jars" / "*", Path(__file__).with_name("SlowFileSystem.java")
    subprocess.run(["javac", "-proc:none", "-cp", jars, "-d", tmp_path, source], check=True)
    settings = {f"spark.{jvm}.extraClassPath": str(tmp_path) for jvm in ("driver", "executor")}

    log = play(on_slow_storage, settings | {"spark.hadoop.fs.slow.impl": "SlowFileSystem"}, tmp_path)

    assert "No checkpoint after round 6" in log
    assert "Its writers make no progress" in log


def play(scenario, settings, directory):
    """Returns the log."""
    command = [sys.executable, inspect.getfile(scenario), scenario.__name__, directory, json.dumps(settings)]
    ended = subprocess.run(command, check=False, capture_output=True, text=True, timeout=850)
    assert ended.returncode == 0, ended.stderr[-8000:]
    return ended.stderr


if __name__ == "__main__":
    with troubled.cluster(Path(sys.argv[2]), **json.loads(sys.argv[3])) as session:
        globals()[sys.argv[1]](session, Path(sys.argv[2]))

"""Workers that fail or hang, and fits that are stopped. test_torch_cluster.py has what takes executors."""

import os
import re
import signal
import threading
import time
from pathlib import Path

import pandas as pd
import pytest
import troubled
from torch_models import digits
from troubled import estimator, once, restarts, sha256, steps

from quorumsgd import CancelledError, QuorumWarning, TrainingError

FLOOR = {"deadline_floor_seconds": 0.5}


@pytest.fixture(scope="module")
def rows(spark):
    return troubled.table(spark).cache()


@pytest.fixture(scope="module")
def undisturbed(rows, tmp_path_factory):
    fitted = estimator(tmp_path_factory.mktemp("undisturbed")).fit(rows)
    assert "faults" not in fitted.summary
    return sha256(fitted)


@pytest.mark.parametrize(
    ("step", "action", "cause"),
    [
        (22, troubled.lose_the_connection, "failed at step 22 with ConnectionResetError: reset by the peer$"),
        (24, troubled.die, "ended unexpectedly with exit code 137"),
        (24, troubled.deadlock, r"no progress for 5 s: the Python process \d+ is in .* < deadlock \(troubled.py:\d+\)"),
        (22, troubled.hold_the_gil, r"no progress for 5 s: .* holds the GIL in hold_the_gil \(troubled.py:\d+\)"),
        (22, troubled.stop, r"no progress for 5 s: the Python process \d+ is stopped"),
        (22, troubled.wait_and_stop, r"no progress for 5 s: the Python process \d+ is stopped"),
    ],
)
def test_a_lost_worker_is_replaced_and_the_other_one_stays(rows, undisturbed, tmp_path, step, action, cause):
    """Step 24 is a delayed one, which no task waits for."""
    with pytest.warns(QuorumWarning, match="Restart 1 returns to the checkpoint after round 3"):
        fitted = estimator(tmp_path, once(tmp_path, step, action), checkpoint_every_rounds=3, **FLOOR).fit(rows)

    (restart,) = restarts(fitted)
    assert sha256(fitted) == undisturbed
    assert re.search(rf"of agent \d .*{cause}", restart["cause"])
    assert (restart["after_round"], restart["lost_rounds"]) == (3, 1 if step == 22 else 2)
    assert any(warning.endswith(restart["cause"]) for warning in fitted.warnings)
    assert len({each.worker for each in steps(tmp_path) if each.number > 10}) == 3


@pytest.mark.parametrize(
    ("action", "cause"),
    [
        (troubled.deadlock, "which runs prepare, is in .* deadlock"),
        (troubled.hold_the_gil, "or a child holds the GIL in hold_the_gil"),
        (troubled.stop, r"_await \(preparation.py"),
    ],
)
def test_a_hang_in_prepare_is_located_and_ended(rows, undisturbed, tmp_path, action, cause):
    def hang():
        (tmp_path / "process").write_text(str(os.getpid()))
        action()

    fitted = estimator(tmp_path, in_prepare=once(tmp_path, 22, hang), **FLOOR).fit(rows)

    assert sha256(fitted) == undisturbed
    assert re.search(cause, restarts(fitted)[0]["cause"])
    assert digits.ends(int((tmp_path / "process").read_text()))


@pytest.mark.parametrize("placement", ["packed", "spread"])
def test_an_agent_that_is_not_held_only_repeats_its_round(rows, undisturbed, tmp_path, placement):
    hooks = once(tmp_path, 12, troubled.lose_the_connection), once(tmp_path, 22, troubled.deadlock)

    fitted = estimator(tmp_path, lambda batch: [hook(batch) for hook in hooks], placement=placement, **FLOOR).fit(rows)

    assert sha256(fitted) == undisturbed
    assert not restarts(fitted)
    assert re.search("(?s)new worker.*step 12 with ConnectionReset.*new worker.*deadlock", "\n".join(fitted.warnings))


@pytest.mark.parametrize("action", [troubled.deadlock, troubled.lose_the_connection])
def test_an_evaluation_and_the_check_of_the_saved_model_are_tried_again(rows, undisturbed, tmp_path, action):
    def hook(batch):
        if not batch.training and any(each.number > 10 for each in steps(tmp_path)):
            is_saved = (tmp_path / "night" / "model.safetensors").exists()
            if troubled.is_first(tmp_path / f"saved-{is_saved}"):
                action()

    fitted = estimator(tmp_path, hook, output_dir=tmp_path, resume="night", **FLOOR).fit(rows)

    assert sha256(fitted) == undisturbed
    assert len(list(tmp_path.glob("saved-*"))) == 2
    assert any("A new worker has repeated" in warning for warning in fitted.warnings)


def test_slow_steps_cost_one_restart_and_a_long_round_none(rows, undisturbed, tmp_path):
    def slow(batch):
        time.sleep({6: 2, 7: 2, 8: 2, 22: 8, 32: 6.5}.get(batch.step, 0))

    fitted = estimator(tmp_path, slow, checkpoint_every_rounds=2, **FLOOR).fit(rows)

    assert sha256(fitted) == undisturbed
    assert [each["after_round"] for each in restarts(fitted)] == [4]


@pytest.mark.long
def test_a_hang_that_recurs_ends_the_fit(rows, tmp_path):
    with pytest.raises(TrainingError, match=r"(?s)no progress for 20 s: .*deadlock.*raise deadline\.floor-seconds"):
        estimator(tmp_path, lambda batch: batch.step == 22 and troubled.deadlock(), **FLOOR).fit(rows)


def test_a_corrupt_row_is_named_and_the_fit_continues_as_its_error_says(rows, undisturbed, tmp_path):
    def decode(batch):
        if batch.step == 22 and troubled.is_first(tmp_path / "found"):
            (tmp_path / "row").write_text(str(int(batch["id"][1])))
        if (tmp_path / "row").exists() and (tmp_path / "row").read_text() in map(str, batch["id"].tolist()):
            raise UnicodeError("no text")

    with pytest.raises(TrainingError) as failure:
        estimator(tmp_path, in_prepare=decode, checkpoint_every_rounds=3).fit(rows)
    cause, advice, minibatch, *trace = str(failure.value).splitlines()
    directory, name = re.findall("'(.*?)'", advice)
    fitted = estimator(tmp_path, in_prepare=len, output_dir=directory, resume=name).fit(rows)

    assert re.fullmatch(r"The worker of agent \d failed at step 22 with UnicodeError: no text", cause)
    (file,) = re.findall(r"^The minibatch has the rows in (\S+) on ", minibatch)
    assert pd.read_parquet(file).id[1] == int((tmp_path / "row").read_text())
    os.remove(file)
    assert trace[-1] == "UnicodeError: no text"
    assert advice.endswith("deleted when the Spark application ends.")
    assert [each["after_round"] for each in restarts(fitted)] == [3, 3]
    assert sha256(fitted) == undisturbed


@pytest.mark.long
@pytest.mark.filterwarnings("error:This fit is long")
def test_a_long_fit_without_a_directory_warns(spark, tmp_path):
    with pytest.raises(QuorumWarning, match="has no output_dir"):
        estimator(tmp_path, lambda batch: time.sleep(0.2 * batch.training)).fit(troubled.table(spark, 4000))


def press_ctrl_c():
    os.kill(os.getpid(), signal.SIGINT)


@pytest.fixture
def handler_of_pyspark(spark):
    """It cancels all jobs. A context installs it only if it is made in the main thread."""

    def handle(number, frame):
        spark.sparkContext.cancelAllJobs()
        raise KeyboardInterrupt

    before = signal.signal(signal.SIGINT, handle)
    yield
    signal.signal(signal.SIGINT, before)


@pytest.mark.usefixtures("handler_of_pyspark")
@pytest.mark.parametrize(
    ("placement", "way"), [("sharded", "key"), ("sharded", "group"), ("spread", "key"), ("packed", "group")]
)
def test_a_stopped_fit_saves_its_rounds(spark, rows, undisturbed, tmp_path, placement, way):
    context, keys = spark.sparkContext, {"placement": placement, "output_dir": tmp_path, "resume": "night"}
    context.setJobGroup("stopped", "a fit", interruptOnCancel=True)
    troubled.at_step(tmp_path, 21, press_ctrl_c if way == "key" else lambda: context.cancelJobGroup("stopped"))

    with pytest.raises(KeyboardInterrupt if way == "key" else CancelledError):
        estimator(tmp_path, lambda batch: time.sleep(4 * (batch.step == 21)), **keys).fit(rows)
    context._jsc.clearJobGroup()
    saved = [each.name for each in tmp_path.glob("night/checkpoints/round-*")]

    assert saved == ["round-000000005"]
    assert sha256(estimator(tmp_path, **keys).fit(rows)) == undisturbed


@pytest.mark.usefixtures("handler_of_pyspark")
def test_a_second_ctrl_c_ends_the_round(rows, tmp_path):
    def press_twice():
        press_ctrl_c()
        threading.Timer(3, press_ctrl_c).start()

    troubled.at_step(tmp_path, 21, press_twice)
    with pytest.raises(KeyboardInterrupt):
        estimator(tmp_path, lambda batch: batch.step == 21 and troubled.deadlock(), output_dir=tmp_path).fit(rows)

    workers = {each.worker for each in steps(tmp_path) if each.number == 21}
    troubled.wait_for(lambda: not any(Path(f"/proc/{each}/cwd").exists() for each in workers), 20)
    troubled.wait_for(lambda: '"failed"' in next(tmp_path.glob("*/manifest.json")).read_text())

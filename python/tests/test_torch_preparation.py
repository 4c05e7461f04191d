"""Minibatches that are prepared ahead, a model's own metrics, and mixed precision."""

import json
import multiprocessing.connection
import os
import random
import signal
import threading
import time

import mlflow
import numpy as np
import pyarrow as pa
import pytest
import torch
from sklearn.datasets import load_digits
from test_torch_worker import CPU, SAMPLE, tried
from torch import nn
from torch.nn import functional
from torch_models import digits

from quorumsgd import InvalidInputError, QuorumTorch
from quorumsgd.torch import trial
from quorumsgd.torch.network import Network
from quorumsgd.torch.preparation import Preparer
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.vectors import Flat

PIXELS, LABELS = load_digits(return_X_y=True)
ODD_NAME = '<b>"top", 2</b>'
SETTINGS = {"agents": 2, "batch_size": 32, "epochs": 4, "evaluation_every_epochs": 1, "progress": False}


def noisy(rows):
    noise = torch.randn(rows["pixels"].shape) + random.random() + np.random.normal()
    return {"inputs": rows["pixels"] / 16 + 0.05 * noise * rows.training}


def parts(disturbances=None):
    def prepare(rows):
        if disturbances and rows.training:
            digits._disturb(disturbances, rows.step)
        return noisy(rows)

    def predict(model, rows):
        return model(rows["inputs"])

    def loss(model, rows):
        fit, size = functional.cross_entropy(predict(model, rows), rows["label"]), model.weight.square().mean()
        return {"loss": fit + size, "fit": fit, "size": size}

    def metrics(model, minibatches):
        hits = [(predict(model, rows).topk(2).indices == rows["label"][:, None]).any(1) for rows in minibatches]
        return {ODD_NAME: torch.cat(hits).float().mean(), "rows": sum(map(len, hits))}

    def optimizer(model):
        return torch.optim.Adam(model.parameters(), 0.03)

    functions = {"prepare": prepare, "predict": predict, "loss": loss, "metrics": metrics}
    return functions | {"model": lambda: nn.Linear(64, 10), "optimizer": optimizer}


@pytest.fixture(scope="module")
def rows(spark):
    values = list(zip(PIXELS.tolist(), LABELS.tolist(), strict=True))
    return spark.createDataFrame(values, "pixels array<float>, label int").cache()


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    return tmp_path_factory.mktemp("runs")


@pytest.fixture(scope="module")
def trained(rows, runs):
    return QuorumTorch(**parts(), **SETTINGS, minimize="size", output_dir=runs, resume="own").fit(rows)


def test_the_number_of_processes_and_the_death_of_one_change_no_bit(tmp_path):
    batch = SAMPLE.take(range(8))

    def dying(rows):
        if rows.step == 2 and not (tmp_path / "died").exists():
            (tmp_path / "died").touch()
            os.kill(os.getpid(), signal.SIGKILL)
        return noisy(rows)

    def results(function, processes):
        preparer = Preparer(function, {}, processes)
        started = (preparer.start(batch, step, step, True) for step in range(6))
        return torch.stack([result().values["inputs"] for result in preparer.ahead(started)])

    before = torch.get_rng_state()
    expected = results(noisy, 0)

    assert torch.equal(torch.get_rng_state(), before)
    assert not torch.equal(expected[0], expected[1])
    assert torch.equal(results(noisy, 1), expected)
    assert torch.equal(results(dying, 3), expected)
    assert (tmp_path / "died").exists()


def test_a_process_that_dies_while_it_sends_its_result_is_replaced(tmp_path):
    threads = set(threading.enumerate())

    def large(rows):
        if not (tmp_path / "died").exists():
            (tmp_path / "died").touch()

            def half(connection, content):
                os.write(connection.fileno(), len(content).to_bytes(4, "big") + bytes(content[:10]))
                os._exit(1)

            multiprocessing.connection.Connection._send_bytes = half
        return {"value": 7}

    assert Preparer(large, {}, 2).start(pa.record_batch({"x": [1]}), 0, 0, True)().values == {"value": 7}
    assert (tmp_path / "died").exists()
    assert all(each.daemon for each in set(threading.enumerate()) - threads), "the interpreter would never exit"


def test_an_exception_and_a_process_that_always_dies_are_reported():
    batch = pa.record_batch({"x": [1]})

    with pytest.raises(KeyError, match="y is not among the columns"):
        Preparer(lambda rows: rows["y"], {}, 1).start(batch, 0, 0, True)()
    with pytest.raises(RuntimeError, match="prepares step 7 died 3 times"):
        Preparer(lambda rows: os._exit(1), {}, 1).start(batch, 7, 0, True)()
    with pytest.raises(RejectedError, match=r"Invalid result of prepare: list \(expected a dict"):
        tried(prepare=lambda rows: [1])


def test_own_numbers_are_in_the_history_and_the_report_and_select_the_model(trained):
    history = trained.history
    evaluated = history.dropna(subset="validation_loss")
    page = json.loads(trained.report().html.split('id="data">')[1].split("</script>")[0])

    assert (history.train_fit + history.train_size).tolist() == pytest.approx(history.train_loss.tolist())
    assert (evaluated.validation_fit + evaluated.validation_size).tolist() == pytest.approx(
        evaluated.validation_loss.tolist()
    )
    assert history.train_waiting_for_data.between(0, 1).all()
    assert len(evaluated) >= 4
    assert set(evaluated.validation_rows) == {trained.metrics["validation_rows"]}
    assert evaluated[f"validation_{ODD_NAME}"].iloc[-1] > 0.9
    # The weights grow, so the smallest are those of the first evaluation, although its loss is the highest.
    assert trained.summary["delivered"]["round"] == evaluated["round"].iloc[0]
    assert trained.summary["delivered"]["metric"] == "size"
    assert f"validation_{ODD_NAME}" in [line["name"] for line in page["own"]]
    assert ODD_NAME not in trained.report().html


def test_transform_and_the_served_model_prepare_rows_without_augmenting_them(rows, trained, runs):
    new = rows.drop("label").limit(70)
    scored = trained.transform(new).toPandas()
    expected = trained.module()(torch.tensor(np.stack(scored.pixels)).float() / 16)

    torch.testing.assert_close(torch.tensor(np.stack(scored.prediction)).float(), expected)
    served = mlflow.pyfunc.load_model(str(runs / "own")).predict(scored[["pixels"]])
    torch.testing.assert_close(torch.tensor(np.stack(served.prediction)), expected)


@pytest.mark.long
def test_a_killed_preparing_process_changes_no_result_and_mlflow_has_the_curves(rows, trained, tmp_path, monkeypatch):
    (tmp_path / "worker-30").touch()
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    with mlflow.start_run() as run:
        fitted = QuorumTorch(**parts(tmp_path), **SETTINGS, minimize="size", placement="sharded").fit(rows)

    assert (tmp_path / "done").exists()
    assert fitted.history.train_fit.tolist() == trained.history.train_fit.tolist()
    assert fitted.run_file("model.safetensors") == trained.run_file("model.safetensors")
    assert len(mlflow.MlflowClient().get_metric_history(run.info.run_id, "train_fit")) == len(fitted.history)


@pytest.mark.long
def test_slow_preparation_and_an_unknown_metric_are_named(rows):
    def slow(batch):
        time.sleep(0.15 * (batch.step > 2))
        return noisy(batch)

    warnings = QuorumTorch(**parts() | {"prepare": slow}, **SETTINGS).fit(rows).warnings

    assert any("The steps wait for prepare" in each and "spark.task.cpus" in each for each in warnings)
    with pytest.raises(InvalidInputError, match=r"^Invalid python.maximize: f1 \(expected a name that .*: fit, size,"):
        QuorumTorch(**parts(), **SETTINGS, maximize="f1").fit(rows)


def in_half(dtype, weight):
    def loss(model, rows):
        with torch.autocast("cpu", dtype):
            return weight * functional.cross_entropy(model(rows["pixels"]), rows["label"])

    return {"model": lambda: nn.Linear(64, 10), "loss": loss, "optimizer": None, "predict": None}


@pytest.mark.parametrize("weight", [1e-7, 1, 1e4])
def test_gradients_in_float16_are_those_of_float32(weight):
    def gradient(dtype, state):
        network, findings = tried(**in_half(dtype, weight))
        layout = findings["layout"]
        position = Flat(trial.joined(network.module, layout["parameters"]))
        result, network = Flat(position.values.clone()), Network(network.definition, layout, CPU)
        network.gradient(network.minibatch(SAMPLE.take(range(8))), 0, position, state, result)
        return result.values / weight, layout.get("scalesLoss")

    state = Flat(torch.zeros(2))
    (found, scaled), (expected, unscaled) = (
        gradient(torch.float16, state),
        gradient(torch.bfloat16, Flat(torch.zeros(0))),
    )

    assert (scaled, unscaled) == (True, None)
    assert (found - expected).norm() < 0.02 * expected.norm()
    assert (state.values[0] > 0) == (weight > 1)


@pytest.mark.long
def test_the_loss_scale_survives_a_resume(rows, tmp_path):
    def fit(name):
        own = in_half(torch.float16, 100)

        def loss(model, batch):
            digits._disturb(tmp_path, batch.step)
            return own["loss"](model, batch)

        settings = SETTINGS | {"checkpoint_every_rounds": 4, "output_dir": tmp_path / "runs", "resume": name}
        return QuorumTorch(**own | {"loss": loss}, **settings).fit(rows)

    whole = fit("whole")
    (tmp_path / "raise-50").touch()
    with pytest.raises(Exception, match="a mistake at step 50"):
        fit("cut")
    digits.repair(tmp_path)
    (state,) = sorted(tmp_path.glob("runs/cut/checkpoints/*/agent-00000-statistics.npy"))[-1:]

    assert np.load(state)[0] > 0
    assert fit("cut").run_file("model.safetensors") == whole.run_file("model.safetensors")
    assert list(whole.module().state_dict()) == ["weight", "bias"]

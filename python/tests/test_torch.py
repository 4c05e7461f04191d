"""QuorumTorch in the shared session, with real worker processes."""

import datetime
import json
import threading
import time

import pytest
import torch
from pyspark.ml import Pipeline, PipelineModel
from pyspark.ml.linalg import Vectors
from sklearn.datasets import load_digits
from torch import nn
from torch_models import digits

from quorumsgd import CancelledError, InvalidInputError, QuorumTorch, QuorumTorchModel, TrainingError
from quorumsgd.torch import load_module
from quorumsgd.torch.generators import seed_all

PIXELS, LABELS = (torch.tensor(values) for values in load_digits(return_X_y=True))
SETTINGS = {"agents": 2, "batch_size": 32, "rounds": 12, "coupling_period": 4, "checkpoint_every_rounds": 3}


@pytest.fixture(scope="module")
def rows(spark):
    values = [(i, pixels.tolist(), int(label)) for i, (pixels, label) in enumerate(zip(PIXELS, LABELS, strict=True))]
    return spark.createDataFrame(values, "id int, pixels array<float>, label int").cache()


@pytest.fixture(scope="module")
def trained(rows):
    return QuorumTorch(**digits.awkward(), **SETTINGS).fit(rows)


def test_transform_and_module_give_the_trained_predictions(rows, trained):
    scored = trained.transform(rows.drop("label")).orderBy("id").collect()
    scores = torch.tensor([row.prediction for row in scored])

    assert scored[0].__fields__ == ["id", "pixels", "prediction"]
    assert (scores.argmax(1) == LABELS).float().mean() > 0.9
    assert trained.metrics["validation_error"] < 0.15
    torch.testing.assert_close(trained.module()(PIXELS.float() / 16), scores)
    assert len(trained.history) == 12
    assert trained.configuration["learning-rate"]["initial"] == 0.01
    assert b"frozen" not in trained.run_file("model.safetensors")
    with pytest.raises(InvalidInputError, match=r"^Invalid column pixels: none \(expected the column that the model"):
        trained.transform(rows.drop("pixels"))


def test_a_saved_pipeline_and_its_run_open_again(rows, trained, tmp_path):
    PipelineModel([trained.copy({trained.predictionCol: "scores"})]).save(str(tmp_path / "pipeline"))
    (loaded,) = PipelineModel.load(str(tmp_path / "pipeline")).stages
    (run,) = tmp_path.glob("pipeline/stages/*/run")

    assert loaded.uid == trained.uid
    assert loaded.transform(rows).columns[-1] == "scores"
    for module in (loaded.module(), QuorumTorchModel.load(run).module(), load_module(run)):
        torch.testing.assert_close(module.state_dict(), trained.module().state_dict(), rtol=0, atol=0)


def test_a_killed_worker_an_exception_and_a_resume_end_with_the_undisturbed_hash(rows, trained, tmp_path, capsys):
    for order in ("worker-6", "raise-30"):
        (tmp_path / order).touch()
    parts = digits.awkward(disturbances=str(tmp_path))
    estimator = QuorumTorch(**parts, **SETTINGS, output_dir=tmp_path / "runs", resume="night")

    with pytest.raises(TrainingError) as failure:
        estimator.fit(rows)
    digits.repair(tmp_path)
    resumed = estimator.fit(rows.repartition(3))

    assert "\nTraceback (most recent call last):\n" in str(failure.value)
    assert 'raise ArithmeticError(f"a mistake at step {step}")' in str(failure.value)
    assert str(failure.value).endswith("ArithmeticError: a mistake at step 30")
    assert (tmp_path / "done").read_text().split()[::2] == ["worker-6", "raise-30"]
    assert "The run night was resumed after round 6." in capsys.readouterr().out
    assert resumed.summary["quorum_sha256"] == trained.summary["quorum_sha256"]
    assert resumed.run_file("model.safetensors") == trained.run_file("model.safetensors")
    assert estimator.fit(rows).run_file("manifest.json") == resumed.run_file("manifest.json")


@pytest.mark.cpu_only
def test_one_uncoupled_agent_follows_a_plain_loop(rows, tmp_path):
    def model():
        torch.manual_seed(0)
        return digits.Awkward(32)

    def recorded_loss(module, batch):
        if module.training:
            (tmp_path / str(batch.step)).write_text(json.dumps([torch.initial_seed(), batch["id"].tolist()]))
        return digits.loss(module, batch)

    alone = {"agents": 1, "algorithm": "none", "batch_size": 32, "coupling_period": 5, "probe_every_epochs": 0}
    fitted = QuorumTorch(model=model, loss=recorded_loss, optimizer=digits.optimizer, rounds=8, **alone).fit(rows)

    plain = model()
    optimizer = digits.optimizer(plain)
    for step in range(40):
        key, ids = json.loads((tmp_path / str(step)).read_text())
        seed_all(key, torch.device("cpu"))
        optimizer.zero_grad()
        digits.loss(plain, {"pixels": PIXELS[ids].float(), "label": LABELS[ids]}).backward()
        optimizer.step()
    # The gradient of a bias before batch norm is rounding noise, which NAdam scales up and which moves the mean.
    noise = ("hidden.bias", "norm.running_mean")
    expected, actual = (
        {k: v for k, v in each.state_dict().items() if k not in noise} for each in (plain, fitted.module())
    )
    torch.testing.assert_close(actual, expected, rtol=1e-4, atol=1e-4)


def test_copies_of_a_row_are_spread_over_the_splits(spark):
    clicks = spark.sql("select int(id % 3) ad, int(id % 7 < id % 3) clicked from range(4200)")

    def loss(model, batch):
        return nn.functional.binary_cross_entropy_with_logits(model(batch["ad"])[:, 0], batch["clicked"].float())

    settings = {"agents": 1, "batch_size": 512, "rounds": 8, "learning_rate": 0.1, "validation_fraction": 0.4}
    fitted = QuorumTorch(model=lambda: nn.Embedding(3, 1), loss=loss, **settings).fit(clicks)

    assert fitted.module().weight.sigmoid()[:, 0].tolist() == pytest.approx([0, 1 / 7, 2 / 7], abs=0.05)
    assert fitted.metrics["validation_loss"] == pytest.approx(0.34, abs=0.04)


def test_transform_converts_columns_as_the_fit_did_and_keeps_the_callers_own(spark):
    table = spark.sql("select id, date_add(date'2026-10-13', int(id % 9)) day, '02134' zip from range(60)")

    def predict(model, batch):
        days = [each.day for each in batch["day"]]
        return {"user": batch["id"] % 10, "day_of_month": days, "code": batch["zip"]}

    def loss(model, batch):
        return model(batch["id"].float()[:, None]).square().mean()

    fitted = QuorumTorch(model=lambda: nn.Linear(1, 1), loss=loss, predict=predict, agents=1, rounds=1).fit(table)
    new = spark.sql("select '20000001' id, '2026-10-05 12:00' day, 2134 zip, 1 twice, 2 twice")
    scored = fitted.transform(new)

    assert tuple(scored.first()) == ("20000001", "2026-10-05 12:00", 2134, 1, 2, 1, 5, "02134")
    assert scored.select(new["zip"], "code").columns == ["zip", "code"]


def test_wrong_parameters_are_reported_before_any_worker_starts(spark, rows):
    with pytest.raises(InvalidInputError, match=r"^Invalid loss: NoneType \(expected a function\)$"):
        QuorumTorch(model=nn.Identity).fit(rows)
    with pytest.raises(InvalidInputError, match="expected functions that can be pickled"):
        QuorumTorch(model=lambda: spark, loss=print).fit(rows)
    with pytest.raises(
        InvalidInputError, match=r"^Invalid data.features: pixel \(expected a column of the table: id, "
    ):
        QuorumTorch(**digits.awkward(), input_cols=["pixel"]).fit(rows)
    with pytest.raises(InvalidInputError, match=r"^Invalid resume: night \(expected none without output_dir"):
        QuorumTorch(**digits.awkward(), resume="night").fit(rows)


@pytest.mark.long
def test_hidden_state_and_mistakes_stop_a_fit_before_training(rows):
    def counting(model, batch):
        model.calls = getattr(model, "calls", 0) + 1
        return digits.loss(model, batch) * model.calls

    with pytest.raises(InvalidInputError, match=r"^Invalid model: the same minibatch gave two different gradients"):
        QuorumTorch(model=lambda: digits.Awkward(8), loss=counting).fit(rows)
    with pytest.raises(InvalidInputError, match=r"(?s)^Invalid model: KeyError: 'text is not.*Traceback.*in <lambda>"):
        QuorumTorch(model=lambda: digits.Awkward(8), loss=lambda model, batch: batch["text"]).fit(rows)


@pytest.mark.long
@pytest.mark.parametrize("placement", ["spread", "sharded"])
def test_the_placement_does_not_change_the_result(rows, trained, placement, tmp_path):
    (tmp_path / "worker-9").touch()
    fitted = QuorumTorch(**digits.awkward(disturbances=str(tmp_path)), **SETTINGS, placement=placement).fit(rows)

    assert (tmp_path / "done").exists()
    assert fitted.run_file("model.safetensors") == trained.run_file("model.safetensors")


@pytest.mark.long
@pytest.mark.parametrize(
    ("own_optimizer", "settings"),
    [
        (True, {"algorithm": "sd-qsgd", "start": "own", "gradient_clip_norm": 1, "exchange_precision": "int8"}),
        (False, {"algorithm": "easgd", "learning_rate": 0.01, "assignment": "replicate", "theory_lanczos_steps": 2}),
        (False, {"optimiser_name": "nesterov", "coupling_gain": 4, "coupling_velocity_gain": 1}),
        (False, {"algorithm": "downpour", "optimiser_name": "sgd", "learning_rate": 0.1}),
        (False, {"algorithm": "dasgd", "learning_rate": 0.01}),
    ],
)
def test_other_algorithms_learn(rows, own_optimizer, settings):
    fitted = QuorumTorch(**digits.awkward(own_optimizer=own_optimizer), **SETTINGS | {"rounds": 30} | settings).fit(
        rows
    )

    assert fitted.metrics["validation_error"] < 0.15


@pytest.mark.long
def test_a_saved_estimator_continues_from_a_saved_model(rows, trained, tmp_path):
    trained.save(tmp_path / "model")
    settings = SETTINGS | {"rounds": 1, "learning_rate": 1e-20, "start_from": tmp_path / "model"}
    Pipeline(stages=[QuorumTorch(**digits.awkward(), **settings)]).save(str(tmp_path / "estimator"))

    (continued,) = Pipeline.load(str(tmp_path / "estimator")).fit(rows).stages

    assert continued.summary["quorum_sha256"] == trained.summary["quorum_sha256"]


@pytest.mark.long
def test_columns_of_every_type_reach_the_functions(spark):
    day = datetime.date(2020, 2, 29)
    values = [
        (
            i,
            f"text {i}",
            bytearray([i]) * 200_000,
            [i] * (i % 3),
            {"k": i},
            (i, "s"),
            day,
            Vectors.sparse(2, {1: i}),
            i < 9,
        )
        for i in range(100)
    ]
    table = spark.createDataFrame(values, ["id", "a.b", "bytes", "list", "map", "struct", "day", "vector", "held"])

    def predict(model, batch):
        for at, i in enumerate(batch["id"].tolist()):
            row = [batch[name][at] for name in ("a.b", "bytes", "map", "struct", "day")]
            assert row == [f"text {i}", bytes([i]) * 200_000, {"k": i}, {"_1": i, "_2": "s"}, day]
            assert (batch["list"][at].tolist(), batch["vector"][at].tolist()) == ([i] * (i % 3), [0, i])
        return {"value": model(batch["vector"])[:, 0], "echo": batch["a.b"]}

    def loss(model, batch):
        assert all((i < 9) != model.training for i in batch["id"].tolist()) or batch.step == 0
        return predict(model, batch)["value"].square().mean()

    settings = {"agents": 1, "batch_size": 8, "epochs": 1, "validation_indicator_col": "held"}
    fitted = QuorumTorch(model=lambda: nn.Linear(2, 1), loss=loss, predict=predict, **settings).fit(table)
    scored = fitted.transform(table)

    assert scored.dtypes[-2:] == [("value", "float"), ("echo", "string")]
    assert scored.filter("echo = `a.b`").drop("value", "echo").collect() == table.collect()
    assert list(fitted.metrics) == ["validation_loss"]


@pytest.mark.long
def test_a_cancelled_fit_ends_a_worker_that_hangs(spark, rows, tmp_path):
    (tmp_path / "hang-5").touch()

    def cancel():
        while not (tmp_path / "done").exists():
            time.sleep(0.1)
        spark.sparkContext.cancelAllJobs()

    threading.Thread(target=cancel, daemon=True).start()
    with pytest.raises(CancelledError):
        QuorumTorch(**digits.awkward(disturbances=str(tmp_path)), **SETTINGS).fit(rows)

    assert digits.ends(int((tmp_path / "done").read_text().split()[1]))

"""Quorum against a plain PyTorch loop, over ordinary modules and training habits."""

import json
import math
from functools import partial

import numpy as np
import pyarrow as pa
import pytest
import torch
from pyspark import SparkFiles
from test_torch_worker import CPU, table
from torch import nn
from torch.nn import functional
from torch_models.habits import HABITS, LABELS, WORDS, X

from quorumsgd import InvalidInputError, QuorumTorch
from quorumsgd.torch import evaluation, load_module, pickling, trial
from quorumsgd.torch.definition import Definition
from quorumsgd.torch.generators import seed_all
from quorumsgd.torch.optimizer import Stepper
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows
from quorumsgd.torch.vectors import Flat

ALL = pa.record_batch({"id": range(len(X)), "x": X.tolist(), "words": WORDS, "label": LABELS.tolist()})
SHAPES = {"x": [8], "words": [-1]}
HELD, BATCH, EPOCH_STEPS, STEPS = 48, 16, 12, 32
SETTINGS = {"batch_size": BATCH, "rounds": 4, "coupling_period": 8, "validation_indicator_col": "held"}


def minibatch(ids, step=0):
    return Rows(ALL.take(list(ids)), CPU, step, SHAPES)


def plain_loop(parts, draws):
    """Trains as PyTorch's tutorials do, on the given random keys and rows."""
    model = parts["model"]()
    optimizer = parts["optimizer"](model)
    scheduler = parts.get("scheduler")
    if scheduler:
        scheduler = scheduler(optimizer, *[len(draws)] * (scheduler.__code__.co_argcount - 1))
    every = EPOCH_STEPS if parts.get("scheduler_interval") == "epoch" else 1
    size, rates = parts.get("micro_batch_size", BATCH), []
    for step, (key, ids) in enumerate(draws):
        seed_all(key, CPU)
        optimizer.zero_grad()
        for begin in range(0, BATCH, size):
            (parts["loss"](model, minibatch(ids[begin : begin + size], step)) * size / BATCH).backward()
        rates.append(optimizer.param_groups[0].get("lr", 1))
        optimizer.step()
        if scheduler and (step + 1) % every == 0 and step + 1 < len(draws):
            scheduler.step()
    return model, rates


def tried(parts):
    build = partial(Definition.build, "model.pkl", pickling.dumps(parts), [], 1)
    return trial.run(build, CPU, table(ALL.slice(0, 16)), BATCH, "label", SHAPES)


def assert_same_state(actual, expected):
    torch.testing.assert_close(actual.state_dict(), expected.state_dict(), rtol=1e-4, atol=1e-4)


@pytest.fixture(scope="module")
def rows(spark):
    values = [(*row.values(), row["id"] < HELD) for row in ALL.to_pylist()]
    return spark.createDataFrame(values, "id long, x array<float>, words array<long>, label long, held boolean").cache()


@pytest.mark.parametrize("name", HABITS)
def test_a_worker_that_is_replaced_half_way_follows_a_plain_loop(name):
    draws = [
        (step, torch.randperm(len(X), generator=torch.manual_seed(step))[:BATCH].tolist()) for step in range(STEPS)
    ]
    network, findings = tried(HABITS[name])
    position, buffers = (Flat(trial.joined(network.module, findings["layout"][k])) for k in ("parameters", "buffers"))
    gradient, stepper = Flat(position.values.clone()), Stepper(network, STEPS, EPOCH_STEPS)
    factors = stepper.factors().repeat_interleave(EPOCH_STEPS if findings["schedulerInterval"] == "epoch" else 1)
    for step, (key, ids) in enumerate(draws):
        if step == STEPS // 2:
            saved, (network, _) = stepper.save(), tried(HABITS[name])
            stepper = Stepper(network, STEPS, EPOCH_STEPS)
            stepper.load(saved)
        assert math.isfinite(network.gradient(minibatch(ids, step), key, position, buffers, gradient))
        stepper.step(position, gradient, stepper.first_rate * factors[step].item())
    network.load(position, buffers, training=False)

    assert findings["reproducible"]
    assert_same_state(network.module, plain_loop(HABITS[name], draws)[0])


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=[pytest.mark.long] * (name != "one cycle")) for name in HABITS]
)
def test_one_agent_follows_a_plain_loop(rows, name, tmp_path):
    parts = HABITS[name]

    def recorded_loss(model, batch):
        if model.training:
            with (tmp_path / str(batch.step)).open("a") as file:
                print(json.dumps([torch.initial_seed(), batch["id"].tolist()]), file=file)
        return parts["loss"](model, batch)

    fitted = QuorumTorch(**parts | {"loss": recorded_loss}, **SETTINGS, agents=1, probe_every_epochs=0).fit(rows)

    draws = []
    for step in range(STEPS):  # The last lines of a file are those of training; the trial's come before.
        lines = (tmp_path / str(step)).read_text().splitlines()[-BATCH // parts.get("micro_batch_size", BATCH) :]
        draws.append((json.loads(lines[0])[0], [each for line in lines for each in json.loads(line)[1]]))
    expected, rates = plain_loop(parts, draws)
    assert_same_state(fitted.module(), expected)
    assert fitted.history.learning_rate.tolist() == pytest.approx(rates[::8])


def validation_loss(loss, module):
    with torch.no_grad():
        losses = torch.stack([loss(module, minibatch([row])) for row in range(HELD)])
    return losses.nanmean().item()


@pytest.mark.long
@pytest.mark.parametrize("name", HABITS)
def test_with_two_agents_the_reloaded_model_has_the_reported_loss(rows, name, tmp_path):
    fitted = QuorumTorch(**HABITS[name], **SETTINGS, agents=2, evaluation_batch_size=1).fit(rows)
    fitted.save(tmp_path / "model")

    reloaded = validation_loss(HABITS[name]["loss"], load_module(tmp_path / "model" / "run"))
    assert reloaded == pytest.approx(fitted.metrics["validation_loss"], rel=1e-4)


def test_two_agents_deliver_what_a_module_changes_about_itself(spark, rows, tmp_path):
    names = ("teacher", "spectral norm", "prototypes")
    habits = {name: HABITS[name] for name in names}
    (tmp_path / "spare.txt").write_text("3")
    spark.sparkContext.addFile(str(tmp_path / "spare.txt"))
    share = spark.sparkContext.broadcast(1 / len(names))

    def model():
        spare = nn.Linear(2, 2)
        with open(SparkFiles.get("spare.txt")) as file:
            nn.init.constant_(spare.weight, float(file.read()))
        return nn.ModuleDict({name: parts["model"]() for name, parts in habits.items()} | {"spare": spare})

    def loss(model, batch):
        return sum(parts["loss"](model[name], batch) for name, parts in habits.items()) * share.value

    def metrics(model, batches):
        return {"median": torch.cat([batch["id"] for batch in batches]).median()}

    fitted = QuorumTorch(model=model, loss=loss, metrics=metrics, **SETTINGS, agents=2, learning_rate=0.03).fit(rows)
    module = fitted.module()

    assert validation_loss(loss, module) == pytest.approx(fitted.metrics["validation_loss"], rel=1e-4)
    assert torch.linalg.matrix_norm(module["spectral norm"][1].weight, 2).item() == pytest.approx(1, abs=0.02)
    assert module["prototypes"].centres.norm(dim=1).tolist() == pytest.approx([1] * 3)
    assert module["spare"].weight.unique().tolist() == [3]
    assert fitted.metrics["validation_median"] == HELD // 2 - 1


@pytest.mark.long
def test_state_that_changes_after_the_trial_is_not_delivered_in_silence(rows):
    def loss(model, batch):
        if batch.step > 20:
            model.temperature = 2
        return functional.cross_entropy(model(batch["x"]) / getattr(model, "temperature", 1), batch["label"])

    with pytest.raises(InvalidInputError, match=r"^Invalid saved model: its validation loss is .* in a fresh worker"):
        QuorumTorch(model=lambda: nn.Linear(8, 3), loss=loss, **SETTINGS, agents=1).fit(rows)


def test_state_that_only_evaluation_uses_is_found_by_name():
    def predict(model, batch):
        if model.training:
            model.centre = batch["x"].mean(0)
        return model(batch["x"] if model.training else batch["x"] - getattr(model, "centre", 0))

    def caching(model, batch):
        model.last = model(batch["x"])
        return model.last

    def of(function):
        return HABITS["clipping"] | {"predict": function, "loss": lambda model, batch: function(model, batch).sum()}

    findings = tried(of(predict))[1]
    assert (findings["reproducible"], findings["unsaved"]) == (False, ["centre"])
    assert tried(of(caching))[1]["reproducible"]


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda model: model.teacher[0].bias.data.add_(1), "Invalid tensor teacher.0.bias: changed during training"),
        (lambda model: model.teacher.requires_grad_(), "Invalid parameter teacher.0.weight: unfrozen at step 100"),
        (lambda model: model.student[0].weight.data.clamp_(0), "Invalid parameter student.0.weight: changed by the"),
    ],
)
def test_a_later_change_is_rejected_by_name(change, message):
    def loss(model, batch):
        if batch.step == 100:
            change(model)
        return (model.student(batch["x"]) - model.teacher(batch["x"])).square().mean()

    network, findings = tried(HABITS["teacher"] | {"loss": loss})
    position = Flat(trial.joined(network.module, findings["layout"]["parameters"]))

    with pytest.raises(RejectedError, match=message):
        network.gradient(minibatch(range(4), 100), 0, position, Flat(torch.empty(0)), Flat(position.values.clone()))
        evaluation.sums(network, table(ALL), BATCH, 0)


def test_a_scheduler_beside_the_optimiser_and_a_hook_that_moves_a_teacher_are_rejected():
    def beside(model):
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        torch.optim.lr_scheduler.ReduceLROnPlateau(optimizer)
        return optimizer

    def hooked(model):
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        optimizer.register_step_post_hook(lambda *_: model.teacher[0].bias.data.lerp_(model.student[0].bias.data, 0.1))
        return optimizer

    with pytest.raises(RejectedError, match="it builds the scheduler ReduceLROnPlateau, which would never step"):
        tried(HABITS["teacher"] | {"optimizer": beside})
    with pytest.raises(RejectedError, match=r"Invalid tensor teacher\.0\.bias: changed by the optimiser's step"):
        tried(HABITS["teacher"] | {"optimizer": hooked})


@pytest.mark.parametrize("ignored", [-100, 0])
def test_ignored_labels_count_neither_in_the_loss_nor_as_errors(ignored):
    def loss(model, batch):
        return functional.cross_entropy(model(batch["x"]), batch["label"], ignore_index=ignored)

    network, findings = tried(HABITS["clipping"] | {"loss": loss})
    network.label, network.ignored_label = "label", findings["layout"]["ignoredLabel"]
    labels = LABELS.masked_fill(torch.arange(len(X)) % 40 < 25, ignored)
    known, scores = labels != ignored, network.module(X)

    total, errors, _, count = evaluation.sums(
        network, table(ALL.set_column(3, "label", pa.array(labels.tolist()))), 8, 0
    )

    assert (errors, count) == ((scores.argmax(1) != labels)[known].sum(), known.sum())
    assert total / count == pytest.approx(loss(network.module, {"x": X, "label": labels}).item())


def test_a_head_without_labels_leaves_the_other_in_the_loss():
    def loss(model, batch):
        scores = model(batch["x"])
        unlabelled = functional.cross_entropy(scores, torch.full_like(batch["label"], -100)) + scores[:0].mean()
        return functional.cross_entropy(scores, batch["label"]) + unlabelled

    network, findings = tried(HABITS["clipping"] | {"loss": loss, "micro_batch_size": 4})
    position = Flat(trial.joined(network.module, findings["layout"]["parameters"]))
    expected = functional.cross_entropy(network.module(X), LABELS).item()

    total, _, _, count = evaluation.sums(network, table(ALL), BATCH, 0)
    trained = network.gradient(minibatch(range(len(X))), 0, position, Flat(torch.empty(0)), Flat(position.values + 0))

    assert (total / count, trained) == pytest.approx((expected, expected))


def test_labels_that_the_loss_numbers_anew_give_no_error_rate():
    def loss(model, batch):
        return functional.cross_entropy(model(batch["x"]), 2 - batch["label"])

    scoring = HABITS["clipping"] | {"predict": lambda model, batch: model(batch["x"])}

    assert tried(scoring)[1]["layout"]["label"] == "label"
    assert tried(scoring | {"loss": loss})[1]["layout"]["label"] is None


def test_a_module_may_have_any_attributes():
    def model():
        result = HABITS["clipping"]["model"]()
        result.kind, result.library = np.float32, np
        result.settings = type("Settings", (dict,), {"__getattr__": dict.__getitem__})(width=1)
        result.graph = torch.sparse_coo_tensor([[0], [0]], [1.0], (10**6, 10**6))
        return result

    assert tried(HABITS["clipping"] | {"model": model})[1]["reproducible"]


def test_a_mistake_in_metrics_is_found_before_training():
    with pytest.raises(RejectedError, match="Invalid name of a metric: loss"):
        tried(HABITS["clipping"] | {"metrics": lambda model, batches: {"loss": 1 / len(batches)}})


@pytest.mark.long
def test_state_that_changes_only_the_predictions_is_not_delivered_in_silence(rows):
    def loss(model, batch):
        if batch.step > 20:
            model.sign = -1
        return functional.cross_entropy(model(batch["x"]), batch["label"])

    def predict(model, batch):
        return model(batch["x"]) * getattr(model, "sign", 1)

    functions = {"model": lambda: nn.Linear(8, 3), "loss": loss, "predict": predict}
    with pytest.raises(InvalidInputError, match=r"^Invalid saved model: its validation error is .* in a fresh worker"):
        QuorumTorch(**functions, **SETTINGS, agents=1, learning_rate=0.1).fit(rows)

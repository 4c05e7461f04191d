"""The parts of a Python worker, without Spark."""

import datetime
import decimal
import os
import pickle
import subprocess
import sys
from types import SimpleNamespace

import pyarrow as pa
import pytest
import torch
from torch import nn
from torch_models import digits

from quorumsgd._keys import LARGE
from quorumsgd.torch import live_classes, pickling, predictions, trial
from quorumsgd.torch.clock import ExchangeClock
from quorumsgd.torch.definition import Definition, require_layout
from quorumsgd.torch.files import VectorFile
from quorumsgd.torch.guard import WriteGuard
from quorumsgd.torch.optimizer import Stepper
from quorumsgd.torch.rejection import RejectedError
from quorumsgd.torch.rows import Rows, Table
from quorumsgd.torch.service import Service
from quorumsgd.torch.vectors import Flat, Vectors

CPU = torch.device("cpu")


def table(*batches):
    sink = pa.BufferOutputStream()
    with pa.ipc.new_stream(sink, batches[0].schema) as writer:
        for batch in batches:
            writer.write_batch(batch)
    return Table().add(sink.getvalue())


SAMPLE = table(pa.record_batch({"pixels": torch.arange(8.0 * 64).cos().view(8, 64).tolist(), "label": range(8)}))


def tried(**parts):
    code = pickling.dumps(digits.awkward() | parts)
    return trial.run(lambda: Definition.build("model.pkl", code, [], 1), CPU, SAMPLE, 8, "label")


@pytest.mark.long
@pytest.mark.parametrize("optimizer", [torch.optim.SGD, torch.optim.AdamW])
def test_the_trial_needs_no_more_memory_than_it_reports(optimizer):
    outputs = 160_000
    copy_bytes = 4 * 64 * outputs  # Above 32 MiB, glibc returns freed memory at once.
    with open("/proc/self/clear_refs", "w") as peak:
        peak.write("5")  # resets the peak of this process

    _, findings = tried(
        model=lambda: torch.nn.Linear(64, outputs, bias=False),
        loss=lambda model, rows: model(rows["pixels"]).square().mean(),
        predict=None,
        scheduler=None,
        optimizer=lambda model: optimizer(model.parameters(), 1e-3),
    )

    assert (trial.memory.peak_bytes() - findings["workerBytes"]) / copy_bytes < 1
    assert findings["traits"]["adaptive"] == (optimizer is torch.optim.AdamW)


@pytest.mark.long
@pytest.mark.parametrize(("frozen", "copies"), [(False, 4), (True, 1)])
def test_the_trial_holds_what_a_plain_loop_does(frozen, copies):
    def model():
        layers = nn.ModuleList(nn.Linear(64, 140_000, bias=False) for _ in range(10))
        return layers.requires_grad_(not frozen).append(nn.Linear(64, 1))

    tried()  # for its imports
    with open("/proc/self/clear_refs", "w") as peak:
        peak.write("5")
    before = trial.memory.peak_bytes()

    tried(
        model=model,
        loss=lambda model, rows: sum(layer(rows["pixels"]).mean() for layer in model),
        predict=None,
        optimizer=lambda model: torch.optim.AdamW(model.parameters(), fused=True),
    )

    assert (trial.memory.peak_bytes() - before) / (4 * 64 * 1_400_000) < copies + 0.5


def test_a_gradient_in_parts_has_the_norm_and_the_clipping_of_the_joined_one():
    parts = [torch.randn(length, generator=torch.manual_seed(length)) for length in (7, 65_529, 200_001, 1)]
    vectors = Vectors(CPU)
    vectors.copy(0, torch.cat(parts))
    vectors.zeros(1, len(vectors.values(0)))
    vectors.flat(1).parts = parts

    for each in (0, 1):
        vectors.scale(each, 0.3, 5, 70_000)

    assert vectors.dot(1, 1) == vectors.dot(0, 0)
    assert vectors.flat(1).parts is parts
    assert vectors.same_bits(0, 1)


@pytest.mark.parametrize("scale", [0, 1e-25, 1e-3, 1e25])
def test_sums_in_single_precision_are_right_at_every_scale(scale):
    values = scale * torch.randn(LARGE, generator=torch.manual_seed(1))
    vectors = Vectors(CPU)
    vectors.sums_quickly = True
    vectors.zeros(0, LARGE)
    vectors.flat(0).parts = list(values.split([7, LARGE - 7]))
    expected = pytest.approx(values.double().square().sum().item(), rel=1e-5, abs=0)

    assert vectors.dot(0, 0) == expected
    assert vectors.squared_distance(0, VectorFile.of(2 * values)) == expected


@pytest.mark.parametrize(("written", "begins_round"), [(slice(None), False), (slice(5, 6), True)])
def test_a_late_write_to_a_large_model_is_rejected(written, begins_round):
    position = torch.ones(LARGE + 3)
    parameters = dict(zip(("bias", "weight"), position.split([3, LARGE]), strict=True))
    guard = WriteGuard(parameters)
    for _ in range(9):
        guard.step(position, float, None)
    if begins_round:
        guard.check_next_step_fully()

    with pytest.raises(RejectedError, match="weight: changed by the forward pass"):
        guard.step(position, lambda: parameters["weight"][written].fill_(9), None)


@pytest.mark.parametrize("asks_for_access", [False, True])
@pytest.mark.parametrize("view", [lambda weight: weight.data, lambda weight: weight.numpy()])
def test_a_write_to_one_value_of_a_small_model_is_rejected_at_any_step(asks_for_access, view):
    position = torch.ones(1003)
    parameters = dict(zip(("bias", "weight"), position.split([3, 1000]), strict=True))
    guard, address = WriteGuard(parameters), position.data_ptr()
    for _ in range(9):
        position.mul_(0.5)  # as the optimiser does between two passes
        guard.step(position, lambda: position.data.mul_(1) if asks_for_access else position.sum(), None)

    assert (position.data_ptr() != address) == asks_for_access, "only write access costs a copy"
    with pytest.raises(RejectedError, match="weight: changed by the forward pass"):
        guard.step(position, lambda: view(parameters["weight"]).__setitem__(77, 0), None)


def test_a_write_through_an_older_numpy_array_is_rejected_at_the_next_round():
    position = torch.ones(9)
    guard, alias = WriteGuard({"weight": position}), position.numpy()
    for _ in range(9):
        guard.step(position, float, None)
    guard.check_next_step_fully()

    with pytest.raises(RejectedError, match="weight: changed by the forward pass"):
        guard.step(position, lambda: alias.fill(0), None)


def test_a_pass_that_cannot_share_its_parameters_is_repeated():
    position, undone = torch.ones(9), []

    def work():
        if torch._C._is_cow_tensor(position):
            raise RuntimeError("Materializing a storage in the loop function of at::parallel_for is forbidden")
        return 0.5

    guard = WriteGuard({"weight": position})

    assert [guard.step(position, work, lambda: undone.append(True)) for _ in range(2)] == [0.5, 0.5]
    assert undone == [True]


def test_the_clock_counts_moves_and_the_slowing_of_delayed_steps(monkeypatch):
    clock = ExchangeClock(CPU)

    def at(seconds, event):
        monkeypatch.setattr("quorumsgd.torch.clock.time", SimpleNamespace(perf_counter=lambda: seconds))
        return event()

    events = [clock.begin_move, clock.end_move, clock.step, clock.step, clock.begin_move]
    for seconds, event in zip([0, 1, 1, 11, 21, 23], [*events, clock.end_move], strict=True):
        at(seconds, event)
    assert clock.end_round() == 1 + 2
    for seconds, event in zip([23, 23, 23, 37, 47, 48], [*events, clock.end_delayed_steps], strict=True):
        at(seconds, event)
    assert clock.end_round() == 4 + 1


def test_a_full_disk_is_named_in_one_line():
    with pytest.raises(RejectedError, match=r"^Invalid spark\.local\.dir: .*No space left on device\)$"):
        VectorFile(4, "/dev/full").write([torch.ones(4)])


def test_columns_become_tensors_or_lists():
    day = datetime.date(2020, 2, 29)
    columns = {
        "id": pa.array([2**53 + 1, 2]),
        "short": pa.array([1, 2], pa.int16()),
        "gap": [1, None],
        "price": [decimal.Decimal("1.50"), decimal.Decimal("2.25")],
        "flag": [True, False],
        "matrix": [[[1.0, 2.0]], [[3.0, 4.0]]],
        "ragged": [[1, 2], [3]],
        "text": ["a", None],
        "day": [day, day],
        "map": pa.array([[("k", 1)], None], pa.map_(pa.string(), pa.int32())),
    }
    rows = Rows(pa.record_batch(columns))

    assert rows["id"].tolist() == [2**53 + 1, 2]
    assert [rows[name].dtype for name in ("short", "price", "flag")] == [torch.int64, torch.float32, torch.bool]
    assert rows["gap"].isnan().tolist() == [False, True]
    assert torch.equal(rows["matrix"], torch.tensor([[[1.0, 2.0]], [[3.0, 4.0]]]))
    assert [each.tolist() for each in rows["ragged"]] == [[1, 2], [3]]
    assert (rows["text"], rows["day"], rows["map"]) == (["a", None], [day, day], [{"k": 1}, None])
    with pytest.raises(KeyError, match="txt is not among the columns: id, short"):
        rows["txt"]


def test_a_minibatch_takes_rows_from_several_record_batches_in_its_order():
    rows = table(*(pa.record_batch({"text": [f"{first + i}" for i in range(3)]}) for first in (0, 3, 6)))

    assert rows.take([8, 0, 4, 0, 3]).column("text").to_pylist() == ["8", "0", "4", "0", "3"]
    assert [batch.num_rows for batch in rows.minibatches(4)] == [4, 4, 1]


def test_the_trial_exchanges_only_what_training_changes():
    _, findings = tried()
    layout = findings["layout"]
    parameters, buffers = ({tensor["name"] for tensor in layout[kind]} for kind in ("parameters", "buffers"))

    assert findings["reproducible"]
    assert findings["frozen"] == 64 * 65
    assert {"sometimes.weight", "unused.bias"} <= parameters
    assert not {"frozen.weight", "tied.weight"} & parameters
    assert {"mean", "norm.num_batches_tracked", "hidden.parametrizations.weight.0._u"} <= buffers
    assert "mask" not in buffers
    assert (layout["label"], layout["inputs"]) == ("label", ["pixels"])


def test_parameters_outside_the_optimiser_count_as_frozen():
    _, findings = tried(optimizer=lambda model: torch.optim.SGD(model.output.parameters(), 0.1))

    assert [tensor["name"] for tensor in findings["layout"]["parameters"]] == ["output.weight", "output.bias"]


def test_a_frozen_part_in_evaluation_mode_stays_in_it():
    def model():
        frozen = nn.Sequential(nn.BatchNorm1d(64), nn.Dropout()).requires_grad_(False)
        return nn.Sequential(frozen, nn.Sequential(nn.Linear(64, 10), nn.Dropout())).eval()

    network, _ = tried(model=model, optimizer=None)
    network.load(Flat(torch.zeros(650)), Flat(torch.zeros(129)), training=True)

    assert [[layer.training for layer in part] for part in network.module] == [[False, False], [True, True]]


def test_only_a_loss_that_reads_the_label_makes_a_classifier_and_predict_need_not_have_it():
    def predict(model, rows):
        return model(*(values for name, values in rows.items() if name != "label"))

    def reconstruction(model, rows):
        return nn.functional.mse_loss(model(rows["pixels"]), rows["pixels"])

    layout = tried(model=lambda: nn.Linear(64, 64), loss=reconstruction, predict=predict, optimizer=None)[1]["layout"]

    assert (layout["label"], layout["inputs"]) == (None, ["pixels"])
    assert tried(predict=lambda model, rows: rows["label"])[1]["layout"]["inputs"] == ["label"]


def test_a_class_of_a_notebook_sees_later_changes_of_its_globals_after_its_pickle_was_loaded():
    notebook = {"__name__": "__main__", "WIDTH": 1}
    exec("class Net:\n    def __init__(self):\n        self.width = WIDTH", notebook)
    code = pickling.dumps(notebook["Net"])
    notebook["WIDTH"] = 2

    with live_classes.restored():
        trained = pickle.loads(code)()

    assert isinstance(trained, notebook["Net"])
    assert (trained.width, notebook["Net"]().width) == (1, 2)


def test_a_model_whose_frozen_values_differ_is_rejected():
    layout = tried()[1]["layout"]
    code = pickling.dumps(digits.awkward())

    require_layout(Definition.build("model.pkl", code, [], 1).module, layout)
    with pytest.raises(RejectedError, match="frozen parameters or constant buffers differ"):
        require_layout(Definition.build("model.pkl", code, [], 2).module, layout)


def test_hidden_state_is_found():
    def counting(model, rows):
        model.calls = getattr(model, "calls", 0) + 1
        return digits.loss(model, rows) * model.calls

    def scaled_by_the_first_minibatch(model, rows):
        return digits.loss(model, rows) * vars(model).setdefault("scale", rows["label"].sum())

    assert not tried(loss=counting)[1]["reproducible"]
    assert not tried(loss=scaled_by_the_first_minibatch)[1]["reproducible"]


def clamping(model, rows):
    model.output.weight.data.clamp_(-0.01, 0.01)
    return digits.loss(model, rows)


@pytest.mark.parametrize(
    ("parts", "message"),
    [
        ({"model": lambda: "net"}, "Invalid model: str"),
        ({"model": lambda: nn.LazyLinear(10)}, "Invalid parameter weight: not initialised"),
        ({"model": lambda: nn.Linear(64, 10).double()}, "Invalid parameter weight: torch.float64"),
        ({"model": lambda: nn.Linear(64, 10).requires_grad_(False)}, "no parameter requires a gradient"),
        ({"loss": lambda model, rows: model(rows["pixels"])}, r"Invalid result of loss: a tensor of shape \[8, 10\]"),
        ({"loss": lambda model, rows: model(rows["pixels"]).sum().detach()}, "a tensor without a gradient"),
        ({"optimizer": lambda model: torch.optim.SGD(nn.Linear(1, 1).parameters())}, "parameters of something else"),
        ({"loss": clamping}, "Invalid parameter output.weight: changed by the forward pass"),
        ({"optimiser": print}, "the keys .*optimiser"),
        (
            {"model": lambda: nn.Embedding(10, 4, max_norm=1), "loss": lambda model, rows: model(rows["label"]).sum()},
            "Invalid parameter weight: changed by the forward pass",
        ),
    ],
)
def test_what_cannot_be_trained_is_rejected_in_one_line(parts, message):
    with pytest.raises(RejectedError, match=message):
        tried(**{"optimizer": None} | parts)


@pytest.mark.parametrize("name", ["SGD", "AdamW", "NAdam", "Adafactor", "Rprop", "Adagrad", "ASGD"])
def test_a_restored_optimiser_takes_the_same_steps(name):
    network, findings = tried(optimizer=lambda model: getattr(torch.optim, name)(model.parameters(), lr=0.01))
    position = trial.joined(network.module, findings["layout"]["parameters"])
    gradients = torch.randn(4, len(position))

    def after(stepper, start, steps):
        moved = Flat(start.clone())
        for gradient in steps:
            stepper.step(moved, Flat(gradient.clone()), 0.005)
        return moved.values

    first, second = Stepper(network), Stepper(network)
    half_way = after(first, position, gradients[:2])
    second.load(VectorFile.of(*first.parts()))
    end = after(first, half_way, gradients[2:])
    assert torch.equal(after(second, half_way, gradients[2:]), end)
    first.load(torch.empty(0))
    assert torch.equal(after(first, position, gradients), end)


def test_a_worker_that_builds_its_model_anew_forgets_the_optimiser():
    building, layout = Service("cpu", 1).building, tried()[1]["layout"]
    building.build("model.pkl", pickling.dumps(digits.awkward()), [], 1, {"shapes": {}})
    building.adopt(layout)
    first = building.stepper

    building.build_ahead()
    building.adopt(layout)

    assert building.stepper is not first


def test_functions_that_name_pytorchs_special_modules_can_be_pickled():
    names = {"torch": torch, "classes": 3}
    function = eval("lambda: (torch.zeros(classes).shape, torch.backends.cudnn.enabled)", names)

    assert pickle.loads(pickling.dumps(function))() == function()


def test_predictions_become_columns():
    result = {"scores": torch.ones(2, 1, 3, dtype=torch.bfloat16), "name": ["a", "b"], "ids": [torch.arange(2), [5]]}

    assert predictions.to_arrow(result, 2, None).to_pylist()[1] == {"scores": [[1, 1, 1]], "name": "b", "ids": [5]}
    with pytest.raises(RejectedError, match="3 entries for 2 rows"):
        predictions.to_arrow(torch.ones(3), 2, None)
    with pytest.raises(RejectedError, match="Invalid type of prediction: unknown"):
        predictions.types(predictions.to_arrow([[], []], 2, None))
    assert predictions.to_arrow(pa.array([[]], pa.list_(pa.string())), 1, None)[0].type == pa.list_(pa.string())


@pytest.mark.long
def test_a_worker_that_holds_a_lock_of_multiprocessing_ends_silently(tmp_path):
    # tqdm creates such a lock, and "fork" is not the default on macOS or from Python 3.14 on.
    code = "import multiprocessing\nlock = multiprocessing.get_context('spawn').RLock()\nprint('locked', flush=True)"
    (tmp_path / "locking.py").write_text(code)
    given = {"FALLBACK_PATH": str(tmp_path), "IMPORTS": "locking", "FORKS": "1", "SPARK_FILES": "", "DEVICE": "cpu"}
    environment = os.environ | {f"QUORUM_{name}": value for name, value in given.items()}

    command = [sys.executable, "-m", "quorumsgd.torch.worker"]
    assert subprocess.run(command, env=environment, input="", capture_output=True, text=True).stderr == "locked\n"

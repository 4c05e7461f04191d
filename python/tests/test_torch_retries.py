"""A retried fit gets the model of its own rows and functions, and only a finished and intact model predicts."""

import json
import shutil
import stat
from pathlib import Path

import mlflow
import pandas as pd
import pytest
import torch
from safetensors.torch import load_file, save_file
from test_torch_released import unpack
from torch import nn
from torch.nn import functional
from torch.optim.lr_scheduler import StepLR

from quorumsgd import InvalidInputError, TrainingError
from quorumsgd.torch import QuorumTorch, QuorumTorchModel, load_module

SETTINGS = {"agents": 2, "batch_size": 8, "rounds": 6, "coupling_period": 2, "checkpoint_every_rounds": 2}


@pytest.fixture(scope="module")
def rows(spark):
    """One row in 200 has a click, so the trial's few rows have none."""
    return spark.range(0, 400, 1, 2).selectExpr("float(id / 400) x", "float(id % 200 = 7) clicked", "id").cache()


def functions(rate=0.1, decay=0.0, weight=1.0, gamma=0.9, fails_at=-1, network=None):
    def predict(model, rows):
        return model(rows["x"][:, None])[:, 0]

    def loss(model, rows):
        assert rows.step != fails_at
        scores = predict(model, rows)
        return functional.binary_cross_entropy_with_logits(scores, rows["clicked"], pos_weight=torch.tensor(weight))

    return {
        "model": lambda: network or nn.Sequential(nn.Linear(1, 4), nn.Dropout(0.2), nn.Linear(4, 1)),
        "loss": loss,
        "predict": predict,
        "optimizer": lambda model: torch.optim.AdamW(model.parameters(), rate, weight_decay=decay),
        "scheduler": lambda optimizer: StepLR(optimizer, 2, gamma),
    }


def fit(rows, directory, parts, **keys):
    return QuorumTorch(**parts, **SETTINGS | {"output_dir": directory, "resume": "churn"} | keys).fit(rows)


def files(directory):
    return {each: each.read_bytes() for each in directory.rglob("*") if each.is_file()}


@pytest.fixture(scope="module")
def finished(rows, tmp_path_factory):
    directory = tmp_path_factory.mktemp("finished")
    (directory / "churn.pkl").write_bytes(b"last year's model")
    fit(rows, directory, functions())
    return directory


@pytest.fixture(scope="module")
def failed(rows, tmp_path_factory):
    directory = tmp_path_factory.mktemp("failed")
    with pytest.raises(TrainingError):
        fit(rows, directory, functions(fails_at=9))
    return directory


def sha256(directory):
    return json.loads((directory / "churn/summary.json").read_text())["quorum_sha256"]


def test_a_fit_leaves_the_files_beside_its_run_alone(finished):
    assert sorted(each.name for each in finished.iterdir()) == ["churn", "churn.pkl"]
    assert (finished / "churn.pkl").read_bytes() == b"last year's model"


def test_a_finished_run_returns_its_model_for_the_same_rows_and_functions(rows, finished):
    before = files(finished)

    again = fit(rows.repartition(3), finished, functions())

    assert again.summary["quorum_sha256"] == sha256(finished)
    assert again.transform(rows).count() == 400
    assert files(finished) == before


def test_a_finished_run_is_logged_to_mlflow_once(rows, finished, tmp_path, monkeypatch):
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())

    for _ in range(2):  # The first one finds a run whose driver ended before it had logged it.
        fit(rows, finished, functions())

    assert len(mlflow.search_runs(search_all_experiments=True)) == 1


def test_a_finished_run_is_refused_for_other_rows_or_functions(rows, finished):
    before, same = files(finished), functions()

    def late(model, rows):
        return same["loss"](model, rows) * (2 if rows.step > 8 else 1)

    with pytest.raises(InvalidInputError, match="with which the run churn has finished"):
        fit(rows.where("id <> 123"), finished, same)
    with pytest.raises(InvalidInputError, match="a shorter one is a new run"):
        fit(rows, finished, same, rounds=4)
    for name, edited in {"predict": lambda model, rows: same["predict"](model, rows).sigmoid(), "loss": late}.items():
        with pytest.raises(InvalidInputError, match=f"^Invalid {name}: "):
            fit(rows, finished, same | {name: edited})
    assert files(finished) == before


@pytest.mark.parametrize(
    ("edit", "refusal"),
    [
        ({"rate": 0.0001}, r"optimizer: lr is 0\.0001 \(expected 0\.1, as in the run to resume"),
        ({"decay": 0.01}, r"optimizer: weight_decay is 0\.01 \(expected 0\.0,"),
        ({"weight": 20.0}, "loss: its value on rare values has changed"),
        ({"gamma": 0.8}, "scheduler: "),
    ],
)
def test_an_unfinished_run_is_refused_after_an_edit(rows, failed, edit, refusal):
    before = files(failed)

    with pytest.raises(InvalidInputError, match=f"^Invalid {refusal}.*start.from = .* for a warm start"):
        fit(rows, failed, functions(**edit))

    assert files(failed) == before


def test_an_unfinished_run_continues_after_a_repair_and_with_other_initial_values(rows, tmp_path):
    with pytest.raises(TrainingError):
        fit(rows, tmp_path, functions(fails_at=9, network=nn.Linear(1, 1)))
    repaired = functions(network=nn.Linear(1, 1)) | {"prepare": lambda rows: {}}

    resumptions = json.loads(fit(rows, tmp_path, repaired).run_file("manifest.json"))["resumptions"]

    assert resumptions[-1]["after_round"] == 4


@pytest.mark.parametrize("is_kept", [False, True])
def test_only_their_owner_can_reach_the_temporary_rows(spark, rows, tmp_path, is_kept):
    top = tmp_path / "runs" if is_kept else Path(spark._jsc.hadoopConfiguration().get("hadoop.tmp.dir"))
    parts, seen = functions(), tmp_path / "seen"

    def loss(model, rows):
        if rows.step == 5:
            for file in top.rglob("*.arrows"):
                with seen.open("a") as notes:
                    print(any(stat.S_IMODE(each.stat().st_mode) == 0o700 for each in inside(file)), file=notes)
        return parts["loss"](model, rows)

    def inside(file):
        return [each for each in file.parents if top in each.parents]

    QuorumTorch(**parts | {"loss": loss}, **SETTINGS | ({"output_dir": top} if is_kept else {})).fit(rows)

    assert set(seen.read_text().split()) == {"True"}


def loaders(run, **options):
    return [lambda: QuorumTorchModel.load(run, **options).module(), lambda: load_module(run, **options)]


@pytest.fixture
def copy(finished, tmp_path, monkeypatch):
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    return shutil.copytree(finished / "churn", tmp_path / "copy")


def test_an_unfinished_run_opens_only_on_request(rows, copy, tmp_path):
    manifest = copy / "manifest.json"
    manifest.write_text(json.dumps(json.loads(manifest.read_text()) | {"status": "interrupted"}))

    for load in loaders(copy):
        with pytest.raises(InvalidInputError, match=r"its status is interrupted.*unfinished=True"):
            load()
    with pytest.raises(ValueError, match="its status is interrupted"):
        mlflow.pyfunc.load_model(str(copy))
    with pytest.raises(InvalidInputError, match="start-from-unfinished = true"):
        fit(rows, tmp_path, functions(), start_from=str(copy))

    one, other = (load() for load in loaders(copy, unfinished=True))
    torch.testing.assert_close(one.state_dict(), other.state_dict())
    assert fit(rows, tmp_path, functions(), start_from=str(copy), start_from_unfinished=True).summary["rounds"] == 6


DAMAGES = {
    "zeros": lambda content: content[:-8] + bytes(8),
    "cut": lambda content: content[:-8],
    "empty": lambda content: b"",
}


@pytest.mark.parametrize("damage", DAMAGES)
@pytest.mark.parametrize("name", ["model.safetensors", "model.pkl"])
def test_a_damaged_file_is_named_by_every_loader(rows, copy, tmp_path, name, damage):
    (copy / name).write_bytes(DAMAGES[damage]((copy / name).read_bytes()))

    for load in loaders(copy, unfinished=True):
        with pytest.raises(InvalidInputError, match=f"^Invalid .*/{name}: its SHA-256 is "):
            load()
    with pytest.raises(ValueError, match=name):
        mlflow.pyfunc.load_model(str(copy))
    if damage == "zeros":
        with pytest.raises(InvalidInputError, match=name):
            fit(rows, tmp_path, functions(), start_from=str(copy))


def test_a_model_without_hashes_opens_unless_a_tensor_is_missing(spark, copy):
    for name in ("checksums.json", "summary.json"):
        (copy / name).unlink()
    assert len(mlflow.pyfunc.load_model(str(copy)).predict(pd.DataFrame({"x": [0.5]}))) == 1
    tensors = load_file(copy / "model.safetensors")
    del tensors["2.bias"]
    save_file(tensors, copy / "model.safetensors")

    for load in loaders(copy):
        with pytest.raises(InvalidInputError, match=r"model\.safetensors"):
            load()


@pytest.mark.parametrize("release", ["e4a4e34c", "9ab00f5a"])
def test_the_summary_of_a_released_run_reveals_damaged_weights(spark, tmp_path, release):
    run = unpack(f"run-{release}", tmp_path) / "whole/python"
    assert all(load() for load in loaders(run))
    content = (run / "model.safetensors").read_bytes()
    data = 8 + int.from_bytes(content[:8], "little")
    (run / "model.safetensors").write_bytes(content[:data] + bytes(8) + content[data + 8 :])

    for load in loaders(run):
        with pytest.raises(InvalidInputError, match=r"model\.safetensors: its SHA-256 is "):
            load()

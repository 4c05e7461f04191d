"""QuorumTorch on a device that is not the host."""

import json
import shutil

import pandas as pd
import pytest
import torch
from sklearn.datasets import load_digits
from test_torch_commands import CLUSTER, quorum
from torch_models import lazy

from quorumsgd import QuorumTorch, TrainingError

SETTINGS = {"agents": 1, "batch_size": 8, "rounds": 3, "coupling_period": 4, "gradient_clip_norm": 1}


@pytest.fixture(scope="module")
def rows(spark):
    pixels, labels = load_digits(return_X_y=True)
    values = list(zip(pixels[:200].tolist(), labels[:200].tolist(), strict=True))
    return spark.createDataFrame(values, "pixels array<float>, label int").cache()


def assert_agree(found, expected):
    for name in ("train_loss", "gradient_norm"):
        assert found.history[name].tolist() == pytest.approx(expected.history[name].tolist(), abs=1e-4)
    assert found.metrics["validation_loss"] == pytest.approx(expected.metrics["validation_loss"], abs=1e-4)


@pytest.mark.parametrize("placement", ["packed", "sharded"])
def test_losses_are_those_of_the_cpu_and_no_step_reads_a_number(rows, tmp_path, placement):
    settings = SETTINGS | {"optimiser_name": "adamw", "learning_rate_initial": 0.01, "probe_every_epochs": 0}
    settings["placement"] = placement

    fitted = QuorumTorch(**lazy.parts(reads=str(tmp_path / "reads")), **settings, device="lazy").fit(rows)

    assert_agree(fitted, QuorumTorch(**lazy.parts(), **settings).fit(rows))
    reads = dict(map(int, line.split()) for line in (tmp_path / "reads").read_text().splitlines())
    assert 0 < reads[5] == reads[6] == reads[7] < reads[9] == reads[11]


def test_a_misplaced_tensor_ends_the_run_and_the_models_optimiser_resumes(rows, tmp_path):
    settings = SETTINGS | {"optimizer": lambda model: torch.optim.AdamW(model.parameters(), 0.01)}
    (tmp_path / "mistake").touch()
    estimator = QuorumTorch(
        **lazy.parts(mistake=str(tmp_path / "mistake")),
        **settings,
        device="lazy",
        checkpoint_every_rounds=1,
        output_dir=tmp_path / "runs",
        resume="night",
    )

    with pytest.raises(TrainingError, match="not a lazy tensor"):
        estimator.fit(rows)
    (tmp_path / "mistake").unlink()

    assert_agree(estimator.fit(rows), QuorumTorch(**lazy.parts(), **settings).fit(rows))


@pytest.mark.long
def test_steered_rounds_agree_with_the_cpu(rows):
    settings = {
        "agents": 2,
        "batch_size": 8,
        "epochs": 1,
        "optimizer": lambda model: torch.optim.SGD(model.parameters(), momentum=0.5),
    }

    assert_agree(*(QuorumTorch(**lazy.parts(), **settings, device=each).fit(rows) for each in ("lazy", "cpu")))


def test_separate_executors_agree_with_the_cpu(rows, tmp_path):
    pd.DataFrame(rows.collect(), columns=rows.columns).to_parquet(tmp_path / "rows.parquet")
    shutil.copy(lazy.__file__, tmp_path)
    (tmp_path / "run.conf").write_text(
        'model.python = "lazy.py:parts", data.path = rows.parquet, optimiser.name = nesterov\n'
        "agents = 2, batch-size = 8, rounds = 2, coupling.period = 2, probe.every-epochs = 0\n"
    )

    quorum(tmp_path, "train", "run.conf", "--run-id", "lazy", "--set", "python.device=lazy", spark=CLUSTER)
    quorum(tmp_path, "train", "run.conf", "--run-id", "cpu")

    found, expected = (json.loads((tmp_path / "runs" / run / "summary.json").read_text()) for run in ("lazy", "cpu"))
    assert set(pd.read_csv(tmp_path / "runs/lazy/agents.csv").device) == {"lazy"}
    assert found["validation_loss"] == pytest.approx(expected["validation_loss"], abs=1e-4)

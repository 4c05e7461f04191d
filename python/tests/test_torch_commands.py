"""The commands with model.python, each in a JVM of its own."""

import json
import os
import re
import shutil
import subprocess
import sys

import pandas as pd
import pyspark
import pytest
from conftest import ROOT
from sklearn.datasets import load_digits
from torch_models import digits

from quorumsgd import jars

pytestmark = pytest.mark.long

CONFIGURATION = """
model.python = "digits.py:awkward"
python.arguments = ["disturbances=%s"]
data.path = digits.parquet
agents = 2, batch-size = 32, rounds = 12, algorithm = diloco, coupling.period = 4, outer.momentum = 0.5
checkpoint.every-rounds = 3
"""
CLUSTER = ["--master", "local-cluster[2,1,1024]", "--conf", "spark.executor.extraJavaOptions=-XX:TieredStopAtLevel=1"]


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    directory = tmp_path_factory.mktemp("commands")
    pixels, labels = load_digits(return_X_y=True)
    pd.DataFrame({"pixels": list(pixels), "label": labels}).to_parquet(directory / "digits.parquet")
    shutil.copy(digits.__file__, directory)
    (directory / "run.conf").write_text(CONFIGURATION % directory)
    return directory


def quorum(home, *arguments, spark=("--master", "local[2]"), expected=0):
    """The word `then` separates commands that share one JVM. The first that fails ends it."""
    spark_home = os.environ.get("SPARK_HOME", os.path.dirname(pyspark.__file__))
    scala = "2.12" if pyspark.__version__.startswith("3.") else "2.13"
    environment = os.environ | {"SPARK_HOME": spark_home, "SPARK_SCALA_VERSION": scala, "PYTHONPATH": ""}
    options = [*spark, "--conf", "spark.ui.enabled=false", "--conf", "spark.worker.timeout=600"]
    command = [
        f"{spark_home}/bin/spark-submit",
        *options,
        "--class",
        "org.quorumsgd.cli.Rehearsal" if "then" in arguments else "org.quorumsgd.cli.Quorum",
        jars.path(),
        *arguments,
    ]
    result = subprocess.run(
        command, cwd=home, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )
    assert result.returncode == expected, result.stdout
    return result.stdout


def weights(home, run):
    return (home / "runs" / run / "model.safetensors").read_bytes()


@pytest.fixture(scope="module")
def undisturbed(home):
    quorum(home, "train", "run.conf", "--run-id", "undisturbed")
    return weights(home, "undisturbed")


def test_a_killed_driver_takes_its_workers_along_and_resumes_to_the_same_result(home, undisturbed):
    (home / "jvm-30").touch()
    quorum(home, "train", "run.conf", "--run-id", "resumed", expected=-9)
    assert digits.ends(int((home / "done").read_text().split()[-1]))

    assert "Resuming after round 6" in quorum(home, "train", "run.conf", "--run-id", "resumed", "--resume")
    assert weights(home, "resumed") == undisturbed


def test_a_killed_executor_and_a_killed_worker_on_a_cluster_do_not_change_the_result(home, undisturbed):
    for order in ("worker-10", "jvm-26"):
        (home / order).touch()
    spark = [*CLUSTER, "--py-files", "digits.py"]

    output = quorum(
        home, "train", "run.conf", "--run-id", "cluster", "--set", "model.python=digits:awkward", spark=spark
    )

    assert "Lost executor" in output
    assert (home / "done").read_text().split()[-4::2] == ["worker-10", "jvm-26"]
    assert weights(home, "cluster") == undisturbed


@pytest.mark.parametrize("algorithm", ["qsgd", "easgd", "sd-qsgd", "diloco"])
def test_steered_rounds_have_one_result_when_sharded_resumed_and_after_a_killed_executor(home, algorithm):
    steered, disturbed = f"steered-{algorithm}", f"disturbed-{algorithm}"
    (home / "steered.conf").write_text(
        'model.python = "digits.py:awkward", data.path = digits.parquet, agents = 2, batch-size = 32, epochs = 7\n'
        f'python.arguments = ["disturbances={home}", "prepares=true"], checkpoint.every-rounds = 3\n'
        f"algorithm = {algorithm}"
    )
    quorum(home, "train", "steered.conf", "--run-id", steered)
    (home / "raise-40").touch()
    (home / "jvm-90").touch()

    quorum(home, "train", "steered.conf", "--run-id", disturbed, "--set=placement=sharded", expected=1)
    digits.repair(home)
    output = quorum(home, "train", "steered.conf", "--run-id", disturbed, "--resume", spark=CLUSTER)

    assert "steered period" in output
    assert "Resuming after round" in output
    assert "Lost executor" in output
    assert weights(home, disturbed) == weights(home, steered)


def test_the_default_of_eight_agents_has_one_result_in_each_placement_and_after_failures(home):
    (home / "many.conf").write_text(
        'model.python = "digits.py:awkward", data.path = digits.parquet, agents = 8, batch-size = 8, epochs = 5\n'
        f'python.arguments = ["disturbances={home}"], checkpoint.every-rounds = 3'
    )
    assert "spectral gives the same bits in these 4 runs" in quorum(home, "check-rule", "many.conf", "--rounds=6")
    quorum(home, "train", "many.conf", "--run-id", "many")
    (home / "jvm-50").touch()

    output = quorum(home, "train", "many.conf", "--run-id", "many-killed", "--set=placement=sharded", spark=CLUSTER)

    assert "Lost executor" in output
    assert weights(home, "many-killed") == weights(home, "many")


@pytest.mark.parametrize(("algorithm", "length"), [("diloco", "rounds = 12"), ("spectral", "epochs = 5")])
def test_delayed_rounds_have_one_result_when_agents_are_held_resumed_and_killed_during_an_exchange(
    home, algorithm, length
):
    delayed, held = f"delayed-{algorithm}", f"held-{algorithm}"
    (home / "delayed.conf").write_text(
        f'model.python = "digits.py:plain", data.path = digits.parquet, agents = 2, batch-size = 32, {length}\n'
        f"algorithm = {algorithm}, coupling.period = 8, exchange.delay = 0.25, checkpoint.every-rounds = 3\n"
        "checkpoint.every-seconds = 0\n"  # Otherwise faults add checkpoints at rounds that depend on the clock.
        f'python.arguments = ["disturbances={home}"]'
    )
    quorum(home, "train", "delayed.conf", "--run-id", delayed)
    for order in ("worker-31", "raise-44", "jvm-70"):
        (home / order).touch()

    quorum(home, "train", "delayed.conf", "--run-id", held, "--set=placement=sharded", expected=1)
    digits.repair(home)
    output = quorum(home, "train", "delayed.conf", "--run-id", held, "--resume", spark=CLUSTER)

    assert (home / "done").read_text().split()[-6::2] == ["worker-31", "raise-44", "jvm-70"]
    assert "Resuming after round 3" in output
    assert "sharded" in (home / "runs" / held / "manifest.json").read_text()
    assert weights(home, held) == weights(home, delayed)


def test_score_repeats_the_test_error_and_writes_predictions(home, undisturbed):
    error = json.loads((home / "runs/undisturbed/summary.json").read_text())["test_error"]
    assert f"error              {error:.4f}" in quorum(home, "score", "runs/undisturbed")

    options = ["--data", "digits.parquet", "--keep", "label", "--to", "out.parquet", "--report", "report.json"]
    output = quorum(home, "score", "runs/undisturbed", *options)
    scored = pd.read_parquet(home / "out.parquet")
    assert "1,797 rows scored" in output
    assert list(scored) == ["label", "prediction"]
    assert (scored.prediction.map(lambda scores: scores.argmax()) == scored.label).mean() > 0.9
    report = json.loads((home / "report.json").read_text())
    wrong = scored.prediction.map(lambda scores: scores.argmax()) != scored.label
    assert (report["rows"], report["label"]["evaluated_rows"], report["warnings"]) == (1797, 1797, [])
    assert report["metrics"] == {"error": pytest.approx(wrong.mean())}


def test_score_reads_a_csv_file_in_the_types_of_training_and_keeps_its_texts(tmp_path):
    (tmp_path / "clicks.py").write_text(
        "from torch import nn\n"
        "def predict(model, rows): return model(rows['user'] % 2)\n"
        "def loss(model, rows): return nn.functional.cross_entropy(predict(model, rows), rows['label'])\n"
        "def parts(): return {'model': lambda: nn.Embedding(2, 2), 'loss': loss, 'predict': predict}\n"
    )
    pd.DataFrame({"user": range(200), "share": 0.5, "label": [0, 1] * 100}).to_parquet(tmp_path / "t.parquet")
    (tmp_path / "t.conf").write_text(
        'model.python = "clicks.py:parts", data.path = t.parquet, agents = 1, rounds = 9, learning-rate.initial = 0.3'
    )
    (tmp_path / "new.csv").write_text("user,share,label\n1234567890123456789,0.50,1\n")
    quorum(tmp_path, "train", "t.conf", "--run-id", "r")

    assert "error              0.0000" in quorum(tmp_path, "score", "runs/r", "--data", "new.csv", "--to", "out.csv")
    assert "1234567890123456789,0.50,1," in "".join(file.read_text() for file in tmp_path.glob("out.csv/*.csv"))

    (tmp_path / "new.csv").write_text("user,share\n" + "0,0.5\n" * 30)
    output = quorum(tmp_path, "score", "runs/r", "--data", "new.csv", "--fail-on-warnings", expected=2)
    assert "Invalid data: all 30 rows have the same prediction" in output


def test_ids_and_groups_of_a_csv_file_are_trained_on_and_scored(tmp_path):
    (tmp_path / "ranks.py").write_text(
        "import torch\n"
        "def predict(model, rows):\n"
        "    return torch.cat([each.softmax(0) for each in model(rows['item'])[:, 0].split(rows.group_sizes)])\n"
        "def loss(model, rows): return -(rows['click'] * predict(model, rows).log()).mean()\n"
        "def parts(): return dict(model=lambda sizes: torch.nn.Embedding(sizes['item'], 1, sparse=True), loss=loss,\n"
        "    predict=predict, optimizer=lambda model: torch.optim.Adagrad(model.parameters(), 1.1))\n"
    )
    rows = [(query, item, int(item == 7)) for item in (7, 8, 9) for query in range(200)]
    pd.DataFrame(rows, columns=["query", "item", "click"]).to_csv(tmp_path / "t.csv", index=False)
    (tmp_path / "t.conf").write_text(
        'model.python = "ranks.py:parts", agents = 2, batch-size = 12, epochs = 2\n'
        "data { path = t.csv, vocabularies = [item], group-column = query }"
    )
    (tmp_path / "new.csv").write_text("query,item\n1,8\n2,9\n1,7\n")

    quorum(tmp_path, "train", "t.conf", "--run-id=r", "then", "score", "runs/r", "--data=new.csv", "--to=out.csv")

    scored = pd.concat(map(pd.read_csv, tmp_path.glob("out.csv/*.csv"))).sort_values("item")
    assert scored.prediction.tolist() == pytest.approx([1, 0, 1], abs=0.02)


def test_a_broken_export_leaves_the_scores_of_a_python_model(tmp_path):
    (tmp_path / "line.py").write_text(
        "from torch import nn\n"
        "def predict(model, rows): return model(rows['x'].nan_to_num().sqrt()[:, None])[:, 0]\n"
        "def loss(model, rows): return (predict(model, rows) - rows['label']).square().mean()\n"
        "def parts(): return {'model': lambda: nn.Linear(1, 1), 'loss': loss, 'predict': predict}\n"
    )
    (tmp_path / "t.csv").write_text("id,x,label\n" + "".join(f"{row},{row}.5,{row}.5\n" for row in range(200)))
    (tmp_path / "t.conf").write_text('model.python = "line.py:parts", data.path = t.csv, agents = 1, rounds = 1')
    score = "score", "runs/r", "--to=scores", "--overwrite"
    quorum(tmp_path, "train", "t.conf", "--run-id=r", "then", *score, "--data=t.csv")

    for rows, reason in {
        "1,\n2,\n": "column x, which the model reads, is missing in all rows",
        "1,2.5\n2,-1.5\n": "the prediction is NaN or infinite in 1 of 2 rows",
    }.items():
        (tmp_path / "new.csv").write_text(f"id,x\n{rows}")
        assert f"Invalid data: {reason} (expected usable" in quorum(tmp_path, *score, "--data=new.csv", expected=2)
        assert len(pd.read_parquet(tmp_path / "scores")) == 200


def test_a_batch_sweeps_the_learning_rate_of_the_models_optimiser(home, undisturbed):
    (home / "batch.conf").write_text('include "run.conf"\nbatch.grid { learning-rate.initial = [0.01, 0.001] }')

    quorum(home, "batch", "batch.conf", "--run-id", "sweep")

    results = [path.read_bytes() for path in home.glob("runs/sweep/**/model.safetensors")]
    assert sorted(result == undisturbed for result in results) == [False, True]


def test_the_gate_checks_the_label_of_a_night(home):
    (home / "night.conf").write_text(
        'include "run.conf"\nname = n, data.path = night.parquet, start.from = last-night, batch.runs = [{ label = m }]'
    )
    rows = pd.read_parquet(home / "digits.parquet")

    def night(day, table, expected):
        table.to_parquet(home / "night.parquet")
        return quorum(home, "batch", "night.conf", f"--date=2026-03-0{day}", expected=expected)

    night(1, rows[:1780], 0)
    assert "the label label is the same in all rows" in night(2, rows.assign(label=0), 1)
    assert "values of label have vanished: 9" in night(2, rows.assign(label=rows.label.clip(upper=8)), 1)
    assert "Since the last good night" not in night(2, rows, 0)


def test_every_algorithm_trains_a_module(home):
    examples = {}
    for file in sorted((ROOT / "conf" / "algorithms").glob("*.conf"), key=lambda file: -len(file.name)):
        if algorithm := re.search(r"(?m)^algorithm = (\S+)", file.read_text()):
            examples[algorithm[1]] = file
    files = [shutil.copy(file, home) for file in examples.values()]
    shared = (ROOT / "conf" / "algorithms" / "digits.inc").read_text()
    module = (
        'model.python = "digits.py:awkward", python.arguments = ["own_optimizer=false"], data.path = digits.parquet'
    )
    (home / "digits.inc").write_text(re.sub(r"(?m)^(model|data).*", "", shared) + module)

    settings = ("agents=2", "epochs=3", "service-time.multipliers=[]")
    quorum(home, "batch", *files, *(f"--set={each}" for each in settings), "--run-id", "algorithms")

    runs = pd.read_csv(home / "runs/algorithms/batch.csv", index_col="run")
    assert len(runs) == len(examples) > 12
    assert runs.test_error[~(runs.test_error < 0.3)].to_dict() == {}


def test_a_missing_python_is_reported_in_one_line(home):
    output = quorum(
        home, "check", "run.conf", spark=["--conf", "spark.pyspark.python=./environment/python"], expected=2
    )

    assert "Invalid Python: ./environment/python (expected an executable on every executor" in output


def test_a_worker_runs_in_the_python_of_an_archive_and_sees_the_assigned_gpu(home):
    python = home / "environment" / "python"
    python.parent.mkdir()
    python.write_text(
        f'#!/bin/sh\necho banner\necho "$CUDA_VISIBLE_DEVICES" >{home}/visible\nexec {sys.executable} "$@"\n'
    )
    discovery = home / "gpus"
    discovery.write_text("""#!/bin/sh\necho '{"name": "gpu", "addresses": ["3"]}'\n""")
    for script in (python, discovery):
        script.chmod(0o755)
    shutil.make_archive(home / "environment", "gztar", python.parent)
    shutil.rmtree(python.parent)
    settings = {
        "spark.pyspark.python": "./environment/python",
        "spark.worker.resource.gpu.amount": 1,
        "spark.worker.resource.gpu.discoveryScript": discovery,
        "spark.executor.resource.gpu.amount": 1,
        "spark.task.resource.gpu.amount": 1,
    }
    spark = ["--master", "local-cluster[1,1,1024]", "--archives", "environment.tar.gz#environment"]
    spark += [word for name, value in settings.items() for word in ("--conf", f"{name}={value}")]

    output = quorum(home, "train", "run.conf", spark=spark, expected=2)

    assert (home / "visible").read_text() == "3\n"
    assert "Invalid device: cuda (expected a GPU that PyTorch" in output

"""What other users of the machine get from a fit."""

import os
import re
import stat
import subprocess
import sys

import numpy as np
import pandas as pd
import pyarrow as pa
import pytest
import torch
from test_torch_commands import quorum

from quorumsgd import QuorumRegressionModel, QuorumRegressor, TrainingError
from quorumsgd.torch import QuorumTorch, Rows, failure, load_module

FITS = """
import torch
from quorumsgd import QuorumRegressor
from quorumsgd.stages import active_session
from quorumsgd.torch import QuorumTorch
spark = active_session()
assert spark.conf.get("spark.authenticate") == "true"
rows = spark.sql("SELECT array(float(id / 100)) x, id / 50 label FROM range(100)")
keys = {"agents": 2, "rounds": 2, "batch_size": 8, "output_dir": "out/runs"}
QuorumRegressor(features_col=["x"], **keys).fit(rows).save("out/table/model")
loss = lambda model, rows: (model(rows["x"])[:, 0] - rows["label"]).square().mean()
QuorumTorch(model=lambda: torch.nn.Linear(1, 1), loss=loss, placement="sharded", **keys).fit(rows).save("out/torch")
rows.write.parquet("own")
"""


def test_fits_and_saved_models_follow_the_umask_in_a_session_that_authenticates(tmp_path):
    environment = os.environ | {"PYSPARK_SUBMIT_ARGS": "--master local[2] --conf spark.ui.enabled=false pyspark-shell"}

    subprocess.run([sys.executable, "-c", FITS], cwd=tmp_path, env=environment, umask=0o027, check=True)

    assert {stat.filemode(each.stat().st_mode) for each in tmp_path.glob("out/**/*")} == {"drwxr-x---", "-rw-r-----"}
    assert stat.filemode((tmp_path / "own/_SUCCESS").stat().st_mode) == "-rw-r--r--", "Spark's own writes are as ever"


def test_a_secret_among_the_arguments_is_in_no_file_and_comes_back_from_the_environment(tmp_path, monkeypatch):
    secret = "made up; 0123456789"
    (tmp_path / "line.py").write_text(
        "from torch import nn\n"
        "def predict(model, rows): return model(rows['x'][:, None])[:, 0]\n"
        "def loss(model, rows): return (predict(model, rows) - rows['label']).square().mean()\n"
        "def parts(hub_token, width):\n"
        f"    assert len(hub_token) == {len(secret)}\n"
        "    return {'model': lambda: nn.Linear(width, 1), 'loss': loss, 'predict': predict}\n"
    )
    pd.DataFrame({"x": range(100), "label": 0.5}).astype(float).to_parquet(tmp_path / "t.parquet")
    (tmp_path / "t.conf").write_text('model.python = "line.py:parts", data.path = t.parquet, agents = 1, rounds = 2')
    train = "train", "t.conf", "--run-id=r", f'--set=python.arguments=["width=1", "hub_token={secret}"]'
    spark = "--master", "local[2]", "--conf", "spark.eventLog.compress=false"

    said = quorum(tmp_path, *train, "then", *train, "--resume", spark=spark)

    written = {file: file.read_bytes() for file in tmp_path.glob("runs/**/*") if file.is_file()}
    assert {"python.json", ".events"} <= {part for file in written for part in file.parts}
    assert not [file for file, content in (written | {"console": said.encode()}).items() if b"; 0123456789" in content]
    with pytest.raises(ValueError, match=r"^Invalid environment: no QUORUM_SECRET_HUB_TOKEN \(expected the argument"):
        load_module(tmp_path / "runs/r")
    monkeypatch.setenv("QUORUM_SECRET_HUB_TOKEN", secret)
    assert load_module(tmp_path / "runs/r").in_features == 1


def test_an_error_names_its_rows_by_the_id_column_which_the_functions_do_not_get(spark, tmp_path):
    def loss(model, rows):
        assert list(rows) == rows.arrow.schema.names == ["email", "x"]
        if rows.step == 3:
            raise OSError(f"corrupt {rows['x'][0].int().item()}")
        return model(rows["x"][:, None]).square().mean()

    rows = spark.sql("SELECT concat('C', id) customer, float(id) x, concat(id, '@example.org') email FROM range(200)")
    keys = {"agents": 1, "batch_size": 4, "id_column": "customer", "output_dir": str(tmp_path), "progress": False}

    with pytest.raises(TrainingError) as raised:
        QuorumTorch(model=lambda: torch.nn.Linear(1, 1), loss=loss, **keys).fit(rows)

    assert re.search(r"(?s)corrupt (\d+)\n.*the rows with customer = 'C\1'(, 'C\d+'){3}\n", str(raised.value))
    assert "@example.org" not in str(raised.value)
    assert not [file for file in tmp_path.rglob("*") if file.is_file() and b"@example.org" in file.read_bytes()]


@pytest.mark.parametrize("step", [0, 3], ids=["trial", "training"])
def test_an_exception_that_quotes_a_cell_does_not_show_it(spark, step):
    def loss(model, rows):
        if rows.step == step:
            try:
                float(rows["email"][0])
            except ValueError as error:
                raise OSError(f"no account for {rows['email'][1]}") from error
        return model(rows["x"][:, None]).square().mean()

    rows = spark.sql("SELECT id, float(id) x, concat(id, '@example.org') email FROM range(200)")

    with pytest.raises((TrainingError, ValueError)) as raised:
        QuorumTorch(model=lambda: torch.nn.Linear(1, 1), loss=loss, agents=1, batch_size=4, id_column="id").fit(rows)

    assert "could not convert string to float: '...'" in str(raised.value)
    assert "@example.org" not in str(raised.value)


def test_without_an_id_rows_are_named_by_their_paths_or_by_a_private_file():
    people = {"email": ["a@example.org", "b@example.org"], "born": ["1/2/1990", "3/4/1985"], "name": ["a.li", "b.wu"]}
    images = {"image": [{"path": "cats/1.jpg"}, {"path": "2.PNG"}]}

    by_path, by_file = (failure.named(Rows(pa.record_batch(columns))) for columns in (people | images, people))

    assert by_path == "the rows with image.path = 'cats/1.jpg', '2.PNG'"
    (file,) = re.findall(r"^the rows in (\S+) on \S+; with an id column, errors name them$", by_file)
    assert stat.filemode(os.stat(file).st_mode) == "-rw-------"
    assert pd.read_parquet(file).to_dict("list") == people
    os.remove(file)


def test_a_saved_model_holds_no_value_of_a_single_row_and_still_explains(spark, tmp_path):
    draw = np.random.default_rng(0)
    who = draw.integers(0, 900, 1200)
    people = pd.DataFrame({"email": [f"p{each}@example.org" for each in who], "salary": draw.normal(5e4, 1e4, 1200)})
    people["team"] = np.where(people.salary > 5e4, "high", "low")
    people["label"] = people.salary / 1e4 + draw.normal(0, 0.1, 1200)
    rows = spark.createDataFrame(people)
    keys = {"features_col": ["*"], "pred_contrib_col": "why", "agents": 1, "output_mlflow": False, "progress": False}

    QuorumRegressor(**keys).fit(rows).save(str(tmp_path / "model"))

    model = QuorumRegressionModel.load(str(tmp_path / "model"))
    made_up = model.background
    assert not set(made_up.salary.astype("f4")) & set(people.salary.astype("f4"))
    assert not set(made_up.email) & set(people.email.drop_duplicates(keep=False))
    assert ((made_up.salary > 5e4) != (made_up.team == "high")).sum() > 4, "columns that go together are drawn apart"
    assert made_up.salary.median() == pytest.approx(people.salary.median(), rel=0.02)
    scored = model.transform(rows).toPandas()
    why = np.stack([each.toArray() for each in scored.why])
    np.testing.assert_allclose(why.sum(1), scored.prediction, atol=1e-6)
    assert np.corrcoef(why[:, 1], scored.salary)[0, 1] > 0.95

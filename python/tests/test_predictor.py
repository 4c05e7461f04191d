"""A table's model predicts on pandas DataFrames without Spark."""

import hashlib
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import mlflow
import numpy as np
import pandas as pd
import pytest
from conftest import ROOT
from test_objectives import SMALL, assert_served_alike

from quorumsgd import InvalidInputError, QuorumRegressionModel, QuorumRegressor, load_predictor

AFTER_STOP = """
import numpy as np, quorumsgd
from pyspark.sql import SparkSession

spark = SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false").getOrCreate()
rows = spark.range(200).selectExpr("sin(id) x", "3 * sin(id) label")
model = quorumsgd.QuorumRegressor(features_col=["x"], agents=1, epochs=2).option("selection.refit", True).fit(rows)
model.save("saved")
loaded = quorumsgd.QuorumRegressionModel.load("saved")
frame = model.transform(rows).toPandas()
spark.stop()
for each in model, loaded, quorumsgd.load_predictor("saved"):
    np.testing.assert_allclose(each.predict(frame).prediction, frame.prediction, atol=1e-5)
assert SparkSession.getActiveSession() is None
"""


def unpack(release: str, tmp_path: Path) -> Path:
    with zipfile.ZipFile(ROOT / f"spark-job/src/test/resources/org/quorumsgd/cli/runs-{release}.zip") as archive:
        archive.extractall(tmp_path, [name for name in archive.namelist() if not name.endswith(".py")])
    return tmp_path


@pytest.mark.long
def test_a_refitted_model_predicts_after_its_session_has_stopped(tmp_path: Path) -> None:
    subprocess.run([sys.executable, "-c", AFTER_STOP], cwd=tmp_path, check=True, timeout=300)


@pytest.mark.parametrize(("release", "run"), [("e4a4e34c", "prices"), ("9cf37c62", "quantiles")])
def test_a_released_run_predicts_what_it_did(release: str, run: str, tmp_path: Path) -> None:
    predicted = load_predictor(unpack(release, tmp_path) / "whole" / run).predict(pd.read_csv(tmp_path / "rows.csv"))
    expected = pd.read_json(tmp_path / f"predictions/{run}.json", lines=True)
    np.testing.assert_allclose(predicted.prediction, expected.prediction, rtol=1e-4, atol=1e-4)


def test_a_released_run_with_structs_predicts_what_it_did_and_knows_their_fields(tmp_path: Path) -> None:
    predictor = load_predictor(unpack("9ab00f5a", tmp_path) / "whole/structs")
    rows = pd.read_json(tmp_path / "structs.json", lines=True)
    expected = pd.read_json(tmp_path / "predictions/structs.json", lines=True)

    np.testing.assert_allclose(predictor.predict(rows).probability_yes, np.stack(expected.probability)[:, 1], atol=1e-4)
    with pytest.raises(InvalidInputError, match="column order: a struct with only unknown fields"):
        predictor.predict(rows.assign(order=[{"data": each} for each in rows.order]))


def test_mlflow_loads_a_model_after_that_of_an_earlier_release(spark, tmp_path, monkeypatch):
    with zipfile.ZipFile(ROOT / "spark-job/src/test/resources/org/quorumsgd/cli/runs-e4a4e34c.zip") as archive:
        archive.extractall(tmp_path)  # with its loader
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    mlflow.pyfunc.load_model(str(tmp_path / "whole/prices"))
    rows = spark.range(0, 2000, 1, 1).selectExpr("randn(1) label")
    sized = rows.selectExpr("if(label > 0, '2.50', 'large') size", "label")
    assert_served_alike(QuorumRegressor(features_col=["size"], **SMALL).fit(sized), sized, tmp_path, monkeypatch)

    assert "loader_module: quorum_usable_1\n" in (tmp_path / "run/MLmodel").read_text()
    loader = (tmp_path / "run/quorum_serving_5.py").read_bytes()
    assert hashlib.sha256(loader).hexdigest().startswith("827d9c42e15a"), "a new format needs a new name"
    check = (tmp_path / "run/quorum_usable_1.py").read_bytes()
    assert b'"quorum_serving_5"' in check
    assert (tmp_path / "run/quorum_serving.py").read_bytes() == loader


def test_only_a_finished_and_intact_model_is_served(spark, tmp_path, monkeypatch):
    monkeypatch.setenv("MLFLOW_TRACKING_URI", (tmp_path / "mlruns").as_uri())
    rows = spark.range(200).selectExpr("sin(id) x", "3 * sin(id) label")
    QuorumRegressor(features_col=["x"], agents=1, epochs=2).fit(rows).save_run(run := tmp_path / "run")
    manifest, graph = (run / "manifest.json").read_text(), (run / "serving.onnx").read_bytes()
    loaders = load_predictor, mlflow.pyfunc.load_model, QuorumRegressionModel.load

    (run / "manifest.json").write_text(manifest.replace('"done"', '"diverged"'))
    for load in loaders:
        with pytest.raises(ValueError, match="its status is diverged"):
            load(str(run))
    assert len(load_predictor(run, unfinished=True).predict(pd.DataFrame({"x": [0.5]}))) == 1

    (run / "manifest.json").write_text(manifest)
    (tmp_path / ".run.held").touch()
    for load in loaders:
        with pytest.raises(ValueError, match="the gate has not checked"):
            load(str(run))

    (tmp_path / ".run.held").unlink()
    (run / "serving.onnx").write_bytes(graph[:2000] + bytes(8) + graph[2008:])
    for load in loaders:
        with pytest.raises(ValueError, match=r"serving\.onnx: its SHA-256 is "):
            load(str(run))


def test_an_unfinished_refit_is_refused(tmp_path: Path) -> None:
    run = unpack("9cf37c62", tmp_path) / "whole/quantiles"
    shutil.rmtree(run / "final")
    with pytest.raises(InvalidInputError, match="--resume"):
        load_predictor(run)


def test_mistakes_are_explained(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    released = unpack("e4a4e34c", tmp_path)
    with pytest.raises(InvalidInputError, match="expected the local directory"):
        load_predictor(released / "absent")
    with pytest.raises(InvalidInputError, match="trained on a table"):
        load_predictor(released / "whole/resnet")
    with pytest.raises(InvalidInputError, match="0 columns named"):
        load_predictor(released / "whole/prices").predict(pd.DataFrame({"other": [1]}))
    monkeypatch.setitem(sys.modules, "onnxruntime", None)
    with pytest.raises(ImportError, match="pip install onnxruntime"):
        load_predictor(released / "whole/prices")

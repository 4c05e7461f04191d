"""A saved stage or report replaces only its like, and only once it is whole."""

import threading

import pytest
import torch

from quorumsgd import InvalidInputError, QuorumRegressionModel, QuorumRegressor, QuorumTorch


@pytest.fixture(scope="module")
def model(spark):
    rows = spark.range(200).selectExpr("sin(id) x", "3 * sin(id) label")
    return QuorumRegressor(features_col=["x"], agents=1, epochs=2).fit(rows)


def estimator(loss=lambda model, rows: 0, **keys):
    return QuorumTorch(model=lambda: torch.nn.Linear(1, 1), loss=loss, **keys)


def test_overwrite_replaces_a_stage_and_nothing_else(model, tmp_path):
    path, notes = str(tmp_path / "stage"), tmp_path / "notes.txt"
    notes.write_text("mine")
    for folder in ("data", "metadata"):  # as in an Iceberg table
        (tmp_path / "table" / folder).mkdir(parents=True)

    for stage in (estimator(), QuorumRegressor(), model):
        stage.write().overwrite().save(path)
        assert type(stage).load(path).uid == stage.uid
        for other in (tmp_path, notes, tmp_path / "table"):
            with pytest.raises(Exception, match=r"Invalid path to overwrite: .* would be lost"):
                stage.write().overwrite().save(str(other))

    with pytest.raises(InvalidInputError, match="already exists"):
        estimator().save(tmp_path)
    assert sorted(each.name for each in tmp_path.iterdir()) == ["notes.txt", "stage", "table"]
    assert notes.read_text() == "mine"


def test_a_stage_that_cannot_be_saved_leaves_the_old_one(model, tmp_path):
    path, lock = str(tmp_path / "stage"), threading.Lock()
    model.save(path)

    with pytest.raises(Exception, match="pickle"):
        estimator(lambda model, rows: lock).write().overwrite().save(path)

    assert QuorumRegressionModel.load(path).summary == model.summary


def test_a_report_replaces_only_a_report(model, tmp_path):
    (tmp_path / "index.html").write_text("mine")

    for _ in range(2):
        model.report().save(tmp_path / "report.html")
    with pytest.raises(InvalidInputError, match="expected a new file, or a report"):
        model.report().save(tmp_path / "index.html")

    found = {each.name: each.read_text() for each in tmp_path.iterdir()}
    assert found == {"index.html": "mine", "report.html": model.report().html}

"""The example notebook, in a real kernel with a session of its own."""

from pathlib import Path

import nbformat
from nbclient import NotebookClient

NOTEBOOK = Path(__file__).parents[1] / "examples" / "table-to-served-model.ipynb"
CHECKS = """
assert (scored.prediction == scored.diagnosis).mean() > 0.92
for answer, row in zip(served, scored.tail().itertuples(), strict=True):
    assert answer["prediction"] == row.prediction
    assert abs(answer["probability_malignant"] - row.probability[1]) < 1e-5
spark.stop()
"""


def test_the_served_model_agrees_with_transform(tmp_path, monkeypatch):
    monkeypatch.delenv("SPARK_SUBMIT_OPTS")  # A fit of full length needs the optimising compiler.
    notebook = nbformat.read(NOTEBOOK, as_version=4)
    notebook.cells.append(nbformat.v4.new_code_cell(CHECKS))

    NotebookClient(notebook, timeout=600, resources={"metadata": {"path": tmp_path}}).execute()

    pages = [
        output.get("data", {}).get("text/html", "") for cell in notebook.cells for output in cell.get("outputs", [])
    ]
    assert any(page.startswith('<progress value="1.000">') and "validation loss" in page for page in pages)
    assert any(page.startswith("<iframe") for page in pages)

"""Executes the notebooks of several exports in one process, and writes what each shows, or its error, to shown.json.

A kernel for each would take most of the time. ExportIT executes notebooks in Jupyter itself.
"""

import json
import os
import sys
import traceback
import warnings
from pathlib import Path

import matplotlib

matplotlib.use("agg")
import matplotlib.pyplot as plt
import pandas  # noqa: F401  Its import may warn, but the cells must not.


def execute(notebook):
    lines = []

    def show():
        figure = plt.gcf()
        figure.set_layout_engine("none")  # It takes most of the time.
        figure.canvas.draw()
        lines.append(sum(len(axes.get_lines()) for axes in figure.axes))
        plt.close(figure)

    plt.show = show
    names = {}
    for cell in json.loads(notebook.read_text())["cells"]:
        if cell["cell_type"] == "code":
            exec("".join(cell["source"]), names)
    runs = names["final"].join(names["summary"].set_index("run")["status"])
    return {
        "runs": json.loads(runs.to_json(orient="index", double_precision=15)),
        "ranking": json.loads(names["ranking"].to_json(orient="records", double_precision=15)),
        "lines": lines,
    }


warnings.simplefilter("error")
warnings.simplefilter("ignore", DeprecationWarning)
for folder in sys.argv[1:]:
    os.chdir(folder)
    try:
        shown = execute(Path("runs.ipynb"))
    except Exception:
        shown = {"error": traceback.format_exc()}
    Path("shown.json").write_text(json.dumps(shown))

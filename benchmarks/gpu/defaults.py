"""The part `defaults` of gpu-bench: trains the default presets and a QuorumTorch model on the GPU and on the CPU."""

import math
from argparse import Namespace
from collections.abc import Callable
from pathlib import Path
from typing import Any

Row = dict[str, Any]
Curve = list[list[float]]
Runner = Callable[[Namespace, str, list[str], dict[str, str]], Row]

HERE = Path(__file__).resolve().parent
HOME = HERE / "quorum"
PRESETS = {
    "table": [str(HOME / "examples/penguins.csv"), "--label", "species"],
    "resnet": [str(HOME / "conf/digits.conf"), "--set", "model.preset=resnet"],
}
# float32 on two devices should agree in the first steps to about 1e-6, TF32 or bfloat16 to about 1e-3.
AGREEMENT = 1e-4
# Training amplifies rounding, so at its end the test losses can only be similar.
FINAL_AGREEMENT = 0.05


def models(options: Namespace) -> list[str]:
    return [*PRESETS, *(["QuorumTorch"] if options.pytorch else [])]


def difference(curve: Curve, reference: Curve) -> float:
    """Returns the largest relative difference, or NaN if any value is NaN."""
    each = [abs(curve[i][j] - value) / abs(value) for i, row in enumerate(reference) for j, value in enumerate(row)]
    return math.nan if any(map(math.isnan, each)) else max(each)


def train(run: Runner, options: Namespace, model: str, name: str, device: str) -> Row:
    runs, rounds = str(options.work / "runs"), "2" if options.quick else "100"
    environment = {"CUDA_VISIBLE_DEVICES": ""} if device == "cpu" else {}
    if model not in PRESETS:
        environment.update(PYTHONPATH=str(HOME / "lib/quorum-core.jar"), PYSPARK_PYTHON=options.python)
        return run(options, name, [options.python, str(HERE / "fit.py"), runs, name, device, rounds], environment)
    command = [str(HOME / "bin/quorum"), "train", *PRESETS[model], "--master", "local[2]"]
    command += ["--out", runs, "--run-id", name]
    settings = ["model.backend=torch", "agents=2", "coupling.period=4", f"rounds={rounds}", "theory.lanczos-steps=0"]
    settings += ["model.gpu-algorithms=fast"] if options.fast else []
    return run(options, name, command + [f"--set={setting}" for setting in settings], environment)


def compare(run: Runner, options: Namespace, row: Row) -> None:
    """Adds both results to the row, and a problem if they disagree."""
    model = row["preset"]
    tested = train(run, options, model, model, "cpu" if options.cpu else "cuda")
    cpu = train(run, options, model, f"{model}-cpu", "cpu")
    row.update(difference=difference(tested.pop("curve")[:1], cpu.pop("curve")[:1]), tested=tested, cpu=cpu)
    if "cpu" in tested["devices"] and not options.cpu:
        row["problem"] = "computed on the CPU (expected the GPU)"
    elif not row["difference"] < AGREEMENT:
        row["problem"] = f"differs from the CPU by {row['difference']:.1e} (expected below {AGREEMENT:.0e})"
    elif not abs(tested["test_loss"] - cpu["test_loss"]) < FINAL_AGREEMENT:
        row["problem"] = f"test loss {tested['test_loss']:.4f} (expected the CPU's within {FINAL_AGREEMENT})"


def lines(rows: list[Row]) -> list[str]:
    """Returns this part of gpu-bench.md."""
    body = [
        "| {preset} | {tested[devices][0]} | {difference:.1e} | {tested[test_loss]:.4f} | {cpu[test_loss]:.4f} "
        "| {tested[images_per_second]:,.0f} | {cpu[images_per_second]:,.0f} |".format(**row)
        for row in rows
        if "difference" in row
    ]
    header = "| model | device | difference in round 1 | test loss | on the CPU | examples/s | on the CPU |"
    return ["", "## Default models beside the CPU", "", header, "|---" * 7 + "|", *body] if body else []

"""Pretrained checkpoints of the Hugging Face Hub, each in a Spark session of its own."""

import re
import subprocess
import sys
from pathlib import Path

import pytest
from conftest import ROOT

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def default_jvm(monkeypatch):
    monkeypatch.delenv("SPARK_SUBMIT_OPTS")


@pytest.mark.parametrize("task", ["tokens", "lora", "summaries", "images"])
def test_a_real_checkpoint_improves_and_loads_in_its_own_library(task, tmp_path):
    subprocess.run([sys.executable, Path(__file__).with_name("real_checkpoints.py"), task, tmp_path], check=True)


def test_the_readme_fine_tunes_as_it_is_written(tmp_path):
    (code,) = re.findall(r"(?s)```py\n(.*?)```", (ROOT / "README.md").read_text())

    printed = subprocess.check_output([sys.executable, "-c", code], cwd=tmp_path, text=True)

    assert float(re.findall(r"'validation_error': ([\d.]+)", printed)[0]) < 0.2
    assert "'label': 'debugger'" in printed.splitlines()[-1]


CHECKS = """
asked = [[{"role": "user", "content": f"What is HTTP status {code}?"}] for code in (200, 299, 404, 418, 503, 777)]
found = [row.prediction for row in tuned.transform(spark.createDataFrame(zip(asked), schema)).collect()]
piped = [each[0]["generated_text"][-1]["content"] for each in pipeline("text-generation", "chat")(asked)]
assert found == piped, (found, piped)
assert all(each.endswith(".") and len(each.split()) < 12 for each in found), found
assert tuned.summary["agents"] == 2 and tuned.history.train_cut_tokens.max() == 0
"""


def test_the_manual_tunes_a_chat_model_whose_answers_stop_and_agree_with_its_pipeline(tmp_path):
    code = re.findall(r"(?s)```py\n(.*?)```", (ROOT / "docs" / "fine-tuning.md").read_text())[0]

    printed = subprocess.check_output([sys.executable, "-c", code + CHECKS], cwd=tmp_path, text=True)

    assert printed.splitlines() == ["404 means Not Found."] * 2

"""bin/phase, on whose exit codes the verdict of bin/test depends."""

import os
import subprocess
import time

import pytest
from conftest import ROOT

PHASE = ROOT / "bin" / "phase"


def run(*command, seconds_left=600):
    """A process that outlives the phase keeps the pipe open, and so fails the test."""
    environment = os.environ | {"QUORUM_TEST_DEADLINE": str(int(time.time()) + seconds_left)}
    return subprocess.run([PHASE, "outer", "10", *command], env=environment, capture_output=True, text=True, timeout=90)


@pytest.mark.parametrize(("code", "words"), [(0, "has taken"), (3, "has failed after")])
def test_a_phase_keeps_its_exit_code_and_leaves_no_process(code, words):
    ended = run("bash", "-c", f"sleep 200 & exit {code}")

    assert ended.returncode == code
    assert f"The phase 'outer' {words}" in ended.stdout


def test_a_phase_does_not_begin_after_the_deadline():
    ended = run("true", seconds_left=-1)

    assert ended.returncode == 124
    assert "no time is left" in ended.stdout


@pytest.mark.long
def test_the_innermost_phase_names_and_kills_what_hangs():
    ended = run(PHASE, "inner", "10", "bash", "-c", "trap '' INT TERM; sleep 200", seconds_left=40)

    assert ended.returncode == 124
    assert "'inner' has reached its time limit" in ended.stdout
    assert "sleep 200" in ended.stdout
    assert "'outer' has failed" in ended.stdout

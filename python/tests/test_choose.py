""".ci/choose.py in a small repository. What it leaves out by mistake would never fail."""

import importlib
import math
import os
import shutil
import subprocess
import sys

import pytest
from conftest import ROOT

MAIN, TEST = (f"job/src/{kind}/java/org/quorumsgd" for kind in ("main", "test"))
SLOW = '@Tag("slow")\nclass'
FILLERS = [f"Filler{number}Test" for number in range(20)]
FILES = {
    f"{MAIN}/gate/Gate.java": "",
    f"{MAIN}/data/image/Pixels.java": "",
    f"{TEST}/gate/GateTest.java": "class",
    f"{TEST}/cli/Nights.java": "Clock",
    f"{TEST}/cli/Clock.java": "",
    f"{TEST}/cli/NightTest.java": f'{SLOW} Nights\n    @Tag("long")',
    f"{TEST}/cli/ImagesIT.java": SLOW,
    f"{TEST}/cli/ReleasedTest.java": SLOW,
    f"{TEST}/cli/SoakIT.java": '@Tag("long")\nclass',
    **{f"{TEST}/cli/{name}.java": SLOW for name in FILLERS},
    "python/quorumsgd/torch/worker.py": "",
    "python/tests/test_worker.py": "\ndef test_it",
    ".ci/tests": "GateTest 5 - -\nNightTest - 300 400 gate\nImagesIT - 300 - data\nReleasedTest - 300 - always\n"
    "SoakIT - - weekly  # too long\ntest_worker.py - 300 - python/quorumsgd/torch/\n"
    + "".join(f"{name} - 600 - ./pom.xml\n" for name in FILLERS),
    "pom.xml": "",
}


class Clone:
    def __init__(self, home):
        self.path, self.turns = home / "clone", home / "quorum/turns"
        self._environment = os.environ | {"XDG_CACHE_HOME": str(home), "QUORUM_TEST_BASE": ""}
        for name, text in FILES.items():
            self.append(name, text)
        shutil.copy(ROOT / ".ci/choose.py", self.path / ".ci")
        subprocess.run(["git", "init", "-q"], cwd=self.path, check=True)
        self.commit("2020-01-01T00:00:00Z")

    def append(self, name, text="\n"):
        (self.path / name).parent.mkdir(parents=True, exist_ok=True)
        with (self.path / name).open("a") as file:
            file.write(text)

    def commit(self, time):
        command = "git add . && git -c user.name=test -c user.email=test@example.org commit -qm more --allow-empty"
        environment = os.environ | {"GIT_COMMITTER_DATE": time}
        subprocess.run(command, shell=True, cwd=self.path, env=environment, check=True)

    def choose(self, command, code=0, **environment):
        """Returns the chosen names and the explanation."""
        arguments = [sys.executable, self.path / ".ci/choose.py", command]
        ended = subprocess.run(arguments, env=self._environment | environment, capture_output=True, text=True)
        assert ended.returncode == code, ended.stderr
        return set(ended.stdout.split()), ended.stderr


@pytest.fixture
def clone(tmp_path):
    return Clone(tmp_path)


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        (f"{MAIN}/gate/Gate.java", {"GateTest", "NightTest"}),
        (f"{MAIN}/data/image/New.java", {"ImagesIT"}),
        (f"{MAIN}/database/New.java", set()),
        (f"{TEST}/cli/Nights.java", {"NightTest"}),
        (f"{TEST}/cli/Clock.java", {"NightTest"}),
        (f"{TEST}/cli/ImagesIT.java", {"ImagesIT"}),
        ("python/quorumsgd/torch/worker.py", {"test_worker.py"}),
    ],
)
def test_a_change_selects_its_tests(clone, path, expected):
    clone.commit("2020-01-02T00:00:00Z")
    clone.append(path)

    assert clone.choose("changed")[0] == expected


def test_without_a_base_the_commits_of_three_hours_count_as_the_change(clone):
    for path, hour in (("gate/Gate", 1), ("data/image/Pixels", 5), ("other/Other", 7)):
        clone.append(f"{MAIN}/{path}.java")
        clone.commit(f"2020-01-02T0{hour}:00:00Z")
    clone.append("ci.log")

    assert clone.choose("changed")[0] == {"ImagesIT"}
    assert clone.choose("changed", QUORUM_TEST_BASE="HEAD~3")[0] == {"ImagesIT", "GateTest", "NightTest"}
    assert clone.choose("changed", 2, QUORUM_TEST_BASE="no")[1] == "Invalid QUORUM_TEST_BASE: no (expected a commit)\n"


def test_everything_since_the_last_commit_that_has_passed_counts_as_the_change(clone):
    clone.turns.parent.mkdir()
    clone.turns.write_bytes(subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=clone.path))
    clone.append(f"{MAIN}/gate/Gate.java")
    for day in (2, 3):
        clone.commit(f"2020-01-0{day}T00:00:00Z")

    assert clone.choose("changed")[0] == {"GateTest", "NightTest"}


def test_a_broad_change_stays_within_the_budget_and_displaces_no_narrow_one(clone):
    clone.append("pom.xml")
    clone.append("python/quorumsgd/torch/worker.py")

    chosen, said = clone.choose("budget")

    assert {"ReleasedTest", "test_worker.py"} < chosen
    assert 45 < int(said.split("should take about ")[1].split()[0]) <= 65
    left_out = said.split("LEFT OUT although they test the changes")[1].split()
    assert set(FILLERS) - chosen == set(FILLERS) & set(left_out) != set()


def test_every_file_has_its_turn(clone):
    clone.commit("2020-01-02T00:00:00Z")
    clone.turns.parent.mkdir()
    runs = []
    for _ in range(7):
        runs.append(clone.choose("budget")[0])
        clone.turns.write_text("\n".join(" ".join(each) for each in runs))

    short = {"NightTest", "ImagesIT", "ReleasedTest", "test_worker.py", *FILLERS}
    assert all("ReleasedTest" in each and len(each) < 10 for each in runs)
    assert set.union(*runs) == short | {"NightTest:long"}
    assert clone.choose("all")[0] == short


@pytest.mark.parametrize("commit", "0123456789")
def test_every_file_of_this_repository_has_its_turn(monkeypatch, commit):
    monkeypatch.syspath_prepend(ROOT / ".ci")
    choose = importlib.import_module("choose")
    monkeypatch.setattr(choose, "of_changes", lambda suite: [])
    monkeypatch.setattr(choose, "turns", lambda: passed)
    suite, passed = choose.Suite(), []
    # The hash of HEAD shuffles the first turns, and must not decide whether this test passes.
    monkeypatch.setattr(choose, "git", lambda *arguments: [commit])

    for _ in range(20):
        passed += [each.name for each in choose.for_ci(suite, everything=False)]

    assert set(passed) == {each.name for each in suite.tests if each.kind != "core" and each.seconds < math.inf}


@pytest.mark.parametrize(
    ("path", "text", "problem"),
    [
        (f"{TEST}/gate/NewTest.java", "", "times of NewTest in .ci/tests: none (expected one line with core)"),
        ("python/tests/test_new.py", "\ndef test_it", "times of test_new.py in .ci/tests: none"),
        (f"{TEST}/gate/GateTest.java", '\n    @Tag("slow")', "core (expected one line with core and other)"),
        (".ci/tests", "GoneTest 1 - -", "line of .ci/tests: GoneTest"),
        (".ci/tests", "ImagesIT - - 1 gates", "subject in .ci/tests: gates"),
        (".ci/tests", "GateTest 1.5 - -", "times of GateTest in .ci/tests: 1.5 - -"),
        (f"{MAIN}/rules/Rule.java", "", "subjects in .ci/tests: none for job/src/main/java/org/quorumsgd/rules"),
    ],
)
def test_the_check_names_what_the_list_lacks(clone, path, text, problem):
    clone.choose("check")
    clone.append(path, text)

    assert problem in clone.choose("check", 2)[1]

"""`bin/test --resume` must never leave out a test that has not passed on the present sources."""

import os
import shutil
import subprocess
import sys

from conftest import ROOT


def test_maven_leaves_out_what_has_passed_in_that_module_on_these_sources(tmp_path):
    def run(command):
        return subprocess.check_output(["bash", "-ec", command], cwd=tmp_path, text=True).strip()

    run("mkdir -p bin {a,b}/target/surefire-reports; touch {a,b}/pom.xml; echo target >.gitignore")
    shutil.copy(ROOT / "bin/passed-tests", tmp_path / "bin")
    run("git init -q; git add .; git -c user.name=test -c user.email=test@example.org commit -qm sources")
    record = run("bin/passed-tests begin core")
    os.utime(f"{record}/began", (10, 10))
    for name, failures, time in (("Good", 0, 20), ("Bad", 1, 20), ("Stale", 0, 5)):
        report = tmp_path / f"a/target/surefire-reports/TEST-p.{name}Test.xml"
        report.write_text(f'<testsuite name="p.{name}Test" tests="2" errors="0" skipped="0" failures="{failures}">')
        os.utime(report, (time, time))

    run(f"bin/passed-tests add {record}; bin/passed-tests options {record}")

    assert run("tail -qn +2 {a,b}/target/passed.txt") == "p/GoodTest.java"
    run(f"echo early >{record}/python; bin/passed-tests begin core; echo late >>{record}/python")
    run(f"touch edit; bin/passed-tests add {record}; rm edit")
    assert run(f"cat {record}/{{java,python}}").splitlines() == ["./a p/GoodTest.java", "early"]
    changes = ("", "touch new;", "echo more >a/pom.xml;")
    records = [run(f"{change} bin/passed-tests begin core") for change in changes]
    assert records[0] == record
    assert len({*records, run("bin/passed-tests begin slow")}) == 4


def test_pytest_repeats_only_what_has_failed(tmp_path):
    def run():
        ended = subprocess.run([sys.executable, "-m", "pytest", "-q"], cwd=tmp_path, capture_output=True, text=True)
        return ended.returncode, ended.stdout.splitlines()[-1].split(" in ")[0]

    shutil.copy(ROOT / "python/tests/passed_tests.py", tmp_path)
    (tmp_path / "record").touch()
    (tmp_path / "conftest.py").write_text(
        "from passed_tests import *\n"
        "def pytest_configure(config): config.pluginmanager.register(PassedTests(Path('record'), 'classic'))"
    )
    (tmp_path / "test_two.py").write_text("def test_good(): pass\ndef test_bad(): open('needed').close()")

    assert run() == (1, "1 failed, 1 passed")
    (tmp_path / "needed").touch()
    assert [run(), run()] == [(0, "1 passed"), (0, "no tests ran")]

"""The plugin with which `bin/test --resume` leaves out the tests that have passed."""

from pathlib import Path

import pytest


class PassedTests:
    """Keeps one line per test in a file. `session` tells apart the kinds of Spark session that run the same test."""

    def __init__(self, file: Path, session: str) -> None:
        self._file, self._session = file, session
        self._has_passed = self._has_left_out = False

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        passed = set(self._file.read_text().splitlines())
        others = [item for item in items if f"{self._session} {item.nodeid}" not in passed]
        self._has_left_out = len(others) < len(items)
        items[:] = others

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when == "teardown" and report.passed and self._has_passed:
            with self._file.open("a") as file:
                file.write(f"{self._session} {report.nodeid}\n")
        self._has_passed = report.when == "call" and report.passed

    def pytest_sessionfinish(self, session: pytest.Session, exitstatus: int) -> None:
        if self._has_left_out and exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK

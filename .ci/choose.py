"""Chooses among the tests in .ci/tests. It prints their names, and its reasons on standard error.

choose.py budget    what fits into the time of .ci/run
choose.py all       what .ci/run --all runs
choose.py changed   the tests of what has changed
choose.py check     fails unless the list agrees with the sources
"""

import hashlib
import os
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import NoReturn

ROOT = Path(__file__).resolve().parents[1]
# .ci/run appends a line with the commit and the names that have passed.
TURNS = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "quorum" / "turns"

# All times are seconds of a whole run on the machine of .ci/tests.
BUILD_AND_CHECKS = 12 * 60
BUDGET = 44 * 60
BUDGET_WITH_CHANGES = 62 * 60
# The rotation gets this even after a broad change.
LEAST_ROTATION = 2 * 60
LONG_TESTS_OF_ALL = 4 * 60

RECENT_SECONDS = 3 * 3600
TEST_FILE = re.compile(r"(?:/src/test/java/.*/(\w+(?:Test|IT))\.java|^python/tests/(test_\w+\.py))$")
PACKAGE = re.compile(r"/src/(?:main|test)/\w+/org/quorumsgd/(.+)/[^/]+$")


@dataclass(frozen=True)
class Tests:
    """The tests of one file that run together. Classes of one name in several modules count as one file."""

    file: str
    kind: str
    seconds: float
    subjects: tuple[str, ...]

    @property
    def name(self) -> str:
        return f"{self.file}:long" if self.kind == "long" else self.file

    @property
    def cost(self) -> float:
        """Two files run side by side, but the few long ones seldom have a neighbour."""
        return self.seconds if self.kind == "long" else self.seconds / 2


def invalid(*problems: str) -> NoReturn:
    print(*(f"Invalid {each}" for each in problems), sep="\n", file=sys.stderr)
    sys.exit(2)


def git(*arguments: str) -> list[str]:
    """Returns the lines of the output, and none after a failure."""
    command = ["git", "-c", "core.quotePath=false", *arguments]
    ended = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    return [] if ended.returncode else ended.stdout.splitlines()


def package_of(path: str) -> str:
    match = PACKAGE.search(path)
    return match[1].replace("/", ".") if match else ""


def is_of_tests(path: str) -> bool:
    return "/src/test/" in path or path.startswith("python/tests/")


def is_about(subject: str, path: str) -> bool:
    """A subject is the start of a path, or a Java package with its subpackages."""
    if "/" in subject:
        return path.startswith(subject.removeprefix("./"))
    return "/src/main/" in path and f"{package_of(path)}.".startswith(f"{subject}.")


class Suite:
    """The list, and the files of the checkout."""

    def __init__(self) -> None:
        self.paths = [path for path in git("ls-files", "-co", "--exclude-standard") if (ROOT / path).is_file()]
        if not self.paths:
            invalid(f"checkout: {ROOT} (expected a clone that git can read)")
        self.sources: dict[str, list[str]] = {}
        for path in self.paths:
            if match := TEST_FILE.search(path):
                self.sources.setdefault(match[1] or match[2], []).append(path)
        self.tests: list[Tests] = []
        for line in (ROOT / ".ci/tests").read_text().splitlines():
            if words := line.partition("#")[0].split():
                self._add(words)

    def _add(self, words: list[str]) -> None:
        file, times = words[0], words[1:4]
        if not re.fullmatch(r"(\d+ |- ){2}(\d+|-|weekly)", " ".join(times)):
            invalid(f"times of {file} in .ci/tests: {' '.join(times)} (expected three, each whole seconds or -)")
        own = filter(None, map(package_of, self.sources.get(file, [])))
        subjects = (*own, *words[4:])
        for kind, time in zip(("core", "other", "long"), times, strict=True):
            if time != "-":
                self.tests.append(Tests(file, kind, float("inf" if time == "weekly" else time), subjects))

    def text(self, file: str) -> str:
        return "\n".join((ROOT / path).read_text(encoding="utf-8") for path in self.sources.get(file, []))

    def of_change(self, path: str) -> list[Tests]:
        """Returns the tests of a changed file. Long tests count only if they have changed themselves."""
        short = [each for each in self.tests if each.kind != "long"]
        found = [each for each in self.tests if path in self.sources.get(each.file, [])]
        found += [each for each in short if any(is_about(subject, path) for subject in each.subjects)]
        users = self._users(path) if is_of_tests(path) else set()
        return found + [each for each in short if users.intersection(self.sources.get(each.file, []))]

    def _users(self, helper: str) -> set[str]:
        """Returns the test files that name a helper, or else the nearest that use it through other helpers."""
        reached = {helper}
        while True:
            names = re.compile(rf"\b({'|'.join(re.escape(Path(each).stem) for each in reached)})\b")
            more = {path for path, text in self._test_code.items() if path not in reached and names.search(text)}
            if not more or TEST_FILE.search(helper) or any(map(TEST_FILE.search, more)):
                return more
            reached |= more

    @cached_property
    def _test_code(self) -> dict[str, str]:
        code = [path for path in self.paths if is_of_tests(path) and path.endswith((".java", ".py"))]
        return {path: (ROOT / path).read_text(encoding="utf-8") for path in code}

    def kinds_in_source(self, file: str) -> set[str]:
        text = self.text(file)
        if file.endswith(".py"):
            is_long = "\npytestmark = pytest.mark.long" in text
            has_other = not is_long and text.count("\ndef test_") > text.count("\n@pytest.mark.long")
            return {kind for kind, has in (("other", has_other), ("long", "pytest.mark.long" in text)) if has}
        of_class = re.findall(r'(?m)^@Tag\("(\w+)"\)', text)
        if "long" in of_class:
            return {"long"}
        tagged = {"long" if tag == "long" else "other" for tag in re.findall(r'@Tag\("(\w+)"\)', text)}
        return tagged if of_class else tagged | {"core"}

    def problems(self) -> Iterable[str]:
        for file in sorted(self.sources.keys() | {each.file for each in self.tests}):
            listed = sorted(each.kind for each in self.tests if each.file == file)
            if file not in self.sources:
                yield f"line of .ci/tests: {file} (expected the name of a test file)"
            elif listed != (expected := sorted(self.kinds_in_source(file))):
                found = " and ".join(listed) or "none"
                yield f"times of {file} in .ci/tests: {found} (expected one line with {' and '.join(expected)})"
        subjects = {subject for each in self.tests for subject in each.subjects}
        own = {package_of(path) for paths in self.sources.values() for path in paths}
        for subject in sorted(subjects - own - {"always"}):
            if not any(is_about(subject, path) for path in self.paths):
                yield f"subject in .ci/tests: {subject} (expected a Java package, or the start of a path with a /)"
        code = [path for path in self.paths if "/src/main/java/" in path or path.startswith("python/quorumsgd/")]
        for path in code:
            needs_test = not path.startswith("benchmarks/") and not path.endswith("/package-info.java")
            if needs_test and not any(is_about(subject, path) for subject in subjects):
                yield f"subjects in .ci/tests: none for {path} (expected a test that names its package or folder)"


def turns() -> list[str]:
    return TURNS.read_text().split() if TURNS.exists() else []


def changes(suite: Suite) -> tuple[str, list[str]]:
    """Returns the commit with which the checkout is compared, and the files that differ."""
    # A stray file, such as the log of this run, must not pass for the whole change.
    untracked = [path for path in git("ls-files", "-o", "--exclude-standard") if suite.of_change(path)]

    def since(base: str) -> list[str]:
        return git("diff", "--name-only", "--no-renames", base, "--") + untracked

    if stated := os.environ.get("QUORUM_TEST_BASE"):
        bases = git("merge-base", "HEAD", stated) or invalid(f"QUORUM_TEST_BASE: {stated} (expected a commit)")
    else:
        passed = set(turns())
        last_passed = [commit for commit in git("rev-list", "HEAD") if commit in passed][:1]
        bases = [base for base in git("merge-base", "HEAD", "origin/HEAD") + last_passed if since(base)]
    if not bases:
        newest = int(git("log", "-1", "--format=%ct")[0])
        before = "3 hours ago" if since("HEAD") else f"@{newest - RECENT_SECONDS} +0000"
        bases = git("rev-list", "-1", "--first-parent", f"--before={before}", "HEAD")
    return (bases[0][:8], since(bases[0])) if bases else ("the first commit", git("ls-files"))


def of_changes(suite: Suite) -> list[Tests]:
    """Each changed folder gets the same share of any start of this list, and its quickest tests come first."""
    base, paths = changes(suite)
    print(f"{len(paths)} files have changed since {base}. QUORUM_TEST_BASE chooses another commit.", file=sys.stderr)
    by_folder: dict[str, set[Tests]] = {}
    for path in paths:
        by_folder.setdefault(path if TEST_FILE.search(path) else str(Path(path).parent), set()).update(
            suite.of_change(path)
        )
    ends: dict[Tests, float] = {}
    for tests in by_folder.values():
        end = 0.0
        for each in sorted(tests, key=lambda each: (each.cost, each.name)):
            end += each.cost
            ends[each] = min(end, ends.get(each, end))
    return sorted(ends, key=lambda each: (ends[each], each.name))


def in_turn(tests: Iterable[Tests]) -> list[Tests]:
    """Those that have never passed here come first, shuffled by the commit, and then the least recently passed."""
    last = {name: index for index, name in enumerate(turns())}
    commit = git("rev-parse", "HEAD")[0]
    return sorted(
        tests, key=lambda each: (last.get(each.name, -1), hashlib.sha256(f"{commit} {each.name}".encode()).digest())
    )


def cost(tests: Iterable[Tests]) -> float:
    return sum(each.cost for each in tests)


def fitting(tests: Iterable[Tests], seconds: float) -> list[Tests]:
    taken = []
    for each in tests:
        if each.cost <= seconds:
            taken.append(each)
            seconds -= each.cost
    return taken


def report(title: str, tests: list[Tests]) -> None:
    if tests:
        names = textwrap.fill(
            " ".join(sorted(each.name for each in tests)), 150, initial_indent="  ", subsequent_indent="  "
        )
        print(f"{title} ({len(tests)} files, {cost(tests) / 60:.0f} minutes):\n{names}", file=sys.stderr)


def for_ci(suite: Suite, *, everything: bool) -> list[Tests]:
    """Returns what runs after `core` and the checks."""
    timed = [each for each in suite.tests if each.kind != "core" and each.seconds < float("inf")]
    always = [each for each in timed if each.kind == "other" and (everything or "always" in each.subjects)]
    fixed = BUILD_AND_CHECKS + cost(each for each in suite.tests if each.kind == "core")
    wanted = [] if everything else [each for each in of_changes(suite) if each in timed and each not in always]
    changed = fitting(wanted, BUDGET_WITH_CHANGES - fixed - cost(always) - LEAST_ROTATION)

    waiting = in_turn(each for each in timed if each not in always + changed)
    long, other = ([each for each in waiting if each.kind == kind] for kind in ("long", "other"))
    free = max(LEAST_ROTATION, BUDGET - fixed - cost(always + changed))
    # With time in proportion to their cost, both kinds need about the same number of runs for a full turn.
    share = free * cost(long) / cost(waiting) if long else 0
    # The first in line may take more than the usual share, or the longest would never have their turn.
    long_share = cost(long[:1]) if share < cost(long[:1]) <= free else share
    turn = fitting(long, LONG_TESTS_OF_ALL if everything else long_share)
    turn += fitting(other, max(free - cost(turn), cost(other[:1])))

    chosen = always + changed + turn
    report("Always, after core and the checks", always)
    report("Tests of the changes", changed)
    report("In rotation", turn)
    report("LEFT OUT although they test the changes", [each for each in wanted if each not in chosen])
    report("Left out", [each for each in timed if each not in chosen + wanted])
    weekly = [each.name for each in suite.tests if each.kind != "core" and each not in timed]
    print("Left to bin/test --all:", *weekly, file=sys.stderr)
    print(f"The run should take about {(fixed + cost(chosen)) / 60:.0f} minutes on two slow cores.", file=sys.stderr)
    return chosen


def main(command: str) -> None:
    suite = Suite()
    if command in ("budget", "all"):
        print(*sorted(each.name for each in for_ci(suite, everything=command == "all")))
    elif command == "changed":
        tests = of_changes(suite)
        report("Tests of the changes", short := [each for each in tests if each.kind != "long"])
        if long := [each.file for each in tests if each.kind == "long"]:
            print("Left out, the long tests of changed files:", *long, file=sys.stderr)
        print(*sorted({each.name for each in short}))
    elif command != "check":
        invalid(f"command: {command or 'none'} (expected budget, all, changed or check)")
    elif problems := list(suite.problems()):
        invalid(*problems)


if __name__ == "__main__":
    main(" ".join(sys.argv[1:]))

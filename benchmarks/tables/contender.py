"""The side of `bin/quorum bench`'s line protocol that a measured Python program speaks."""

import sys
from collections.abc import Callable


def serve(description: str, measure: Callable[[int], float], parameters: int = 0) -> None:
    """Answers each line `run AMOUNT` of the standard input with what `measure(AMOUNT)` returns."""
    print(f"#contender ready {parameters} {description}", flush=True)
    for line in sys.stdin:
        print(f"#contender measured {measure(int(line.split()[1]))}", flush=True)

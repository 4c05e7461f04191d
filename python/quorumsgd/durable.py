"""Replaces local files so that a power failure leaves the old or the new content."""

import os
from pathlib import Path


def replace_synced(draft: Path, file: Path) -> None:
    with draft.open("rb") as content:
        os.fsync(content.fileno())
    draft.replace(file)

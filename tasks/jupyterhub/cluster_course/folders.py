"""Listing and locking folders."""

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from itertools import islice
from pathlib import Path

from cluster_os.times import shown

MAX_LISTED = 200


def time_text(seconds: float) -> str:
    return shown(datetime.fromtimestamp(seconds, UTC))


def entries_in(folder: Path, most: int | None = MAX_LISTED) -> list[os.DirEntry[str]]:
    with suppress(OSError), os.scandir(folder) as entries:
        found = [e for e in islice(entries, most) if e.name.isprintable()]
        return sorted((e for e in found if e.name[0] != "."), key=lambda each: each.name)
    return []


@contextmanager
def locked(folder: Path) -> Iterator[None]:
    """A second press of a button waits for the first."""
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / ".handouts.lock", "a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield

"""Files that a backup or a restore has left out, by owner."""

import os
import pwd
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from cluster_os.system import read_json

from .settings import SKIPPED, Target

# For each owner.
MAX_NAMED = 20
# restic can report a file twice. Beyond so many files, it may then count twice.
MAX_SEEN = 100_000
VANISHED = ("no such file or directory", "not a directory")


class Skipped:
    """`is_harmless(path, reason)`: whether an error concerns only that file."""

    def __init__(self, is_harmless: Callable[[str, str], bool]) -> None:
        self.lines: dict[str, list[str]] = {}
        # The first error that is not harmless.
        self.fault = ""
        self._is_harmless = is_harmless
        self._seen: set[int] = set()
        self.count = 0

    def add_unless_vanished(self, path: str, reason: str) -> None:
        if reason not in VANISHED:
            self.add(path, reason)

    def add(self, path: str, reason: str) -> None:
        if hash(path) in self._seen:
            return
        self.count += 1
        if len(self._seen) < MAX_SEEN:
            self._seen.add(hash(path))
        if not self._is_harmless(path, reason):
            self.fault = self.fault or line_of(path, reason)
        elif len(own := self.lines.setdefault(owner_of(path), [])) < MAX_NAMED:
            own.append(line_of(path, reason))


def line_of(path: str, reason: str) -> str:
    """One short line without control characters."""
    short = path if len(path) <= 160 else f"{path[:110]}...{path[-40:]}"
    return "".join(c if c.isprintable() else ascii(c)[1:-1] for c in f"{short}: {reason[-100:]}")


def owner_of(path: str) -> str:
    """The uid of the file, or else of the nearest folder that answers."""
    for each in (Path(path), *Path(path).parents):
        with suppress(OSError, ValueError):
            return str(os.lstat(each).st_uid)
    return "0"


def name_of(uid: str) -> str:
    with suppress(KeyError):
        return pwd.getpwuid(int(uid)).pw_name
    return uid


def in_last_backup(target: Target, uid: int = 0) -> dict[str, list[str]]:
    """Of the last backup that this node has made. Root gets everyone's."""
    lines = (read_json(SKIPPED) or {}).get(target.id, {})
    return {owner: own for owner, own in lines.items() if uid in (0, int(owner))}

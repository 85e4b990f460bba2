"""Warns of data that is only kept for a while, before its disk is full."""

import os
import subprocess
from collections.abc import Callable
from pathlib import Path

from .background import Background
from .progress import size_text
from .view import Values

# Of the disk. By default /shared refuses writes at 12 %.
MIN_FREE = 0.2
MIN_RETAINED = 0.01
COUNT_EVERY_S = 300


def used_bytes(folder: Path) -> int:
    # It fails for each file that vanishes meanwhile, and still prints the sum.
    counted = subprocess.run(["du", "-sxB1", folder], capture_output=True).stdout
    return int(counted.split()[0]) if counted else 0


class Retained:
    """`what`: the data, in the plural."""

    def __init__(self, what: str, fix: str) -> None:
        self._what, self._fix = what, fix
        self._check = Background[list[Values]]()

    def warnings(
        self, folder: Path, count_bytes: Callable[[], int], inputs: object
    ) -> list[Values]:
        """Counts only while the folder's disk is low. New `inputs` make it check at once."""
        self._check.run_if_due(lambda: self.check(folder, count_bytes), COUNT_EVERY_S, inputs)
        return self._check.result or []

    def check(self, folder: Path, count_bytes: Callable[[], int]) -> list[Values]:
        disk = os.statvfs(folder) if os.path.exists(folder) else None
        if disk is None or disk.f_bavail >= MIN_FREE * disk.f_blocks:
            return []
        if (size := count_bytes()) < MIN_RETAINED * disk.f_blocks * disk.f_frsize:
            return []
        what = f"{self._what} hold {size_text(size)} of a disk that is over 80 % full"
        return [{"what": what, "fix": self._fix}]

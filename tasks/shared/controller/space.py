"""The free space of this server's brick, and the homes that are above their soft limit."""

import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

from cluster_os.background import Background
from cluster_os.progress import size_text
from cluster_os.system import write_file

from .system import RUN
from .view import PLAIN_NAME, View, matches

# One file for each home above the limit, which login shells print.
NOTICES = RUN / "notices"
# For the role slurm, whose jobs may have their scratch space on the same disk.
RESERVE = RUN / "reserve-v1.json"
MAX_HOMES = 100
COUNT_EVERY_S = 3600
# While a home is above the limit or space is low, so that tidying up shows soon.
RECOUNT_S = 60


def bytes_of(size: str) -> int:
    """As GlusterFS reads it: 1GB is 1024MB."""
    return int(size[:-2]) << {"M": 20, "G": 30, "T": 40}[size[-2]]


@dataclass(frozen=True)
class Space:
    is_full: bool = False
    is_low: bool = False


def reserved_bytes(disk: os.statvfs_result, reserve: str) -> int:
    total = disk.f_blocks * disk.f_frsize
    return total * int(reserve[:-1]) // 100 if reserve.endswith("%") else bytes_of(reserve)


def space_of(disk: os.statvfs_result, reserve: str) -> Space:
    """Counts blocks as the brick does. GlusterFS reserves no inodes, so this keeps 5 % of them."""
    total, free = disk.f_blocks * disk.f_frsize, disk.f_bfree * disk.f_frsize
    kept = reserved_bytes(disk, reserve)
    inodes = disk.f_ffree / disk.f_files if disk.f_files else 1
    is_full = free <= kept or inodes < 0.05
    return Space(is_full, is_full or free - kept < (total - kept) / 10 or inodes < 0.1)


def write_reserve(brick: str, reserve: str) -> None:
    kept = {
        "device": os.stat(brick).st_dev,
        "bytes": reserved_bytes(os.statvfs(brick), reserve),
    }
    write_file(RESERVE, json.dumps(kept), 0o644)


def beside(brick: str, reserve: str) -> dict[str, str | int]:
    """For the role backup, which keeps its versions on the same disk."""
    return {"beside": os.path.dirname(brick), "reserve": reserved_bytes(os.statvfs(brick), reserve)}


def count_homes(brick: str) -> dict[str, int]:
    du = ["nice", "du", "-0", "-m", "--max-depth=1", f"{brick}/home"]
    # It fails for each file that vanishes meanwhile. Its last row is the sum.
    rows = subprocess.run(du, capture_output=True, errors="replace").stdout.split("\0")[:-2]
    sizes = sorted((-int(row.split()[0]), Path(row).name) for row in rows)
    return {name: -mib for mib, name in sizes if matches(PLAIN_NAME, name)}


class HomeSizes:
    """Counted on the brick, in the background."""

    def __init__(self) -> None:
        self._count = Background[dict[str, int]]()

    @property
    def sizes(self) -> dict[str, int]:
        """MiB by user, the largest first."""
        return self._count.result or {}

    def update(self, brick: str, limit: str, space: Space) -> None:
        every_s = RECOUNT_S if space.is_low or self.above(limit) else COUNT_EVERY_S
        self._count.run_if_due(lambda: count_homes(brick), every_s, (limit, space))

    def above(self, limit: str) -> dict[str, int]:
        homes = [] if limit == "none" else list(self.sizes.items())[:MAX_HOMES]
        return {name: mib for name, mib in homes if mib << 20 > bytes_of(limit)}


def listed(sizes: dict[str, int]) -> str:
    return ", ".join(f"{name} {size_text(mib << 20)}" for name, mib in list(sizes.items())[:3])


def write_notices(view: View) -> None:
    up = filter(view.is_up, view.nodes)
    homes = dict(home for each in up for home in view.report(each).large_homes)
    for name, mib in homes.items():
        text = f"Your home holds {size_text(mib << 20)}, above its limit of {view.home_limit}."
        write_file(NOTICES / name, f"{text} See what is large: cluster-os du\n", 0o644)
    for path in NOTICES.glob("*"):
        if path.name not in homes:
            path.unlink()

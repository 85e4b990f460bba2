"""What a new copy needs, and what this node's disk has for one. Both change with each write, so
they are rounded, and published only while the cluster looks for a server."""

import os
import subprocess
from pathlib import Path

from cluster_os.background import Background
from cluster_os.progress import size_text
from cluster_os.view import Values

from . import decide
from .node import NodeState, brick_folder
from .space import RECOUNT_S, reserved_bytes
from .system import MOUNT
from .view import Size, View, Volume

# For a file system that allocates inodes on demand.
UNLIMITED_INODES = 2**40


def step_of(number: int) -> int:
    """At most a sixteenth of it."""
    return 1 << max(0, number.bit_length() - 5)


def room_on(disk: os.statvfs_result, reserve: str) -> Size:
    """Until the brick would count as full."""
    mib = max(0, disk.f_bfree * disk.f_frsize - reserved_bytes(disk, reserve)) >> 20
    inodes = max(0, disk.f_ffree - disk.f_files // 20) if disk.f_files else UNLIMITED_INODES
    return Size(*(each - each % step_of(each) for each in (mib, inodes)))


def with_headroom(used: Size) -> Size:
    """A tenth more, because users go on writing while the copy is made."""
    more = [each + each // 10 + 1 for each in used]
    return Size(*(each + -each % step_of(each) for each in more))


def count(brick: str) -> Size | None:
    """du fails for each file that vanishes meanwhile, but still prints the sum."""
    du = ["nice", "du", "-s", brick]
    sums = [subprocess.run([*du, unit], capture_output=True).stdout for unit in ("-m", "--inodes")]
    return Size(*(int(each.split()[0]) for each in sums)) if all(sums) else None


class Sizes:
    def __init__(self) -> None:
        self._count = Background[Size | None]()

    def values(self, view: View, state: NodeState) -> Values:
        folder, volume = Path(brick_folder(view)), state.volume
        disk = os.statvfs(next(each for each in (folder, *folder.parents) if each.exists()))
        total = disk.f_blocks * disk.f_frsize >> 20
        values: Values = {"disk_mib": total - total % step_of(total)}
        if volume is None or not decide.applicants(view, volume):
            self._count.forget()
        elif view.address not in volume.servers:
            values["room"] = list(room_on(disk, view.reserve))
        elif state.local and state.is_server:
            # All that the disk holds is an upper bound, and known at once.
            mib = (disk.f_blocks - disk.f_bfree) * disk.f_frsize >> 20
            used = Size(mib, disk.f_files - disk.f_ffree)
            if self._count.result or not disk.f_files or not decide.wanted_spares(view, volume):
                brick = state.local.bricks[view.address]
                self._count.run_if_due(lambda: count(brick), RECOUNT_S)
            if self._count.result or disk.f_files:
                values["need"] = list(with_headroom(self._count.result or used))
        return values

    def warnings(self, view: View, volume: Volume) -> list[Values]:
        """For the actor: why no node gets the copy that is missing."""
        need, applicants = decide.need_of(view, volume), decide.applicants(view, volume)
        if not (self._count.result and need and applicants) or decide.wanted_spares(view, volume):
            return []
        if smaller := [each for each in applicants if decide.fits(view, volume, each)]:
            what = (
                f"{view.names(smaller[:1])} gets no copy yet: its disk would make {MOUNT} smaller"
            )
            fix = "bring the server back, or give it up: cluster-os remove NAME"
        else:
            size = f"{size_text(need.mib << 20)} and {need.inodes} inodes"
            what = f"no node has room for a copy of {MOUNT}: it needs {size} beyond the reserve"
            fix = "add a disk to a node that has no copy: cluster-os disk add --help"
        return [{"what": what, "fix": fix}]

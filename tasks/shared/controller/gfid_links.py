"""Repairs the files of a brick that have no hard link under .glusterfs.

If the disk fills or the brick stops while GlusterFS 11.1 creates a file, the name stays but the link
named by its gfid is missing (posix_handle_hard). Every heal finds files by that link.

If the other bricks have the file, their healers retry it forever, and the actor reports that the heal
has stalled. If they lack it, it is in no index, and users can neither open nor delete it. So a brick
is also scanned after each start."""

import math
import os
import stat
import time
from contextlib import suppress
from uuid import UUID

from cluster_os.background import Background
from cluster_os.system import log

from . import gluster
from .heal_queue import gfid_path

GFID = "trusted.gfid"
# The healer looks once a minute.
STALL_S = 60
# A younger file may be in the middle of its creation or deletion.
MIN_AGE_S = 30


class Stall:
    """Files that are being written raise the count for a moment, so only a new low is progress."""

    def __init__(self) -> None:
        self._lowest, self._since = 0, 0.0

    def update(self, pending: int, now: float) -> bool:
        """Whether the heal has stalled."""
        if not self._lowest or pending < self._lowest:
            self._lowest, self._since = pending, now
        return pending > 0 and now - self._since >= STALL_S


def restore(brick: str, changed_before: float) -> int:
    """Returns how many links it has made. It follows no symbolic link, as users own the folders."""
    count = 0
    for path, folders, files, folder in os.fwalk(brick):
        if path == brick:
            folders[:] = [name for name in folders if not name.startswith(".glusterfs")]
        # A symbolic link to a folder is listed among the folders.
        for name in [*files, *folders]:
            with suppress(OSError):
                about = os.lstat(name, dir_fd=folder)
                is_single = about.st_nlink == 1 and not stat.S_ISDIR(about.st_mode)
                if is_single and about.st_ctime < changed_before:
                    link(brick, folder, name)
                    count += 1
    return count


def link(brick: str, folder: int, name: str) -> None:
    value = os.getxattr(f"/proc/self/fd/{folder}/{name}", GFID, follow_symlinks=False)
    target = gfid_path(brick, str(UUID(bytes=value)))
    for parent in (target.parent.parent, target.parent):
        parent.mkdir(0o700, exist_ok=True)
    os.link(name, target, src_dir_fd=folder, follow_symlinks=False)


def repair(brick: str) -> None:
    if count := restore(brick, time.time() - MIN_AGE_S):
        log(f"restored the gfid links of files that could not be healed: {count}")
        gluster.heal()


class Relinker:
    """Runs `repair` once for each process of the brick, and repeatedly while a heal has stalled."""

    def __init__(self) -> None:
        self._scans = Background[None]()
        self._pid, self._since = "", 0.0

    def update(self, brick: str, pid: str, is_stalled: bool, now: float) -> None:
        if pid != self._pid:
            self._pid, self._since = pid, now
        # Until then, what the last process has left is too young to be repaired.
        if pid and now - self._since > MIN_AGE_S:
            self._scans.run_if_due(lambda: repair(brick), STALL_S if is_stalled else math.inf, pid)

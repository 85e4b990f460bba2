"""Repairs the folders that a heal has left with a ctime of 0.

When GlusterFS 11.1 merges the copies of a folder, it takes the times from a source that does not
exist (afr_selfheal_restore_time). A brick does not load the mode of such a folder, so after its next
start it refuses every user. A new copy does that to the top folder, and a crash to any other."""

import os
import re
from contextlib import suppress
from pathlib import Path

from cluster_os.system import run

from .heal_queue import gfid_path
from .system import MOUNT

HEALER_LOG = Path("/var/log/glusterfs/glustershd.log")
MERGE = re.compile(rb"entry selfheal on ([0-9a-f-]{36})\. sources= ")
# The seconds of the ctime, after a version and the flags.
TIMES, CTIME = "trusted.glusterfs.mdata", slice(9, 17)


def is_damaged(folder: Path) -> bool:
    with suppress(OSError):
        return not any(os.getxattr(folder, TIMES)[CTIME])
    return False


class MergedFolders:
    def __init__(self) -> None:
        self._offset = 0
        self._gfids: set[str] = set()

    def damaged(self, brick: str) -> list[Path]:
        """Their paths in the mount. It reads only the brick and the new lines of the log."""
        with suppress(OSError), HEALER_LOG.open("rb") as log:
            is_rotated = os.fstat(log.fileno()).st_size < self._offset
            log.seek(0 if is_rotated else self._offset)
            self._gfids |= {found[1].decode() for line in log if (found := MERGE.search(line))}
            self._offset = log.tell()
        top = Path(brick).resolve()
        paths = {gfid: gfid_path(top, gfid).resolve() for gfid in self._gfids}
        self._gfids = {gfid for gfid, path in paths.items() if is_damaged(path)}
        return [MOUNT / e.relative_to(top) for e in {top, *paths.values()} if is_damaged(e)]


MERGED = MergedFolders()


def repair(folders: list[Path]) -> None:
    """In a process, because the mount may hang. A user may have put a link in a folder's place."""
    only = ["-maxdepth", "0", "-type", "d", "-fstype", "fuse.glusterfs"]
    run("find", *folders[:100], *only, "-execdir", "touch", "-ch", "{}", "+", timeout=30)

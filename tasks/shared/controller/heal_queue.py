"""A brick's index of the files that another copy lacks.

A new brick can get the id of the one that it replaces. Files that changed while that one was down
still carry their mark for this id, but have left the index. GlusterFS 11.1 takes the mark to mean
that they are queued (afr_new_entry_mark_status), and would leave them empty on the new brick."""

import os
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

from cluster_os.background import Background

from .system import STATE, read_object, write_json
from .view import Volume

INDEX = ".glusterfs/indices/xattrop"
# The last scan that reached its end.
SCANNED = STATE / "scanned-v1.json"
RETRY_S = 30


def gfid_path(brick: str | Path, gfid: str) -> Path:
    """The link by which GlusterFS finds a file or folder."""
    return Path(brick, ".glusterfs", gfid[:2], gfid[2:4], gfid)


def count(brick: str, max_read: int | None = None) -> int:
    with suppress(OSError), os.scandir(Path(brick, INDEX)) as entries:
        return sum(not each.name.startswith("xattrop-") for each in islice(entries, max_read))
    return 0


def queue_marked(brick: str, marks: list[str]) -> None:
    """Each file has a hard link there, named by its gfid."""
    for folder in Path(brick).glob(".glusterfs/??/??"):
        for file in os.scandir(folder):
            with suppress(FileNotFoundError):
                found = set(os.listxattr(file, follow_symlinks=False)).intersection(marks)
                if any(any(os.getxattr(file, each, follow_symlinks=False)) for each in found):
                    Path(brick, INDEX, file.name).touch(0o600)


@dataclass(frozen=True)
class Scan:
    """`queue_marked`, once for each list of bricks. Only the controller runs it."""

    volume: Volume
    brick: str
    brick_ids: tuple[str, ...]

    def _bricks(self) -> list[str]:
        return [self.volume.id, self.brick, *self.volume.servers, *self.brick_ids]

    def is_done(self) -> bool:
        last = read_object(SCANNED)
        # A server that gets a new copy in place of its own leaves the list as it was.
        is_recent = not self.volume.filling or last.get("volume_version") == self.volume.version
        return len(self.brick_ids) < 2 or (last.get("bricks") == self._bricks() and is_recent)

    def run(self) -> None:
        queue_marked(self.brick, [f"trusted.afr.{each}" for each in self.brick_ids])
        # Its disk may have gone meanwhile.
        if Path(self.brick).exists():
            write_json(SCANNED, {"bricks": self._bricks(), "volume_version": self.volume.version})

    def start_if_due(self) -> None:
        if not self.is_done():
            _scans.run_if_due(self.run, RETRY_S, self)


_scans = Background[None]()

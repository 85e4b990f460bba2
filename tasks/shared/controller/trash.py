"""Removes what has expired from the users' trash folders, with each user's own rights."""

import os
import pwd
import time
from collections.abc import Collection, Iterable
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from cluster_os.system import Failure, log, run

from .acting import acting_as

# As freedesktop.org has it: files/NAME, and info/NAME.trashinfo from the time of the deletion.
TRASH = ".local/share/Trash"
KEPT_S = 14 * 86400
# While space is short, there is still time to undo a slip.
SHORT_KEPT_S = 3600
# Space is short below a tenth of the disk, or below this on a large one.
SHORT_BYTES = 100 * 2**30
# A folder may be read-only.
ERASE = (
    'rm -rf -- "$1" 2>/dev/null || { chmod -Rf u+rwX -- "$1"; rm -rf -- "$1"; } && rm -f -- "$2"'
)


class Item(NamedTuple):
    deleted_s: float
    home: Path
    name: str
    uid: int
    gid: int

    @property
    def paths(self) -> tuple[Path, Path]:
        trash = self.home / TRASH
        return trash / "files" / self.name, trash / "info" / f"{self.name}.trashinfo"


def kept_s(disk: os.statvfs_result) -> int:
    """GlusterFS does not count its reserve as free. It keeps 5 % of the inodes too."""
    short = min(disk.f_blocks / 10, SHORT_BYTES / disk.f_frsize)
    free = min(disk.f_bfree, disk.f_bavail)
    inodes = disk.f_ffree / disk.f_files if disk.f_files else 1
    if free < short / 2 or inodes < 0.07:
        return 0
    return SHORT_KEPT_S if free < short or inodes < 0.1 else KEPT_S


def items_in(home: Path) -> list[Item]:
    """A file that was moved into the trash by hand has no record, but the move set its ctime."""
    owner, times = home.lstat(), {}
    with acting_as(owner.st_uid, owner.st_gid):
        for folder in ("files", "info"):
            for path in (home / TRASH / folder).glob("*"):
                with suppress(OSError):
                    if folder == "files":
                        times[path.name] = path.lstat().st_ctime
                    elif path.suffix == ".trashinfo":
                        times[path.stem] = path.lstat().st_mtime
    names = [name for name in times if name not in ("", ".", "..")]
    return [Item(times[name], home, name, owner.st_uid, owner.st_gid) for name in names]


def erase(item: Item) -> None:
    groups = [item.gid]
    with suppress(KeyError):
        groups = os.getgrouplist(pwd.getpwuid(item.uid).pw_name, item.gid)
    rights: dict[str, Any] = {"user": item.uid, "group": item.gid, "extra_groups": groups}
    try:
        run("sh", "-c", ERASE, "sh", *item.paths, timeout=None, cwd="/", **rights)
    except Failure as error:
        log(f"the trash of {item.home} keeps a file: {str(error)[:200]!r}")


def expire(homes: Iterable[Path], above_limit: Collection[str] = ()) -> bool:
    """The oldest first, and only as much as is needed. Returns whether space is still short."""
    items = []
    for home in homes:
        with suppress(OSError):
            items += items_in(home) if home.lstat().st_uid != 0 else []
    is_short, limits = False, {}
    for item in sorted(items):
        if item.home not in limits:
            limits[item.home] = kept_s(os.statvfs(item.home))
        limit_s = min(limits[item.home], SHORT_KEPT_S if item.home.name in above_limit else KEPT_S)
        if time.time() - item.deleted_s >= limit_s:
            erase(item)
            limits.clear()
        else:
            is_short |= limit_s < KEPT_S
    return is_short

"""Compares a restore with the free bytes and inodes, before anything is written."""

import hashlib
import os
import re
from collections import Counter
from contextlib import suppress

from cluster_os.progress import size_text
from cluster_os.system import Failure

from .restic import Backup, Repository

# restic stores every run of zeros as repeats of one blob, of its smallest chunk size.
HOLE = 512 * 1024


def require(
    repository: Repository, backup: Backup, path: str, to: str, disk: str, uid: int = 0
) -> int:
    """Fails unless `path`, restored as `to`, fits into the folder `disk`. Returns its full size."""
    total = count = 0
    for entry in repository.walk(backup, "--recursive", path):
        total, count = total + entry.get("size", 0), count + 1
    free = os.statvfs(disk)
    free_bytes, free_inodes = (
        free.f_bavail * free.f_frsize,
        free.f_favail if free.f_files else count,
    )
    if total > free_bytes or count > free_inodes:
        size, inodes = least_needed(repository, backup, path, to, uid)
        if size > free_bytes or inodes > free_inodes:
            raise Failure(
                f"the restore needs {size_text(size)} and {inodes} inodes, "
                f"but {disk} has {size_text(free_bytes)} and {free_inodes} inodes free"
            )
    return total


def least_needed(
    repository: Repository, backup: Backup, path: str, to: str, uid: int
) -> tuple[int, int]:
    """Without holes, further hard links and files that exist. Slow: it searches the backup."""
    holes, size, inodes, seen = holes_of(repository, backup), 0, 0, set()
    for entry in repository.walk(backup, "--recursive", path):
        with suppress(OSError):
            # The result must not reveal which files another user has.
            if uid in (0, os.lstat(to + entry["path"].removeprefix(path)).st_uid):
                continue
        inode = hash((entry.get("inode"), entry.get("size"), entry["ctime"]))
        # A user's restore makes separate files of hard links.
        if uid or inode not in seen:
            seen.add(inode)
            size += max(entry.get("size", 0) - HOLE * holes[key_of(entry["path"].encode())], 0)
            inodes += 1
    return size, inodes


def holes_of(repository: Repository, backup: Backup) -> Counter[bytes]:
    """From the text output, as the JSON is one line of any length."""
    blob, start = hashlib.sha256(bytes(HOLE)).hexdigest(), b" ... in file "
    with repository.stream("find", "--no-lock", f"--snapshot={backup.id}", "--blob", blob) as lines:
        return Counter(key_of(line[len(start) :]) for line in lines if line.startswith(start))


def key_of(path: bytes) -> bytes:
    """The part of a path that restic prints alike in text and in JSON."""
    return re.sub(rb"(?s)\n.*|[^ -~]", b"", path)

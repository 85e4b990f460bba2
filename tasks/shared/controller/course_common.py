"""A course's `common`, in which a file is changed only by its owner and by the teachers.

It has the teachers' group, which all new files inherit. Classmates count as "others", and the course's
folder above keeps strangers out. docs/development/decisions/0049-private-by-default.md.
"""

import os
import stat
from collections.abc import Callable, Collection
from contextlib import suppress
from pathlib import Path

from cluster_os.system import Failure

# Everybody adds entries, and removes only their own.
MODE = 0o3777
MAX_DEPTH = 200
# Takes a path that leads to the entry itself, whatever its owner does meanwhile, and its status.
Change = Callable[[str, os.stat_result], None]


def walk(parent: int | None, name: str | Path, change: Change, depth: int = 0) -> None:
    """A folder comes after its entries. No link is followed."""
    with suppress(FileNotFoundError):
        fd = os.open(name, os.O_PATH | os.O_NOFOLLOW, dir_fd=parent)
        try:
            path, about = f"/proc/self/fd/{fd}", os.fstat(fd)
            if stat.S_ISDIR(about.st_mode) and depth < MAX_DEPTH:
                for each in os.listdir(path):
                    walk(fd, each, change, depth + 1)
            change(path, about)
        finally:
            os.close(fd)


def protect(common: Path, members: int, teachers: int) -> None:
    """Converts the files of a group that has become a course, or of an earlier release."""

    def convert(path: str, about: os.stat_result) -> None:
        if about.st_gid != members or stat.S_ISLNK(about.st_mode):
            return
        uid, mode = about.st_uid, stat.S_IMODE(about.st_mode)
        mode = mode & ~stat.S_IWOTH | (mode & 0o050) >> 3
        if stat.S_ISDIR(about.st_mode):
            mode |= stat.S_ISGID
            # Its owner could delete the others' files.
            owners = {os.lstat(f"{path}/{each}").st_uid for each in os.listdir(path)}
            if owners - {uid} and mode & stat.S_IWGRP:
                uid, mode = 0, MODE
        # The group is last, as it marks the entry as done.
        os.chmod(path, mode)
        os.chown(path, uid, teachers)

    common.mkdir(mode=0o700, exist_ok=True)
    about = common.lstat()
    if about.st_gid != teachers:
        for each in common.iterdir():
            walk(None, each, convert)
    if (about.st_uid, about.st_gid, stat.S_IMODE(about.st_mode)) != (0, teachers, MODE):
        os.chown(common, 0, teachers)
        common.chmod(MODE)


def take_over(common: Path, inside: str, uid: int, students: Collection[int]) -> None:
    """Gives a teacher an entry with all that is below it.

    Not a stranger's file, which the teacher could have moved here from another group's folder.
    """
    teachers, members = common.lstat().st_gid, common.parent.lstat().st_gid

    def give(path: str, about: os.stat_result) -> None:
        if about.st_uid != uid and (about.st_uid in students or about.st_gid == teachers):
            os.chown(path, uid, teachers)
            needed = 0o700 if stat.S_ISDIR(about.st_mode) else 0o600
            if not stat.S_ISLNK(about.st_mode) and about.st_mode & needed != needed:
                os.chmod(path, stat.S_IMODE(about.st_mode) | needed)

    *folders, last = parts = inside.split("/")
    if any(each in ("", ".", "..") or "\0" in each for each in parts):
        raise Failure(f"name a file or folder inside {common}")
    opened = [os.open(common, os.O_PATH | os.O_NOFOLLOW)]
    try:
        for name in folders:
            flags = os.O_PATH | os.O_NOFOLLOW | os.O_DIRECTORY
            opened.append(os.open(name, flags, dir_fd=opened[-1]))
        os.lstat(last, dir_fd=opened[-1])
        walk(opened[-1], last, give)
        # To remove it, the teacher has to write the folder that it is in.
        about = os.fstat(opened[-1])
        is_open = about.st_gid in (teachers, members) and about.st_mode & 0o030 == 0o030
        if about.st_uid in students and not is_open:
            os.chown(path := f"/proc/self/fd/{opened[-1]}", -1, teachers)
            os.chmod(path, stat.S_IMODE(about.st_mode) | 0o2070)
    except OSError as error:
        raise Failure(f"{common / inside}: {error.strerror}") from error
    finally:
        for fd in opened:
            os.close(fd)

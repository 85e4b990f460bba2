"""A course's folder `common`, where a file is its owner's, and the teachers'."""

import grp
import os
import re
import stat
import subprocess
from contextlib import suppress
from pathlib import Path

IN_COMMON = re.compile(r"/shared/groups/([^/]+)/common(/|$)")


def is_sticky(folder: Path) -> bool:
    with suppress(OSError):
        return bool(folder.stat().st_mode & stat.S_ISVTX)
    return False


def may_remove(path: Path) -> bool:
    owners = (path.lstat().st_uid, path.parent.stat().st_uid)
    is_guarded = is_sticky(path.parent) and os.getuid() not in owners
    return os.access(path.parent, os.W_OK) and not is_guarded


def is_teacher_in(folder: Path) -> bool:
    with suppress(KeyError):
        if found := IN_COMMON.match(os.path.realpath(folder)):
            return grp.getgrnam(f"{found[1]}-teachers").gr_gid in os.getgroups()
    return False


def take_over(path: Path) -> None:
    """Makes a teacher the owner of what they could not otherwise remove. Others get nothing."""
    if is_teacher_in(path.parent):
        folders = (folder for folder, _, _ in os.walk(path))
        is_open = path.is_symlink() or all(os.access(each, os.W_OK) for each in folders)
        if not (may_remove(path) and is_open and (path.is_symlink() or os.access(path, os.R_OK))):
            subprocess.run(["cluster-os", "take-over", path.absolute()], check=False)

"""Brings one node's local home into the shared one, and overwrites nothing of the user's. `stage` and
`place` run as the user, so root follows no link of theirs."""

import fcntl
import filecmp
import os
import shutil
from pathlib import Path

from cluster_os.system import Failure, read_text, run

from .system import MOUNT

SKELETON = Path("/etc/skel")
# The role users makes them again at the next login.
TOOL_KEYS = [
    Path(".ray/auth_token"),
    Path(".config/dask/cluster-os.pem"),
    Path(".config/dask/00-cluster-os.yaml"),
]
STAGING = ".cluster-os-move"


def is_same(one: Path, other: Path) -> bool:
    if one.is_symlink() or other.is_symlink():
        return one.is_symlink() and other.is_symlink() and os.readlink(one) == os.readlink(other)
    if one.is_dir() and other.is_dir():
        names = set(os.listdir(one))
        return names == set(os.listdir(other)) and all(
            is_same(one / each, other / each) for each in names
        )
    return one.is_file() and other.is_file() and filecmp.cmp(one, other, shallow=False)


def is_made_at_login(path: Path, name: Path) -> bool:
    if name in TOOL_KEYS:
        return True
    is_above = any(name in each.parents for each in TOOL_KEYS)
    if not is_above or path.is_symlink() or not path.is_dir():
        return False
    return all(is_made_at_login(each, name / each.name) for each in path.iterdir())


def is_skeleton(path: Path, name: Path) -> bool:
    return is_same(path, SKELETON / name) or is_made_at_login(path, name)


def has_changed(path: Path, since_ns: int) -> bool:
    below = (
        Path(folder, name) for folder, folders, files in os.walk(path) for name in folders + files
    )
    return path.lstat().st_ctime_ns >= since_ns or (
        not path.is_symlink() and any(each.lstat().st_ctime_ns >= since_ns for each in below)
    )


def entries(local: Path, since_ns: int) -> list[Path]:
    """The top-level entries that the user has made or changed."""
    found = sorted(local.iterdir()) if local.is_dir() else []
    return [
        each
        for each in found
        if not is_skeleton(each, Path(each.name)) and has_changed(each, since_ns)
    ]


def discard(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        run("chmod", "-R", "u+rwX", str(path), timeout=None)
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def stage(local: Path, home: Path, node: str, since_ns: int) -> None:
    staging = home / STAGING / node
    discard(staging)
    paths = [str(each) for each in entries(local, since_ns)]
    if not paths:
        return
    size = int(run("du", "-sc", "-B1", *paths, timeout=None).splitlines()[-1].split()[0])
    free = shutil.disk_usage(home).free
    if size > free * 0.9:
        raise Failure(f"it needs {size >> 20} MiB, and {MOUNT} has too little space")
    staging.mkdir(parents=True)
    try:
        run("cp", "-a", "-t", str(staging), *paths, timeout=None)
        # Before the record calls it copied. FUSE has no syncfs.
        run("find", staging, "-type", "f", "-readable", "-exec", "sync", "{}", "+", timeout=None)
    except Failure:
        discard(staging)
        raise


def merge_keys(source: Path, home: Path) -> None:
    """A key that opened the account on this node must still do so."""
    target = home / ".ssh/authorized_keys"
    present = read_text(target)
    missing = [line for line in read_text(source).splitlines() if line not in present.splitlines()]
    if missing:
        with open(os.open(target, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600), "w") as file:
            file.write(
                "\n".join(["", *missing, ""] if present[-1:] not in ("", "\n") else [*missing, ""])
            )


def place(home: Path, node: str) -> None:
    """Whole top-level entries, so that two versions of a project are never mixed. One whose name is
    taken goes to from-NODE."""
    staging = home / STAGING / node
    if not staging.is_dir():
        return
    with (home / STAGING / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for entry in sorted(staging.iterdir()):
            target = home / entry.name
            if is_skeleton(target, Path(entry.name)) or is_same(target, entry):
                discard(target)
            elif os.path.lexists(target):
                if entry.name == ".ssh" and entry.is_dir():
                    merge_keys(entry / "authorized_keys", home)
                number = 1
                while os.path.lexists(target):
                    target = home / f"from-{node}{f'-{number}' if number > 1 else ''}" / entry.name
                    number += 1
                target.parent.mkdir(exist_ok=True)
            # Renaming a folder needs the right to write in it.
            mode = entry.lstat().st_mode
            is_read_only = not mode & 0o200
            if is_read_only:
                entry.chmod(mode | 0o200)
            entry.rename(target)
            if is_read_only:
                target.chmod(mode)
        staging.rmdir()

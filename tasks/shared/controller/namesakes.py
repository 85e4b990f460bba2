"""Keeps a removed user's home as NAME@UID while another person has the name."""

import fcntl
import os
from collections.abc import Collection
from pathlib import Path


def owner_of(path: Path) -> int | None:
    try:
        return path.lstat().st_uid
    except FileNotFoundError:
        return None


def swap_home(home: Path, uid: int, former_uids: Collection[int]) -> None:
    """Sets an earlier person's home aside, and brings this person's back. All nodes do it at once."""
    own = home.with_name(f"{home.name}@{uid}")
    if owner_of(home) not in former_uids and owner_of(own) != uid:
        return
    with open(os.open(home.with_name(".lock"), os.O_WRONLY | os.O_CREAT, 0o600), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (owner := owner_of(home)) in former_uids:
            home.rename(home.with_name(f"{home.name}@{owner}"))
        if owner_of(home) is None and owner_of(own) == uid:
            own.rename(home)

"""Repairs a name that is one file on two servers, and another on the third.

When two nodes make one name at once, the loser's attempt can succeed on a single brick. Its program
gets an error, but the entry stays, and GlusterFS then heals nothing in that folder. Such an entry is
removed if it holds nothing. Any other is kept, and named in the status."""

import errno
import os
import stat
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from cluster_os.system import read_text

from . import gluster
from .catch_up import LOG, names_in, volfile_for
from .gfapi import Client, Entry
from .heal_queue import INDEX, gfid_path
from .system import MOUNT, NAME, read_settings


def loser(entries: Sequence[Entry | None]) -> int | None:
    """The place of the entry that two others outvote, if removing it loses nothing."""
    gfids = [each and each.gfid for each in entries]
    odd = [at for at, gfid in enumerate(gfids) if gfids.count(gfid) == 1]
    if None in gfids or len(entries) != 3 or len(odd) != 1:
        return None
    entry = entries[odd[0]]
    assert entry
    # A folder is removed only if it is empty.
    is_empty = entry.size == 0 or stat.S_ISDIR(entry.mode) or stat.S_ISLNK(entry.mode)
    return odd[0] if is_empty else None


def waiting_folders(brick: Path) -> dict[str, Path]:
    """By gfid. That of a folder is a link, and a user's link has a second name."""
    found = {}
    for gfid in os.listdir(brick / INDEX):
        with suppress(OSError):
            about = (path := gfid_path(brick, gfid)).lstat()
            if stat.S_ISLNK(about.st_mode) and about.st_nlink == 1:
                found[gfid] = Path(os.path.realpath(path))
    return found


def entry_on(client: Client, gfid: str, name: str) -> Entry | None:
    try:
        with client.open(gfid) as folder:
            return client.entry(folder, name)
    except OSError as error:
        if error.errno not in (errno.ENOENT, errno.ESTALE, errno.ENODATA):
            raise
    return None


def is_left(clients: Sequence[Client], gfid: str, name: str) -> bool:
    """Whether the copies of this name still differ."""
    entries = [entry_on(client, gfid, name) for client in clients]
    if len({each.gfid for each in entries if each}) < 2:
        return False
    # The name may have been replaced between two of the questions.
    if entries != [entry_on(client, gfid, name) for client in clients]:
        return False
    if (at := loser(entries)) is None:
        return True
    try:
        with clients[at].open(gfid) as folder:
            clients[at].remove(folder, name)
    except OSError as error:
        return error.errno == errno.ENOTEMPTY
    return False


def repair() -> list[str]:
    """Looks at the folders that wait on this server. Returns the paths that are left."""
    local, own = gluster.read_local(), read_settings()["address"]
    if local is None or own not in local.bricks:
        return []
    brick = Path(os.path.realpath(local.bricks[own]))
    if not (folders := waiting_folders(brick)):
        return []
    whole = read_text(gluster.GLUSTERD / "vols" / NAME / f"{NAME}.tcp-fuse.vol")
    clients = [Client(NAME, volfile_for(whole, [each]), LOG) for each in local.brick_ids]
    left = [
        f"{MOUNT}/{(folder / name).relative_to(brick)}"
        for gfid, folder in folders.items()
        for name in sorted(names_in(folder))
        if is_left(clients, gfid, name)
    ]
    gluster.heal()
    return left

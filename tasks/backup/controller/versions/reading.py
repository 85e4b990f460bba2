"""Answers the requests for this node's versions. Nobody gets what they could not read at the time."""

import grp
import os
import pwd
import re

from cluster_os.hand_in import TEACHERS
from cluster_os.system import Failure, run
from cluster_os.view import Values

from .. import restore
from ..restic import time_of
from ..settings import Say
from .files import literal
from .keeper import Keeper
from .plan import Version
from .store import Store

# Of one folder on the page. Deleted and changed ones come first.
MAX_SHOWN = 2000
# A server's time of a file differs a little from the one that the mount shows.
SAME_TIME_S = 2
LIST_NOW = r'cd "$1" && { test ! -d "$2" || find "$2/" -mindepth 1 -maxdepth 1 -printf "$3"; }'


def listed(store: Store) -> list[Values]:
    """Of a pass with two versions, the one that has more."""
    passes = {each.at: each for each in store.versions}
    return [
        {"id": each.id, "time": store.backup_of(each).time.isoformat(), "left_out": each.left_out}
        for each in passes.values()
    ]


def tops_of(account: pwd.struct_passwd, top: str) -> list[str]:
    """A course's folder is for its teachers: students must not get back a withdrawn solution."""
    gids = set(os.getgrouplist(account.pw_name, account.pw_gid)) - {account.pw_gid}
    groups = {each.gr_name: each.gr_gid for each in grp.getgrall()}
    names = [
        name
        for name, gid in groups.items()
        if gid in gids and gid >= 1000 and not name.endswith(TEACHERS)
        if groups.get(name + TEACHERS, gid) in gids
    ]
    return [account.pw_dir, *(f"{top}/groups/{name}" for name in sorted(names))]


def reader_of(store: Store, version: Version, uid: int) -> restore.Reader:
    account = pwd.getpwuid(uid)
    groups = store.groups_then(version, account)
    return restore.Reader(uid, groups, tops_of(account, store.top), "version")


def newest_with(store: Store, path: object) -> Version:
    """What a user has deleted is not in the versions that were made since."""
    pattern = literal(str(restore.path_in([store.top], path, "a folder with versions")))
    newest = store.versions[-1]
    if any(e["path"] == path for e in store.repository.walk(store.backup_of(newest), str(path))):
        return newest
    with store.repository.stream("find", "--no-lock", pattern) as lines:
        found = (re.match(rb"Found matching entries in snapshot (\w{8})", line) for line in lines)
        ids = {each[1].decode() for each in found if each}
    return next((each for each in reversed(store.versions) if each.id in ids), newest)


def entries_now(uid: int, top: str, folder: str) -> dict[str, tuple[str, int, float]]:
    """With the user's rights: each name's kind, size and time."""
    account = pwd.getpwuid(uid)
    rights: Values = {"user": uid, "group": account.pw_gid, "cwd": "/"}
    groups = os.getgrouplist(account.pw_name, account.pw_gid)
    words = ["sh", "-c", LIST_NOW, "sh", top, folder, r"%y %s %T@ %f\0"]
    rows = (
        row.split(" ", 3) for row in run(*words, extra_groups=groups, **rights).split("\0")[:-1]
    )
    return {name: (kind, int(size), float(at)) for kind, size, at, name in rows}


def state_of(entry: Values, now: tuple[str, int, float] | None, at: float) -> str:
    if now is None:
        return "deleted"
    if entry["type"] != "file":
        return "exists"
    earlier = time_of(entry["mtime"]).timestamp()
    is_same_time = abs(now[2] - earlier) < SAME_TIME_S and not earlier < at < now[2]
    return "same" if now[:2] == ("f", entry["size"]) and is_same_time else "changed"


def compared(store: Store, version: Version, reader: restore.Reader, path: object) -> Values:
    """A folder as it was, with what has become of each entry."""
    folder, *inside = restore.find(store.repository, store.backup_of(version), reader, path)
    if folder["type"] != "dir":
        raise Failure(f"{folder['path']} was not a folder")
    now = entries_now(reader.uid, reader.top_of(folder["path"]), folder["path"])
    rows = [
        shown | {"state": state_of(each, now.get(each["name"]), version.at)}
        for each, shown in zip(inside, restore.listing([folder, *inside], print), strict=False)
    ]
    rows.sort(key=lambda e: (e["state"] in ("same", "exists"), e["name"].startswith(".")))
    return {"entries": rows[:MAX_SHOWN], "more": max(0, len(rows) - MAX_SHOWN)}


def answer(keeper: Keeper, request: Values, say: Say) -> object:
    store, ask = keeper.store, request["ask"]
    if keeper.pruning.locked():
        say("waiting while old versions are removed")
    with keeper.pruning:
        version = next((each for each in store.versions if each.id == request["at"]), None)
    if version is None and (request["at"] or not store.versions):
        raise Failure("that version is no longer there; choose another")
    version = version or newest_with(store, request["path"])
    backup, reader = store.backup_of(version), reader_of(store, version, request["uid"])
    if ask == "compare":
        return compared(store, version, reader, request["path"])
    if ask == "list":
        say(f"in the version {backup}:")
        return restore.listing(restore.find(store.repository, backup, reader, request["path"]), say)
    return restore.restore(store.repository, backup, reader, [store.top], request, say)

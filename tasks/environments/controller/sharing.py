"""Who can read a user's environment or data set. Its folder on each node has an ACL for that.

The folder stays root's, because root mounts below it.
"""

import grp
import os
import pwd
import struct
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from cluster_os.system import Refusal

from .common import ENVS, mapping
from .image import OF_USER
from .install import MODULES, USER_KERNELS
from .own import Record, Records, internal_name, module_name, owner_of

ACL = "system.posix_acl_access"
# linux/posix_acl_xattr.h and linux/posix_acl.h.
ACL_VERSION, NO_ID = 2, 2**32 - 1
USER_OBJ, USER, GROUP_OBJ, GROUP, MASK, OTHER = 1, 2, 4, 8, 16, 32
READ, ALL = 5, 7
# ext4 keeps an ACL in one block.
MAX_GROUPS, MAX_USERS = 64, 400
# Groups below it are the system's, and differ between nodes.
MIN_GID = 1000


class Readers(NamedTuple):
    uids: Collection[int] = ()
    gids: Collection[int] = ()
    is_public: bool = False


def groups_of(record: Record) -> dict[str, int]:
    groups = mapping(record.get("groups")).items()
    return {name: gid for name, gid in groups if type(gid) is int and MIN_GID <= gid < NO_ID}


def was_public(record: Record) -> bool:
    """It was built when everybody could read everything, and has not changed since."""
    return bool(record["versions"]) and record.get("was_public", True) is True


def is_reader(user: pwd.struct_passwd, full_name: str, record: Record) -> bool:
    gids = os.getgrouplist(user.pw_name, user.pw_gid)
    is_member = any(gid in gids for gid in groups_of(record).values())
    return owner_of(full_name) == user.pw_name or is_member


def visible(
    user: str, records: Records, reports: dict[str, dict[str, Any]]
) -> tuple[Records, dict[str, object]]:
    """The records and the nodes' reports, without what this user may not read."""
    account = pwd.getpwnam(user) if user else None
    shown = {
        name: record
        for name, record in records.items()
        if record.get("public") is True or (account and is_reader(account, name, record))
    }

    def kept(part: object) -> dict[str, object]:
        names = {key: module_name(key.partition("/")[0]) for key in mapping(part)}
        return {k: v for k, v in mapping(part).items() if "/" not in names[k] or names[k] in shown}

    parts = ("versions", "defaults")
    return shown, {n: {part: kept(each.get(part)) for part in parts} for n, each in reports.items()}


def shared(record: Record, group: object, is_public: bool) -> Record:
    if is_public:
        return {**record, "public": True}
    try:
        gid = grp.getgrnam(str(group)).gr_gid
    except (KeyError, ValueError):
        gid = 0
    if gid < MIN_GID:
        raise Refusal(f"the cluster has no group {str(group)[:64]!r}", "see yours with: id -Gn")
    if len(groups := groups_of(record) | {str(group): gid}) > MAX_GROUPS:
        raise Refusal(f"it can be shared with {MAX_GROUPS} groups", "unshare it, or give --public")
    return {**record, "groups": groups}


def private(record: Record) -> Record:
    return {**record, "groups": {}, "public": False, "was_public": False}


def acl_of(readers: Readers) -> bytes:
    entries = [
        (USER_OBJ, ALL, NO_ID),
        *((USER, READ, uid) for uid in sorted(set(readers.uids))),
        (GROUP_OBJ, 0, NO_ID),
        *((GROUP, READ, gid) for gid in sorted(set(readers.gids))),
        (MASK, READ, NO_ID),
        (OTHER, READ * readers.is_public, NO_ID),
    ]
    return struct.pack("<I", ACL_VERSION) + b"".join(struct.pack("<HHI", *e) for e in entries)


def restrict(folder: Path, readers: Readers) -> None:
    """A file system without ACLs leaves it closed, unless it is public."""
    with suppress(OSError):
        if os.getxattr(folder, ACL) == acl_of(readers):
            return
    try:
        os.setxattr(folder, ACL, acl_of(readers))
    except OSError:
        folder.chmod(0o755 if readers.is_public else 0o700)
        raise


def uids_of(user: str) -> list[int]:
    try:
        return [pwd.getpwnam(user).pw_uid]
    except KeyError:
        return []


def readers_of(full_name: str, record: Record | None, earlier: Collection[int] | None) -> Readers:
    if record is None:
        return Readers()
    uid = record.get("uid")
    uids = [uid] if type(uid) is int and 0 < uid < NO_ID else uids_of(owner_of(full_name))
    is_public = record.get("public") is True
    if was_public(record):
        is_public |= earlier is None or len(earlier) > MAX_USERS
        uids += [] if is_public else earlier or []
    return Readers(uids, list(groups_of(record).values())[:MAX_GROUPS], is_public)


def apply(records: Records, earlier: Collection[int] | None) -> list[str]:
    """Returns what has failed. `earlier`: of earlier_jobs.py."""
    names = {module_name(each.name) for each in ENVS.glob(f"{OF_USER}*")}
    wanted = {each: Readers(uids_of(each.name)) for each in USER_KERNELS.glob("*")}
    for name in names:
        readers = readers_of(name, records.get(name), earlier)
        wanted |= dict.fromkeys([ENVS / internal_name(name), MODULES / name], readers)
    failures = []
    for folder, readers in wanted.items():
        try:
            if folder.is_dir():
                restrict(folder, readers)
        except OSError as error:
            failures.append(f"users cannot open {folder}, which needs an ACL: {error.strerror}")
    return failures[:1]

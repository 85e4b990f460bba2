"""The record of users' own environments, and the limits that the configuration puts on them.

Every node keeps all records and merges those of its peers: of two for one name, the one that was
changed last wins. A removed environment keeps a record without versions, so that a node that was
down cannot bring it back.
"""

import fcntl
import json
import pwd
import re
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, TypedDict

from cluster_os.system import ACCOUNTS, write_file

from .common import SHA256, STATE, VERSION, mapping, text
from .image import OF_USER

FORMAT = 1
# USER/NAME. Only the user's name may have dots.
FULL_NAME = re.compile(r"[a-z_][a-z0-9_.-]{0,63}/(?:DATA-)?[a-z][a-z0-9_-]{0,31}")
# Of all users together. Each version is a mount on every node.
MAX_OWN = 256
GIB = 2**30


class Entry(TypedDict):
    """`recipe`: the SHA-256 of what it was built from. `images`: by platform."""

    version: str
    recipe: str
    images: dict[str, str]
    bytes: int


class Owned(TypedDict, total=False):
    """Earlier releases did not record the owner's uid, or who may read it: sharing.py."""

    uid: int
    groups: dict[str, int]
    public: bool
    was_public: bool


class Record(Owned):
    """Times are in milliseconds. The newest version is first."""

    created: int
    changed: int
    versions: list[Entry]


Records = dict[str, Record]


@dataclass(frozen=True)
class Limit:
    count: int
    gib: float


def internal_name(full_name: str) -> str:
    return OF_USER + full_name.replace("/", ".")


def module_name(name: str) -> str:
    """USER/NAME for the internal name of a user's environment; any other stays."""
    if not name.startswith(OF_USER):
        return name
    return "/".join(name.removeprefix(OF_USER).rsplit(".", 1))


def owner_of(full_name: str) -> str:
    return full_name.partition("/")[0]


def cluster_users() -> set[str]:
    return {path.name for path in ACCOUNTS.glob("[!.]*")}


def _is_count(value: object) -> bool:
    return type(value) is int and 0 <= value < 2**53


def _is_entry(value: object) -> bool:
    entry = mapping(value)
    images = mapping(entry.get("images")).values()
    return (
        bool(text(entry.get("version"), VERSION) and text(entry.get("recipe"), SHA256) and images)
        and all(text(image, SHA256) for image in images)
        and _is_count(entry.get("bytes"))
    )


def read_records(value: object) -> Records:
    """Of another node: a record that has the wrong shape is left out."""
    return {
        name: record
        for name, record in mapping(value).items()
        if FULL_NAME.fullmatch(name)
        and all(_is_count(mapping(record).get(key)) for key in ("created", "changed"))
        and isinstance(record.get("versions"), list)
        and len(record["versions"]) <= 2
        and all(_is_entry(each) for each in record["versions"])
    }


def rank(record: Record) -> tuple[int, bool, str]:
    return record["changed"], not record["versions"], json.dumps(record, sort_keys=True)


def merge(records: Records, others: Records) -> None:
    for name, other in others.items():
        if name not in records or (other != records[name] and rank(other) > rank(records[name])):
            records[name] = other


def changed_record(before: Record | None, versions: list[Entry]) -> Record:
    """It wins over `before`, whatever this node's clock says."""
    now = max(int(1000 * time.time()), before["changed"] + 1 if before else 0)
    created = before["created"] if before and before["versions"] else now
    record: Record = {"created": created, "changed": now, "versions": versions}
    return {**before, **record} if before else record


def remove_departed(records: Records, before: dict[str, int], now: dict[str, int]) -> None:
    """By the uids of the users. A node that was down may have records of a name's next owner."""
    for name, record in records.items():
        uid = before.get(owner_of(name))
        if uid is not None and uid != now.get(owner_of(name)) and record.get("uid", uid) == uid:
            records[name] = {**record, "versions": []}


def apply_removals(records: Records, gone: set[str], removed: dict[str, Any]) -> None:
    """`removed`: the operator's removals, each with the `created` of the record that it means.

    The time stays, so all nodes make the same record, and a later one of that name wins over it.
    """
    for name, record in records.items():
        if owner_of(name) in gone or removed.get(name) == record["created"]:
            records[name] = {**record, "versions": []}


class Limits:
    def __init__(self, wanted: dict[str, Any]) -> None:
        given = mapping(wanted.get("limits"))
        self.mistakes: list[str] = []
        usual = {key: given[key] for key in ("count", "gib") if key in given}
        self._usual = self._read("environments_user_count or _gib", usual, Limit(0, 0))
        self._users = {
            user: self._read(f"environments_user_limits.{user}", value, self._usual)
            for user, value in mapping(given.get("users")).items()
        }
        if not isinstance(given.get("users", {}), dict):
            self.mistakes.append("environments_user_limits must map users to their limits")

    def _read(self, where: str, value: object, usual: Limit) -> Limit:
        fields = {"count": usual.count, "gib": usual.gib} | mapping(value)
        count, gib = fields["count"], fields["gib"]
        is_size = type(gib) in (int, float) and 0 <= gib < 2**20
        if isinstance(value, dict) and len(fields) == 2 and _is_count(count) and is_size:
            return Limit(int(count), gib)
        self.mistakes.append(f"{where}: count must be a whole number, and gib a number")
        return usual

    def of(self, user: str) -> Limit:
        return self._users.get(user, self._usual)

    def exceeding(self, records: Records) -> set[str]:
        """A user's oldest environments stay within the limit. A mistyped limit suspends none."""
        used: dict[str, list[int]] = {}
        found: set[str] = set()
        for name in sorted(records, key=lambda name: (records[name]["created"], name)):
            user, size = owner_of(name), size_of([records[name]])
            sizes, limit = used.setdefault(user, []), self.of(user)
            if len(sizes) >= limit.count or sum(sizes) + size > limit.gib * GIB:
                found.add(name)
            else:
                sizes.append(size)
        return set() if self.mistakes else found


def size_of(records: Iterable[Record]) -> int:
    return sum(entry["bytes"] for record in records for entry in record["versions"])


def existing(records: Records, users: set[str]) -> Records:
    """A node may hear of a record before it hears of its user."""
    return {n: each for n, each in records.items() if each["versions"] and owner_of(n) in users}


@contextmanager
def stored_records() -> Iterator[Records]:
    """This node's copy, locked, and written back at the end unless that is an exception."""
    file = STATE / "own.json"
    with (STATE / "own.lock").open("a") as lock:
        (STATE / "own.lock").chmod(0o600)
        fcntl.flock(lock, fcntl.LOCK_EX)
        kept = json.loads(file.read_text()) if file.exists() else {}
        records, users = read_records(kept.get("records")), cluster_users()
        before = kept.get("uids", {})
        known = before | {each.pw_name: each.pw_uid for each in pwd.getpwall()}
        uids = {name: uid for name, uid in known.items() if name in users}
        remove_departed(records, before, uids)
        apply_removals(records, set(kept.get("users", [])) - users - before.keys(), {})
        yield records
        state = {"format": FORMAT, "records": records, "users": sorted(users), "uids": uids}
        write_file(file, json.dumps(state, sort_keys=True), 0o644)

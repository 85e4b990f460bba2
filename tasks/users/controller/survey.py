"""Compares the users with this machine's accounts, and changes nothing."""

import grp
import pwd
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from typing import Any

from cluster_os.days import today, utc_offset_s
from cluster_os.system import ACCOUNTS, read_text

User = dict[str, Any]
ETC = Path("/etc")
HOMES = Path("/home")
NEVER = -1


@dataclass(frozen=True)
class Entry:
    """A line of passwd or group."""

    name: str
    id: int
    # The fields after the id.
    rest: list[str]


def rows_of(name: str) -> list[list[str]]:
    return [line.split(":") for line in read_text(ETC / name).split("\n")]


class Database:
    """Reads the file once, as the C library reads it again for each name. Only a name or an id
    that the file lacks is looked up there, since a directory service may have it."""

    def __init__(self, file: str, *look_ups: Callable[[Any], Any]) -> None:
        rows = [row for row in reversed(rows_of(file)) if len(row) > 3 and row[2].isdigit()]
        self.local = {row[0]: Entry(row[0], int(row[2]), row[3:]) for row in rows}
        self._by_id = {entry.id: entry for entry in self.local.values()}
        self._look_ups = look_ups

    def find(self, key: str | int) -> Entry | None:
        if entry := self._by_id.get(key) if isinstance(key, int) else self.local.get(key):
            return entry
        try:
            found = self._look_ups[isinstance(key, int)](key)
        except KeyError:
            return None
        return Entry(found[0], found[2], list(map(str, found[3:])))


def text_of(path: Path) -> str | None:
    try:
        return path.read_text(errors="replace")
    except FileNotFoundError:
        return None


class Survey:
    """The state at one moment. Make a new one after a change."""

    def __init__(self, users: list[User]) -> None:
        self.accounts = Database("passwd", pwd.getpwnam, pwd.getpwuid)
        self.groups = Database("group", grp.getgrnam, grp.getgrgid)
        self.markers = {path.name: text_of(path) for path in ACCOUNTS.glob("[!.]*")}
        self.last_days = {row[0]: row[7] for row in rows_of("shadow") if len(row) > 7}
        self.memberships: dict[str, set[str]] = {}
        for group in self.groups.local.values():
            for member in group.rest[0].split(","):
                self.memberships.setdefault(member, set()).add(group.name)
        self.clashes = {
            user["name"]: f"{user['name']} was not created: {why}; rename or remove one of the two"
            for user in users
            if (why := self._clash_of(user))
        }
        self.wanted = [user for user in users if user["name"] not in self.clashes]
        staying = {user["name"] for user in users if not self._is_replaced(user)}
        self.removed = sorted(self.markers.keys() - staying)

    def account_of(self, user: User) -> Entry | None:
        return None if self._is_replaced(user) else self.accounts.local.get(user["name"])

    def missing_groups(self, user: User) -> dict[str, int]:
        return {e["name"]: int(e["gid"]) for e in user["groups"] if not self.groups.find(e["name"])}

    def marker_of(self, user: User) -> str:
        """It says that the configuration has set an expiry. One set by hand is left alone."""
        return "expires\n" if "expires" in user else self.markers.get(user["name"]) or ""

    def options(self, user: User) -> dict[str, str]:
        """Those of useradd and usermod that the account does not match; all, if it is missing."""
        name, uid = user["name"], str(int(user["uid"]))
        groups = {each["name"] for each in user["groups"]}
        wanted = {"uid": uid, "gid": uid, "comment": user["comment"], "shell": user["shell"]}
        wanted["groups"] = ",".join(sorted(groups))
        if self.marker_of(user):
            wanted["expiredate"] = str(first_day_without(user))
        account = self.account_of(user)
        if account is None:
            return wanted
        # A directory service keeps the members of its own groups.
        remote = {each for each in groups - self.groups.local.keys() if self.groups.find(each)}
        found = dict(zip(("gid", "comment", "home", "shell"), account.rest, strict=False))
        found["uid"] = str(account.id)
        found["groups"] = ",".join(sorted(self.memberships.get(name, set()) | remote))
        found["expiredate"] = self.last_days.get(name) or str(NEVER)
        return {key: value for key, value in wanted.items() if found.get(key) != value}

    def has_lost_home(self, user: User) -> bool:
        """A home elsewhere is on a mount, which may hang."""
        account = self.account_of(user)
        home = account.rest[2] if account else ""
        return home.startswith(f"{HOMES}/") and not Path(home).exists()

    def _is_replaced(self, user: User) -> bool:
        """This node has missed the removal of an earlier person of that name."""
        account = self.accounts.local.get(user["name"])
        is_former = account is not None and account.id in user.get("former_uids", [])
        return is_former and user["name"] in self.markers

    def _clash_of(self, user: User) -> str:
        name, uid = user["name"], int(user["uid"])
        if name not in self.markers and self.accounts.find(name):
            return "a local account has that name"
        if (other := self.accounts.find(uid)) and other.name != name:
            return f"uid {uid} belongs to the local account {other.name}"
        own_gids = [uid, *user.get("former_uids", [])]
        if (other := self.groups.find(name)) and other.id not in own_gids:
            return "a local group has that name"
        if (other := self.groups.find(uid)) and other.name != name:
            return f"gid {uid} belongs to the local group {other.name}"
        for group, gid in self.missing_groups(user).items():
            if other := self.groups.find(gid):
                return f"gid {gid} for {group} belongs to the local group {other.name}"
        return ""


def first_day_without(user: User) -> int:
    """In days since 1970, as in /etc/shadow. PAM counts them in UTC, so the end of the last day is
    rounded up until it has come, and down after that."""
    if "expires" not in user:
        return NEVER
    day = (date.fromisoformat(user["expires"]) - date(1970, 1, 1)).days + 1
    if today() <= user["expires"]:
        return day + (utc_offset_s() < 0)
    return day - (utc_offset_s() > 0)


def home_moves(user: User) -> list[tuple[Path, Path]]:
    """For a new account: an earlier person's home goes to NAME@UID, and this person's comes back."""
    home, own = HOMES / user["name"], HOMES / f"{user['name']}@{user['uid']}"
    moves = []
    if home.exists():
        if (owner := home.stat().st_uid) not in user.get("former_uids", []):
            return []
        moves.append((home, Path(f"{home}@{owner}")))
    return [*moves, (own, home)] if own.exists() else moves

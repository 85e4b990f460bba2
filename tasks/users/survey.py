"""Compares the users on standard input with this machine's accounts, and changes nothing. The
playbook then loops over the differences only. Arguments: the folders of markers and of SSH keys."""

import grp
import json
import pwd
import sys
from collections.abc import Callable
from datetime import date
from pathlib import Path
from typing import Any

User = dict[str, Any]
MANAGED, KEYS = map(Path, sys.argv[1:])
DAY_S = 86400
HOMES = Path("/home")


def find(look_up: Callable[[Any], Any], key: str | int) -> Any:
    try:
        return look_up(key)
    except KeyError:
        return None


def text_of(path: Path) -> str | None:
    return path.read_text(errors="replace") if path.exists() else None


def is_replaced(user: User) -> bool:
    """This node has missed the removal of an earlier person of that name."""
    account = find(pwd.getpwnam, user["name"])
    is_former = account is not None and account.pw_uid in user.get("former_uids", [])
    return is_former and (MANAGED / user["name"]).exists()


def home_moves(user: User) -> list[list[str]]:
    """For a new account: an earlier person's home goes to NAME@UID, and this person's comes back."""
    home, own = HOMES / user["name"], HOMES / f"{user['name']}@{user['uid']}"
    moves = []
    if home.exists():
        if (owner := home.stat().st_uid) not in user.get("former_uids", []):
            return []
        moves.append([str(home), f"{home}@{owner}"])
    return [*moves, [str(own), str(home)]] if own.exists() else moves


def clash_of(user: User) -> str:
    name, uid = user["name"], int(user["uid"])
    if not (MANAGED / name).exists() and find(pwd.getpwnam, name):
        return "a local account has that name"
    if (other := find(pwd.getpwuid, uid)) and other.pw_name != name:
        return f"uid {uid} belongs to the local account {other.pw_name}"
    own_gids = [uid, *user.get("former_uids", [])]
    if (other := find(grp.getgrnam, name)) and other.gr_gid not in own_gids:
        return "a local group has that name"
    if (other := find(grp.getgrgid, uid)) and other.gr_name != name:
        return f"gid {uid} belongs to the local group {other.gr_name}"
    for group, gid in missing_groups(user).items():
        if other := find(grp.getgrgid, gid):
            return f"gid {gid} for {group} belongs to the local group {other.gr_name}"
    return ""


def missing_groups(user: User) -> dict[str, int]:
    return {e["name"]: int(e["gid"]) for e in user["groups"] if not find(grp.getgrnam, e["name"])}


def with_expiry(user: User) -> User:
    """The marker says that the configuration has set an expiry. One set by hand is left alone."""
    marker, ends = text_of(MANAGED / user["name"]) or "", -1
    if "expires" in user:
        marker = "expires\n"
        ends = ((date.fromisoformat(user["expires"]) - date(1970, 1, 1)).days + 1) * DAY_S
    account = None if is_replaced(user) else find(pwd.getpwnam, user["name"])
    own = {"marker": marker, "ends": ends, "home": account.pw_dir if account else ""}
    return user | own | {"password": "", "invitation": ""}


def is_current(user: User, groups: set[str], expiry_day: str) -> bool:
    name, uid = user["name"], int(user["uid"])
    account, keys = find(pwd.getpwnam, name), KEYS / name
    return bool(
        account
        and (*account[2:5], account.pw_shell) == (uid, uid, user["comment"], user["shell"])
        # A home elsewhere is on a mount, which may hang.
        and (not account.pw_dir.startswith("/home/") or Path(account.pw_dir).exists())
        and find(grp.getgrnam, name)
        and groups == {each["name"] for each in user["groups"]}
        and text_of(MANAGED / name) == user["marker"]
        and (not user["marker"] or int(expiry_day or -1) == user["ends"] // DAY_S)
        and text_of(keys) == "\n".join(user["ssh_keys"]) + "\n"
        and (keys.stat().st_mode & 0o777) == 0o644
    )


def survey(users: list[User]) -> dict[str, object]:
    clashes = {
        user["name"]: f"{user['name']} was not created: {why}; rename or remove one of the two"
        for user in users
        if (why := clash_of(user))
    }
    wanted = [user for user in users if user["name"] not in clashes]
    groups: dict[str, set[str]] = {user["name"]: set() for user in users}
    for group in grp.getgrall():
        for member in groups.keys() & group.gr_mem:
            groups[member].add(group.gr_name)
    shadow = [line.split(":") for line in (text_of(Path("/etc/shadow")) or "").splitlines()]
    days = {fields[0]: fields[7] for fields in shadow if len(fields) > 7}
    staying = {user["name"] for user in users if not is_replaced(user)}
    differing = [
        user
        for user in map(with_expiry, wanted)
        if not is_current(user, groups[user["name"]], days.get(user["name"], ""))
    ]
    return {
        "clashes": clashes,
        "has_sshd": Path("/etc/pam.d/sshd").exists(),
        "removed": sorted({each.name for each in MANAGED.glob("[!.]*")} - staying),
        "moves": [move for user in differing if not user["home"] for move in home_moves(user)],
        "groups": {
            k: v for user in wanted for k, v in missing_groups(user).items() if k not in groups
        },
        "ssh": [user["name"] for user in wanted if user["ssh_keys"] or "invitation" in user],
        "may_set_key": [user["name"] for user in wanted if user["password"]],
        "differing": differing,
    }


print(json.dumps(survey(json.load(sys.stdin))))

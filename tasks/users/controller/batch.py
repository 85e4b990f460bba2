"""Creates many accounts at once. useradd rewrites and flushes six files for each."""

import re

from cluster_os.system import log, read_text, succeeds, write_file

from . import survey
from .survey import Survey, User

# systemd-sysusers refuses other names, and reads these characters as syntax.
NAME = re.compile(r"[a-z][a-z0-9_-]{0,30}")
COMMENT = re.compile(r'[^"\\%\x00-\x1f]+')
SHELL = re.compile(r"(/\w[\w.-]*)+")
# The defaults of login.defs.
SUBORDINATE = {"MIN": 100_000, "MAX": 600_100_000, "COUNT": 65_536}


def takes(user: User, found: Survey) -> bool:
    name = user["name"]
    is_new = name in found.markers and not found.account_of(user) and not found.groups.find(name)
    return is_new and bool(NAME.fullmatch(name) and SHELL.fullmatch(user["shell"]))


def lines_of(user: User, home: str, found: Survey) -> list[str]:
    """What these leave out, such as the expiry, is then a difference for usermod."""
    name = user["name"]
    comment = user["comment"] if COMMENT.fullmatch(user["comment"]) else "-"
    groups = [e["name"] for e in user["groups"] if NAME.fullmatch(e["name"])]
    return [
        f'u {name} {int(user["uid"])} "{comment}" {home}/{name} {user["shell"]}\n',
        *(f"m {name} {group}\n" for group in groups if group in found.groups.local),
    ]


def add_subordinate_ids(kind: str, names: list[str]) -> None:
    """As useradd does, for containers without root. `kind`: uid or gid."""
    path, limits = survey.ETC / f"sub{kind}", SUBORDINATE.copy()
    if not path.exists():
        return
    pattern = rf"(?m)^SUB_{kind.upper()}_(MIN|MAX|COUNT)\s+(\d+)"
    limits |= {k: int(v) for k, v in re.findall(pattern, read_text(survey.ETC / "login.defs"))}
    lines, count = read_text(path).splitlines(), limits["COUNT"]
    ranges = [found for line in lines if (found := re.fullmatch(r"(.*):(\d+):(\d+)", line))]
    owners = {each[1] for each in ranges}
    start = max([limits["MIN"], *(int(each[2]) + int(each[3]) for each in ranges)])
    starts = range(start, limits["MAX"] + 2 - count, count) if count else []
    new = [name for name in names if name not in owners]
    lines += [f"{name}:{first}:{count}" for name, first in zip(new, starts, strict=False)]
    write_file(path, "".join(f"{line}\n" for line in lines), 0o644)


def create(users: list[User], home: str, found: Survey) -> None:
    """It makes no homes. After a failure, useradd creates the accounts."""
    for kind in ("uid", "gid"):
        add_subordinate_ids(kind, [user["name"] for user in users])
    lines = [line for user in users for line in lines_of(user, home, found)]
    if not succeeds("systemd-sysusers", "-", stdin="".join(lines)):
        log("systemd-sysusers has failed, so the accounts are created one by one")

"""Points the managed accounts at /shared/home, and back. A local home is copied, never changed."""

import os
import pwd
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cluster_os.system import ACCOUNTS, Failure, read_text, run, succeeds

from . import group_folders
from .home_files import SKELETON, entries
from .system import MOUNT, PROGRAM, RUN, STATE, USERS, read_object, read_settings, write_json
from .units import MOUNTED
from .view import View

HOMES = MOUNT / "home"
PUBLIC = MOUNT / "public"
# By user: `local`, the earlier home; `copied_ns`, when it was last copied; `source`, the volume that
# has the finished home, and `created_ns`, of which account; `staged_ns`, set while a copy waits to be
# put in place; `groups`, the memberships that have their folders.
RECORDS = STATE / "homes.json"
# By user: why the home has not moved yet.
DELAYS = RUN / "delays.json"
# Touched after each finished home.
MADE = RUN / "home-made"
# The volume whose top-level folders this node has seen to.
PREPARED = STATE / "prepared.json"
BUSY = "it moves when the user has no process there"
COPYING = "it is being copied"
PASSWD = Path("/etc/passwd")


def managed_accounts() -> dict[str, pwd.struct_passwd]:
    """getpwnam would read the file again for each name."""
    names = {each.name for each in ACCOUNTS.glob("*")}
    rows = (line.split(":") for line in read_text(PASSWD).split("\n"))
    return {
        row[0]: pwd.struct_passwd((*row[:2], int(row[2]), int(row[3]), *row[4:]))
        for row in rows
        if row[0] in names
    }


def created_ns(name: str) -> int:
    """When the role users made the account, or changed its expiry."""
    try:
        return (ACCOUNTS / name).stat().st_mtime_ns
    except FileNotFoundError:
        return 0


def is_new(name: str, record: dict[str, Any]) -> bool:
    """Records of earlier releases do not say, so their homes are checked once more."""
    return bool(record.get("created_ns") != created_ns(name))


def is_recent(sign: Path) -> bool:
    return sign.exists() and time.time() - sign.stat().st_mtime < 60


def is_advancing() -> bool:
    """Work has arrived, or a step has ended, within a minute. A whole class takes several."""
    return any(map(is_recent, (USERS, ACCOUNTS, MOUNTED, PREPARED, group_folders.DONE, RECORDS)))


def due(users: dict[str, int], source: str, is_off: bool = False) -> list[str]:
    """The users whose home is not where it belongs."""
    records, settings = read_object(RECORDS), read_settings()
    # The role users gives a new account its shared home at once, and this role may not know it yet.
    is_off = is_off or not settings.get("homes", True)
    accounts, found = managed_accounts(), []
    for name in sorted(accounts if is_off else users):
        account = accounts.get(name)
        # With another uid, the name has a new owner whom one of the two roles does not know yet.
        if account is None or users.get(name, account.pw_uid) != account.pw_uid:
            continue
        is_shared = account.pw_dir == str(HOMES / name)
        record = records.get(name, {})
        # A user who was removed and added again may have lost the home meanwhile.
        is_done = is_shared and record.get("source") == source and not is_new(name, record)
        is_done &= record.get("groups", {}) == settings.get("memberships", {}).get(name, {})
        if not is_done if name in users else is_shared:
            found.append(name)
    return found


def is_prepared(source: str) -> bool:
    return read_object(PREPARED).get("source") == source


def are_set_up(view: View, source: str) -> bool:
    """Every home has moved, or has a recorded reason to wait."""
    if not is_prepared(source) or group_folders.are_due(view, source):
        return False
    return set(due(view.users, source)) <= set(read_object(DELAYS))


def remember(name: str, **values: Any) -> None:
    remember_all({name: values})


def remember_all(changes: dict[str, dict[str, Any]]) -> None:
    records = read_object(RECORDS)
    write_json(RECORDS, records | {k: records.get(k, {}) | v for k, v in changes.items()})


def as_user(account: pwd.struct_passwd, *argv: str) -> None:
    run(
        *argv,
        timeout=None,
        user=account.pw_uid,
        group=account.pw_gid,
        cwd="/",
        umask=0o077,
        extra_groups=os.getgrouplist(account.pw_name, account.pw_gid),
    )


def make_home(account: pwd.struct_passwd, home: Path) -> None:
    """Several nodes may do this at once."""
    if not home.exists():
        # An NFS server may have refused it until now.
        home.parent.mkdir(mode=0o755, exist_ok=True)
        home.mkdir(mode=0o700, exist_ok=True)
    if home.stat().st_uid == 0 and not any(home.iterdir()):
        os.chown(home, account.pw_uid, account.pw_gid)
        try:
            as_user(account, "cp", "-R", "--no-clobber", f"{SKELETON}/.", str(home))
        except Failure:
            pass  # Another node has copied a file first.
    # For a second, the kernel may still show the owner from before another node's chown.
    if home.stat().st_uid != account.pw_uid:
        time.sleep(2)
    if home.stat().st_uid != account.pw_uid:
        raise Failure(f"{home} belongs to uid {home.stat().st_uid}")


def set_home(account: pwd.struct_passwd, home: Path) -> None:
    if is_busy(account):
        raise Failure(BUSY)
    run("usermod", "--home", str(home), account.pw_name)


def is_busy(account: pwd.struct_passwd) -> bool:
    return succeeds("pgrep", "--uid", str(account.pw_uid))


def move_in(account: pwd.struct_passwd, node: str, notify: Callable[[str], None]) -> None:
    """Brings the local home into the shared one, which exists."""
    name, home = account.pw_name, HOMES / account.pw_name
    if account.pw_dir != str(home):
        if is_busy(account):
            raise Failure(BUSY)
        local, since_ns = (
            Path(account.pw_dir),
            read_object(RECORDS).get(name, {}).get("copied_ns", 0),
        )
        began_ns = time.time_ns()
        has_files = bool(entries(local, since_ns))
        if has_files:
            notify(COPYING)
            as_user(account, str(PROGRAM), "stage", str(local), str(home), node, str(since_ns))
            if entries(local, began_ns):
                raise Failure(BUSY)
        remember(name, local=str(local), source="", staged_ns=began_ns if has_files else 0)
        set_home(account, home)
    staged_ns = read_object(RECORDS).get(name, {}).get("staged_ns")
    if staged_ns:
        as_user(account, str(PROGRAM), "place", str(home), node)
        remember(name, copied_ns=staged_ns, staged_ns=0)


def move_out(account: pwd.struct_passwd) -> None:
    record = read_object(RECORDS).get(account.pw_name, {})
    local = Path(record.get("local", f"/home/{account.pw_name}"))
    if not local.exists():
        make_home(account, local)
    set_home(account, local)


def prepare(view: View, source: str) -> None:
    """On a site's own export, root may not be allowed to; the homes then have to exist."""
    try:
        HOMES.mkdir(mode=0o755, exist_ok=True)
        if not view.nfs:
            PUBLIC.mkdir(exist_ok=True)
            PUBLIC.chmod(0o1777)
    except OSError:
        if not view.nfs:
            raise
    write_json(PREPARED, {"source": source})


def restore_all() -> None:
    failures = []
    for name in due({}, "", is_off=True):
        try:
            move_out(pwd.getpwnam(name))
        except Failure as error:
            failures.append(f"home of {name}: {error}")
    if failures:
        raise Failure("; ".join(failures))

"""The cluster's users, for the gate: their accounts, and programs that run as them."""

import os
import pwd
import subprocess
from pathlib import Path
from typing import Any

from cluster_os import wire
from cluster_os.days import today
from cluster_os.system import Refusal, read_json
from cluster_os.view import read_view

from .accounts import LAST_DAYS, read_settings

Account = pwd.struct_passwd


def settings() -> dict[str, Any]:
    return read_settings()


def last_day_of(name: str) -> str:
    """Empty for a removed user."""
    return str((read_json(LAST_DAYS) or {}).get(name, ""))


def account_of(name: str, may_be_expired: bool = False) -> Account:
    uid = settings()["users"].get(name)
    has_ended = last_day_of(name) < today() and not may_be_expired
    # A local account of the same name is somebody else.
    if has_ended or not isinstance(uid, int) or uid < 1000 or pwd.getpwnam(name).pw_uid != uid:
        raise Refusal("no such user")
    return pwd.getpwnam(name)


def groups_of(account: Account) -> list[int]:
    """Not the system's groups, such as sudo, docker or slurm."""
    groups = os.getgrouplist(account.pw_name, account.pw_gid)
    return [gid for gid in groups if gid >= 1000 and gid not in range(60000, 65536)]


def ask_users(ask: str, request: dict[str, Any], *fields: str) -> Any:
    """Passes these fields, and no others, on to the role users."""
    path = read_view("users").local.get("users", {}).get("socket")
    if not path:
        raise Refusal("Passwords and keys cannot be changed now. Try again in a minute.")
    with wire.request_here(
        Path(path), {"ask": ask, **{e: str(request[e]) for e in fields}}
    ) as users:
        return users.result()


def as_user(
    account: Account,
    *argv: str,
    stdin: str = "",
    codes: tuple[int, ...] = (0,),
    limit_s: int = 100,
    env: dict[str, str] | None = None,
) -> str:
    name, path = account.pw_name, f"/usr/local/bin:{os.defpath}"
    ended = subprocess.run(
        ["timeout", "-vk5", str(limit_s), *argv],
        input=stdin.encode(),
        user=account.pw_uid,
        group=account.pw_gid,
        extra_groups=os.getgrouplist(name, account.pw_gid),
        env=(env or {}) | {"HOME": account.pw_dir, "USER": name, "LOGNAME": name, "PATH": path},
        cwd="/",
        capture_output=True,
        check=False,
    )
    if ended.returncode not in codes:
        raise Refusal(ended.stderr.decode(errors="replace").strip() or f"{argv[0]} has failed")
    return ended.stdout.decode(errors="replace").strip()

"""The role's name and paths, and shorthands for the library's functions."""

import json
import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cluster_os.hand_in import TEACHERS
from cluster_os.system import invocation, read_json, read_text, run, write_file

PROGRAM = Path(__file__).resolve().parent.parent / "run"
# A copy of the role differs only in this name.
NAME: str = re.findall(r"(?m)^name:\W+([a-z0-9-]+)", read_text(PROGRAM.with_name("role.yml")))[0]
MOUNT = Path("/", NAME)
STATE = Path(f"/var/lib/cluster-os-{NAME}")
RUN = Path(f"/run/cluster-os-{NAME}")
# Written by the playbook, after the units.
SETTINGS = STATE / "view.json"
# Written by the controller, from the agent's view.
USERS = STATE / "users-v1.json"


def is_active(unit: str) -> bool:
    """True also while systemd starts or restarts it."""
    if invocation(unit):
        return True
    return run("systemctl", "show", "-P", "ActiveState", unit).strip() in ("active", "activating")


def set_enabled(unit: str, is_enabled: bool = True) -> None:
    """Without the reload of systemd, which takes seconds."""
    run("env", "SYSTEMD_OFFLINE=1", "systemctl", "enable" if is_enabled else "disable", unit)


def wait_until(condition: Callable[[], object], timeout: float) -> bool:
    end = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.3)
    return True


def read_object(path: Path) -> dict[str, Any]:
    return read_json(path) or {}


def write_json(path: Path, value: object) -> None:
    write_file(path, json.dumps(value, sort_keys=True))


def write_users(users: list[dict[str, Any]]) -> None:
    uids = {user["name"]: user["uid"] for user in users}
    former_uids = {user["name"]: user["former_uids"] for user in users}
    groups = {group["name"]: group["gid"] for user in users for group in user["groups"]}
    memberships = {
        user["name"]: {e["name"]: groups.get(e["name"] + TEACHERS, 0) for e in user["groups"]}
        for user in users
    }
    values = {"users": uids, "former_uids": former_uids, "groups": groups}
    write_json(USERS, values | {"memberships": memberships})


def read_settings() -> dict[str, Any]:
    """With the users."""
    settings = read_object(SETTINGS)
    return settings and read_object(USERS) | settings

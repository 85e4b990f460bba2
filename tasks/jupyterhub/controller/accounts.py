"""The cluster's users as files, which the controller writes for the gate and for the hub's pod."""

import json
from pathlib import Path

from cluster_os.days import utc_offset_s
from cluster_os.hand_in import TEACHERS
from cluster_os.system import read_json, write_file
from cluster_os.view import Values

SETTINGS = Path("/var/lib/cluster-os-jupyterhub/settings.json")
USERS = SETTINGS.with_name("users-v1.json")
# The pod mounts this folder.
ACCOUNTS = SETTINGS.with_name("accounts")
LAST_DAYS = ACCOUNTS / "last-days-v1.json"
# From the gate, for the controller: why the hub's database is not being saved.
UNSAVED = Path("/run/cluster-os-jupyterhub/unsaved.json")


def read_settings() -> Values:
    """With the users."""
    users = read_json(USERS) or {"users": {}}
    return {**users, **json.loads(SETTINGS.read_text())}


def courses_taught(user: Values) -> list[str]:
    groups = {group["name"] for group in user["groups"]}
    return sorted(name for name in groups if name + TEACHERS in groups)


def courses_taken(user: Values, all_groups: dict[str, int]) -> list[str]:
    groups = {group["name"] for group in user["groups"]}
    return sorted(name for name in groups if name + TEACHERS in all_groups.keys() - groups)


def write_accounts(users: list[Values], homes: str) -> None:
    uids = {user["name"]: user["uid"] for user in users}
    gids = {group["name"]: group["gid"] for user in users for group in user["groups"]}
    passwd = ["root:x:0:0::/root:/bin/sh", "hub:x:60900:60900::/state:/bin/sh"]
    passwd += [f"{name}:x:{uid}:{uid}::{homes}/{name}:/bin/bash" for name, uid in uids.items()]
    groups = [("root", 0), ("hub", 60900), *uids.items(), *gids.items()]
    last_days = {user["name"]: user.get("expires", "9999-12-31") for user in users}
    teachers = {user["name"]: own for user in users if (own := courses_taught(user))}
    write_file(ACCOUNTS / "teachers-v1.json", json.dumps(teachers), 0o644)
    students = {user["name"]: own for user in users if (own := courses_taken(user, gids))}
    write_file(ACCOUNTS / "students-v1.json", json.dumps(students), 0o644)
    write_file(ACCOUNTS / "passwd", "".join(f"{line}\n" for line in passwd), 0o644)
    write_file(ACCOUNTS / "group", "".join(f"{name}:x:{gid}:\n" for name, gid in groups), 0o644)
    own_gids = {user["name"]: [group["gid"] for group in user["groups"]] for user in users}
    write_file(ACCOUNTS / "gids-v1.json", json.dumps(own_gids), 0o644)
    resets = {user["name"]: user["reset"] for user in users if user.get("reset")}
    write_file(ACCOUNTS / "resets-v1.json", json.dumps(resets), 0o644)
    # The pod does not have the node's zone.
    write_file(ACCOUNTS / "zone-v1.json", json.dumps({"utc_offset_s": utc_offset_s()}), 0o644)
    write_file(LAST_DAYS, json.dumps(last_days) + "\n", 0o644)
    write_file(USERS, json.dumps({"users": uids}))

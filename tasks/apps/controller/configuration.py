"""Completes the playbook's settings from the view, so that a user or a join needs no play."""

import json

from cluster_os.class_changes import with_class_changes
from cluster_os.system import read_json, write_file
from cluster_os.view import View

from .common import STATE, Object

CONFIGURED = STATE / "configured.json"
# With the users. They stay in force while the view has none: after the agent's start.
APPLIED = STATE / "settings.json"


def is_taken(view: View, address: str) -> bool:
    """A node that is down may have lost its address."""
    return bool(address) and any(n.is_up and n.lan_address == address for n in view.nodes.values())


def current(view: View) -> Object:
    """Empty until this node has had the users once."""
    configured, applied = read_json(CONFIGURED), read_json(APPLIED) or {}
    if view.users is None or view.paused:
        return applied
    group = configured.pop("group")
    users = [
        {"name": user["name"], "uid": user["uid"], "expires": user.get("expires") or ""}
        for user in with_class_changes(view.users)
        if any(each["name"] == group for each in user["groups"])
    ]
    # Load balancers would take that node's ports.
    if is_taken(view, configured["lan_address"]):
        configured["lan_address"] = applied.get("lan_address", "")
    return {**configured, "users": users}


def store(settings: Object) -> None:
    write_file(APPLIED, json.dumps(settings) + "\n", 0o644)

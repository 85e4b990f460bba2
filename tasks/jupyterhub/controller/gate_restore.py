"""Passes the page "Restore" on to the role backup, which decides what the user may read."""

from pathlib import Path
from typing import Any

from cluster_os import wire
from cluster_os.system import Refusal

from .gate_users import Account, settings

SOCKET = Path("/run/cluster-os-backup") / "user.sock"
FIELDS = {"page": ("path", "at"), "start": ("path", "at", "to", "overwrite")}


def ask(account: Account, request: dict[str, Any]) -> Any:
    if "backup" not in settings()["roles"]:
        raise Refusal("This cluster keeps no earlier versions, because the role backup is off.")
    own = {"ask": request["action"], "for": account.pw_uid, "versions": True}
    fields = {name: request[name] for name in FIELDS[request["action"]]}
    with wire.request_here(SOCKET, fields | own) as backups:
        return backups.result(lambda _: None)

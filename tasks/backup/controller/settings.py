"""Paths, and the role's variables and secrets, checked."""

import hashlib
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path

from cluster_os.system import Failure
from cluster_os.view import Node, Values, View

STATE = Path("/var/lib/cluster-os-backup")
RUN = Path("/run/cluster-os-backup")
# All of a backup but the folders of roles and the artifacts. It exists while one is made.
STAGING = STATE / "cluster"
MANIFEST = STAGING / "manifest-v1.json"
# Exists from the start of a backup's copying until it has a snapshot.
UNFINISHED = STATE / "unfinished"
SKIPPED = STATE / "skipped-v1.json"
WEEK_S = 7 * 86400
KEEP = {"daily": 14, "weekly": 8, "monthly": 12, "yearly": 0}
PORT = 645

# Takes a line of progress.
Say = Callable[[str], None]


@dataclass(frozen=True)
class Target:
    # NODE:/FOLDER, sftp://USER@HOST[:PORT]/FOLDER or s3:URL.
    address: str
    # password; for SFTP ssh_key and known_hosts; for S3 s3_key_id and s3_secret.
    secrets: dict[str, str] = field(repr=False)

    @property
    def kind(self) -> str:
        if self.address.startswith("sftp://"):
            return "sftp"
        return "s3" if self.address.startswith(("s3:http://", "s3:https://")) else "folder"

    @property
    def id(self) -> str:
        return hashlib.sha256(self.address.encode()).hexdigest()[:8]

    def node(self, view: View) -> Node:
        """The one that uses it. Two at once, as in a partition, do no harm: restic has locks."""
        name = self.address.partition(":")[0]
        for node in taking_part(view):
            if self.kind != "folder" or node.name == name:
                return node
        raise Failure(f"the target is on {name}, which is not up, or does not run the role backup")

    def is_starting(self, view: View) -> bool:
        """Whether it is on a node that is up, and whose controller has not reported yet."""
        silent = {n.name for n in view.nodes.values() if n.is_up and not n.values}
        return self.kind == "folder" and self.address.partition(":")[0] in silent


def taking_part(view: View) -> list[Node]:
    return [n for n in view.nodes.values() if n.id == view.me.id or (n.is_up and n.values)]


def has_target(view: View) -> bool:
    return isinstance(view.vars.get("backup_target"), str)


def target_of(view: View) -> Target:
    if not has_target(view) or "password" not in view.secrets:
        raise Failure("no target is set up; the operator runs: cluster-os backup setup TARGET")
    return Target(view.vars["backup_target"], view.secrets)


def reason_to_stay(view: View) -> str | None:
    address = view.vars.get("backup_target")
    if not isinstance(address, str):
        return None
    target = Target(address, {})
    if target.kind == "folder":
        return "the backups are on it" if address.startswith(f"{view.me.name}:") else None
    return "it makes the backups" if target.node(view).id == view.me.id else None


def hours_of(variables: Values) -> list[int]:
    given = variables.get("backup_hours", 2)
    hours = given if isinstance(given, list) else [given]
    if not hours or not all(type(hour) is int and 0 <= hour < 24 for hour in hours):
        raise Failure("backup_hours must be hours from 0 to 23, such as [2, 14]", is_final=True)
    return hours


def keep_of(variables: Values) -> dict[str, int]:
    given = variables.get("backup_keep", {})
    if not isinstance(given, dict) or not all(
        name in KEEP and type(count) is int and count >= 0 for name, count in given.items()
    ):
        raise Failure(f"backup_keep must give counts for {', '.join(KEEP)}", is_final=True)
    return KEEP | given


def share_of(variables: Values) -> int:
    share = variables.get("backup_versions_share", 25)
    if type(share) is not int or not 0 <= share <= 75:
        raise Failure("backup_versions_share must be a number from 0 to 75", is_final=True)
    return share


def last_due(hours: list[int], now: datetime) -> float:
    """A cluster that was off then catches up when it is on."""
    today = [now.replace(hour=hour, minute=0, second=0, microsecond=0) for hour in hours]
    return max(each if each <= now else each - timedelta(days=1) for each in today).timestamp()

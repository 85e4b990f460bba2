"""What teachers have changed of the configuration's users: decision 0052.

The role users publishes the changes once this node's accounts have them.
"""

from pathlib import Path
from typing import Any

from .system import read_json

User = dict[str, Any]
# By uid: the groups that the user `joins` and `leaves`, and the `fields` that replace their own.
PUBLISHED = Path("/var/lib/cluster-os-logins/class-changes-v1.json")
# Above subordinate ids and systemd's range for containers, and below Kubernetes' limit of 2**31.
TEAM_GIDS = range(1_900_000_000, 2_100_000_000)


def with_class_changes(users: list[User], changes: dict[str, Any] | None = None) -> list[User]:
    """The users with their seats, teams and removals; by default with the published ones."""
    by_uid = (read_json(PUBLISHED) or {}) if changes is None else changes

    def changed(user: User) -> User:
        if (own := by_uid.get(str(user["uid"]))) is None:
            return user
        groups = {each["name"]: each for each in [*user["groups"], *own["joins"]]}
        kept = [each for name, each in groups.items() if name not in own["leaves"]]
        return {**user, **own["fields"], "groups": kept}

    return [changed(each) for each in users]

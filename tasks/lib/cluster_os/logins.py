"""The accounts that this node has now, as the role users publishes them for other services.

A view's `users` wait for the roles under `after`, which a reset or a lost right must not do.
"""

from pathlib import Path

from .system import read_json
from .view import Values

# Those of a view, each with `reset`: the `id` and `kind` of the account's latest reset, or None.
CURRENT = Path("/var/lib/cluster-os-logins/current-v1.json")


def current_users() -> list[Values] | None:
    """None until the role users has applied a list."""
    users = read_json(CURRENT)
    return None if users is None else list(users)


def reset_of(name: str) -> dict[str, str] | None:
    return next((each["reset"] for each in current_users() or [] if each["name"] == name), None)

"""What the role takes from the agent: the members' values, and its artifact store."""

from pathlib import Path
from typing import Any

from cluster_os.system import Waiting, run
from cluster_os.view import View, read_view

ROLE = "environments"


def members_of(view: View) -> dict[str, Any]:
    """The published values of each member that is up, by name."""
    return {node.name: node.values for node in view.nodes.values() if node.is_up}


def read_members(last: dict[str, Any]) -> dict[str, Any]:
    """`last` while the agent is away."""
    try:
        return members_of(read_view(ROLE))
    except Waiting:
        return last


def add_artifact(path: Path) -> str:
    """Returns its SHA-256."""
    return run("cluster-os", "artifact", "add", path, timeout=None).strip()

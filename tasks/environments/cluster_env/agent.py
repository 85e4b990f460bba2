"""What the service asks of this node's agent. It uses the socket, as a command would start Node."""

import json
import socket
import subprocess
from pathlib import Path
from typing import Any

from .common import BuildError, write_file

SOCKET = "/run/cluster-os/agent.sock"


def ask(word: str) -> Any:
    """None where the agent does not answer."""
    try:
        with socket.socket(socket.AF_UNIX) as agent:
            agent.settimeout(10)
            agent.connect(SOCKET)
            agent.sendall(json.dumps({"ask": word, "role": "environments"}).encode() + b"\n")
            return json.loads(agent.makefile().readline())
    except (OSError, ValueError):
        return None


def read_members(kept: Path, may_write: bool = True) -> dict[str, Any]:
    """The published values of each member that is up; while the agent is away, its last answer."""
    try:
        data = ask("work")["localData"]
        names = [each["name"] for each in data["cluster_os_groups"]["all"] if each["state"] == "up"]
        members = {name: data["cluster_os_published"].get(name) for name in names}
    except (TypeError, KeyError):
        return json.loads(kept.read_text()) if kept.exists() else {}
    if may_write:
        write_file(kept, json.dumps(members))
    return members


def add_artifact(path: Path) -> str:
    """Returns its SHA-256."""
    command = ["cluster-os", "artifact", "add", str(path)]
    added = subprocess.run(
        command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if added.returncode != 0:
        raise BuildError(added.stderr.strip()[-300:])
    return added.stdout.strip()

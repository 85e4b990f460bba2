"""The view that the agent gives a role's controller, version 1."""

import json
import os
import socket
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .system import Failure, Waiting, read_json, write_file

VERSION = 1
Values = dict[str, Any]


@dataclass(frozen=True)
class Node:
    id: str
    name: str
    ipv4: str
    # up, down, left or revoked.
    state: str = "up"
    # Its published values for this role. Check them before use.
    values: Values = field(default_factory=dict)
    # It is down to save power.
    asleep: bool = False
    # Outside the mesh. Empty for a node that has long been gone.
    lan_address: str = ""
    # As `uname -m` prints it, and the level of x86-64. Empty and 0 while unknown.
    architecture: str = ""
    cpu_level: int = 0
    # Lower suits a server better. The tens count wifi and a battery, the ones little memory.
    tier: int = 0

    @property
    def is_up(self) -> bool:
        return self.state == "up"


@dataclass(frozen=True)
class Change:
    id: str
    # join, leave or restart.
    kind: str
    node: str


@dataclass(frozen=True)
class Servers:
    """The server set. Nodes are named by their ids."""

    id: str
    epoch: int
    serial: int
    founded: bool
    members: list[str]
    serving: list[str]
    actor: str | None = None
    restarting: str | None = None
    change: Change | None = None


@dataclass(frozen=True)
class View:
    me: Node
    # Members that are up or down, by id and in the order of their names.
    nodes: dict[str, Node]
    departed: list[Node] = field(default_factory=list)
    # The ids of the members of `all` and of each group of the configuration.
    groups: dict[str, list[str]] = field(default_factory=dict)
    vars: Values = field(default_factory=dict)
    secrets: dict[str, str] = field(default_factory=dict, repr=False)
    # For this role and those under `after`: each node's values by id, and this node's local values.
    published: dict[str, dict[str, Values]] = field(default_factory=dict)
    local: dict[str, Values] = field(default_factory=dict)
    servers: Servers | None = None
    paused: bool = False
    # The ids of the nodes that are in maintenance.
    maintenance: list[str] = field(default_factory=list)
    # For every role that is on: the path of each of its hooks.
    hooks: dict[str, dict[str, str]] = field(default_factory=dict)
    # With `users: true`. None until the role's present version is applied, after the agent's start.
    users: list[Values] | None = None
    # Only for the service that runs jobs: the uids that the configuration records as removed.
    removed_uids: list[int] = field(default_factory=list)
    # The settings under `follows`, unless the playbook gets them. None as for `users`.
    followed: Values | None = None
    # Changes after each run of the role's playbook on this node.
    revision: int = 0
    # The `turn_request` of this node, once the agent has granted it.
    turn: str = ""

    def keep_followed(self, path: Path) -> Values:
        """`followed`, which it stores in the file, or else the stored ones, as during a pause."""
        if self.followed is None:
            return read_json(path) or {}
        # They apply on a full disk too.
        with suppress(OSError):
            write_file(path, json.dumps(self.followed))
        return self.followed

    def environment(self, name: str, what: str = "its environment") -> str:
        """The folder of the environment role.NAME. Until it is there, the error starts with `what`."""
        about = self.local.get("environments", {}).get(name, {})
        if "prefix" in about:
            return str(about["prefix"])
        message = f"{what}: {about.get('note', 'waiting')}"
        raise Failure(message, is_final=True) if about.get("failed") else Waiting(message)


def known_fields(kind: Any, data: Values) -> Values:
    """A later agent may send more."""
    return {name: value for name, value in data.items() if name in kind.__dataclass_fields__}


def parse_view(line: bytes) -> View:
    data = json.loads(line)
    if data["version"] != VERSION:
        raise Failure(f"the agent's view has version {data['version']}, not {VERSION}")
    values = data["published"][data["role"]]
    every = [Node(**known_fields(Node, n), values=values.get(n["id"], {})) for n in data["nodes"]]
    data["me"] = next(node for node in every if node.id == data["node"])
    data["nodes"] = {node.id: node for node in every if node.state in ("up", "down")}
    data["departed"] = [node for node in every if node.id not in data["nodes"]]
    if servers := data["servers"]:
        servers["change"] = servers["change"] and Change(**known_fields(Change, servers["change"]))
        data["servers"] = Servers(**known_fields(Servers, servers))
    return View(**known_fields(View, data))


def socket_path(role: str) -> str:
    return f"{os.environ.get('CLUSTER_OS_CONTROLLERS', '/run/cluster-os/controllers')}/{role}.sock"


def read_view(role: str) -> View:
    """The current view, for a command or a self-test of a role that has a controller."""
    try:
        with socket.socket(socket.AF_UNIX) as agent:
            agent.settimeout(30)
            agent.connect(socket_path(role))
            return parse_view(agent.makefile("rb").readline())
    except (OSError, ValueError) as error:
        raise Waiting(f"the agent does not run the role {role} on this node") from error

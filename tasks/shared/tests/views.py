"""Node n has the address 10.1.0.n, and every view is that of node 1."""

from typing import Any

from cluster_os.view import Node, Values
from cluster_os.view import View as AgentView

from ..controller.view import View, view_of

A, B = ("xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx".replace("x", digit) for digit in "ab")
SPARE = {"volume": None, "spare": "/srv/x/brick-1"}
SETTINGS = {
    "address": "10.1.0.1",
    "users": {},
    "homes": True,
    "brick_folder": "/srv/x",
    "replace_after_s": 1800,
    "abandon": [],
    "reserve": "1%",
    "home_limit": "none",
    "accept_loss": "",
    "mount_flags": [],
    "folder_leases": False,
    "nfs": "",
    "nfs_options": "hard",
}


def at(*nodes: int) -> list[str]:
    return [f"10.1.0.{node}" for node in nodes]


def server(*servers: int, **more: Any) -> Values:
    """The published values of a server. `more`: fields of its volume."""
    return {
        "volume": {"id": A, "version": 1, "servers": at(*servers), **more},
        "server": True,
        "need": [1, 1],
    }


def agent_view(states: str, published: dict[int, Any], group: str = "") -> AgentView:
    every = [
        Node(str(n), f"n{n}", at(n)[0], state, published.get(n, {}))
        for n, state in enumerate(states.split(), 1)
    ]
    nodes = {node.id: node for node in every if node.state in ("up", "down")}
    groups = {"all": list(nodes)} | ({"shared_servers": group.split()} if group else {})
    return AgentView(every[0], nodes, [node for node in every if node.id not in nodes], groups)


def make_view(states: str, published: dict[int, Any], group: str = "", **settings: Any) -> View:
    return view_of(SETTINGS | settings, agent_view(states, published, group))

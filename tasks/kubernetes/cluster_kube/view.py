"""The members as this node's agent sees them now, with what they publish for this role."""

import json
import re
import socket
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from .common import ROLE, Waiting

SOCKET = "/run/cluster-os/agent.sock"


@dataclass(frozen=True)
class Plan:
    """Which cluster this is, and which nodes are its servers. The role's leader changes it."""

    cluster: str
    distribution: str
    # Rises with every change; `epoch` with every recovery, after which old servers start afresh.
    serial: int
    epoch: int
    # Node ids, in the order in which they were added.
    servers: tuple[str, ...]
    founded: bool

    @property
    def rank(self) -> tuple[int, bool, int]:
        return self.epoch, self.founded, self.serial


def plan_of(value: Any) -> Plan | None:
    """None for anything of the wrong shape, as it may come from another node."""
    try:
        plan = Plan(**{**value, "servers": tuple(value["servers"])})
        is_whole = (
            re.fullmatch(r"[0-9a-f]{16}", plan.cluster)
            and plan.distribution in ("k3s", "upstream")
            and type(plan.serial) is type(plan.epoch) is int
            and isinstance(plan.founded, bool)
            and plan.servers
            and all(isinstance(each, str) for each in plan.servers)
        )
    except (TypeError, KeyError):
        return None
    return plan if is_whole else None


@dataclass(frozen=True)
class Node:
    id: str
    name: str
    ip: str
    is_up: bool
    values: dict[str, Any] = field(default_factory=dict)

    @property
    def may_serve(self) -> bool:
        return self.values.get("able") is True and self.values.get("leaving") is not True

    def serves(self, plan: Plan) -> bool:
        """It is up, and its API server and etcd work."""
        return self.is_up and self.values.get("serving") == f"{plan.cluster}/{plan.epoch}"


@dataclass(frozen=True)
class View:
    me: Node
    # Members that are up or down, by id and in the order of their names.
    nodes: dict[str, Node]
    leader: Node | None
    # The names of members that have left or were revoked.
    departed: frozenset[str]

    def servers(self, plan: Plan) -> list[Node]:
        return [self.nodes[each] for each in plan.servers if each in self.nodes]

    def serving(self, plan: Plan) -> list[Node]:
        return [node for node in self.servers(plan) if node.serves(plan)]


def ask(request: dict[str, str], timeout: float | None = 10) -> Iterator[Any]:
    with socket.socket(socket.AF_UNIX) as agent:
        agent.settimeout(timeout)
        agent.connect(SOCKET)
        agent.sendall(json.dumps(request).encode() + b"\n")
        yield from map(json.loads, agent.makefile())


def read_view() -> View:
    try:
        work = next(ask({"ask": "work", "role": ROLE}))
        data = work["localData"] | work["data"]
        nodes = {}
        for each in data["cluster_os_groups"]["all"]:
            name, ip = each["name"], each["ipv4"]
            if re.fullmatch(r"[a-z0-9][a-z0-9.-]{0,62}", name) and re.fullmatch(r"[0-9.]+", ip):
                values = data["cluster_os_published"].get(name, {})
                nodes[each["node"]] = Node(each["node"], name, ip, each["state"] == "up", values)
        own = data["cluster_os_node_id"]
    except (OSError, KeyError, StopIteration, ValueError) as error:
        raise Waiting("waiting for the agent") from error
    if own not in nodes:
        raise Waiting("this node has no mesh address yet, or a name that Kubernetes refuses")
    leader = next((node for node in nodes.values() if node.name == data["cluster_os_leader"]), None)
    departed = frozenset(each["name"] for each in data["cluster_os_departed"])
    return View(nodes[own], nodes, leader, departed)


def refresh() -> None:
    """Has the agent run `publish` and `ready` now."""
    try:
        next(ask({"ask": "refresh", "role": ROLE}), None)
    except OSError:
        pass


def follow_members(wake: threading.Event) -> None:
    """Sets `wake` at every change of a member, for ever."""
    while True:
        try:
            for _ in ask({"ask": "events"}, timeout=None):
                wake.set()
        except (OSError, ValueError):
            pass
        time.sleep(2)

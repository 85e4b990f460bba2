"""The plan: the agent's server set with the distribution, as this node stores it in plan.json."""

import json
import re
from dataclasses import asdict, dataclass, replace
from typing import Any

from cluster_os.system import Waiting, read_json, write_file
from cluster_os.view import Node, Servers, View

from .common import STATE

FILE = STATE / "plan.json"


@dataclass(frozen=True)
class Plan:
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

    def nodes(self, view: View) -> list[Node]:
        return [view.nodes[each] for each in self.servers if each in view.nodes]

    def serving(self, view: View) -> list[Node]:
        """The servers that are up, and whose API server and etcd work."""
        tag = f"{self.cluster}/{self.epoch}"
        return [n for n in self.nodes(view) if n.is_up and n.values.get("serving") == tag]

    def other_server(self, view: View) -> Node | None:
        """The best one to join. One that is down will do, as after a power cut it is on its way."""
        known = sorted(self.nodes(view), key=lambda node: not node.is_up)
        return next((node for node in self.serving(view) + known if node.id != view.me.id), None)

    def as_server_set(self) -> dict[str, object]:
        counts = {"epoch": self.epoch, "serial": self.serial}
        return {"id": self.cluster, **counts, "founded": self.founded, "members": self.servers}

    def save(self) -> None:
        write_file(FILE, json.dumps(asdict(self)))


def parse_plan(value: Any) -> Plan | None:
    """None for anything of the wrong shape, as it may come from another node."""
    try:
        plan = Plan(**{**value, "servers": tuple(value["servers"])})
        is_valid = (
            re.fullmatch(r"[0-9a-f]{16}", plan.cluster)
            and plan.distribution in ("k3s", "upstream")
            and type(plan.serial) is type(plan.epoch) is int
            and isinstance(plan.founded, bool)
            and plan.servers
            and all(isinstance(each, str) for each in plan.servers)
        )
    except (TypeError, KeyError):
        return None
    return plan if is_valid else None


def stored_plan() -> Plan | None:
    return parse_plan(read_json(FILE))


def current_plan(view: View, stored: Plan | None, configured: str) -> Plan | None:
    """The agent's set, unless it has yet to adopt the newer plan of a recovery."""
    published = [parse_plan(node.values.get("plan")) for node in view.nodes.values()]
    plans = [each for each in (*published, stored) if each]
    if chosen := view.servers:
        # Once founded, the cluster keeps the distribution that its servers run.
        running = [each.distribution for each in plans if each.cluster == chosen.id]
        name = running[0] if running and chosen.founded else configured
        servers = tuple(chosen.members)
        plans.append(Plan(chosen.id, name, chosen.serial, chosen.epoch, servers, chosen.founded))
    return max(reversed(plans), key=lambda each: each.rank, default=None)


def is_safe(servers: Servers) -> bool:
    """etcd needs a working majority both before and after a server leaves."""
    if servers.change is None or servers.change.kind != "leave":
        return servers.serving == servers.members
    count, staying = len(servers.members), set(servers.serving) - {servers.change.node}
    return 2 * len(servers.serving) > count and 2 * len(staying) > count - 1


def is_usable(node: Node) -> bool:
    return bool(node.ipv4 and re.fullmatch(r"[a-z0-9][a-z0-9.-]{0,62}", node.name))


def with_usable_nodes(view: View) -> View:
    if not is_usable(view.me):
        raise Waiting("this node has no mesh address yet, or a name that Kubernetes refuses")
    return replace(view, nodes={node.id: node for node in view.nodes.values() if is_usable(node)})

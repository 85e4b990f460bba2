"""The playbook's settings and the agent's view, by mesh address. What other nodes have published
is dropped unless it has the expected shape."""

import math
import re
from dataclasses import dataclass
from typing import Any, NamedTuple

from cluster_os.system import Failure
from cluster_os.view import View as AgentView

from .system import MOUNT, NAME

COPIES = 3
# The state of a node that is up without the disk for its copy. As a server it counts as down.
NO_DISK = "no disk"
UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
ADDRESS = r"10(\.[0-9]{1,3}){3}"
FOLDER = r"(/[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}){1,8}"
PLAIN_NAME = r"[a-z0-9_][a-z0-9_.-]{0,62}"


class Size(NamedTuple):
    mib: int
    inodes: int


@dataclass(frozen=True)
class Volume:
    id: str
    # GlusterFS raises it with each change.
    version: int
    # Mesh addresses, in the order of the bricks.
    servers: tuple[str, ...]
    # Servers that have not yet held a whole copy.
    filling: tuple[str, ...] = ()
    # Servers that were replaced while down, and have not noticed yet.
    fenced: tuple[str, ...] = ()
    # It has held more than empty homes.
    used: bool = False
    # Three servers have become two, and the first may still lack what only the other two had.
    unhealed: bool = False


@dataclass(frozen=True)
class Report:
    """What a node publishes."""

    volume: Volume | None = None
    # Its own GlusterFS lists it as a server, and it has its brick.
    server: bool = False
    # The path of an empty brick that it offers.
    spare: str = ""
    # Servers that it has seen down for too long; itself, if it has lost its brick.
    overdue: tuple[str, ...] = ()
    # The servers that its mount is connected to for changes of the list of bricks.
    follows: tuple[str, ...] = ()
    # Its brick's disk has only the reserve left.
    full: bool = False
    # From the actor: the homes above the soft limit, with their MiB.
    large_homes: tuple[tuple[str, int], ...] = ()
    # Servers that it has seen down for so long that a smaller disk may replace them.
    long_overdue: tuple[str, ...] = ()
    # See sizes.py.
    disk_mib: int = 0
    room: Size | None = None
    need: Size | None = None
    # The size of its whole copy, while another is filling.
    holds: Size | None = None
    # The server to which it has sent the missed names: partner.py. None until it is a server.
    sent_to: tuple[str, ...] | None = None
    # From the actor: the heal makes no progress. See gfid_links.py.
    stalled: bool = False
    # With one server away, some files cannot be opened. See partner.py.
    unreadable: bool = False


@dataclass(frozen=True)
class Node:
    name: str
    address: str
    state: str
    may_serve: bool
    report: Report | None
    tier: int = 0


@dataclass(frozen=True)
class View:
    address: str
    # By address, in the order of their names.
    nodes: dict[str, Node]
    users: dict[str, int]
    # By user, the uids of removed users of the same name.
    former_uids: dict[str, list[int]]
    # The users' groups, with the gids that the cluster has given them.
    groups: dict[str, int]
    # By user and group, the gid of the group's teachers, or 0.
    memberships: dict[str, dict[str, int]]
    brick_folder: str
    replace_after_s: float
    abandon: tuple[str, ...]
    nfs: str
    nfs_options: str
    reserve: str
    home_limit: str
    accept_loss: str
    # Those of the installed unit.
    mount_flags: tuple[str, ...] = ()
    folder_leases: bool = False

    def node(self, address: str) -> Node:
        return self.nodes.get(address) or Node(address, address, "down", True, None)

    def is_up(self, address: str) -> bool:
        return self.node(address).state == "up"

    def is_running(self, address: str) -> bool:
        return self.node(address).state in ("up", NO_DISK)

    def report(self, address: str) -> Report:
        return self.node(address).report or Report()

    def names(self, addresses: tuple[str, ...] | list[str]) -> str:
        return ", ".join(self.node(each).name for each in addresses)


def matches(pattern: str, value: object) -> bool:
    return isinstance(value, str) and re.fullmatch(pattern, value) is not None


def addresses_of(value: object, own: str) -> tuple[str, ...]:
    network = own.rsplit(".", 2)[0] + "."
    items = value[:32] if isinstance(value, list) else []
    return tuple(each for each in items if matches(ADDRESS, each) and each.startswith(network))


def volume_of(value: object, own: str) -> Volume | None:
    if not isinstance(value, dict) or not matches(UUID, value.get("id")):
        return None
    servers, filling, fenced = (
        addresses_of(value.get(key), own) for key in ("servers", "filling", "fenced")
    )
    if type(value.get("version")) is not int or not servers:
        return None
    used, unhealed = (value.get(key) is True for key in ("used", "unhealed"))
    return Volume(value["id"], value["version"], servers, filling, fenced, used, unhealed)


def size_of(value: object) -> Size | None:
    if isinstance(value, list) and [type(each) for each in value] == [int, int]:
        return Size(*value)
    return None


def report_of(value: object, own: str) -> Report | None:
    """None for a node that does not take part."""
    if not isinstance(value, dict) or "volume" not in value:
        return None
    spare = value["spare"] if matches(FOLDER + "/brick-[0-9]{1,6}", value.get("spare")) else ""
    homes = value["large_homes"] if isinstance(value.get("large_homes"), dict) else {}
    return Report(
        volume_of(value["volume"], own),
        value.get("server") is True,
        spare,
        addresses_of(value.get("overdue"), own),
        addresses_of(value.get("follows"), own),
        value.get("full") is True,
        tuple(
            (name, mib)
            for name, mib in homes.items()
            if matches(PLAIN_NAME, name) and type(mib) is int
        ),
        addresses_of(value.get("long_overdue"), own),
        value["disk_mib"] if type(value.get("disk_mib")) is int else 0,
        size_of(value.get("room")),
        size_of(value.get("need")),
        size_of(value.get("holds")),
        addresses_of(value["sent_to"], own) if "sent_to" in value else None,
        value.get("stalled") is True,
        value.get("unreadable") is True,
    )


def nodes_of(cluster: AgentView, own: str) -> dict[str, Node]:
    group = cluster.groups.get(f"{NAME.replace('-', '_')}_servers", cluster.groups["all"])
    nodes: dict[str, Node] = {}
    for each in sorted([*cluster.nodes.values(), *cluster.departed], key=lambda node: node.name):
        is_member = each.id in cluster.nodes
        is_valid = matches(PLAIN_NAME, each.name) and addresses_of([each.ipv4], own)
        if is_valid and (is_member or each.ipv4 not in nodes):
            report = report_of(each.values, own) if is_member else None
            lacks_disk = each.is_up and report and each.values.get("no_disk") is True
            state = NO_DISK if lacks_disk else each.state
            nodes[each.ipv4] = Node(
                each.name, each.ipv4, state, each.id in group, report, each.tier
            )
    return nodes


def view_of(given: dict[str, Any], cluster: AgentView | None = None) -> View:
    """Without `cluster`, it has the settings and no nodes."""
    if not given:
        raise Failure("the playbook has not written the settings on this node")
    own = given["address"]
    if not matches(ADDRESS, own):
        raise Failure("this node has no mesh address")
    folder = given["brick_folder"]
    if f"{folder}/".startswith(f"{MOUNT}/"):
        raise Failure(f"shared_brick_folder must be outside {MOUNT}, not {folder}")
    abandon = given["abandon"] if isinstance(given["abandon"], list) else [given["abandon"]]
    users = given.get("users", {}) if given["homes"] else {}
    return View(
        address=own,
        nodes=nodes_of(cluster, own) if cluster else {},
        former_uids=given.get("former_uids", {}),
        users={name: uid for name, uid in users.items() if matches(PLAIN_NAME, name)},
        groups={k: gid for k, gid in given.get("groups", {}).items() if matches(PLAIN_NAME, k)},
        memberships=given.get("memberships", {}),
        brick_folder=folder,
        # The settings of 1.1 lack it, so no server is replaced until the playbook has run.
        replace_after_s=given.get("replace_after_s", math.inf),
        abandon=tuple(abandon),
        reserve=given["reserve"],
        home_limit=given["home_limit"],
        accept_loss=str(given["accept_loss"]),
        mount_flags=tuple(given["mount_flags"]),
        folder_leases=given["folder_leases"],
        nfs=given["nfs"],
        nfs_options=given["nfs_options"],
    )

"""Which node makes the versions, and what `status` says of those that are on other nodes."""

import json
import time
from dataclasses import dataclass

from cluster_os.system import read_json, write_file
from cluster_os.view import Node, Values, View

from ..settings import STATE
from .plan import DAYS

# By node id: its name, and its oldest and newest version. It outlives that node.
SEEN = STATE / "holders-v1.json"


@dataclass(frozen=True)
class Report:
    """A node's published `versions`. Times are in seconds since 1970, and 0 is none."""

    # 0 while the node cannot read the files.
    disk_gib: int = 0
    has_copy: int = 0
    is_failing: int = 0
    since: int = 0
    oldest: int = 0
    newest: int = 0


def report_of(node: Node) -> Report:
    given = node.values.get("versions")
    fields = given.items() if isinstance(given, dict) else ()
    return Report(**{k: v for k, v in fields if k in vars(Report()) and isinstance(v, int)})


def holder(view: View) -> Node | None:
    """A node with its own copy of the files reads them many times faster. Of those, the one with the
    longest history goes on with it when it returns. Two at once, in a partition, do no harm."""

    def rank(node: Node) -> tuple[float, ...]:
        own = report_of(node)
        return own.is_failing, -own.has_copy, own.since or float("inf"), -own.disk_gib, node.tier

    able = [n for n in view.nodes.values() if n.is_up and report_of(n).disk_gib]
    return min((n for n in able if n.id not in view.maintenance), key=rank, default=None)


def with_versions(view: View) -> list[Node]:
    """Those that are up, the one with the newest version first."""
    found = [node for node in view.nodes.values() if node.is_up and report_of(node).since]
    return sorted(found, key=lambda node: -report_of(node).newest)


def minute_of(at: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M", time.localtime(at))


def remember(view: View) -> dict[str, list[str | int]]:
    """Until two weeks after a node's last version."""
    seen = read_json(SEEN) or {}
    for node in view.nodes.values():
        if "versions" in node.values:
            seen[node.id] = [node.name, report_of(node).oldest, report_of(node).newest]
    seen = {key: each for key, each in seen.items() if time.time() - each[2] < DAYS * 86400}
    write_file(SEEN, json.dumps(seen))
    return seen


def out_of_reach(view: View) -> tuple[list[Values], list[str]]:
    """The warnings for nodes that are down, and the notes for those that are gone."""
    warnings, notes = [], []
    for key, (name, oldest, newest) in remember(view).items():
        span = f"the versions from {minute_of(int(oldest))} to {minute_of(int(newest))}"
        if key not in view.nodes:
            notes.append(f"{span} were lost with {name}")
        elif not view.nodes[key].is_up:
            what = f"{span} are on {name}, which is down; new ones go to {view.me.name}"
            fix = f"switch it on; if it is dead, they are lost: cluster-os remove {name}"
            warnings.append({"what": what, "fix": fix})
    return warnings, notes

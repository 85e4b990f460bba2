"""The cluster's own state in Prometheus' text format, for the node exporter to serve."""

import json
import re
import shutil
import socket
from collections import Counter
from contextlib import suppress
from typing import Any

from cluster_os.system import Failure, run
from cluster_os.view import View

AGENT = "/run/cluster-os/agent.sock"
MAX_PROBLEMS = 50
# A warning reads `[NODE, NODE: ]WHAT[: DETAILS]`.
NODES = re.compile(r"([\w.-]+)(?:, [\w.-]+)*(?: and \d+ more)?: ")
NUMBER = re.compile(r"(?<![\w.-])\d[\d.,]*")
# The agent's advice for a role that is not ready, whose message can differ at each try.
OUTAGE_FIX = "it is being retried"


def sample(name: str, value: int, **labels: str) -> str:
    def quoted(text: str) -> str:
        printable = "".join(each if each.isprintable() else " " for each in text[:400])
        return json.dumps(printable, ensure_ascii=False)

    pairs = ",".join(f"{key}={quoted(text)}" for key, text in labels.items())
    return f"cluster_os_{name}{{{pairs}}} {value}\n"


def of_nodes(view: View) -> list[str]:
    return [
        line
        for node in view.nodes.values()
        for line in (
            sample("node_up", int(node.is_up), node=node.name),
            sample("node_asleep", int(node.asleep), node=node.name),
            sample("node_in_maintenance", int(node.id in view.maintenance), node=node.name),
        )
    ]


def kind_of(risk: dict[str, str]) -> str:
    """The part of a warning that stays the same while the problem lasts. It identifies the alert."""
    text, node = risk["what"].removeprefix(f"{risk['source']}: "), ""
    if nodes := NODES.match(text):
        text, node = text[nodes.end() :], f"{nodes[1]}: "
    if risk["fix"].startswith(OUTAGE_FIX):
        return f"{node}not ready"
    return node + NUMBER.sub("N", re.split("[:;] ", text)[0])


def of_status(status: dict[str, Any]) -> list[str]:
    if "error" in status:
        raise ValueError(status["error"])
    risks = status.get("risks", [])
    problems = [(e["source"], kind_of(e), f"{e['what']}; {e['fix']}") for e in risks]
    for service in status.get("services", []):
        role = service["role"]
        for each in service["failed"][:3]:
            what = f"{role} has failed on {each['node']}: {each['reason']}"
            problems.append((role, f"{each['node']}: failed", what))
    return [
        sample("problem", 1, source=role, kind=kind, what=what)
        for role, kind, what in problems[:MAX_PROBLEMS]
    ]


def of_agent() -> list[str]:
    """From its socket, which costs far less than starting `cluster-os status`."""
    with socket.socket(socket.AF_UNIX) as agent:
        agent.settimeout(20)
        agent.connect(AGENT)
        agent.sendall(b'{"ask": "status"}\n')
        return of_status(json.loads(agent.makefile("rb").readline()))


def of_queue() -> list[str]:
    """A failure leaves a gap, and `status` has the reason."""
    lines = []
    if shutil.which("squeue"):
        with suppress(Failure):
            states = Counter(run("squeue", "-ahro", "%t", timeout=10).split())
            lines += [sample("jobs_running", states["R"]), sample("jobs_waiting", states["PD"])]
    return lines


def text_of(lines: list[str]) -> str:
    """One repeated line would make the exporter refuse them all."""
    return "".join(sorted(set(lines)))

"""For hub/pool.py: what Kubernetes and SLURM have booked on each node, and the holders' changes."""

import json
import math
import re
import time
from pathlib import Path
from typing import Any

from cluster_os import holders, reservations
from cluster_os.kubernetes import Client, amount, requested
from cluster_os.reservations import Reservation
from cluster_os.system import Failure, read_json, run, write_file
from cluster_os.view import Values, View

from .gate_reports import slurm_node

# From the controller: how to reach the API, and each node's share. The agent may be restarting.
SHARES = Path("/run/cluster-os-jupyterhub/shares-v1.json")
CAPACITIES = SHARES.with_name("capacities-v1.json")
# With a longer limit, SLURM would start it on no node that has a later reservation.
HOLDER = f"""#!/bin/sh
#SBATCH --job-name={holders.NAME} --nodes=1 --time=1 --priority=TOP --constraint=jupyter
#SBATCH --no-requeue --output=/dev/null --chdir=/
PATH=/usr/bin:/bin
mkdir -p {holders.MARKS} && touch {holders.MARKS}/$SLURM_JOB_ID
until scontrol update JobId=$SLURM_JOB_ID TimeLimit=UNLIMITED; do sleep 2; done
exec sleep infinity
"""


def write_shares(view: View) -> None:
    """A node that publishes nothing for a moment keeps its last share."""
    shares = (read_json(SHARES) or {}).get("shares", {})
    for node in view.nodes.values():
        if values := view.published.get("kubernetes", {}).get(node.id):
            shares[node.name] = values.get("share")
    api = view.local.get("kubernetes", {}).get("api")
    write_file(SHARES, json.dumps({"api": api, "shares": shares}))


def capacities_by_group(view: View) -> Values | None:
    """As the hub has last reported them, if it has run on this node."""
    if not (found := read_json(CAPACITIES)):
        return None
    counts = {node.id: found["nodes"].get(node.name, 0) for node in view.nodes.values()}
    groups = {name: sum(counts.get(each, 0) for each in ids) for name, ids in view.groups.items()}
    return {"at": found["at"], "size": found["size"], "groups": groups}


def kubernetes_node(node: Values, shares: Values) -> Values:
    name, offered = node["metadata"]["name"], node["status"]["allocatable"]
    taints = node["spec"].get("taints", [])
    return {
        "name": name,
        "millicpus": round(1000 * amount(node["status"]["capacity"]["cpu"])),
        "limit": {
            "millicpus": round(1000 * amount(offered["cpu"])),
            "memory_mb": int(amount(offered["memory"])) >> 20,
            "gpus": int(amount(offered.get("nvidia.com/gpu", "0"))),
            "pods": int(amount(offered["pods"])),
        },
        "share": shares[name],
        "is_open": all(each["effect"] == "PreferNoSchedule" for each in taints),
    }


def kubernetes_pod(pod: Values) -> Values:
    return {
        "name": f"{pod['metadata']['namespace']}/{pod['metadata']['name']}",
        "node": pod["spec"]["nodeName"],
        "is_system": pod["spec"].get("priorityClassName", "").startswith("system-"),
        "request": {
            "millicpus": round(1000 * requested(pod, "cpu")),
            "memory_mb": math.ceil(requested(pod, "memory") / 2**20),
            "gpus": int(requested(pod, "nvidia.com/gpu")),
            "pods": 1,
        },
    }


def kubernetes() -> Values:
    known = read_json(SHARES)
    if not known or not known["api"]:
        raise Failure("Kubernetes does not answer")
    api = Client(**known["api"])
    active = "spec.nodeName!=,status.phase!=Succeeded,status.phase!=Failed"
    nodes = [e for e in api.items("/api/v1/nodes") if e["metadata"]["name"] in known["shares"]]
    return {
        "nodes": [kubernetes_node(each, known["shares"]) for each in nodes],
        "pods": list(map(kubernetes_pod, api.items(f"/api/v1/pods?fieldSelector={active}"))),
    }


def ask(*argv: str, stdin: str = "") -> str:
    return run(*argv, stdin=stdin, timeout=60)


def for_hub(reservation: Reservation) -> Values:
    users = sorted(reservation.users - {"root"}) if reservation.is_timetables else []
    times = {"start": reservation.start, "end": reservation.end}
    return {"name": reservation.name, "users": users} | times


def lending_node(line: str, reserved: list[Reservation]) -> Values:
    node, now = slurm_node(line), time.time()
    own = [each for each in reserved if each.end > now and node["name"] in each.nodes]
    is_taken = any(each.start <= now and not each.is_timetables for each in own)
    lends = node["is_open"] and node["takes_notebooks"] and not is_taken
    return node | {"lends": lends, "reservations": list(map(for_hub, own))}


def submit(booking: Values, every: list[str]) -> None:
    others = ",".join(name for name in every if name not in booking["nodes"])
    memory_mb, reservation = int(booking["memory_mb"]), booking["reservation"]
    options = [f"--mem={memory_mb}", f"--comment=pool-v1:{memory_mb}:{booking['key']}"]
    options += [f"--exclude={others}"] if others else []
    options += (
        [f"--reservation={reservation}"] if reservation.startswith(reservations.PREFIX) else []
    )
    ask("sbatch", *options, stdin=HOLDER)


def slurm(request: Values) -> Values:
    """Makes the request's changes first. `withdraw` spares a holder that has started meanwhile."""
    # A job would take a free core between the end of one waiting holder and its replacement.
    if request.get("book"):
        every = sorted(set(ask("sinfo", "--noheader", "--Node", "--format=%N").split()))
        for booking in request["book"]:
            submit(booking, every)
    for key, options in {"end": [], "withdraw": ["--state=PENDING"]}.items():
        if ids := [str(int(each)) for each in request.get(key, [])]:
            ask("scancel", "--quiet", *holders.SELECTION, *options, *ids)
    states = "--states=PENDING,CONFIGURING,RUNNING"
    listed = ask("squeue", "--noheader", *holders.SELECTION, states, "--sort=i", "-o", "%A %k %N")
    rows = re.findall(r"(?m)^(\d+) pool-v1:(\d+):(\S+) ?(\S*)$", listed)
    lines = ask("scontrol", "--oneliner", "show", "nodes").splitlines()
    reserved = reservations.read()
    return {
        "nodes": [lending_node(line, reserved) for line in lines if line.startswith("NodeName=")],
        "holders": [
            {"id": job, "memory_mb": int(memory_mb), "key": key, "node": node}
            for job, memory_mb, key, node in rows
        ],
    }


def answer(request: dict[str, Any]) -> object:
    if request["pool"] == "capacities":
        nodes = {str(name): int(count) for name, count in request["capacities"].items()}
        report = {"at": int(time.time()), "size": str(request["size"])[:80], "nodes": nodes}
        return write_file(CAPACITIES, json.dumps(report))
    return slurm(request) if request["pool"] == "slurm" else kubernetes()

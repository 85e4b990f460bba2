"""Turns the two reports of controller/gate_pool.py into the nodes of placement.py."""

from dataclasses import replace
from typing import Any

from placement import NOTHING, Amount, Lender, Node, Notebook, Reservation, room_for

Report = dict[str, Any]


def lender_of(node: Report, holders: list[Report]) -> Lender:
    def amount(size: Report) -> Amount:
        return Amount(1000 * size["cpus"], round(1024 * size["memory"]))

    return Lender(
        total=amount(node["total"]),
        free=amount(node["free"]),
        threads=node["threads"],
        is_open=node["lends"],
        is_asleep=node["is_asleep"],
        reservations=[Reservation(**each) for each in node["reservations"]],
        holders={
            each["id"]: Amount(1000 * node["threads"], each["memory_mb"])
            for each in holders
            if each["node"] == node["name"]
        },
    )


def node_of(node: Report, slurm: Lender | None) -> Node:
    limit, share = Amount(**node["limit"]), node["share"]
    if share is None:
        return Node(node["name"], limit, limit, limit, node["is_open"])
    usual = replace(limit, **share["usual"]).each(limit, min)
    own = usual if share["is_kept"] else replace(limit, millicpus=0, memory_mb=0)
    # SLURM takes a new size only once the node has no job.
    if slurm and slurm.total.millicpus + limit.millicpus > node["millicpus"]:
        own = own.each(limit - slurm.total, min)
    else:
        slurm = None
    is_owed = share["is_kept"] and not own.millicpus
    return Node(node["name"], limit, own, usual, node["is_open"], is_owed=is_owed, slurm=slurm)


def nodes_of(kubernetes: Report, slurm: Report) -> list[Node]:
    lenders = {each["name"]: lender_of(each, slurm["holders"]) for each in slurm["nodes"]}
    nodes = {each["name"]: node_of(each, lenders.get(each["name"])) for each in kubernetes["nodes"]}
    for pod in kubernetes["pods"]:
        if node := nodes.get(pod["node"]):
            request = Amount(**pod["request"])
            node.used += request
            node.has_users_pods |= not pod["is_system"] and replace(request, pods=0) != NOTHING
    return list(nodes.values())


def capacities(kubernetes: Report, slurm: Report, size: Report) -> dict[str, int]:
    """By node: the notebooks of this size that it holds in pods and in jobs, with no other work."""
    awake = [each | {"is_open": True} for each in kubernetes["nodes"]]
    system = [pod for pod in kubernetes["pods"] if pod["is_system"]]
    idle = [e | {"free": e["total"], "lends": True, "reservations": []} for e in slurm["nodes"]]
    nodes = nodes_of({"nodes": awake, "pods": system}, {"nodes": idle, "holders": []})
    found = {node.name: room_for([node], Notebook("", size), 0) for node in nodes}
    lent = {node.name: node.coming for node in nodes}
    for node in filter(lambda each: each["takes_notebooks"], idle):
        taken, total = lent.get(node["name"], NOTHING), node["total"]
        cores = (total["cpus"] - taken.millicpus // 1000) // node["threads"]
        fitting = [
            cores // -(-size["cpus"] // node["threads"]),
            (total["memory"] - taken.memory_mb / 1024) // size["memory"],
            *([total["gpus"] // size["gpus"]] if size["gpus"] else []),
        ]
        found[node["name"]] = found.get(node["name"], 0) + int(min(fitting))
    return found

"""A room of PCs under the hub's placement. As a program, it prints the figures of the manual's table
for the PCs on its input: test/cluster/services/pool.test.ts.
"""

import json
import sys
from dataclasses import asdict
from pathlib import Path
from unittest.mock import patch

TASKS = Path(__file__).resolve().parents[2]
sys.path += [str(TASKS / "jupyterhub/hub"), str(TASKS / "lib"), str(TASKS.parent)]

import ledger  # noqa: E402
from placement import Amount, Notebook, Plan, request_of  # noqa: E402

from tasks.kubernetes.controller import limits, share  # noqa: E402

SMALL = {"cpus": 1, "memory": 1, "gpus": 0, "hours": 4}
HUB = {"request": asdict(Amount(100, 256, 0, 1)), "is_system": True}


def reports_of(name, pc, is_server):
    """`pc`: its hardware, and what the playbooks write for Kubernetes and SLURM."""
    settings, cpus = pc["kubernetes"], pc["cpus"]
    is_kept = share.must_keep(settings, is_server)
    with patch.object(limits, "memory_mb", lambda: pc["memory_mb"]):
        published = share.published(settings, is_server) | {"is_kept": is_kept}
        memory_mb = limits.pods_mb(settings, is_server) - limits.EVICTION_MB
    limit = Amount(1000 * (cpus - settings["reserved_cpus"]), memory_mb, 0, 110)
    threads = cpus // pc["cores"]
    total = {
        "cpus": cpus - threads * pc["kept_cores"] * is_kept,
        "memory": pc["jobs_mb" if is_kept else "whole_mb"] / 1024,
        "gpus": 0,
    }
    pods = {"millicpus": 1000 * cpus, "limit": asdict(limit), "share": published, "is_open": True}
    jobs = {"total": total, "free": dict(total), "threads": threads, "reservations": []}
    jobs |= {"lends": True, "is_asleep": False, "takes_notebooks": True}
    return pods | {"name": name}, jobs | {"name": name}


class Room:
    def __init__(self, pcs, servers):
        both = [reports_of(f"pc{at}", pc, at < servers) for at, pc in enumerate(pcs)]
        self.kubernetes = {"nodes": [e[0] for e in both], "pods": [HUB | {"node": "pc0"}]}
        self.slurm = {"nodes": [e[1] for e in both], "holders": []}
        self.jobs = {each["name"]: each for each in self.slurm["nodes"]}
        self.count = 0

    def plan(self):
        return Plan(ledger.nodes_of(self.kubernetes, self.slurm), 0)

    def allocate(self, name, memory_mb, sign=1):
        """One core, as SLURM would. False if it has none."""
        node = self.jobs[name]
        free = {"cpus": node["free"]["cpus"] - sign * node["threads"]}
        free["memory"] = node["free"]["memory"] - sign * memory_mb / 1024
        if fits := min(free.values()) >= 0:
            node["free"] |= free
        return fits

    def book(self, plan):
        for each in plan.bookings:
            if name := next((e for e in each.nodes if self.allocate(e, each.memory_mb)), None):
                self.count += 1
                holder = {"id": str(self.count), "node": name, "memory_mb": each.memory_mb}
                self.slurm["holders"].append(holder)

    def start(self, size=SMALL, user="ada"):
        """Gives the last outcome."""
        (plan := self.plan()).add(Notebook(user, size))
        self.book(plan)
        outcome = self.plan().add(Notebook(user, size))
        if outcome.stage == "placed":
            pod = {"node": outcome.node, "request": asdict(request_of(size)), "is_system": False}
            self.kubernetes["pods"].append(pod)
        return outcome

    def give_back(self):
        surplus = self.plan().surplus()
        for each in [each for each in self.slurm["holders"] if each["id"] in surplus]:
            self.allocate(each["node"], each["memory_mb"], -1)
            self.slurm["holders"].remove(each)

    def fill_with_jobs(self):
        for name in self.jobs:
            while self.allocate(name, 500):
                pass

    def free_cores(self):
        return sum(each["free"]["cpus"] // each["threads"] for each in self.slurm["nodes"])


def figures(pcs, servers):
    """Notebooks with no job and with a full queue; cores with no notebook and beside 30."""
    room, busy = Room(pcs, servers), Room(pcs, servers)
    most = sum(ledger.capacities(room.kubernetes, room.slurm, SMALL).values())
    busy.fill_with_jobs()
    at_once = sum(busy.start().stage == "placed" for _ in range(most))
    idle = room.free_cores()
    as_jobs = sum(room.start().stage != "placed" for _ in range(30))
    return [most, at_once, idle, max(room.free_cores() - as_jobs, 0)]


if __name__ == "__main__":
    print(json.dumps([figures(**each) for each in json.load(sys.stdin)]))

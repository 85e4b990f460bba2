"""What the hub's pages show of the cluster, from the commands that an operator would use."""

import grp
import json
import pwd
import re
from collections import Counter
from collections.abc import Callable
from datetime import datetime, timedelta
from itertools import pairwise
from typing import Any

import gate_jobs
from cluster_os.system import Failure, run
from gate_users import Account, account_of, as_user, settings

CLOSED = re.compile("DOWN|DRAIN|FAIL|NOT_RESPONDING|UNKNOWN")
USAGE_DAYS, STEP_DAYS = 30, 3


def cluster_os(*words: str) -> Any:
    return json.loads(run("cluster-os", *words, "--json", timeout=60))


def of_role(role: str, *words: str) -> Any:
    if role not in settings()["roles"]:
        raise Failure(f"the role {role} is off")
    return cluster_os(role, *words)


def status() -> dict[str, object]:
    found = cluster_os("status")
    nodes = [
        node
        | {
            "is_up": node["state"] in ("alive", "suspect"),
            "notes": ["high CPU load" if each == "loaded" else each for each in node["notes"]],
        }
        for node in found["nodes"]
        if node["state"] != "left"
    ]
    services = [each for each in found["services"] if not each.get("isOff")]
    return {key: found[key] for key in ("health", "problems")} | {
        "nodes": nodes,
        "services": services,
    }


def gpus_in(resources: str) -> int:
    return sum(map(int, re.findall(r"gres/gpu=(\d+)", resources)))


def slurm_node(line: str) -> dict[str, object]:
    head, _, reason = line.partition(" Reason=")
    node = dict(re.findall(r"(\w+)=(\S*)", head))
    cpus, memory, gpus = int(node["CPUEfctv"]), int(node["RealMemory"]), gpus_in(node["CfgTRES"])
    return {
        "name": node["NodeName"],
        "total": {"cpus": cpus, "memory": memory / 1024, "gpus": gpus},
        "free": {
            "cpus": cpus - int(node["CPUAlloc"]),
            "memory": (memory - int(node["AllocMem"])) / 1024,
            "gpus": gpus - gpus_in(node["AllocTRES"]),
        },
        "threads": int(node["ThreadsPerCore"]),
        "is_open": not CLOSED.search(node["State"]),
        "is_reserved": "RESERVED" in node["State"],
        "reason": reason.partition(" [")[0] or node["State"].lower(),
        "takes_notebooks": "jupyter" in node["AvailableFeatures"].split(","),
    }


def slurm() -> list[dict[str, object]]:
    lines = run("scontrol", "--oneliner", "show", "nodes", timeout=60).splitlines()
    return [slurm_node(line) for line in lines if line.startswith("NodeName=")]


def lessons() -> list[dict[str, list[str]]]:
    """The timetable's lessons that admit notebooks now. The others have no user but root."""
    listed = run("scontrol", "--oneliner", "show", "reservations", timeout=60)
    found = re.findall(r"(?m)^ReservationName=timetable-for-.* Nodes=(\S+) .* Users=(\S+)", listed)
    return [
        {"users": users.split(","), "nodes": run("scontrol", "show", "hostnames", nodes).split()}
        for nodes, users in found
        if users != "root"
    ]


def time_limits() -> dict[str, int]:
    """The longest job of each user who has a limit in their default account, in minutes."""
    listed = run("scontrol", "--oneliner", "show", "assoc_mgr", "flags=assoc", timeout=60)
    found = re.findall(r" UserName=([^\s(]+)\(.* DefAssoc=Yes .* MaxWallPJ=(\d+)", listed)
    return {user: int(minutes) for user, minutes in found}


def use_by_user() -> dict[str, Counter[str]]:
    """In steps of some days, as slurmdbd and sacct each hold a whole answer in memory."""
    options = ["-anXPT", "--format=JobIDRaw,User,ElapsedRaw,AllocCPUS,AllocTRES"]
    now = datetime.now().replace(microsecond=0)
    times = [(now - timedelta(days)).isoformat() for days in range(USAGE_DAYS, -1, -STEP_DAYS)]
    used: dict[str, Counter[str]] = {}
    seen: set[str] = set()
    for start, end in pairwise(times):
        for line in run("sacct", *options, "-S", start, "-E", end, timeout=100).splitlines():
            job, user, elapsed, cpus, resources = line.split("|")
            seconds = {"cpu": int(elapsed) * int(cpus), "gpu": int(elapsed) * gpus_in(resources)}
            used.setdefault(user, Counter()).update(jobs=int(job not in seen), **seconds)
            seen.add(job)
    return used


def usage() -> dict[str, object]:
    """A person counts in each of their groups."""
    if "accounting" not in settings()["roles"]:
        raise Failure("the role accounting is off")
    used = use_by_user()

    def rows(sums: list[tuple[str, object, Counter[str]]]) -> list[dict[str, object]]:
        return [
            {"name": name, "about": about, "jobs": own["jobs"]}
            | {key: own[key] / 3600 for key in ("cpu", "gpu")}
            for name, about, own in sorted(sums, key=lambda each: -each[2]["cpu"])
            if own["jobs"]
        ]

    comments = {each.pw_name: each.pw_gecos for each in pwd.getpwall()}
    groups = [each for each in grp.getgrall() if each.gr_gid >= 1000]
    return {
        "users": rows([(name, comments.get(name, ""), own) for name, own in used.items()]),
        "groups": rows(
            [
                (
                    e.gr_name,
                    len(e.gr_mem),
                    sum((used.get(m, Counter()) for m in e.gr_mem), Counter()),
                )
                for e in groups
            ]
        ),
    }


def disk(account: Account) -> Any:
    # Exit code 1: something was not counted.
    text = as_user(account, "nice", "cluster-os", "du", "--json", codes=(0, 1), limit_s=1500)
    if not text:
        raise Failure("your home cannot be read")
    return json.loads(text)


def report(name: str, user: str) -> object:
    if user:
        own = {"queue": gate_jobs.queue, "ended": gate_jobs.ended, "disk": disk}
        return own[name](account_of(user))
    common: dict[str, Callable[[], object]] = {
        "status": status,
        "slurm": slurm,
        "lessons": lessons,
        "time_limits": time_limits,
        "usage": usage,
        "history": lambda: of_role("monitoring", "history"),
        "backups": lambda: of_role("backup", "list")[-10:],
    }
    return common[name]()

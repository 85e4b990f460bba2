"""What the hub's pages show of the cluster, from the commands that an operator would use."""

import grp
import json
import pwd
import re
from collections import Counter
from collections.abc import Callable
from typing import Any

from cluster_os.system import Failure, run

from . import gate_jobs, gate_lessons, gate_own_jobs
from .gate_users import Account, account_of, as_user, settings

# A node that sleeps or wakes is open.
CLOSED = re.compile("(?<!_)DOWN|DRAIN|FAIL|UNKNOWN|^(?!.*POWER).*NOT_RESPONDING")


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


def slurm_node(line: str) -> dict[str, Any]:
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
        "is_asleep": "POWER" in node["State"],
        "is_reserved": "RESERVED" in node["State"],
        "reason": reason.partition(" [")[0] or node["State"].lower(),
        "takes_notebooks": "jupyter" in node["AvailableFeatures"].split(","),
    }


def slurm() -> list[dict[str, object]]:
    lines = run("scontrol", "--oneliner", "show", "nodes", timeout=60).splitlines()
    return [slurm_node(line) for line in lines if line.startswith("NodeName=")]


def time_limits() -> dict[str, int]:
    """The longest job of each user who has a limit in their default account, in minutes."""
    listed = run("scontrol", "--oneliner", "show", "assoc_mgr", "flags=assoc", timeout=60)
    found = re.findall(r" UserName=([^\s(]+)\(.* DefAssoc=Yes .* MaxWallPJ=(\d+)", listed)
    return {user: int(minutes) for user, minutes in found}


def usage() -> dict[str, object]:
    """A person counts in each of their groups."""
    used = {name: Counter(own) for name, own in of_role("accounting", "usage")["users"].items()}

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
        own = {"queue": gate_jobs.queue, "mine": gate_own_jobs.mine, "disk": disk}
        return own[name](account_of(user))
    common: dict[str, Callable[[], object]] = {
        "status": status,
        "slurm": slurm,
        "lessons": gate_lessons.open_lessons,
        "next_lessons": gate_lessons.next_lessons,
        "time_limits": time_limits,
        "usage": usage,
        "history": lambda: of_role("monitoring", "history"),
        "backups": lambda: [e for e in of_role("backup", "list") if "complete" in e][-10:],
    }
    return common[name]()

"""Decides whether a node can take a new size now. At its start, kubelet ends the pods whose
requests no longer fit."""

import re
from typing import Any

from cluster_os.kubernetes import Client

SUFFIXES = (
    {"": 1, "m": 1e-3}
    | {name: 1000**power for power, name in enumerate("kMGTPE", 1)}
    | {f"{name}i": 1024**power for power, name in enumerate("KMGTPE", 1)}
)
# kubelet keeps its threshold for evictions from the pods.
EVICTION_MB = 100


def amount(quantity: str) -> float:
    number, suffix = re.findall(r"^([\d.]+(?:e-?\d+)?)(\w*)$", quantity)[0]
    return float(number) * float(SUFFIXES[suffix])


def requested(pod: dict[str, Any], resource: str) -> float:
    spec = pod["spec"]
    sidecars = [each for each in spec.get("initContainers", []) if each.get("restartPolicy")]
    requests = [each["resources"].get("requests", {}) for each in spec["containers"] + sidecars]
    return sum(amount(each.get(resource, "0")) for each in requests)


def would_end_pods(api: Client, name: str, reserved_cpus: int, pods_mb: int) -> bool:
    node = api.call("GET", f"/api/v1/nodes/{name}")
    if node is None:
        return False
    running = f"spec.nodeName={name},status.phase!=Succeeded,status.phase!=Failed"
    pods = api.items(f"/api/v1/pods?fieldSelector={running}")
    sizes = {
        "cpu": amount(node["status"]["capacity"]["cpu"]) - reserved_cpus,
        "memory": (pods_mb - EVICTION_MB) * 2**20,
    }
    return any(
        size < amount(node["status"]["allocatable"][resource])
        and size < sum(requested(pod, resource) for pod in pods)
        for resource, size in sizes.items()
    )

"""Decides whether a node can take a new size now. At its start, kubelet ends the pods whose
requests no longer fit."""

from cluster_os.kubernetes import Client, amount, requested

from .limits import EVICTION_MB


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

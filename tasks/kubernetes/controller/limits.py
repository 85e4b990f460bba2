"""What kubelet keeps from pods, with either distribution: docs/operate/limits.md."""

import os

from .common import Settings

# The control plane runs outside any pod, in the pods' part of the node.
SERVER_MB = 768
# What a small server still leaves to pods: the hub and one notebook.
MIN_PODS_MB = 1536
# kubelet keeps it from the pods.
EVICTION_MB = 100
KUBELET = {
    # Under cgroup v2, kubelet would kill all processes of a container when one runs out of memory.
    "singleProcessOOMKill": True,
    "podPidsLimit": 4096,
    # By default, a full /shared on the system disk would evict all pods.
    "evictionHard": {
        "memory.available": f"{EVICTION_MB}Mi",
        "nodefs.available": "5%",
        "imagefs.available": "5%",
        "nodefs.inodesFree": "5%",
        "imagefs.inodesFree": "5%",
    },
    # k3s would keep pods away until another tenth of the disk is free.
    "evictionMinimumReclaim": {"nodefs.available": "0", "imagefs.available": "0"},
}


def memory_mb() -> int:
    return os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") >> 20


def server_mb(settings: Settings) -> int:
    if settings.get("distribution") == "upstream" and not settings.get("has_budget"):
        return 0
    share_mb = memory_mb() - settings["reserved_mb"] - settings.get("jobs_mb", 0)
    return max(0, min(SERVER_MB, share_mb - MIN_PODS_MB))


def pods_mb(settings: Settings, is_server: bool) -> int:
    if settings["left_out"]:
        return 0
    return memory_mb() - settings["reserved_mb"] - (server_mb(settings) if is_server else 0)


def kept_mb(settings: Settings, is_server: bool) -> int:
    """What pods have without borrowing, on a node that keeps its share."""
    return pods_mb(settings, is_server) - settings.get("jobs_mb", 0)

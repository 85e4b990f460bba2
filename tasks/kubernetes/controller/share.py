"""Whether this node keeps a share for pods, or lends all of it to SLURM: decision 0053."""

from cluster_os.holders import KEPT
from cluster_os.view import Values

from .api import Api
from .common import Settings
from .limits import EVICTION_MB, kept_mb


def has_pods(api: Api, name: str) -> bool:
    """Other than the cluster's own and those that every node has."""
    active = f"spec.nodeName={name},status.phase!=Succeeded,status.phase!=Failed"
    return any(
        not pod["spec"].get("priorityClassName", "").startswith("system-")
        and all(each["kind"] != "DaemonSet" for each in pod["metadata"].get("ownerReferences", []))
        for pod in api.items(f"/api/v1/pods?fieldSelector={active}")
    )


def must_keep(settings: Settings, is_server: bool) -> bool:
    return is_server or not settings.get("jobs_mb")


def lend_when_empty(api: Api, name: str) -> None:
    if KEPT.exists() and not has_pods(api, name):
        KEPT.unlink()


def published(settings: Settings, is_server: bool) -> Values | None:
    """None on a node without SLURM."""
    if not (cpus := settings.get("kept_cpus")):
        return None
    usual = {"millicpus": 1000 * cpus, "memory_mb": kept_mb(settings, is_server) - EVICTION_MB}
    return {"usual": usual, "is_kept": KEPT.exists()}

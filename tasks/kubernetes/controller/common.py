"""Paths, settings, and running programs."""

import socket
from pathlib import Path
from typing import Any, TypedDict

from cluster_os.system import Failure, read_json, run

ROLE = "kubernetes"
STATE = Path("/var/lib/cluster-os-kubernetes")
# Held during a recovery, so that the controller does not start etcd meanwhile.
RECOVERY_LOCK = STATE / "recovery.lock"
# What root's kubectl uses.
KUBECONFIG = STATE / "kubectl.conf"
TOOL = Path(__file__).resolve().parent.parent
PODS = "10.42.0.0/16"
API_PORT, KUBELET_PORT = 6443, 10250
# On every node it leads to a server that works.
LOCAL_PORT = 6445
LOCAL_API = f"https://127.0.0.1:{LOCAL_PORT}"


class Settings(TypedDict):
    """Written by the playbook: tasks/kubernetes/vars.yml."""

    distribution: str
    left_out: str
    container: bool
    reserved_cpus: int
    reserved_mb: int
    # The share that a node with SLURM keeps for pods, and the memory that they may borrow from jobs.
    kept_cpus: int
    jobs_mb: int
    has_budget: bool
    worker_access: str
    mutating: bool
    artifact_folder: str
    artifacts: dict[str, str]
    k3s: dict[str, Any]
    secret: str


def read_settings() -> Settings:
    settings: Settings | None = read_json(STATE / "settings.json")
    if settings is None:
        raise Failure("the role kubernetes has not run on this node")
    return settings


def systemctl(verb: str, *units: str) -> None:
    run("systemctl", *verb.split(), *units)


def answers(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=1).close()
        return True
    except OSError:
        return False

"""The Kubernetes API, with this node's credentials."""

from typing import Any

from cluster_os.kubernetes import Client

from .common import API_PORT, STATE

CREDENTIALS = {"authority": str(STATE / "server-ca.crt"), "identity": str(STATE / "kubectl.pem")}


class Api(Client):
    def __init__(self, address: str) -> None:
        super().__init__(address, API_PORT, **CREDENTIALS)


def is_ready(node: dict[str, Any] | None) -> bool:
    conditions = (node or {}).get("status", {}).get("conditions", [])
    return any(each["type"] == "Ready" and each["status"] == "True" for each in conditions)


def refusals_of(node: dict[str, Any]) -> list[dict[str, Any]]:
    """Warnings for a node that is Ready and takes no new pods. A site's own taints are its plan."""
    conditions = node.get("status", {}).get("conditions", [])
    found = [
        (each["type"], "it returns when that ends; see: kubectl describe node NODE")
        for each in conditions
        if each["type"].endswith(("Pressure", "Unavailable")) and each["status"] == "True"
    ]
    if node.get("spec", {}).get("unschedulable"):
        found.append(("it is cordoned", "kubectl uncordon NODE"))
    return [{"what": f"NODE: takes no pods: {why}", "fix": fix} for why, fix in found]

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

"""Calls kubectl, and reads and writes the hub's Secrets, which outlive any node."""

import base64
import json
import os
import time
from typing import Any

from cluster_os.system import run

from .accounts import SETTINGS


def kubectl(*words: str, stdin: str = "") -> str:
    """With a home of its own, so that it takes this node's credentials and not root's."""
    argv = ["/usr/local/bin/kubectl", "--namespace=jupyter", "--request-timeout=60s", *words]
    return run(*argv, stdin=stdin, env={"HOME": str(SETTINGS.parent), "PATH": os.defpath})


class Secret:
    """As it was when it was read. `data` is empty if it does not exist."""

    def __init__(self, name: str) -> None:
        found = kubectl("get", "secret", name, "--ignore-not-found", "--output=json")
        new: Any = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}}
        self._object: dict[str, Any] = json.loads(found) if found else new
        encoded: dict[str, str] = self._object.get("data", {})
        self.data = {key: base64.b64decode(text).decode() for key, text in encoded.items()}

    def write(self, data: dict[str, str]) -> None:
        """Fails if another server has been faster, and the controller tries again."""
        if data == self.data:
            return
        encoded = {key: base64.b64encode(text.encode()).decode() for key, text in data.items()}
        verb = "replace" if "resourceVersion" in self._object["metadata"] else "create"
        text = json.dumps(self._object | {"data": encoded})
        self._object = json.loads(kubectl(verb, "--output=json", "-f", "-", stdin=text))
        self.data = data


def refresh_pod() -> None:
    """A pod gets a changed Secret within two minutes, or at once when the pod itself changes."""
    kubectl("annotate", "pods", "-l", "app=hub", "--overwrite", f"cluster-os/read={time.time()}")

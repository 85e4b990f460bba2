"""Paths, and what several parts ask of the Kubernetes API."""

import hashlib
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from cluster_os.kubernetes import Client
from cluster_os.system import Failure

STATE = Path("/var/lib/cluster-os-apps")
# How to reach the API, for the role's removal.
API_FILE = STATE / "api.json"
PROGRAMS = Path("/opt/cluster-os/apps")
SHARED = Path("/shared/kubernetes")
NAMESPACE = "cluster-os-apps"

Object = dict[str, Any]
# Of the current pass, for the status.
FAILURES: list[str] = []


def annotation(item: Object, name: str) -> str:
    return str(item["metadata"].get("annotations", {}).get(name, ""))


@contextmanager
def for_one(item: Object) -> Iterator[None]:
    """One user's object must not stop the work on the others. The next pass tries it again."""
    try:
        yield
    except (Failure, OSError) as error:
        FAILURES.append(f"{item['metadata']['name']}: {error}")


def warn(api: Client, kind: str, item: Object, reason: str, message: str) -> None:
    """An event for `kubectl describe`, made again when the last has expired."""
    about = {key: item["metadata"][key] for key in ("name", "namespace", "uid")}
    name = "cluster-os." + hashlib.sha256(f"{about['uid']} {message}".encode()).hexdigest()[:16]
    events = f"/api/v1/namespaces/{about['namespace']}/events"
    if "deletionTimestamp" in item["metadata"] or api.call("GET", f"{events}/{name}"):
        return
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    event = {
        "metadata": {"name": name},
        "involvedObject": {"apiVersion": "v1", "kind": kind, **about},
        "type": "Warning",
        "reason": reason,
        "message": message,
        "source": {"component": "cluster-os"},
        "firstTimestamp": now,
        "lastTimestamp": now,
    }
    api.call("POST", events, event)

"""The TCP ports above 1023 that roles open at the cluster's address. All others are closed."""

import json
from collections.abc import Iterable
from pathlib import Path

from .system import read_json, write_file

PORTS = Path("/var/lib/cluster-os-open-ports")


def set_open_ports(role: str, ports: Iterable[int]) -> None:
    """Call it on each node. Name no port that a user can serve on: it gets the hub's cookie."""
    write_file(PORTS / f"{role}.json", json.dumps(sorted(ports)), 0o644)


def open_ports() -> set[int]:
    return {int(port) for file in PORTS.glob("*.json") for port in read_json(file) or []}

"""How far this node's update has come. It is stored at each step, so it outlasts a reboot."""

import json
from dataclasses import asdict, dataclass
from pathlib import Path

from cluster_os.system import read_json, write_file
from cluster_os.view import known_fields

STATE = Path("/var/lib/cluster-os-system")
FILE = STATE / "update-v1.json"


@dataclass
class Record:
    # The run, and the step in it: checking, waiting, one of schedule.BUSY, done, failed or idle.
    at: int = 0
    phase: str = "idle"
    note: str = ""
    turn_request: str = ""
    # The update, and not the operator, has put the node into maintenance.
    held: bool = False
    # An installation has begun, and the node has not been seen to work since.
    is_changed: bool = False
    # With --force: the node may be needed for the services to start, or they did not work before.
    is_forced: bool = False
    was_ready: bool = True
    # The run is the weekly one. With one or two nodes, that leaves the reboot to the operator.
    is_weekly: bool = False
    may_reboot: bool = True
    # Why the weekly run has ended early, and the last one in which the node drained in vain.
    setback: str = ""
    drained_in: int = 0
    # Its place in the weekly run while it could start, lowest first. Otherwise 0.
    rank: int = 0
    # The kernel that the next boot tries, and the last one that did not work here.
    kernel: str = ""
    bad_kernel: str = ""
    # The kernel that is tried whenever somebody restarts the machine.
    next_kernel: str = ""
    # From the last look at the archive.
    checked: int = 0
    check_error: str = ""
    count: int = 0
    security: int = 0
    lacks_security: bool = False
    # When the node last had all updates, and since when it has known of others.
    updated: int = 0
    found: int = 0
    # Whether the node has reached the archive by itself, and in which run it has last tried.
    reaches: bool = False
    tried_in: int = 0

    @staticmethod
    def load() -> "Record":
        stored = read_json(FILE) or {}
        # A record without `updated` still has the start of its last complete run.
        updated = stored.get("at", 0) * (stored.get("phase") == "done")
        return Record(**{"updated": updated} | known_fields(Record, stored))

    def save(self) -> None:
        write_file(FILE, json.dumps(asdict(self)), 0o644)

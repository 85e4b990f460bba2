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
    # The kernel that the next boot tries, and the last one that did not work here.
    kernel: str = ""
    bad_kernel: str = ""
    # From the last look at the archive.
    checked: int = 0
    check_error: str = ""
    count: int = 0
    security: int = 0
    lacks_security: bool = False
    # Whether the node has reached the archive by itself, and in which run it has last tried.
    reaches: bool = False
    tried_in: int = 0

    @staticmethod
    def load() -> "Record":
        return Record(**known_fields(Record, read_json(FILE) or {}))

    def save(self) -> None:
        write_file(FILE, json.dumps(asdict(self)), 0o644)

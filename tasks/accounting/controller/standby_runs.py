"""A standby's part of the controller: it starts standby.py's unit when a snapshot has arrived."""

import time
from contextlib import suppress
from pathlib import Path

from cluster_os.system import invocation, read_text, run
from cluster_os.view import Values

from .common import REPAIR_S, STANDBY_FAILURE

# The agent's: docs/extend/services.md.
SNAPSHOTS = Path("/var/lib/cluster-os/state/services/accounting")
UNIT = "cluster-os-accounting-standby.service"
# A smaller one has less than standby.py's MIN_BYTES of SQL, or little more.
MIN_SNAPSHOT_BYTES = 2**18
PAUSE_S = 50


def large_snapshots() -> set[str]:
    found = set()
    for each in SNAPSHOTS.glob("*-*.tar.gz"):
        with suppress(FileNotFoundError):
            if each.stat().st_size >= MIN_SNAPSHOT_BYTES:
                found.add(each.name)
    return found


class StandbyRuns:
    def __init__(self) -> None:
        self._seen: set[str] = set()
        self._started = float("-inf")

    def start_if_due(self) -> None:
        has_failed, found = STANDBY_FAILURE.exists(), large_snapshots()
        is_rested = time.monotonic() - self._started >= (REPAIR_S if has_failed else PAUSE_S)
        if is_rested and (has_failed or found - self._seen) and not invocation(UNIT):
            run("systemctl", "start", "--no-block", UNIT)
            self._seen, self._started = found, time.monotonic()

    def values(self, name: str) -> Values:
        if not (reason := read_text(STANDBY_FAILURE).partition("\n")[0]):
            return {}
        what = f"{name}: a failover would first load the job history: {reason}"
        return {
            "protection": {
                "warnings": [
                    {
                        "what": what,
                        "fix": f"on NODE, check the free space in /var, and see: journalctl -u {UNIT}",
                    }
                ]
            }
        }

"""On the leader: has slurmctld save the changes that it would keep in memory for five minutes.

Those are jobs that the backfill scheduler has started or that have failed with their node, accounts
and limits from slurmdbd, and nodes that SLURM has taken out itself. A successor that lacks a job's
start would start it again.
"""

import math
import re
import threading
import time
from contextlib import suppress

from cluster_os.system import Failure, run

from . import slurm
from .slurm import JOB_STATE

# With SLURM's 5 s between saves of the queue, and 2 s for the copy, this is within the 10 s of
# docs/operate/slurm.md.
BUSY_S = 1
# Accounts are saved at once. No job can start while none is pending.
IDLE_S = 5
COUNTERS = re.compile(
    r"^(?:Data since .*|Jobs failed: .*|\s*Total backfilled jobs .*"
    r"|\s*ACCOUNTING_UPDATE_MSG .*?count:\d+)",
    re.MULTILINE,
)


class Saver(threading.Thread):
    """A thread, because the controller's checks may wait for a mount that hangs."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self._counters: list[str] | None = None
        self._saved_ns = 0
        self._has_pending = False
        self._asked_at = -math.inf

    def request(self) -> None:
        self._counters = None

    def run(self) -> None:
        while True:
            if slurm.is_leader():
                with suppress(Failure, OSError):
                    self.step()
            else:
                self.request()
            time.sleep(BUSY_S)

    def step(self) -> None:
        # Whatever makes a job pending also saves the queue, as late as any start that follows it.
        saved_ns = JOB_STATE.stat().st_mtime_ns if JOB_STATE.exists() else 0
        is_due = self._has_pending or time.monotonic() - self._asked_at >= IDLE_S
        if saved_ns != self._saved_ns:
            self._has_pending = bool(slurm.ask("squeue", "-ah", "-t", "PENDING", "-o", "%t"))
            self._saved_ns, is_due = saved_ns, True
        if not is_due:
            return
        self._asked_at = time.monotonic()
        counters = COUNTERS.findall(slurm.ask("sdiag"))
        if counters != self._counters:
            run(slurm.SCRIPT, "controller-save", timeout=slurm.TIMEOUT_S)
            self._counters = counters

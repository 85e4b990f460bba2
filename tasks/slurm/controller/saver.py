"""On the leader: has slurmctld save what no client waits for, and it would keep for five minutes.

Those are accounts and limits from slurmdbd, and nodes and jobs that have failed.
"""

import re
import threading
import time
from contextlib import suppress

from cluster_os.system import Failure, run

from . import slurm

POLL_S = 5
COUNTERS = re.compile(
    r"^(?:Data since .*|Jobs failed: .*|\s*ACCOUNTING_UPDATE_MSG .*?count:\d+)", re.MULTILINE
)


class Saver(threading.Thread):
    """A thread, because the controller's checks may wait for a mount that hangs."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self._counters: list[str] | None = None

    def request(self) -> None:
        self._counters = None

    def run(self) -> None:
        while True:
            if slurm.is_leader():
                with suppress(Failure, OSError):
                    self.step()
            else:
                self.request()
            time.sleep(POLL_S)

    def step(self) -> None:
        counters = COUNTERS.findall(slurm.ask("sdiag"))
        if counters != self._counters:
            run(slurm.SCRIPT, "controller-save", timeout=slurm.TIMEOUT_S)
            self._counters = counters

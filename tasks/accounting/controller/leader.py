"""The leader's part of the controller: the accounts in the database, and the state of the dump."""

import json
import time
from pathlib import Path

from cluster_os.system import Failure, Waiting, invocation, log, read_text, run, succeeds
from cluster_os.view import Values

from .common import DUMP, DUMP_FAILURE, REPAIR_S
from .plan import Outcome, Plan

PROGRAM = Path(__file__).parent.parent / "cluster-os-accounting"
# It may wait for a dump, and a class of new users takes minutes on a slow machine.
SYNC_LIMIT_S = 1800
# After a refused change, and while jobs still use the association of a removed user.
REFUSED_S, UNFINISHED_S = 10, 50
LOGGED_COMMANDS = 20
# The agent copies at most 256 MiB of a role's state.
WARN_BYTES = 128 * 2**20


class Leader:
    def __init__(self) -> None:
        # The run of slurmdbd that has finished starting.
        self.started = ""
        # What the last sync rested on, and until when it holds.
        self.synced: tuple[object, float] = (None, 0)
        self.problem = ""
        self.unknown: list[str] = []

    def require_database(self) -> None:
        running = invocation("slurmdbd.service")
        if not running or running != self.started:
            self.started = ""
            if not running or not succeeds("systemctl", "-q", "is-active", "slurmdbd.service"):
                raise Waiting("starting the database")
            self.started = running

    def sync(self, plan: Plan) -> None:
        """A change that SLURM refuses is left to `check`: the other accounts work."""
        self.unknown = plan["unknown"]
        inputs = self.started, plan["accounts"], plan["users"]
        if inputs == self.synced[0] and time.monotonic() < self.synced[1]:
            return
        self.synced = (None, 0)
        argv = ("runuser", "-u", "slurm", "--", str(PROGRAM), "sync")
        outcome: Outcome = json.loads(run(*argv, stdin=json.dumps(plan), timeout=SYNC_LIMIT_S))
        for command in outcome["done"][:LOGGED_COMMANDS]:
            log(command)
        if more := outcome["done"][LOGGED_COMMANDS:]:
            log(f"and {len(more)} more changes")
        self.problem = outcome["problem"]
        holds_s = REPAIR_S if outcome["is_finished"] else UNFINISHED_S
        self.synced = inputs, time.monotonic() + (REFUSED_S if self.problem else holds_s)

    def check(self) -> None:
        if failure := dump_failure():
            succeeds("systemctl", "start", "--no-block", "cluster-os-accounting-dump.service")
            raise Failure(failure)
        if self.problem:
            raise Failure(self.problem)

    def values(self) -> Values:
        notes = []
        dump = DUMP.stat() if DUMP.exists() else None
        if dump and dump.st_size > WARN_BYTES:
            advice = "lower accounting_keep_step_days or accounting_keep_months"
            notes.append(f"the dump has {dump.st_size // 2**20} of at most 256 MiB: {advice}")
        if self.unknown:
            notes.append(f"limits are set for unknown users or groups: {', '.join(self.unknown)}")
        protection: Values = {"last_good": {"dump": 0}}
        if failure := dump_failure():
            warning = {"what": failure, "fix": "check the free space in /var on its leader"}
            dumped = {"dump": int(dump.st_mtime)} if dump else {}
            protection = {"last_good": dumped, "warnings": [warning]}
        return {"status": "; ".join(notes), "protection": protection}


def dump_failure() -> str:
    reason = read_text(DUMP_FAILURE).partition("\n")[0]
    return reason and f"the job history is not being copied: {reason}"

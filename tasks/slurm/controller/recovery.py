"""Returns this node to service after SLURM has taken it out, and keeps an operator's drain."""

import os
import re
import time
from contextlib import suppress
from pathlib import Path

from cluster_os.system import Failure, log, read_text, run, write_file

from . import slurm
from .slurm import DRAINED, SPOOL, NodeState

# The reasons that SLURM 24.11 gives by itself. Any other is an operator's.
BY_SLURM = re.compile(
    r"Duplicate jobid|Kill task failed(?: \(.*\))?|(?:Prolog|Epilog) error|Prolog/Epilog failure"
    r"|Job env setup error|batch job complete failure|SlurmdSpoolDir is full|Bad core count"
    r"|Node unexpectedly rebooted|Not responding|ResumeTimeout reached|reboot timed out"
    r"|(?:Low (?:RealMemory|CPUs|TmpDisk|socket\*core\*thread count)|CoreSpec differ)(?:[ ,].*)?"
    r"|gres/\S+ .*(?:count|reported|configured).*"
)
# Before the first return and each further one within WINDOW_S. After the last, it takes an operator.
DELAYS_S = (20, 60, 300, 900)
WINDOW_S = 6 * 3600
MIN_SPOOL_BYTES = 16 * 2**20
SIGKILL_BIT = 1 << 8


def leftover(job_ids: set[str], proc: Path = Path("/proc")) -> str:
    """Names a process that outlives SIGKILL or its job. `job_ids`: those that SLURM has here."""
    for folder in proc.glob("[0-9]*"):
        with suppress(OSError):
            status = dict(re.findall(r"(?m)^(\w+):\t(.*)", read_text(folder / "status")))
            pending = int(status.get("SigPnd", "0"), 16) | int(status.get("ShdPnd", "0"), 16)
            if status.get("State", "").startswith("D") and pending & SIGKILL_BIT:
                return f"the process {folder.name} cannot be killed"
            # Users can give their own processes that name.
            if status.get("Name") == "slurmstepd" and status.get("Uid", "").startswith("0\t"):
                job = re.match(r"slurmstepd: \[(\d+)\.", read_text(folder / "cmdline"))
                if job and job[1] not in job_ids:
                    return f"the process {folder.name} of the ended job {job[1]} still runs"
    return ""


def obstacle(name: str) -> str:
    """Why the next job would fail here too. The caller has checked the daemons and the mounts."""
    disk = os.statvfs(SPOOL)
    if disk.f_bfree * disk.f_frsize < MIN_SPOOL_BYTES or disk.f_flag & os.ST_RDONLY:
        return f"{SPOOL} is full or read-only"
    states = "RUNNING,SUSPENDED,STOPPED,CONFIGURING"
    return leftover(set(slurm.ask("squeue", "-ah", "-w", name, "-t", states, "-o", "%A").split()))


class Recovery:
    def __init__(self) -> None:
        self._returns: list[float] = []
        self._out_since: float | None = None

    def note_in_service(self) -> None:
        DRAINED.unlink(missing_ok=True)
        # Past the limit, only an operator can have resumed it.
        if self._out_since is not None and len(self._returns) >= len(DELAYS_S):
            self._returns = []
        self._out_since = None

    def note_drained_by_hand(self, reason: str) -> None:
        write_file(DRAINED, reason)
        self._out_since = None

    def attempt(self, node: NodeState) -> int:
        """The seconds until the node returns; 0 if it just has. Raises Failure if it needs help."""
        now = time.monotonic()
        if self._out_since is None:
            self._out_since = now
            self._returns = [each for each in self._returns if now - each < WINDOW_S]
        if "INVALID_REG" not in node.flags and (reason := read_text(DRAINED)):
            slurm.update_node(node.name, "DRAIN", reason)
            return 0
        head, resume = f"takes no jobs: {node.reason[:60]}", resume_command(node.name)
        if len(self._returns) >= len(DELAYS_S):
            message = f"{head}, after {len(self._returns)} returns; see: journalctl -u slurmd"
            raise Failure(f"{message}; then: {resume}", is_final=True)
        if now < self._out_since + DELAYS_S[len(self._returns)]:
            return DELAYS_S[len(self._returns)]
        if why := obstacle(node.name):
            raise Failure(f"{head}, and {why}; end that or reboot, and it returns by itself")
        log(f"returning to service after: {node.reason}")
        if "INVALID_REG" in node.flags:
            run(slurm.SCRIPT, "node-register")
        else:
            slurm.update_node(node.name, "RESUME")
        self._returns, self._out_since = [*self._returns, now], None
        return 0


def resume_command(name: str) -> str:
    return f"scontrol update NodeName={name} State=RESUME"

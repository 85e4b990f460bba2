"""Repeats the ends of jobs that a successor of slurmctld has missed.

slurmd reports an end once. A successor whose state is from before that would keep the job's CPUs
for minutes, and then run it again. So the epilog notes each end in ENDED.
"""

import ctypes
import os
import sys
import time
from contextlib import suppress
from pathlib import Path

from cluster_os.system import Failure, log, read_text, run

from . import slurm

# As in remove-job-tmp.j2. A line is such as `7 0 1798605011 3:0`.
FIELDS = "JobID,RestartCnt,StartTime,exit_code"
# A file for each job id, with such a line.
ENDED = Path("/run/cluster-os-slurm.ended")
KEEP_S = 3600


def prune() -> None:
    for path in ENDED.glob("*"):
        with suppress(OSError):
            if time.time() - path.stat().st_mtime > KEEP_S:
                path.unlink()


def command_for(running: str, noted: str) -> list[str]:
    """What ends a job in the way that it did end. Both are lines of FIELDS."""
    job, restarts, start = running.split()[:3]
    match noted.replace(":", " ").split():
        case [_, count, *_] if int(count) > int(restarts):
            return ["scontrol", "requeue", job]
        case [_, count, began, *code] if (count, began) == (restarts, start):
            if code[1:] == ["0"]:
                return [str(slurm.SCRIPT.with_name("run")), "complete", job, code[0]]
            return ["scancel", job]
    # No note, or one of an earlier run.
    return []


def repeat(node: str) -> None:
    if not any(ENDED.glob("*")):
        return
    listing = ("squeue", "-ah", "-w", node, "-t", "RUNNING", "-O", FIELDS)
    text = run(*listing, env=os.environ | {"SLURM_TIME_FORMAT": "%s"}, timeout=slurm.TIMEOUT_S)
    for line in text.splitlines():
        job = line.split()[0]
        if argv := command_for(line, read_text(ENDED / job)):
            log(f"repeating the end of the job {job}")
            # Another of its nodes may be faster.
            with suppress(Failure):
                slurm.ask(*argv)


def complete(job: int, exit_code: int) -> None:
    """No command of SLURM does this. It is a process of its own, as the library exits on errors."""
    library = ctypes.CDLL(
        str(next(Path("/usr/lib").glob("*/slurm*/libslurmfull.so"))), os.RTLD_GLOBAL
    )
    library.slurm_init(None)
    sys.exit(library.slurm_complete_job(job, exit_code << 8) != 0)

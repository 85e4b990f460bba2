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

import slurm
from cluster_os.system import Failure, log, read_text, run

# A file for each job id, with a line of `squeue -O JobID,RestartCnt,exit_code`, such as `7 0 3:0`.
ENDED = Path("/run/cluster-os-slurm.ended")
KEEP_S = 3600


def prune() -> None:
    for path in ENDED.glob("*"):
        with suppress(OSError):
            if time.time() - path.stat().st_mtime > KEEP_S:
                path.unlink()


def command_for(job: str, restarts: int, noted: str) -> list[str]:
    """What ends a job that SLURM has as running, in the way that it did end."""
    match noted.replace(":", " ").split():
        case [_, count, *_] if int(count) > restarts:
            return ["scontrol", "requeue", job]
        case [_, _, code, "0"]:
            return [str(slurm.SCRIPT.with_name("run")), "complete", job, code]
        case [_, _, *_]:
            return ["scancel", job]
    return []


def repeat(node: str) -> None:
    if not any(ENDED.glob("*")):
        return
    listing = ("squeue", "-ah", "-w", node, "-t", "RUNNING", "-O", "JobID,StartTime,RestartCnt")
    text = run(*listing, env=os.environ | {"SLURM_TIME_FORMAT": "%s"}, timeout=slurm.TIMEOUT_S)
    for job, start, restarts in map(str.split, text.splitlines()):
        path = ENDED / job
        # A note from before its start is of an earlier run.
        with suppress(FileNotFoundError, ValueError):
            is_over = int(path.stat().st_mtime) >= int(start)
            if is_over and (argv := command_for(job, int(restarts), read_text(path))):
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

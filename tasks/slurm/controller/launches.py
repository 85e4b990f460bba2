"""Queues a batch job again whose start was saved, but never reached this node.

slurmctld saves a start before it sends it, and a successor would wait for up to 20 minutes.
"""

import time
from collections.abc import Set

from cluster_os.system import log

from . import slurm

# A launch that is under way arrives within this time, unless its prolog waits.
LAUNCH_S = 5
# SLURM would put off by two minutes a start time that has passed when the requeue is through.
SOON = "StartTime=now+5"
BATCH_STEP = "4294967291"
FIELDS = "JobID:20,BatchHost:80,BatchFlag:2,StartTime:12,Requeue:2,State:12,HetJobOffset:8"


def missing(listing: str, node: str, here: Set[str], between: range) -> list[tuple[str, bool]]:
    """The ids, with whether they may be requeued. `between`: the times of the starts to look at."""
    rows = [words for line in listing.splitlines() if len(words := line.split()) == 7]
    return [
        (job, requeues == "1")
        for job, host, is_batch, start, requeues, state, part in rows
        # Only the first part of a heterogeneous job has the script.
        if (host, state) == (node, "RUNNING") and is_batch != "0" and part in ("N/A", "0")
        if job not in here and int(start) in between
    ]


def read_missing(node: str, between: range) -> list[tuple[str, bool]]:
    # A batch step has its socket until its end is acknowledged, so the sockets are read on both sides.
    here = slurm.jobs_here(BATCH_STEP)
    listing = slurm.ask_in_seconds("squeue", "-ah", "-w", node, "-t", "RUNNING", "-O", FIELDS)
    return missing(listing, node, here | slurm.jobs_here(BATCH_STEP), between)


def repeat(node: str, controller_start: int) -> None:
    """Jobs from before this boot have died with it, and SLURM requeues those by itself."""
    between = range(int(time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)), controller_start)
    if first := read_missing(node, between):
        time.sleep(LAUNCH_S)
        for job, requeues in set(first) & set(read_missing(node, between)):
            log(f"the job {job} never arrived here, and is queued again")
            slurm.ask("scontrol", "update", f"JobId={job}", "Requeue=1")
            slurm.ask("scontrol", "requeue", job)
            slurm.ask("scontrol", "update", f"JobId={job}", f"Requeue={requeues:d}", SOON)

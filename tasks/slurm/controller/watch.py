"""On the leader: which nodes take no jobs, and whether the queue moves."""

import hashlib
import json
import re
from dataclasses import dataclass
from pathlib import Path

from cluster_os.system import read_text
from cluster_os.view import Values

from . import slurm
from .slurm import NodeState

# Of the 8 KiB that a node may publish.
MAX_OUT_BYTES = 6000
ALL = "*"
# It exists for a moment: see `controller-save`.
SAVE_PARTITION = "cluster-os-save"
# Several passes of both schedulers.
STALLED_S = 30
# KillWait, which a job that ignores SIGTERM takes, and some time for its epilog.
COMPLETING_S = 45
# Partitions are down while slurmctld starts.
CLOSED_S = 15
IDS_SHOWN = 3
# A job with one of these reasons waits only for the scheduler.
ELIGIBLE = ("None", "Priority", "Resources")
LAUNCH_FAILED = re.compile(r"launch.failed.requeued.held|user.env.retrieval.failed")


@dataclass(frozen=True)
class Job:
    id: str
    # As squeue abbreviates it: PD, R, CG.
    state: str
    reason: str
    uid: int = 0


def digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value).encode()).hexdigest()[:6]


def marks_of(nodes: list[NodeState], up: set[str]) -> dict[str, str]:
    """For each member that takes no jobs, a word that changes with its state. That node then asks."""
    marks = {
        node.name: digest([node.trouble, node.reason])
        for node in nodes
        if node.name in up and not node.takes_jobs
    }
    marks |= dict.fromkeys(sorted(up - {node.name for node in nodes}), "absent")
    return marks if len(json.dumps(marks)) <= MAX_OUT_BYTES else {ALL: digest(marks)}


def listed(ids: list[str]) -> str:
    more = len(ids) - IDS_SHOWN
    return ", ".join(ids[:IDS_SHOWN]) + (f" and {more} more" if more > 0 else "")


def read_jobs() -> list[Job]:
    lines = slurm.ask("squeue", "-ah", "-o", "%A %U %t %r").splitlines()
    rows = [words for line in lines if len(words := line.split(" ", 3)) == 4]
    return [Job(id, state, reason, int(uid)) for id, uid, state, reason in rows if uid.isdigit()]


def read_closed_partitions() -> list[str]:
    rows = map(str.split, slurm.ask("sinfo", "-ah", "-o", "%R %a").splitlines())
    return sorted({name for name, state in rows if state != "up"} - {SAVE_PARTITION})


def slow_commits() -> list[Values]:
    """native/save.c has not found its way into this version of slurmctld."""
    what = "each change of a job takes up to 10 s with this version of SLURM"
    is_slow = read_text(Path("/run/slurmctld/commits")) == "slow\n"
    return [{"what": what, "fix": "upgrade Cluster-OS"}] if is_slow else []


class QueueWatch:
    def __init__(self) -> None:
        # By job id or partition, or None for the whole queue: since when it has not moved.
        self._since: dict[str | None, float] = {}

    def warnings(
        self, nodes: list[NodeState], jobs: list[Job], closed: list[str], now: float
    ) -> list[Values]:
        waiting = [job.id for job in jobs if job.state == "PD" and job.reason in ELIGIBLE]
        has_room = any(node.takes_jobs and "IDLE" in node.flags for node in nodes)
        is_stalled = waiting and has_room and all(job.state == "PD" for job in jobs)
        completing = [job.id for job in jobs if job.state == "CG"]
        watched = [*completing, *closed, *([None] if is_stalled else [])]
        self._since = {each: self._since.get(each, now) for each in watched}
        stuck = [each for each in completing if now - self._since[each] >= COMPLETING_S]
        held = [job.id for job in jobs if job.state == "PD" and LAUNCH_FAILED.match(job.reason)]
        found = []
        if closed := [each for each in closed if now - self._since[each] >= CLOSED_S]:
            fix = f"scontrol update PartitionName={closed[0]} State=UP"
            found.append((f"the partition {listed(closed)} is not up", fix))
        if now - self._since.get(None, now) >= STALLED_S:
            what = f"no job runs, although nodes are idle and jobs wait: {listed(waiting)}"
            found.append((what, f"see what it needs: scontrol show job {waiting[0]}"))
        if stuck:
            what = f"jobs are stuck in COMPLETING: {listed(stuck)}"
            found.append((what, "on their nodes (squeue -t CG), see: journalctl -u slurmd"))
        if held:
            what = f"jobs are held because they could not start: {listed(held)}"
            found.append((what, f"scontrol release {held[0]}"))
        return [{"what": what, "fix": fix} for what, fix in found]

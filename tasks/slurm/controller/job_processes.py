"""Finds the job of a process, and makes jobs the first to go when the node runs out of memory."""

import re
from contextlib import suppress
from pathlib import Path

from cluster_os.system import read_text

# As for logins, notebooks and builds.
OOM_SCORE = 500


def job_of(pid: int) -> str:
    """By its cgroup, or else by its ancestors. Empty for a process outside jobs."""
    with suppress(OSError):
        cgroup = read_text(Path(f"/proc/{pid}/cgroup"))
        if found := re.search(r"(?m)^0::/system\.slice/[^/]*slurmstepd\.scope/job_(\d+)/", cgroup):
            return found[1]
        while pid > 1:
            status = read_text(Path(f"/proc/{pid}/status"))
            step = re.match(r"slurmstepd: \[(\d+)\.", read_text(Path(f"/proc/{pid}/cmdline")))
            # Users can give their own processes that name.
            if step and "\nUid:\t0\t" in status:
                return step[1]
            pid = int(parent[1]) if (parent := re.search(r"\nPPid:\t(\d+)", status)) else 0
    return ""


def owners() -> dict[int, int]:
    """The uid of each process, by pid, the lowest first."""
    found = {}
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            found[int(folder.name)] = folder.stat().st_uid
    return found


def running_in(jobs: set[str]) -> dict[int, str]:
    """By pid, the job of each process that is not stopped. SLURM's own slurmstepd is left out."""
    found = {}
    for pid, uid in owners().items():
        with suppress(OSError):
            status = read_text(Path(f"/proc/{pid}/status"))
            is_slurm = uid == 0 and status.startswith("Name:\tslurmstepd\n")
            if not is_slurm and not re.search("\nState:\t[TZ]", status):
                found[pid] = job_of(pid)
    return {pid: job for pid, job in found.items() if job in jobs}


def only_job_of(uid: int) -> str:
    """Empty unless all of this user's processes here are in one job."""
    by_pid = {pid: job_of(pid) for pid, owner in owners().items() if owner == uid}
    # One that has just ended has no ancestors either.
    jobs = {job for pid, job in by_pid.items() if job or Path(f"/proc/{pid}").exists()}
    return jobs.pop() if len(jobs) == 1 else ""


def raise_oom_scores() -> None:
    """SLURM gives each task 0, which its task prolog is not allowed to change. Children inherit it."""
    for pid, uid in owners().items():
        with suppress(OSError):
            score = Path(f"/proc/{pid}/oom_score_adj")
            if uid and score.read_text() == "0\n" and job_of(pid):
                score.write_text(str(OOM_SCORE))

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


def only_job_of(uid: int) -> str:
    """Empty unless all of this user's processes here are in one job."""
    jobs = set()
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if folder.stat().st_uid == uid:
                job = job_of(int(folder.name))
                # One that has just ended has no ancestors either.
                jobs |= {job} if job or folder.exists() else set()
    return jobs.pop() if len(jobs) == 1 else ""


def raise_oom_scores() -> None:
    """SLURM gives each task 0, which its task prolog is not allowed to change. Children inherit it."""
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            score = folder / "oom_score_adj"
            if folder.stat().st_uid and score.read_text() == "0\n" and job_of(int(folder.name)):
                score.write_text(str(OOM_SCORE))

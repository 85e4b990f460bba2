"""Keeps Kubernetes' pods off the cores that jobs have. They share all others. It needs cgroup v2."""

import time
from contextlib import suppress
from pathlib import Path

from cluster_os.holders import MARKS
from cluster_os.system import read_text

CGROUPS = Path("/sys/fs/cgroup")
POLL_S, WITHOUT_PODS_S = 1, 30


def cpus_in(file: Path) -> set[int]:
    """Of a list such as 0-3,8."""
    ranges = [each.split("-") for each in read_text(file).strip().split(",") if each]
    return {cpu for ends in ranges for cpu in range(int(ends[0]), int(ends[-1]) + 1)}


def confine(cgroups: Path, marks: Path) -> None:
    # A holder's cgroup exists before its mark.
    holders = {each.name: each for each in marks.glob("*")}
    jobs = {e.name[4:]: e for e in cgroups.glob("system.slice/*slurmstepd.scope/job_*")}
    for job in holders.keys() - jobs.keys():
        holders[job].unlink()
    taken = [cpus_in(folder / "cpuset.cpus") for job, folder in jobs.items() if job not in holders]
    every = cpus_in(cgroups / "cpuset.cpus.effective")
    wanted, file = every.difference(*taken) or every, cgroups / "kubepods.slice/cpuset.cpus"
    if wanted != (cpus_in(file) or every):
        file.write_text(",".join(map(str, sorted(wanted))))


def follow() -> None:
    """Never returns."""
    while True:
        if has_pods := (CGROUPS / "kubepods.slice/cpuset.cpus").exists():
            with suppress(OSError):
                confine(CGROUPS, MARKS)
        time.sleep(POLL_S if has_pods else WITHOUT_PODS_S)

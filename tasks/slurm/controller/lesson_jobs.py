"""Moves a course's waiting notebooks and short jobs into its lesson's reservation."""

import grp
import math
import re
import time
from contextlib import suppress
from dataclasses import dataclass

from cluster_os.system import Failure

from . import slurm
from .timetable import Period

# As the hub names its jobs.
NOTEBOOK = "jupyter"
# For the scheduler to start a job before its limit reaches into the next period.
MARGIN_S = 30
MIN_NOTEBOOK_MINUTES = 5


@dataclass(frozen=True)
class Job:
    id: str
    user: str
    submitted: int
    minutes: float
    reservation: str
    is_notebook: bool


def members_of(course: str) -> frozenset[str]:
    try:
        return frozenset(grp.getgrnam(course).gr_mem)
    except KeyError:
        return frozenset()


def minutes_of(limit: str) -> float:
    found = re.fullmatch(r"(?:(\d+)-)?(?:(\d+):)?(\d+):\d+", limit)
    if found is None:
        return math.inf
    days, hours, minutes = map(int, found.groups("0"))
    return (days * 24 + hours) * 60 + minutes


def read_waiting() -> list[Job]:
    """Notebooks first. Names are not printed, as they may hold any character."""
    waiting = ("squeue", "-ah", "-t", "PENDING", "-o")
    rows = [each.split() for each in slurm.ask_in_seconds(*waiting, "%A %u %V %l %v").splitlines()]
    notebooks = set(slurm.ask(*waiting, "%A", "-n", NOTEBOOK).split()) if rows else set()
    jobs = [
        Job(id, user, int(at), minutes_of(limit), name.replace("(null)", ""), id in notebooks)
        for id, user, at, limit, name in (row for row in rows if len(row) == 5)
    ]
    return sorted(jobs, key=lambda job: not job.is_notebook)


def changes_for(job: Job, lesson: Period, periods: list[Period], now: float) -> list[str]:
    """The fields to update, for a job of a member of the course."""
    if job.reservation not in ("", lesson.name):
        return []
    move = [] if job.reservation else [f"ReservationName={lesson.name}"]
    if not job.is_notebook:
        # Jobs that were queued earlier would fill the room before the class arrives.
        fits = job.submitted >= lesson.start and now + 60 * job.minutes <= lesson.end
        return move if fits else []
    later = [e.start for e in periods if e.start >= lesson.end and e.nodes & lesson.nodes]
    minutes = int(min(later, default=lesson.end) - now - MARGIN_S) // 60
    if minutes < MIN_NOTEBOOK_MINUTES:
        return []
    return move + ([f"TimeLimit={minutes}"] if job.minutes > minutes else [])


def admit(lessons: list[Period], periods: list[Period]) -> None:
    """`lessons` are in the order of their start. A member of two gets the later one."""
    lesson_of = {user: each for each in lessons for user in members_of(each.course)}
    updates = [
        (job, fields)
        for job in read_waiting()
        if job.user in lesson_of
        and (fields := changes_for(job, lesson_of[job.user], periods, time.time()))
    ]
    # A flood of jobs must not hold up the controller. The next pass goes on.
    deadline = time.monotonic() + slurm.TIMEOUT_S
    for job, fields in updates:
        # The job may have started or ended meanwhile.
        with suppress(Failure):
            slurm.ask("scontrol", "update", f"JobId={job.id}", *fields)
        if time.monotonic() > deadline:
            break

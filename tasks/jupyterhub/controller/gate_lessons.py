"""The timetable's lessons, from SLURM's reservations."""

import time
from datetime import UTC, datetime

from cluster_os import reservations
from cluster_os.reservations import Reservation
from cluster_os.times import in_local_zone, shown

# As in the controller of the role slurm, which does the same for jobs that already wait.
MARGIN_S, MIN_MINUTES = 30, 5


def periods() -> list[Reservation]:
    """By their start."""
    return [each for each in reservations.read() if each.is_timetables and each.end > time.time()]


def open_lessons() -> list[dict[str, list[str]]]:
    """Those that admit notebooks now."""
    return [
        {"users": sorted(e.users), "nodes": sorted(e.nodes)}
        for e in periods()
        if e.users != {"root"}
    ]


def next_lessons() -> dict[str, str]:
    """By course, also one that has begun."""
    found: dict[str, str] = {}
    for each in periods():
        start, end = (datetime.fromtimestamp(at, UTC) for at in (each.planned_start, each.end))
        found.setdefault(each.course, f"{shown(start)} until {in_local_zone(end):%H:%M}")
    return found


def sbatch_options(user: str, minutes: int) -> list[str]:
    """For a notebook during its user's lesson. SLURM would start it on any other free node."""
    every = periods()
    if not (own := [each for each in every if user in each.users]):
        return []
    lesson, nodes = own[-1], own[-1].nodes
    later = (each.start for each in every if each.start >= lesson.end and each.nodes & nodes)
    free = int(next(later, lesson.end) - time.time() - MARGIN_S) // 60
    options = [f"--reservation={lesson.name}", f"--time={min(minutes, free)}"]
    return options if free >= MIN_MINUTES else []

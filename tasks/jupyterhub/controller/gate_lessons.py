"""The timetable's lessons, from SLURM's reservations."""

import re
import time
from dataclasses import dataclass
from datetime import UTC, datetime

from cluster_os.system import run
from cluster_os.times import in_local_zone, shown

# As in the controller of the role slurm, which does the same for jobs that already wait.
MARGIN_S, MIN_MINUTES = 30, 5


@dataclass(frozen=True)
class Period:
    name: str
    # Empty for closed hours.
    course: str
    start: int
    end: int
    hostlist: str
    # Only root, until the lesson admits notebooks.
    users: list[str]

    def nodes(self) -> set[str]:
        return set(run("scontrol", "show", "hostnames", self.hostlist).split())


def periods() -> list[Period]:
    """By their start. The name has the times: KIND-START-MINUTES."""
    listed = run("scontrol", "--oneliner", "show", "reservations", timeout=60)
    name = r"timetable-(?:for-(\S+)|closed)-(\d+)-(\d+)"
    rows = re.findall(rf"(?m)^ReservationName=({name}) .* Nodes=(\S+) .* Users=(\S+)", listed)
    found = [
        Period(name, course, int(start), int(start) + 60 * int(minutes), nodes, users.split(","))
        for name, course, start, minutes, nodes, users in rows
    ]
    return sorted((each for each in found if each.end > time.time()), key=lambda each: each.start)


def open_lessons() -> list[dict[str, list[str]]]:
    """Those that admit notebooks now."""
    return [
        {"users": e.users, "nodes": sorted(e.nodes())} for e in periods() if e.users != ["root"]
    ]


def next_lessons() -> dict[str, str]:
    """By course, also one that has begun."""
    found: dict[str, str] = {}
    for each in periods():
        start, end = (datetime.fromtimestamp(at, UTC) for at in (each.start, each.end))
        found.setdefault(each.course, f"{shown(start)} until {in_local_zone(end):%H:%M}")
    return found


def sbatch_options(user: str, minutes: int) -> list[str]:
    """For a notebook during its user's lesson. SLURM would start it on any other free node."""
    every = periods()
    if not (own := [each for each in every if user in each.users]):
        return []
    lesson, nodes = own[-1], own[-1].nodes()
    later = (each.start for each in every if each.start >= lesson.end and each.nodes() & nodes)
    free = int(next(later, lesson.end) - time.time() - MARGIN_S) // 60
    options = [f"--reservation={lesson.name}", f"--time={min(minutes, free)}"]
    return options if free >= MIN_MINUTES else []

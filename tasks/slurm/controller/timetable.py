"""Turns the weekly hours of `slurm_timetable` into dated periods."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime, timedelta, tzinfo
from itertools import pairwise
from pathlib import Path

from cluster_os.reservations import PREFIX
from cluster_os.system import read_json
from cluster_os.view import Values, View

SETTING = "slurm_timetable"
# Both have the hours as numbers. The playbook writes the second, of a timetable with a template.
FOLLOWED = Path("/etc/slurm/followed-v1.json")
FILE = Path("/etc/slurm/timetable-v2.json")
# Two weeks hold each weekly gap in full.
AHEAD_DAYS = 15
# Students arrive before the hour.
EARLY_S = 600


@dataclass(frozen=True)
class Period:
    # In seconds since 1970.
    start: int
    end: int
    # Empty if the nodes are closed to everybody.
    course: str
    nodes: frozenset[str]

    @property
    def name(self) -> str:
        """Of its reservation. cluster-os-slurm-sleep and the library read it."""
        kind = f"for-{self.course}" if self.course else "closed"
        return f"{PREFIX}{kind}-{self.start}-{(self.end - self.start) // 60}"

    def is_lesson_at(self, now: float, early_s: float = EARLY_S) -> bool:
        return bool(self.course) and self.start - early_s <= now < self.end


def read_entries(view: View) -> list[Values]:
    """Until a timetable has been applied, as during an upgrade, the newest one counts."""
    given = view.keep_followed(FOLLOWED).get(SETTING, read_json(FILE) or view.vars.get(SETTING))
    return [e for e in given or [] if isinstance(e, dict) and isinstance(e.get("hours"), dict)]


def occurrences(hours: Values, now: float, zone: tzinfo) -> Iterator[tuple[int, int]]:
    """By the wall clock, and from two days ago."""
    first, last = (timedelta(minutes=hours[key]) for key in ("start_minute", "end_minute"))
    last += timedelta(days=last <= first)
    today = datetime.fromtimestamp(now, zone).replace(hour=0, minute=0, second=0, microsecond=0)
    for day in (today + timedelta(days=count) for count in range(-2, AHEAD_DAYS + 1)):
        start, end = int((day + first).timestamp()), int((day + last).timestamp())
        # The hour that spring skips can leave nothing of a period.
        if day.weekday() in hours["days"] and start < end:
            yield start, end


def without_lessons(closed: Period, lessons: list[Period]) -> Iterator[Period]:
    near = [each for each in lessons if each.start < closed.end and closed.start < each.end]
    near = [each for each in near if each.nodes & closed.nodes]
    times = {time for each in (closed, *near) for time in (each.start, each.end)}
    for start, end in pairwise(sorted(t for t in times if closed.start <= t <= closed.end)):
        taken = [each.nodes for each in near if each.start <= start < each.end]
        yield Period(start, end, "", closed.nodes.difference(*taken))


def periods_of(
    entries: list[Values], groups: dict[str, frozenset[str]], now: float, zone: tzinfo
) -> list[Period]:
    """Those that have nodes and have not ended, by their start. A lesson overrides closed hours."""
    every = [
        Period(start, end, entry.get("course") or "", groups.get(entry["nodes"], frozenset()))
        for entry in entries
        for start, end in occurrences(entry["hours"], now, zone)
    ]
    lessons = [each for each in every if each.course]
    closed = [part for each in every if not each.course for part in without_lessons(each, lessons)]
    merged: dict[str, Period] = {}
    for each in lessons + closed:
        if each.nodes and each.end > now:
            merged[each.name] = replace(each, nodes=each.nodes | merged.get(each.name, each).nodes)
    return sorted(merged.values(), key=lambda each: each.start)


def gaps_of(periods: list[Period], node: str) -> Iterator[tuple[int, int]]:
    """The node's free times up to its last period. The first starts at 0."""
    free_from = 0
    for each in periods:
        if node in each.nodes:
            if free_from < each.start:
                yield free_from, each.start
            free_from = max(free_from, each.end)

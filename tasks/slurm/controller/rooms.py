"""Keeps SLURM in step with the timetable: decision 0035. It stores nothing that a new leader needs."""

import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime, tzinfo
from pathlib import Path

from cluster_os import live
from cluster_os.reservations import Reservation
from cluster_os.system import Failure, invocation, read_text, write_file
from cluster_os.times import local_zone
from cluster_os.view import Values, View

from . import lesson_jobs, reservations, slurm, timetable
from .lesson_jobs import members_of
from .slurm import NodeState
from .timetable import Period

# Next week's reservation exists before this week's begins, so no job can run into it.
RESERVE_S = 8 * 86400
# While it exists, this node does not sleep.
AWAKE = Path("/run/cluster-os-slurm.lesson")
# For job_submit.lua.
GAPS = Path("/run/cluster-os-slurm.gaps-v1")
SLEEP_SETTINGS = Path("/etc/slurm/sleep.env")
WAKING = {"POWER_UP", "POWERING_UP"}


def groups_of(view: View, names: set[str]) -> dict[str, frozenset[str]]:
    """Of these nodes only."""
    return {
        group: frozenset(view.nodes[each].name for each in ids if each in view.nodes) & names
        for group, ids in view.groups.items()
    }


def needed_nodes(periods: list[Period], now: float) -> set[str]:
    """Those that have to be awake, or waking."""
    found = re.search(r"WAKE_TIMEOUT=(\d+)", read_text(SLEEP_SETTINGS))
    early_s = timetable.EARLY_S + int(found[1] if found else 0)
    return {node for each in periods if each.is_lesson_at(now, early_s) for node in each.nodes}


def gap_lines(
    periods: list[Period], groups: dict[str, frozenset[str]], now: float, zone: tzinfo
) -> Iterator[str]:
    """`PARTITION START END USERS LABEL`, for the partitions that have no node without periods."""
    booked = {node for each in periods for node in each.nodes}
    gaps = {node: list(timetable.gaps_of(periods, node)) for node in booked}
    for group, nodes in groups.items():
        if not nodes or not nodes <= booked:
            continue
        for each in periods:
            if each.is_lesson_at(now) and each.nodes & nodes:
                users = ",".join(sorted(members_of(each.course)))
                yield f"{group} {each.start} {each.end} ,{users}, now\n"
        for start, end in sorted({gap for node in nodes for gap in gaps[node]}):
            yield f"{group} {start} {end} * {datetime.fromtimestamp(start, zone):%a %H:%M}\n"


class Rooms:
    def __init__(self) -> None:
        # The nodes that have periods, and what is wrong. Both are the leader's.
        self.booked: set[str] = set()
        self.problems: dict[str, None] = {}
        # The run of slurmctld that is known to have none of the timetable's reservations.
        self._clean_run: str | None = None

    def keep_awake(self, view: View) -> None:
        """On every node."""
        entries, now = timetable.read_entries(view), time.time()
        groups = groups_of(view, {view.me.name})
        if needed_nodes(timetable.periods_of(entries, groups, now, local_zone()), now):
            AWAKE.touch()
        else:
            AWAKE.unlink(missing_ok=True)

    def lead(self, view: View, nodes: list[NodeState], may_wake: bool) -> None:
        entries, run = timetable.read_entries(view), invocation("slurmctld.service")
        closes = live.closing_time()
        if not entries and not closes and run == self._clean_run:
            return
        found, now, zone = reservations.read(), time.time(), local_zone()
        self._clean_run = None if entries or closes or found else run
        # A node with other hardware than it registered is deleted, which a reservation prevents.
        groups = groups_of(view, {each.name for each in nodes if "INVALID_REG" not in each.flags})
        periods = timetable.periods_of(entries, groups, now, zone)
        # A live cluster is closed from then on. job_submit.lua explains that itself.
        closed = (
            [Period(closes, closes + 86400, "", groups["all"])] if closes and groups["all"] else []
        )
        self.booked = {node for each in periods + closed for node in each.nodes}
        self.problems = dict.fromkeys(mistakes_in(entries, groups))
        self.reserve([e for e in periods if e.start < now + RESERVE_S] + closed, found, now)
        write_file(GAPS, "".join(gap_lines(periods, groups, now, zone)), 0o644)
        if lessons := [each for each in periods if each.is_lesson_at(now)]:
            lesson_jobs.admit(lessons, periods)
        needed = needed_nodes(periods, now) if may_wake else set()
        for node in nodes:
            is_asleep = "POWERED_DOWN" in node.flags and not node.flags & WAKING
            if node.name in needed and is_asleep and not node.is_taken_out:
                slurm.update_node(node.name, "POWER_UP")

    def reserve(self, periods: list[Period], found: dict[str, Reservation], now: float) -> None:
        stale = {name for name in found if found[name].end > now} - {each.name for each in periods}
        # When a lesson moves, waiting jobs would start between the removal and the creation.
        with reservations.holding(self.booked if stale else set()):
            for name in stale:
                with self.reporting(f"cannot remove {name}"):
                    reservations.remove(name, found[name])
            for each in periods:
                # With FLEX, a member could use the reservation at any time.
                users = members_of(each.course) if each.is_lesson_at(now) else frozenset()
                with self.reporting(f"cannot reserve nodes for {each.course or 'closed hours'}"):
                    reservations.ensure(each, users, found.get(each.name))

    @contextmanager
    def reporting(self, what: str) -> Iterator[None]:
        """One refusal does not stop the other changes, but a slurmctld that is gone does."""
        try:
            yield
        except Failure as failure:
            slurm.ask("scontrol", "ping")
            self.problems[f"{what}: {failure}"] = None

    def warnings(self) -> list[Values]:
        fix = "compare slurm_timetable with: scontrol show reservations"
        return [{"what": f"timetable: {each}", "fix": fix} for each in self.problems]


def mistakes_in(entries: list[Values], groups: dict[str, frozenset[str]]) -> Iterator[str]:
    for entry in entries:
        if not groups.get(entry["nodes"]):
            yield f"the group {entry['nodes']} has no node in SLURM"
        if entry.get("course") and not members_of(entry["course"]):
            yield f"the course {entry['course']} has no members"

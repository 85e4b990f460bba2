"""SLURM's reservations, for the roles that make them and those that plan around them."""

import functools
import os
import re
from dataclasses import dataclass

from .system import run

# Of the timetable's. The rest of a name is for-COURSE or closed, the planned start, and the minutes.
PREFIX = "timetable-"
PLANNED = re.compile(rf"{PREFIX}(?:for-(\S+)|closed)-(\d+)-\d+")


@functools.lru_cache
def names_in(hostlist: str) -> frozenset[str]:
    return frozenset(run("scontrol", "show", "hostnames", hostlist).split())


@dataclass(frozen=True)
class Reservation:
    name: str
    # In seconds since 1970.
    start: int
    end: int
    # Empty if it has no nodes.
    hostlist: str
    users: frozenset[str]
    is_flex: bool

    @property
    def nodes(self) -> frozenset[str]:
        return names_in(self.hostlist) if self.hostlist else frozenset()

    @property
    def is_timetables(self) -> bool:
        return self.name.startswith(PREFIX)

    @property
    def course(self) -> str:
        """Empty unless it is a lesson."""
        return (planned := PLANNED.fullmatch(self.name)) and planned[1] or ""

    @property
    def planned_start(self) -> int:
        """Before `start` if the period had begun when it was booked."""
        return int(planned[2]) if (planned := PLANNED.fullmatch(self.name)) else self.start


def parse(line: str) -> Reservation:
    # In reverse, so that a comment's text replaces no field.
    field = dict(reversed(re.findall(r"(\w+)=(\S*)", line)))
    return Reservation(
        name=field["ReservationName"],
        start=int(field["StartTime"]),
        end=int(field["EndTime"]),
        hostlist=field["Nodes"] if field["NodeCnt"] != "0" else "",
        users=frozenset(field["Users"].split(",")),
        is_flex="FLEX" in field["Flags"].split(","),
    )


def read(timeout_s: float = 60) -> list[Reservation]:
    """By their start. It includes those that have ended and still have jobs."""
    argv, env = ["scontrol", "--oneliner", "show", "reservations"], {"SLURM_TIME_FORMAT": "%s"}
    lines = run(*argv, timeout=timeout_s, env=os.environ | env).splitlines()
    found = [parse(each) for each in lines if each.startswith("ReservationName=")]
    return sorted(found, key=lambda each: each.start)

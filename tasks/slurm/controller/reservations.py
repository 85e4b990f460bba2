"""Creates, updates and removes the timetable's reservations. Others are left alone."""

import time
from collections.abc import Iterator
from contextlib import contextmanager

from cluster_os import reservations
from cluster_os.reservations import Reservation
from cluster_os.system import Failure, log

from . import slurm
from .timetable import Period

# FLEX: SLURM would otherwise kill notebooks and their holders at the period's end.
LESSON_FLAGS = "IGNORE_JOBS,NO_HOLD_JOBS_AFTER,FLEX"
CLOSED_FLAGS = f"{LESSON_FLAGS},OVERLAP"
# A reservation needs a user.
ONLY_ROOT = frozenset({"root"})
# A hold ends by itself if the leader dies.
HOLD_S = 300


def read() -> dict[str, Reservation]:
    return {each.name: each for each in reservations.read(slurm.TIMEOUT_S) if each.is_timetables}


def change(verb: str, name: str, *fields: str) -> None:
    # On a failure, scontrol's first line has the cause, and the later ones general advice.
    script = 'said=$(scontrol "$@" 2>&1) || { echo "$said" | head -n 1; exit 1; }'
    try:
        slurm.ask("sh", "-c", script, "sh", verb, f"ReservationName={name}", *fields)
    except Failure as failure:
        raise Failure(str(failure).rpartition(": ")[2]) from failure
    log(f"timetable: {verb} reservation name={name}")


def ensure(period: Period, users: frozenset[str], found: Reservation | None) -> None:
    nodes = f"Nodes={','.join(sorted(period.nodes))}"
    if found is None:
        times = [f"StartTime=uts{max(period.start, int(time.time()))}", f"EndTime=uts{period.end}"]
        flags = LESSON_FLAGS if period.course else CLOSED_FLAGS
        change("create", period.name, *times, nodes, f"Flags={flags}", "Users=root")
    elif found.nodes != period.nodes:
        change("update", period.name, nodes)
    # Release 1.1 has made it.
    if found and not found.is_flex:
        change("update", period.name, "Flags+=FLEX")
    # A step of its own, so that a user whom SLURM does not know yet leaves the nodes reserved.
    if users | ONLY_ROOT != (found.users if found else ONLY_ROOT):
        change("update", period.name, f"Users={','.join(sorted(users | ONLY_ROOT))}")


def remove(name: str, found: Reservation) -> None:
    """One that has jobs cannot be deleted. Once it has ended, SLURM purges it and they go on."""
    now = int(time.time())
    try:
        change("delete", name)
    except Failure:
        start = [f"StartTime=uts{now - 1}"] if found.start > now else []
        change("update", name, *start, f"EndTime=uts{now}")


@contextmanager
def holding(nodes: set[str]) -> Iterator[None]:
    """No job starts on these nodes meanwhile."""
    now = int(time.time())
    hold = Period(now, now + HOLD_S, "", frozenset(nodes))
    if nodes:
        ensure(hold, frozenset(), None)
    yield
    if nodes:
        change("delete", hold.name)

"""Which update is due, and when this node may ask the agent for its turn."""

import re
from dataclasses import dataclass
from datetime import datetime, timedelta, tzinfo

from cluster_os.system import Failure
from cluster_os.times import local_zone
from cluster_os.view import Node, Values, View

HOUR_S, DAY_S, WEEK_S = 3600, 86400, 7 * 86400
# In these phases a node is out of service, or about to be.
BUSY = ("draining", "installing", "rebooting", "starting")


@dataclass(frozen=True)
class Run:
    """One pass over the nodes, named by its start in seconds since 1970."""

    at: int
    is_weekly: bool = False
    accepts_outage: bool = False
    # The artifact with the packages, where no archive is used.
    bundle: str = ""


def window_start(variables: Values, now: float, zone: tzinfo) -> int | None:
    """Of the last weekly window, by the wall clock. None if the weekly update is off."""
    window = variables["system_window"]
    if window in (False, "", "off"):
        return None
    # The agent passes on as text what it cannot parse.
    if not isinstance(window, dict):
        raise Failure("system_window must be a day and a time, such as Sun 03:00, or off", True)
    hours = variables["system_window_hours"]
    if type(hours) is not int or not 1 <= hours <= 72:
        raise Failure("system_window_hours must be a whole number from 1 to 72", True)
    today = datetime.fromtimestamp(now, zone)
    day = today - timedelta(days=(today.weekday() - window["days"][0]) % 7)
    hour, minute = divmod(window["start_minute"], 60)
    start = day.replace(hour=hour, minute=minute, second=0, microsecond=0, fold=0)
    return int((start - timedelta(days=7 * (start.timestamp() > now))).timestamp())


def is_in_window(variables: Values, run: Run, now: float) -> bool:
    return bool(now - run.at < variables["system_window_hours"] * HOUR_S)


def due_run(variables: Values, now: float, zone: tzinfo | None = None) -> Run | None:
    """A run lasts until the next one, for nodes that were off or busy, and at most a week."""
    accepts = variables.get("system_accept_outage") is True
    start = window_start(variables, now, zone or local_zone())
    runs = [Run(start, True, accepts)] if start else []
    if (request := variables.get("system_update")) is not None:
        if not isinstance(request, dict) or type(request.get("at")) is not int:
            raise Failure("system_update is not as `cluster-os upgrade --system` writes it", True)
        bundle = str(request.get("bundle", ""))
        if not re.fullmatch("([0-9a-f]{64})?", bundle):
            raise Failure("system_update names a bundle that is not a SHA-256", True)
        if request.get("cancel") is True:
            return next((run for run in runs if run.at > request["at"]), None)
        if now - request["at"] < WEEK_S:
            runs.append(Run(request["at"], False, accepts or request.get("force") is True, bundle))
    # A room with a bundle has no archive, so a weekly run would bring its other nodes nothing.
    return max(runs, key=lambda run: (bool(run.bundle), run.at), default=None)


def is_due(due: Run, at: int, phase: str, now: float) -> bool:
    """`at` and `phase`: of this node's last run, which a wrong clock may have put far ahead."""
    if due.at > at or (due.is_weekly and at > now + DAY_S):
        return True
    return due.at == at and phase not in ("done", "failed")


def others(view: View) -> list[Node]:
    """The other nodes that have this role."""
    return [n for n in view.nodes.values() if n.id != view.me.id and n.values.get("format") == 1]


def number(node: Node, key: str) -> int:
    value = node.values.get(key)
    return value if type(value) is int else 0


def obstacle(view: View, run: Run, is_held: bool) -> str:
    """Why no update of this node may start, whatever the order. Empty if there is no reason."""
    for node in others(view):
        phase, is_out = node.values.get("phase"), node.values.get("held") is True
        # A later weekly run first repairs a half updated node. The operator's command goes past it.
        is_unrepaired = run.is_weekly and is_out and not is_held
        if phase == "failed" and (number(node, "at") >= run.at or is_unrepaired):
            return f"stopped, because the update of {node.name} has failed"
        if phase in BUSY or is_unrepaired:
            return f"waiting for {node.name}" + ("" if node.is_up else ", which is down")
    return ""


def earlier_by_name(view: View, run: Run, is_held: bool) -> str:
    """The node that goes before this one in the operator's run, if any."""
    for node in others(view):
        phase, at = node.values.get("phase"), number(node, "at")
        is_done = at >= run.at and phase in ("done", "idle")
        # A node that a failure has left out of service goes first.
        is_earlier = (node.values.get("held") is not True, node.name) < (not is_held, view.me.name)
        # It may be downloading through this node.
        is_behind = at < run.at or phase == "checking"
        if node.is_up and (is_behind or is_earlier) and not is_done:
            return f"waiting for {node.name}"
    return ""


def rank_of(is_held: bool, is_idle: bool, drained_in: int) -> int:
    """A half updated node, then idle ones, then the one whose last vain drain is longest ago."""
    return 1 if is_held else 2 if is_idle else 3 + drained_in


def earlier_by_rank(view: View, rank: int) -> str:
    """The same for a weekly run, in which a node that is in use holds up no other."""
    for node in others(view):
        phase, own = node.values.get("phase"), number(node, "rank")
        is_earlier = phase == "waiting" and own > 0 and (own, node.name) < (rank, view.me.name)
        if node.is_up and (is_earlier or phase == "checking"):
            return f"waiting for {node.name}"
    return ""

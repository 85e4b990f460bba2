"""Which update is due, and when this node may ask the agent for its turn."""

import re
from dataclasses import dataclass

from cluster_os.system import Failure
from cluster_os.view import Node, Values, View

DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
HOUR_S, DAY_S, WEEK_S = 3600, 86400, 7 * 86400
# 5 January 1970.
FIRST_MONDAY_S = 4 * DAY_S
# In these phases a node is out of service, or about to be. Only earlier releases have "claimed".
BUSY = ("claimed", "draining", "installing", "rebooting", "starting")


@dataclass(frozen=True)
class Run:
    """One pass over the nodes, named by its start in seconds since 1970."""

    at: int
    is_weekly: bool = False
    accepts_outage: bool = False
    # The artifact with the packages, where no archive is used.
    bundle: str = ""


def window_start(variables: Values, now: float) -> int | None:
    """Of the weekly window, while it is open."""
    text, hours = variables.get("system_window", ""), variables.get("system_window_hours", 6)
    if text == "":
        return None
    found = re.fullmatch(r"([a-z]{3})[a-z]* ([01]?\d|2[0-3]):([0-5]\d)", str(text).lower())
    if not found or found[1] not in DAYS:
        raise Failure("system_window must be a day and a time in UTC, such as Sun 03:00", True)
    if type(hours) is not int or not 1 <= hours <= 72:
        raise Failure("system_window_hours must be a whole number from 1 to 72", True)
    first = FIRST_MONDAY_S + DAYS.index(found[1]) * DAY_S
    first += int(found[2]) * HOUR_S + int(found[3]) * 60
    start = int(now) - (int(now) - first) % WEEK_S
    return start if now - start < hours * HOUR_S else None


def due_run(variables: Values, now: float) -> Run | None:
    """The operator's request lasts a week, for nodes that were off, or until a window opens."""
    accepts = variables.get("system_accept_outage") is True
    start, request = window_start(variables, now), variables.get("system_update")
    runs = [Run(start, True, accepts)] if start else []
    if request is not None:
        if not isinstance(request, dict) or type(request.get("at")) is not int:
            raise Failure("system_update is not as `cluster-os upgrade --system` writes it", True)
        bundle = str(request.get("bundle", ""))
        if not re.fullmatch("([0-9a-f]{64})?", bundle):
            raise Failure("system_update names a bundle that is not a SHA-256", True)
        if request.get("cancel") is True:
            return next((run for run in runs if run.at > request["at"]), None)
        if now - request["at"] < WEEK_S:
            runs.append(Run(request["at"], False, accepts or request.get("force") is True, bundle))
    return max(runs, key=lambda run: run.at, default=None)


def others(view: View) -> list[Node]:
    """The other nodes that have this role."""
    return [n for n in view.nodes.values() if n.id != view.me.id and n.values.get("format") == 1]


def number(node: Node, key: str) -> int:
    value = node.values.get(key)
    return value if type(value) is int else 0


def obstacle(view: View, run: Run, is_held: bool) -> str:
    """Why this node must not go out of service now. Empty if it only needs its turn."""
    for node in others(view):
        phase = node.values.get("phase")
        # Only the operator's command goes past the failure of an earlier run.
        if phase == "failed" and (number(node, "at") >= run.at or run.is_weekly):
            return f"stopped, because the update of {node.name} has failed"
        if phase in BUSY:
            return f"waiting for {node.name}" + ("" if node.is_up else ", which is down")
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

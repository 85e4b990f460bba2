"""What a notebook may ask for, and where it fits."""

import math
from typing import Any

Size = dict[str, float]
Nodes = list[dict[str, Any]]
# None: that scheduler does not answer.
Places = dict[str, Nodes | None]
UNITS = {"cpus": "CPUs", "memory": "GiB of memory", "gpus": "GPUs"}


def default_hours(max_hours: float, job_minutes: float = math.inf) -> float:
    """In whole steps, and within the user's time limit in SLURM, which refuses a longer job."""
    return min(max_hours, max(min(4 * 60, job_minutes) // 30 / 2, 0.5))


def number_fields(
    max_hours: float, job_minutes: float = math.inf
) -> dict[str, tuple[str, float, float, float, float]]:
    """The label, the default, the least, the most, and the step."""
    return {
        "cpus": ("CPUs", 1, 0.5, 1024, 0.5),
        "memory": ("Memory in GiB", 1, 0.5, 65536, 0.5),
        "gpus": ("GPUs", 0, 0, 64, 1),
        "hours": ("Stop after (hours)", default_hours(max_hours, job_minutes), 0.5, max_hours, 0.5),
    }


def checked(asked: dict[str, Any], sizes: list[dict[str, Any]], max_hours: float) -> Size:
    """Of the form, or of a request to the API. ValueError has a text for the user."""
    if name := asked.get("size"):
        named = next((each for each in sizes if each["name"] == name), None)
        if named is None:
            raise ValueError(f"The sizes are: {', '.join(each['name'] for each in sizes)}.")
        asked = {"hours": asked.get("hours")} | named
    size = {}
    for key, (label, default, least, most, step) in number_fields(max_hours).items():
        try:
            size[key] = float(default if asked.get(key) is None else asked[key])
        except (TypeError, ValueError):
            size[key] = math.nan
        if not least <= size[key] <= most or size[key] % step:
            raise ValueError(f"{label}: {least} to {most}, in steps of {step}.")
    return size


def above_limit(size: Size, running: list[Size], limits: dict[str, float]) -> str:
    """Why a user cannot have this notebook beside their others, or nothing."""
    advice = " Stop one on the page Home." if running else ""
    if len(running) >= limits.get("notebooks", math.inf):
        return f"You may run {limits['notebooks']:g} at once.{advice}"
    for key, unit in UNITS.items():
        if sum(each[key] for each in [size, *running]) > limits.get(key, math.inf):
            return f"Your notebooks may have {limits[key]:g} {unit} in all.{advice}"
    return ""


def fits(size: Size, room: Size) -> bool:
    return all(size[key] <= room[key] for key in UNITS)


def outlook(size: Size, nodes: Nodes) -> str:
    """`now`, `later` or `never`."""
    if any(each["is_open"] and fits(size, each["free"]) for each in nodes):
        return "now"
    return "later" if not nodes or any(fits(size, each["total"]) for each in nodes) else "never"


def prefers_room(size: Size, room: Nodes, pods: Nodes) -> bool:
    """Whether a notebook goes to the SLURM nodes of a lesson, and not to Kubernetes' nodes."""
    if not any(each["is_open"] and fits(size, each["total"]) for each in room):
        return False
    return outlook(size, room) == "now" or outlook(size, pods) != "now"


def for_notebooks(nodes: Nodes | None) -> Nodes:
    return [each for each in nodes or [] if each.get("takes_notebooks", True)]


def with_room(nodes: Nodes, room: set[str]) -> Nodes:
    """Marks the nodes of the user's lesson, and closes the other reserved ones."""
    return [
        each | {"is_room": True}
        if each.get("name") in room
        else each | {"is_open": each["is_open"] and not each.get("is_reserved")}
        for each in nodes
    ]


def after_starts(nodes: Nodes, starts: list[dict[str, Any]]) -> Nodes:
    """An estimate: each notebook takes the first node that it fits, a lesson's nodes first."""
    nodes = sorted(map(dict.copy, nodes), key=lambda each: not each.get("is_room"))
    for start in starts:
        for node in for_notebooks(nodes):
            # SLURM hands out whole cores.
            threads = node.get("threads", 1)
            cpus = math.ceil(start["cpus"] / threads) * threads
            size = start | {"cpus": cpus} if start["where"] == "slurm" else start
            if node["is_open"] and fits(size, node["free"]):
                node["free"] = {key: node["free"][key] - size[key] for key in UNITS}
                break
    return nodes


def outlooks(size: Size, places: Places) -> dict[str, str]:
    """For each place `now`, `later`, `never` or `unknown`."""
    found = dict.fromkeys(places, "unknown")
    for place, nodes in places.items():
        if nodes is not None:
            found[place] = outlook(size, own) if (own := for_notebooks(nodes)) else "never"
    return found


def best_place(size: Size, places: Places) -> str | None:
    """The lesson's room, or else the first place with the best outlook. None: it fits nowhere."""
    room = [each for each in for_notebooks(places.get("slurm")) if each.get("is_room")]
    if prefers_room(size, room, places["kubernetes"] or []):
        return "slurm"
    found = outlooks(size, places)
    ranked = (each for best in ("now", "later", "unknown") for each in found if found[each] == best)
    return next(ranked, None)

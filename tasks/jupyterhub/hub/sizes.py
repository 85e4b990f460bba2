"""What a notebook may ask for, and where it fits."""

import math
from bisect import bisect_left
from collections.abc import Callable
from typing import Any

Size = dict[str, float]
Nodes = list[dict[str, Any]]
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


def nearest(asked: Size, is_possible: Callable[[Size], bool]) -> str:
    """A sentence with the most of this size that fits: GPUs first, then memory. Empty: none does."""
    fields = number_fields(asked.get("hours", 1))
    size = asked | {key: fields[key][2] for key in UNITS}
    if not is_possible(size):
        return ""

    def most_of(key: str) -> float:
        least, step = size[key], fields[key][4]
        steps = range(1, int((asked[key] - least) / step) + 1)
        fitting = bisect_left(
            steps, True, key=lambda n: not is_possible(size | {key: least + n * step})
        )
        return least + fitting * step

    for key in reversed(UNITS):
        size[key] = most_of(key)
    amounts = [
        f"{size[key]:g} {unit.removesuffix('s') if size[key] == 1 else unit}"
        for key, unit in UNITS.items()
        if size[key]
    ]
    return f" The nearest size that fits: {', '.join(amounts)}."


def outlook(size: Size, nodes: Nodes) -> str:
    """In SLURM: `now`, `later` or `never`."""
    if any(each["is_open"] and fits(size, each["free"]) for each in nodes):
        return "now"
    return "later" if any(fits(size, each["total"]) for each in nodes) else "never"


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
            size = start | {"cpus": cpus}
            if node["is_open"] and fits(size, node["free"]):
                node["free"] = {key: node["free"][key] - size[key] for key in UNITS}
                break
    return nodes


def best_place(outlooks: dict[str, str], is_small: bool) -> str | None:
    """Small notebooks share CPUs in pods, and others leave them that room. None: it fits nowhere."""
    places = sorted(outlooks, key=lambda place: (place == "kubernetes") != is_small)
    ranked = (e for best in ("now", "later", "unknown") for e in places if outlooks[e] == best)
    return next(ranked, None)

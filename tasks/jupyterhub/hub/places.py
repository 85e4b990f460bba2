"""What Kubernetes and SLURM have free for one user."""

import asyncio
import math
from typing import Any
from weakref import WeakKeyDictionary

import sizes
from node import CACHE, SETTINGS, report
from pod_spawner import pod_nodes

PLACES = {"kubernetes": "Kubernetes", **({"slurm": "SLURM"} if SETTINGS["has_slurm"] else {})}
# Each spawner's options, and the time before which the schedulers' reports lack its notebook.
# Without them, a class that starts at once would all be sent to the same free CPU.
STARTS: WeakKeyDictionary[object, tuple[dict[str, Any], float]] = WeakKeyDictionary()


async def report_of(place: str, wait_s: float) -> dict[str, Any]:
    if place == "slurm":
        return await report(place, 5, "", wait_s)
    return await CACHE.get("pods", pod_nodes, 5, wait_s)


async def room_of(user: str, wait_s: float) -> set[str]:
    """The nodes that the timetable keeps for this user's lesson now."""
    lessons = (await report("lessons", 5, "", wait_s)).get("value", []) if "slurm" in PLACES else []
    return {name for each in lessons if user in each["users"] for name in each["nodes"]}


async def job_minutes_of(user: str, wait_s: float = 3) -> float:
    """The user's time limit in SLURM. Infinite if there is none, or SLURM does not answer."""
    found = await report("time_limits", 30, "", wait_s) if "slurm" in PLACES else {}
    return float(found.get("value", {}).get(user, math.inf))


async def nodes_for(user: str, wait_s: float = 3) -> sizes.Places:
    room, reports = await asyncio.gather(
        room_of(user, wait_s), asyncio.gather(*(report_of(each, wait_s) for each in PLACES))
    )
    places: sizes.Places = dict.fromkeys(PLACES)
    for place, found in zip(PLACES, reports, strict=True):
        if "value" in found:
            starts = [e for e, at in STARTS.values() if e["where"] == place and at > found["at"]]
            places[place] = sizes.after_starts(sizes.with_room(found["value"], room), starts)
    return places

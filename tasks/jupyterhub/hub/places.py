"""What Kubernetes and SLURM have free for one user."""

import asyncio
import math
import time
from dataclasses import dataclass
from functools import cached_property
from typing import Any
from weakref import WeakKeyDictionary

import sizes
from node import SETTINGS, report
from placement import Notebook, Plan, room_for
from pool import POOL

PLACES = {"kubernetes": "Kubernetes", **({"slurm": "SLURM"} if SETTINGS["has_slurm"] else {})}
# What each spawner has chosen, and the time before which the schedulers' reports lack its notebook.
# Without them, a class that starts at once would all be sent to the same free CPU.
STARTS: WeakKeyDictionary[object, tuple[Notebook, float]] = WeakKeyDictionary()
# Within this time, a choice on the form becomes a start.
FORM_S = 20
OUTLOOKS = {"placed": "now", "booking": "now", "waking": "now", "never": "never"}


async def room_of(user: str, wait_s: float) -> set[str]:
    """The nodes that the timetable keeps for this user's lesson now."""
    lessons = (await report("lessons", 5, "", wait_s)).get("value", []) if "slurm" in PLACES else []
    return {name for each in lessons if user in each["users"] for name in each["nodes"]}


async def job_minutes_of(user: str, wait_s: float = 3) -> float:
    """The user's time limit in SLURM. Infinite if there is none, or SLURM does not answer."""
    found = await report("time_limits", 30, "", wait_s) if "slurm" in PLACES else {}
    return float(found.get("value", {}).get(user, math.inf))


@dataclass(frozen=True)
class Free:
    user: str
    # None: it is off, or does not answer.
    slurm: sizes.Nodes | None

    def _plan(self) -> Plan | None:
        """After the notebooks that came earlier."""
        if (nodes := POOL.nodes()) is None:
            return None
        plan, known = Plan(nodes, time.time()), [each.notebook for each in POOL.starts]
        chosen = [
            notebook
            for notebook, at in STARTS.values()
            if notebook.size["where"] == "kubernetes"
            and time.time() - FORM_S < at
            and notebook not in known
        ]
        for notebook in [each.notebook for each in POOL.waiting] + chosen:
            plan.add(notebook)
        return plan

    def outlooks(self, size: dict[str, Any]) -> dict[str, str]:
        """For each place `now`, `later`, `never` or `unknown`."""
        found = dict.fromkeys(PLACES, "unknown")
        if plan := self._plan():
            found["kubernetes"] = OUTLOOKS.get(plan.add(Notebook(self.user, size)).stage, "later")
        if self.slurm is not None:
            found["slurm"] = sizes.outlook(size, sizes.for_notebooks(self.slurm))
        return found

    @property
    def pods(self) -> int | None:
        """How many notebooks of 1 CPU and 1 GiB fit into pods. None: Kubernetes does not answer."""
        notebook = Notebook(self.user, sizes.checked({}, [], SETTINGS["max_hours"]))
        return room_for(plan.nodes, notebook, plan.now) if (plan := self._plan()) else None

    @cached_property
    def lent(self) -> dict[str, int]:
        """By node, the CPUs that holders have."""
        nodes = [node for node in POOL.nodes() or [] if node.slurm and node.slurm.holders]
        return {node.name: (node.held - node.own).millicpus // 1000 for node in nodes}


async def slurm_nodes(user: str, wait_s: float) -> sizes.Nodes | None:
    if "slurm" not in PLACES:
        return None
    room, found = await asyncio.gather(room_of(user, wait_s), report("slurm", 5, "", wait_s))
    if "value" not in found:
        return None
    starts = [
        e.size for e, at in STARTS.values() if e.size["where"] == "slurm" and at > found["at"]
    ]
    return sizes.after_starts(sizes.with_room(found["value"], room), starts)


async def free_for(user: str, wait_s: float = 3) -> Free:
    nodes, _ = await asyncio.gather(slurm_nodes(user, wait_s), POOL.refresh(5))
    return Free(user, nodes)

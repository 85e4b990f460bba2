"""Gives each notebook's pod its node, and books and returns SLURM's cores for them.

Only this process places notebooks and ends holders, so neither can overtake the other. It stores
nothing: a new hub reads the pods and the holders.
"""

import asyncio
import hashlib
import math
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from dataclasses import asdict, dataclass, field
from typing import Any

import ledger
import sizes
from node import SETTINGS, gate
from placement import Booking, Node, Notebook, Outcome, Plan, request_of
from tornado.log import app_log

# A student who restarts a notebook finds its core still there.
SURPLUS_S = 45
WAITING_S, HOLDING_S, IDLE_S = 3, 15, 60
# So long, a start waits for SLURM's answer. Then it uses the last one.
PATIENCE_S = 3
# An older list of nodes may have one that has died.
FRESH_S = 10
# Between two changes of the holders, should they keep failing.
ORDER_S = 0.5


class Reading:
    """The last answer of the gate to one request."""

    def __init__(self, part: str, on_answer: Callable[[], None]) -> None:
        self.part, self.on_answer = part, on_answer
        self.value: dict[str, Any] | None = None
        # When the request for the value began and ended, and when the last request began.
        self.at = self.answered_at = self.asked_at = -math.inf
        self._running: asyncio.Future[None] | None = None

    @property
    def is_current(self) -> bool:
        return self.value is not None and self.at == self.asked_at

    @property
    def age_s(self) -> float:
        return time.monotonic() - self.answered_at

    def ask(self, **more: object) -> None:
        self.asked_at = time.monotonic()
        self._running = asyncio.ensure_future(self._fetch(more))

    async def _fetch(self, more: dict[str, object]) -> None:
        try:
            self.value = await gate(ask="pool", pool=self.part, **more)
        except RuntimeError as error:
            app_log.warning("Placing notebooks: %s", error)
            return
        finally:
            self._running = None
        self.at, self.answered_at = self.asked_at, time.monotonic()
        self.on_answer()

    async def refresh(self, max_age_s: float) -> None:
        if not self._running and time.monotonic() - self.asked_at >= max_age_s:
            self.ask()
        if self._running:
            left_s = self.asked_at + PATIENCE_S - time.monotonic()
            await asyncio.wait([self._running], timeout=max(left_s, 0))


@dataclass(eq=False)
class Start:
    """A notebook, until a list of the pods has its pod."""

    pod: str
    notebook: Notebook
    outcome: Outcome | None = None
    is_placed: asyncio.Event = field(default_factory=asyncio.Event)
    ended_at: float = math.inf


def key_of(booking: Booking) -> str:
    return hashlib.sha256(repr(booking).encode()).hexdigest()[:8]


class Pool:
    def __init__(self) -> None:
        self.kubernetes, self.slurm = Reading("kubernetes", self.step), Reading("slurm", self.step)
        self.starts: list[Start] = []
        self._surplus_since: dict[str, float] = {}
        # Holders that may have ended, whatever the last answer says.
        self._returned: set[str] = set()
        self._ordered_at = -math.inf
        self._capacities: dict[str, int] | None = None
        self._has_news = asyncio.Event()

    @property
    def waiting(self) -> list[Start]:
        return [e for e in self.starts if not e.is_placed.is_set() and e.ended_at == math.inf]

    @asynccontextmanager
    async def placing(self, start: Start) -> AsyncIterator[Outcome]:
        """Waits for a node. Create the pod inside."""
        self.starts.append(start)
        self._has_news.set()
        try:
            await start.is_placed.wait()
            assert start.outcome
            yield start.outcome
        finally:
            start.ended_at = time.monotonic()

    async def refresh(self, max_age_s: float) -> None:
        readings = [self.kubernetes, *[self.slurm] * bool(SETTINGS["has_slurm"])]
        await asyncio.gather(*(each.refresh(max_age_s) for each in readings))

    def _ledger(self) -> dict[str, Any]:
        found = self.slurm.value or {"nodes": [], "holders": []}
        return found | {"holders": [e for e in found["holders"] if e["id"] not in self._returned]}

    def nodes(self) -> list[Node] | None:
        """With the notebooks that have been placed. None: Kubernetes does not answer."""
        if self.kubernetes.value is None or self.kubernetes.age_s > 2 * IDLE_S:
            return None
        self.starts = [each for each in self.starts if each.ended_at > self.kubernetes.at]
        pods = {(each["name"], each["node"]): each for each in self.kubernetes.value["pods"]}
        for each in self.starts:
            if each.outcome and each.is_placed.is_set():
                pod = {"node": each.outcome.node, "request": asdict(request_of(each.notebook.size))}
                pods[f"jupyter/{each.pod}", each.outcome.node] = pod | {"is_system": False}
        listed = self.kubernetes.value | {"pods": list(pods.values())}
        return ledger.nodes_of(listed, self._ledger())

    def step(self) -> None:
        if self.kubernetes.age_s > FRESH_S or (nodes := self.nodes()) is None:
            return
        plan = Plan(nodes, time.time())
        for start in self.waiting:
            start.outcome = plan.add(start.notebook)
            if start.outcome.stage in ("placed", "never"):
                start.is_placed.set()
        if self.slurm.is_current and time.monotonic() - self._ordered_at >= ORDER_S:
            self._order(plan)

    def _order(self, plan: Plan) -> None:
        assert self.slurm.value
        now, holders = time.monotonic(), self.slurm.value["holders"]
        known = {node.name for node in plan.nodes if node.slurm}
        strays = [each["id"] for each in holders if each["node"] and each["node"] not in known]
        since = self._surplus_since = {
            job: self._surplus_since.get(job, now) for job in plan.surplus() + strays
        }
        self._returned &= {each["id"] for each in holders}
        self._returned |= {job for job in since if now - since[job] >= SURPLUS_S}
        book, withdraw = list(plan.bookings), []
        for each in filter(lambda holder: not holder["node"], holders):
            if same := [booking for booking in book if key_of(booking) == each["key"]]:
                book.remove(same[0])
            else:
                withdraw.append(each["id"])
        if book or withdraw or self._returned:
            self._ordered_at = now
            self.slurm.ask(
                book=[asdict(each) | {"key": key_of(each)} for each in book],
                withdraw=withdraw,
                end=sorted(self._returned),
            )

    async def _publish(self) -> None:
        """For `cluster-os course add`."""
        if not self.kubernetes.value or not SETTINGS["sizes"]:
            return
        name = SETTINGS["sizes"][0]["name"]
        size = sizes.checked({"size": name}, SETTINGS["sizes"], SETTINGS["max_hours"])
        found = ledger.capacities(self.kubernetes.value, self._ledger(), size)
        if found != self._capacities:
            await gate(ask="pool", pool="capacities", size=name, capacities=found)
            self._capacities = found

    def _pause_s(self) -> float:
        if self.waiting:
            # A free core is booked within a second.
            return min(0.3 + (time.monotonic() - self._ordered_at) / 10, WAITING_S)
        return HOLDING_S if self.starts or (self.slurm.value or {}).get("holders") else IDLE_S

    async def run(self) -> None:
        while True:
            pause_s = self._pause_s()
            with suppress(TimeoutError):
                await asyncio.wait_for(
                    self._has_news.wait(), pause_s if self.kubernetes.value else 3
                )
            self._has_news.clear()
            try:
                await self.refresh(min(pause_s, WAITING_S))
                self.step()
                if not self.waiting:
                    await self._publish()
            except Exception:
                # No notebook could start without this loop.
                app_log.exception("Placing notebooks has failed")


POOL = Pool()

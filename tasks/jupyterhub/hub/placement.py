"""On which node a notebook's pod runs, and which cores SLURM has to lend for it: decision 0053.

It has no input or output. pool.py applies its results.
"""

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Any, Literal

# A student reads most of the time, so this many small notebooks book one CPU.
PER_CPU = 4
# As for notebooks in jobs: controller/gate_lessons.py.
MIN_LESSON_S = 300


@dataclass(frozen=True)
class Amount:
    millicpus: int = 0
    memory_mb: int = 0
    gpus: int = 0
    pods: int = 0

    def each(self, other: "Amount", how: Callable[[int, int], int]) -> "Amount":
        return Amount(*map(how, vars(self).values(), vars(other).values()))

    def __add__(self, other: "Amount") -> "Amount":
        return self.each(other, int.__add__)

    def __sub__(self, other: "Amount") -> "Amount":
        """Never below 0."""
        return self.each(other, lambda mine, theirs: max(mine - theirs, 0))

    def __le__(self, other: "Amount") -> bool:
        return self - other == NOTHING


NOTHING = Amount()


def is_small(size: dict[str, Any]) -> bool:
    return bool(size["cpus"] <= 1)


def request_of(size: dict[str, Any]) -> Amount:
    millicpus = int(1000 * size["cpus"]) // (PER_CPU if is_small(size) else 1)
    return Amount(millicpus, int(size["memory"] * 1024), int(size["gpus"]), 1)


@dataclass(frozen=True)
class Notebook:
    user: str
    size: dict[str, Any]


@dataclass(frozen=True)
class Reservation:
    name: str
    start: int
    end: int
    # The members of a lesson, while it admits notebooks.
    users: list[str]


@dataclass(frozen=True)
class Booking:
    """A holder to submit: one core with this memory, on the first of these nodes that has it."""

    nodes: tuple[str, ...]
    memory_mb: int
    reservation: str


@dataclass
class Lender:
    """What SLURM has of a node."""

    total: Amount
    free: Amount
    threads: int
    is_open: bool
    is_asleep: bool = False
    reservations: list[Reservation] = field(default_factory=list)
    # Those that run, by job id.
    holders: dict[str, Amount] = field(default_factory=dict)

    @property
    def core(self) -> Amount:
        """With its part of the memory."""
        millicpus = 1000 * self.threads
        return Amount(millicpus, self.total.memory_mb * millicpus // self.total.millicpus)

    def core_for(self, request: Amount) -> Amount:
        """With no more memory than such notebooks can fill."""
        fitting = self.core.millicpus // request.millicpus
        return self.core.each(Amount(self.core.millicpus, fitting * request.memory_mb), min)


@dataclass
class Node:
    name: str
    # What kubelet admits.
    limit: Amount
    # The part that is not SLURM's.
    own: Amount
    # The part that a server keeps. The timetable never takes it, and no larger notebook borrows.
    usual: Amount
    is_open: bool
    used: Amount = NOTHING
    # The system's part of the memory has room for the cluster's own pods, such as the hub.
    has_users_pods: bool = False
    # A new server, which SLURM resizes once it has no job.
    is_owed: bool = False
    slurm: Lender | None = None
    # The holders that this plan adds, and that SLURM can start now.
    coming: Amount = NOTHING

    @property
    def held(self) -> Amount:
        return sum(self.slurm.holders.values(), self.own) if self.slurm else self.own

    @property
    def need(self) -> Amount:
        need = self.used if self.has_users_pods else NOTHING
        if not (self.is_owed and self.slurm):
            return need
        # Without the holder, an idle node can be resized.
        has_jobs = (self.slurm.total - self.slurm.free - self.held - self.coming).millicpus > 0
        return need.each(replace(self.slurm.core, memory_mb=0), max) if has_jobs else need


Stage = Literal["placed", "booking", "waking", "queued", "full", "reserved", "never"]


@dataclass(frozen=True)
class Outcome:
    stage: Stage
    node: str = ""
    # How long it may run there.
    seconds: int = 0


class Plan:
    """Takes notebooks in the order of their arrival. It changes the nodes that it is given."""

    def __init__(self, nodes: list[Node], now: float) -> None:
        self.nodes, self.now = nodes, now
        self.bookings: list[Booking] = []
        # What is left of each holder that waits for a job to end.
        self._queued: list[tuple[Booking, Amount]] = []
        for node in nodes:
            self._cover(node)

    def _cover(self, node: Node) -> None:
        """For pods that lack a holder: it was cancelled, or the hub has not placed them."""
        if not node.slurm or not node.slurm.is_open:
            return
        core, booked = node.slurm.core, node.held
        while (lacking := node.need - booked) != NOTHING:
            left = node.slurm.total - (booked - node.own)
            if not (left.millicpus and left.memory_mb) or lacking.gpus or lacking.pods:
                return
            is_last = left.millicpus <= core.millicpus
            memory_mb = min(max(core.memory_mb, lacking.memory_mb * is_last), left.memory_mb)
            booked += self._book(node, memory_mb)

    def _book(self, node: Node, memory_mb: int) -> Amount:
        assert node.slurm
        holder = replace(node.slurm.core, memory_mb=memory_mb)
        if holder <= node.slurm.free:
            node.coming += holder
        node.slurm.free -= holder
        self.bookings.append(Booking((node.name,), memory_mb, self._reservation(node)))
        return holder

    def _reservation(self, node: Node) -> str:
        """The one in which a holder can start now."""
        every = node.slurm.reservations if node.slurm else []
        return next((each.name for each in every if each.start <= self.now or each.users), "")

    def _lesson(self, node: Node, notebook: Notebook) -> Reservation | None:
        every = node.slurm.reservations if node.slurm else []
        return next((each for each in reversed(every) if notebook.user in each.users), None)

    def _seconds(self, node: Node, notebook: Notebook) -> int:
        """How long the notebook may run on this node. 0: it has no room, whatever SLURM lends."""
        seconds, after = int(notebook.size["hours"] * 3600), node.used + request_of(notebook.size)
        if not after <= node.limit:
            return 0
        if not node.slurm or after <= node.usual:
            return seconds
        lesson = self._lesson(node, notebook)
        starts = [e.start for e in node.slurm.reservations if not lesson or e.start >= lesson.end]
        free_s = int(min([seconds, *(start - self.now for start in starts)]))
        return free_s if free_s == seconds or lesson and free_s >= MIN_LESSON_S else 0

    def _take(self, node: Node, notebook: Notebook, stage: Stage) -> Outcome:
        outcome = Outcome(stage, node.name, self._seconds(node, notebook))
        node.used, node.has_users_pods = node.used + request_of(notebook.size), True
        return outcome

    def add(self, notebook: Notebook) -> Outcome:
        request = request_of(notebook.size)
        able = [node for node in self.nodes if request <= node.own or may_borrow(node, notebook)]
        if self.nodes and not able:
            return Outcome("never")
        allowed = [node for node in able if self._seconds(node, notebook)]
        if ready := [e for e in allowed if e.is_open and e.used + request <= e.held]:
            return self._take(min(ready, key=lambda node: order(node, request)), notebook, "placed")
        lenders = [node for node in allowed if may_borrow(node, notebook) and can_lend(node)]
        if found := [node for node in lenders if memory_to_book(node, request) is not None]:
            node = min(found, key=lambda each: self._booking_order(each, notebook))
            if memory_mb := memory_to_book(node, request):
                self._book(node, memory_mb)
            return self._take(node, notebook, "booking" if node.is_open else "waking")
        if lenders:
            return self._queue(lenders, request)
        has_room = any(node not in allowed and node.used + request <= node.limit for node in able)
        return Outcome("reserved" if has_room else "full")

    def _booking_order(self, node: Node, notebook: Notebook) -> tuple[object, ...]:
        """A class spreads over its room. Others fill one node, which leaves whole ones to jobs."""
        assert node.slurm
        is_lesson = self._lesson(node, notebook) is not None
        return (
            memory_to_book(node, request_of(notebook.size)) != 0,
            not node.is_open,
            not is_lesson,
            not node.slurm.core_for(request_of(notebook.size)) <= node.slurm.free,
            node.used.memory_mb * (1 if is_lesson else -1),
        )

    def _queue(self, lenders: list[Node], request: Amount) -> Outcome:
        reservation = max(map(self._reservation, lenders))
        lenders = [node for node in lenders if self._reservation(node) == reservation]
        names, request = tuple(node.name for node in lenders), replace(request, pods=0, gpus=0)
        for at, (booking, left) in enumerate(self._queued):
            if booking.nodes == names and request <= left:
                self._queued[at] = booking, left - request
                return Outcome("queued")
        cores = [node.slurm.core_for(request) for node in lenders if node.slurm]
        core = min(cores, key=lambda each: each.memory_mb).each(request, max)
        self.bookings.append(booking := Booking(names, core.memory_mb, reservation))
        self._queued.append((booking, core - request))
        return Outcome("queued")

    def surplus(self) -> list[str]:
        """The holders that no pod and no waiting notebook needs."""
        found = []
        for node in self.nodes:
            left = node.held
            for job, holder in reversed((node.slurm.holders if node.slurm else {}).items()):
                if node.need <= left - holder:
                    left -= holder
                    found.append(job)
        return found


def may_borrow(node: Node, notebook: Notebook) -> bool:
    """A larger notebook gains nothing in a pod, and would pass SLURM's queue and limits."""
    return bool(node.slurm) and is_small(notebook.size) and request_of(notebook.size) <= node.usual


def can_lend(node: Node) -> bool:
    return bool(node.slurm and node.slurm.is_open and (node.is_open or node.slurm.is_asleep))


def order(node: Node, request: Amount) -> tuple[bool, int]:
    """Shares that cost jobs nothing come first. Borrowed ones fill up, so that others empty."""
    is_own = node.used + request <= node.own
    return not is_own, node.used.memory_mb * (1 if is_own else -1)


def memory_to_book(node: Node, request: Amount) -> int | None:
    """For the holder that this request needs. 0: it needs none. None: SLURM has none free."""
    assert node.slurm
    core, free = node.slurm.core_for(request), node.slurm.free
    lacking = node.used + request - node.held - node.coming
    if lacking == NOTHING:
        return 0
    holder = replace(core, memory_mb=min(max(core.memory_mb, lacking.memory_mb), free.memory_mb))
    return holder.memory_mb if holder.memory_mb and lacking <= holder <= free else None


def room_for(nodes: list[Node], notebook: Notebook, now: float) -> int:
    """How many such notebooks can start without waiting for anything to end. It fills the nodes."""
    count = 0
    for node in nodes:
        plan = Plan([node], now)
        while plan.add(notebook).node:
            count += 1
    return count

"""How far a heal has come, for `status`.

The queue of a server that has returned is complete, and only shrinks. That of a new copy grows with
each folder that is healed, so a new copy compares its size with that of a whole one."""

import time

from cluster_os.background import Background
from cluster_os.progress import estimate, size_text

from . import heal_queue
from .sizes import count
from .space import COUNT_EVERY_S
from .system import MOUNT
from .view import Size, View, Volume

EVERY_S = 10
# The files that are being written are queued too.
MIN_QUEUED = 20


class Countdown:
    """Takes the speed since the most was left."""

    def __init__(self) -> None:
        self.most = self._since = 0.0

    def estimate(self, left: float) -> str:
        if left >= self.most:
            self.most, self._since = left, time.monotonic()
        return estimate(self.most - left, self.most, self._since)


def queue_note(brick: str, countdown: Countdown) -> str:
    left = heal_queue.count(brick)
    rest = countdown.estimate(left)
    return (
        f"sending missed changes: {countdown.most - left:.0f} of {countdown.most:.0f} entries{rest}"
    )


def filling_note(brick: str, whole: Size, countdown: Countdown) -> str:
    """Bytes and files count half each."""
    pairs = zip(count(brick) or Size(0, 0), whole, strict=True)
    done = min(0.99, sum(min(1, own / max(1, total)) for own, total in pairs) / 2)
    return f"receiving {MOUNT}: {done:.0%} of {size_text(whole.mib << 20)}{countdown.estimate(1 - done)}"


class HealProgress:
    def __init__(self) -> None:
        # This node's line, and the size of its copy while another is filling.
        self.note = Background[str]()
        self.holds = Background[Size | None]()
        self._countdown = Countdown()
        self._since: float | None = None

    def update(self, view: View, volume: Volume, brick: str) -> None:
        is_due = volume.filling or heal_queue.count(brick, 2 * MIN_QUEUED) >= MIN_QUEUED
        if not is_due or not all(map(view.is_up, volume.servers)):
            return self.forget()
        self._since = self._since or time.monotonic()
        if not volume.filling:
            self.note.run_if_due(lambda: queue_note(brick, self._countdown), EVERY_S)
        elif view.address in volume.filling:
            if sizes := [size for each in volume.servers if (size := view.report(each).holds)]:
                self.note.run_if_due(
                    lambda: filling_note(brick, max(sizes), self._countdown), EVERY_S
                )
        # The copies of a new cluster are whole before that.
        elif time.monotonic() - self._since >= EVERY_S:
            self.holds.run_if_due(lambda: count(brick), COUNT_EVERY_S)

    @property
    def is_active(self) -> bool:
        return self._since is not None

    def forget(self) -> None:
        self.note.forget()
        self.holds.forget()
        self._countdown, self._since = Countdown(), None

"""Runs catch_up.py whenever exactly one other of three servers is up, and reports on it."""

import threading
import time

from cluster_os.controller import wake
from cluster_os.system import Failure, log, run

from .node import NodeState
from .system import PROGRAM
from .view import COPIES, View

FIRST_RETRY_S = 2
MAX_RETRY_S = 60
LIMIT_S = 4 * 3600


def partner_of(view: View, state: NodeState) -> str:
    """Its address; empty while GlusterFS can heal by itself, or the volume is stopped."""
    servers = state.volume.servers if state.volume and state.is_server else ()
    others = [each for each in servers if each != view.address and view.is_up(each)]
    return others[0] if len(servers) == COPIES and len(others) == 1 else ""


def why_unreadable(view: View) -> str:
    """For every node, as all mounts read from the same servers."""
    for address in filter(view.is_up, view.nodes):
        report = view.report(address)
        if report.unreadable and report.volume:
            if absent := [each for each in report.volume.servers if not view.is_up(each)]:
                return f"some files cannot be opened: switch on {view.names(absent)}"
    return ""


class Partner:
    def __init__(self) -> None:
        # For the status.
        self.note = ""
        # Published: the catch-up has left files that only the third server can repair.
        self.is_incomplete = False
        # The partner that has all names. It misses no more, as a change needs both of the two.
        self._done = ""
        self._other = ""
        self._is_running = False
        self._retry_at, self._retry_s = 0.0, float(FIRST_RETRY_S)

    @property
    def is_busy(self) -> bool:
        """Also between the first tries, which fail while a brick is starting."""
        return self._is_running or FIRST_RETRY_S < self._retry_s < MAX_RETRY_S

    @property
    def sent_to(self) -> list[str]:
        """Published. After repeated failures the partner need not wait either."""
        return [self._other] if self._other and not self.is_busy else []

    def awaited(self, view: View) -> str:
        """Why this server may still lack names, while its partner has not sent them."""
        sent_to = view.report(self._other).sent_to if self._other else None
        if sent_to is None or view.address in sent_to:
            return ""
        return f"waiting for {view.names([self._other])} to send the names of missed files"

    def update(self, view: View, state: NodeState) -> None:
        if self._is_running:
            return
        other = self._other = partner_of(view, state)
        if not other:
            self.note, self._done, self._retry_at, self._retry_s = "", "", 0, FIRST_RETRY_S
            self.is_incomplete = False
            return
        if other != self._done and time.monotonic() >= self._retry_at:
            name = view.names([other])
            self.note = f"sending {name} the names of the files that it has missed"
            self._is_running = True
            thread = threading.Thread(target=self._run, args=(other, name), daemon=True)
            thread.start()
            thread.join(1)

    def _run(self, other: str, name: str) -> None:
        try:
            count = int(run(PROGRAM, "catch-up", other, timeout=LIMIT_S))
        except Failure as error:
            self.note = f"some files cannot be opened, as {name} has missed them: {error}"
            log(self.note)
            self._retry_at = time.monotonic() + self._retry_s
            self._retry_s = min(2 * self._retry_s, MAX_RETRY_S)
            self.is_incomplete = self._retry_s == MAX_RETRY_S
        else:
            self._done, self._retry_s = other, FIRST_RETRY_S
            missing = "some files cannot be opened until the third server is back"
            self.note = f"{missing} (folders: {count})" if count else ""
            self.is_incomplete = count > 0
        self._is_running = False
        wake()

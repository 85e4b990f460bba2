"""The control loop: reads views, calls `reconcile`, retries, and reports the result."""

import json
import os
import re
import select
import signal
import socket
import time
from abc import ABC, abstractmethod
from contextlib import suppress
from pathlib import Path

from .system import Failure, Waiting, log, read_text
from .view import VERSION, Values, View, parse_view, socket_path

# Views that arrive within this time are handled together.
DEBOUNCE_S = 0.3
# A service that has worked counts as out when it has failed for this long, whatever its grace period.
OUTAGE_S = 15
# After a pass without news, a controller rests this many times its CPU time, up to MAX_REST_S. On an
# old PC, their polling would otherwise take the CPU from the services that they wait for.
REST_FACTOR = 10
MAX_REST_S = 60


def wake() -> None:
    """Starts a pass of this process's controller, from any thread."""
    os.kill(os.getpid(), signal.SIGHUP)


def starved_s() -> float:
    """The time since the boot in which a program has waited for a CPU. 0 if Linux does not count it."""
    found = re.search(r"total=(\d+)", read_text(Path("/proc/pressure/cpu")))
    return int(found[1]) / 1e6 if found else 0


def spent_s() -> float:
    """The CPU time of this thread, and of the programs that have ended."""
    times = os.times()
    return time.thread_time() + times.children_user + times.children_system


def is_pending(environment: Values) -> bool:
    """Whether a version of a role's environment is being built or fetched."""
    return bool(environment.get("note")) and not environment.get("failed")


class Controller(ABC):
    # Without a new view, a ready controller runs again after this time. `reconcile` may change it.
    interval_s: float = 60
    # One that is not ready retries after 1 s, and backs off to this while its message stays the same.
    max_retry_s: float = 10
    # A failure counts as starting up until it has lasted this long.
    grace_s: float = 90
    # NAME of the environment role.NAME that the service runs from.
    environment = ""

    _failing_since: float | None = None
    _starved_before_s: float = 0
    _has_worked = False
    _message: str | None = None
    _retry_s: float = 1

    @abstractmethod
    def reconcile(self, view: View) -> None:
        """Returns if this node's part is ready, and raises Waiting or Failure if it is not."""

    def values(self, view: View) -> Values | None:
        """This node's published values, read after every `reconcile`. None keeps the last."""
        return {}

    def status(self, view: View) -> Values:
        """One pass of the loop."""
        error: Exception | None = None
        values, began = None, time.monotonic()
        try:
            self.reconcile(view)
            self._await_next_environment(view)
        except (Failure, OSError) as cause:
            error = cause
        try:
            values = self.values(view)
        except (Failure, OSError) as cause:
            error = error or cause
        state, message = self._state_after(error, began), str(error or "")
        self._retry_s = min(1.5 * self._retry_s, self.max_retry_s)
        if message != self._message:
            log(message or "ready")
            self._message, self._retry_s = message, 1
        head = {"version": VERSION, "revision": view.revision}
        if self._has_worked and self._has_failed_for(OUTAGE_S):
            head["outage"] = True
        return {**head, "state": state, "message": message, "values": values}

    def _await_next_environment(self, view: View) -> None:
        """The service works, but will restart with that version, so `--wait` must not end yet."""
        about = view.local.get("environments", {}).get(self.environment, {})
        if "prefix" in about and is_pending(about):
            raise Waiting(f"the next version of role.{self.environment}: {about['note']}")

    def _state_after(self, error: Exception | None, began: float) -> str:
        self._has_worked |= error is None
        if error is None or isinstance(error, Waiting):
            self._failing_since = None
            return "working" if error else "ready"
        if self._failing_since is None:
            self._failing_since, self._starved_before_s = began, starved_s()
        return "failed" if self.is_overdue() or getattr(error, "is_final", False) else "working"

    def is_overdue(self) -> bool:
        """Until the service has first worked, time without a free CPU counts a tenth."""
        starved = 0 if self._has_worked else starved_s() - self._starved_before_s
        return self._has_failed_for(self.grace_s + 0.9 * starved)

    def _has_failed_for(self, seconds: float) -> bool:
        since = self._failing_since
        return since is not None and time.monotonic() - since >= seconds

    def run(self, role: str = "") -> None:
        """Never returns. It is idle while the agent is away, and SIGHUP starts a pass."""
        path = socket_path(role or os.environ["CLUSTER_OS_ROLE"])
        signals, writer = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        signal.set_wakeup_fd(writer)
        signal.signal(signal.SIGHUP, lambda *_: None)
        while True:
            with socket.socket(socket.AF_UNIX) as agent, suppress(OSError):
                agent.connect(path)
                self._follow(agent, signals)
            time.sleep(1)

    def _follow(self, agent: socket.socket, signals: int) -> None:
        view, sent, rest = None, None, b""
        delay_s: float | None = None
        while True:
            # Reads all that has arrived: only the newest view matters.
            while readable := select.select([agent.fileno(), signals], [], [], delay_s)[0]:
                if signals in readable:
                    os.read(signals, 4096)
                elif data := agent.recv(2**20):
                    *lines, rest = (rest + data).split(b"\n")
                    view = parse_view(lines[-1]) if lines else view
                else:
                    return
                delay_s = None if rest or view is None else 0
            assert view is not None
            before_s = spent_s()
            status = self.status(view)
            delay_s = self.interval_s if status["state"] == "ready" else self._retry_s
            if (line := json.dumps(status)) != sent:
                agent.sendall(line.encode() + b"\n")
                sent = line
            else:
                delay_s = max(delay_s, min(REST_FACTOR * (spent_s() - before_s), MAX_REST_S))
            time.sleep(DEBOUNCE_S)

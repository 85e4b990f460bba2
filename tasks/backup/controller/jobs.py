"""Backups, checks and restore tests, one at a time, with the record of how they ended."""

import json
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime

from cluster_os.system import Failure, log, read_json, write_file
from cluster_os.view import Values, View

from . import check, save
from .restic import opened
from .settings import RUN, STATE, WEEK_S, Say, Target, hours_of, last_due

RECORD = STATE / "record-v1.json"
# What only this node knows.
OWN = STATE / "jobs-v1.json"
# Shared with hooks/maintenance.
RUNNING, HOLD = RUN / "running", RUN / "hold"
# For a backup: the longest interval, and half a day for one that takes longer than the last.
OVERDUE_S = {"backup": 36 * 3600, "check": 2 * WEEK_S, "restore-test": 2 * WEEK_S}
KINDS = tuple(OVERDUE_S)
RETRY_S, MAX_RETRY_S = 120, 6 * 3600
WAITING_S = 5


class Jobs:
    def __init__(self, on_change: Callable[[], None]) -> None:
        # `target`, for each of KINDS the start of the last one that has succeeded there, and
        # `backup_end`.
        self.record: Values = read_json(RECORD) or {}
        own = read_json(OWN) or {}
        self.failures: dict[str, str] = own.get("failures", {})
        # When the target was set, and the kind that was started last.
        self._since: float = own.get("since", time.time())
        self._last: str = own.get("last", "backup")
        self.running = self.progress = ""
        self._lock = threading.Lock()
        self._on_change = on_change
        # By kind and target: a result, which answers the requests made before that time.
        self._results: dict[tuple[str, str], tuple[float, str]] = {}
        self._start_later()
        RUNNING.unlink(missing_ok=True)

    def _start_later(self) -> None:
        """The services are still starting after a boot, and `setup` makes the first backup."""
        self._due_at = dict.fromkeys(KINDS, time.monotonic() + RETRY_S)
        self._retry_s = dict.fromkeys(KINDS, RETRY_S)

    def merge(self, view: View, target: Target) -> None:
        """Every node keeps the record, so that it outlives the one that makes the backups."""
        if self.record.get("target") != target.id:
            self.record, self.failures, self._since = {"target": target.id}, {}, time.time()
            self._start_later()
        for values in (
            n.values for n in view.nodes.values() if n.values.get("target") == target.id
        ):
            for kind in (*KINDS, "backup_end"):
                if (
                    type(values.get(kind)) is int
                    and self.record.get(kind, 0) < values[kind] <= time.time()
                ):
                    self.record[kind] = values[kind]
                    self.failures.pop(kind, None)
        write_file(RECORD, json.dumps(self.record))
        own = {"since": self._since, "last": self._last, "failures": dict(self.failures)}
        write_file(OWN, json.dumps(own))

    def is_overdue(self, kind: str) -> bool:
        good: float = max(self.record.get(kind, self._since), self.record.get(f"{kind}_end", 0))
        return time.time() - good > OVERDUE_S[kind]

    def due(self, view: View) -> str:
        """Where backups never pause, they take turns with a check that is a day late."""
        now = time.time()
        due_since = dict.fromkeys(KINDS, now - WEEK_S)
        due_since["backup"] = last_due(hours_of(view.vars), datetime.fromtimestamp(now))
        due = [
            kind
            for kind in KINDS
            if (kind in self.failures or not due_since[kind] <= self.record.get(kind, 0) <= now)
            and time.monotonic() > self._due_at[kind]
        ]
        good = {kind: self.record.get(kind, self._since) for kind in due if kind != "backup"}
        if self._last == "backup" and good and min(good.values()) < now - WEEK_S - 86400:
            return min(good, key=lambda kind: good[kind])
        return due[0] if due else ""

    def start_due(self, view: View, target: Target) -> None:
        def work() -> None:
            with suppress(Failure, OSError):
                self.run(kind, view, target, None)

        others = [n for n in view.nodes.values() if n.is_up and n.id != view.me.id]
        if self._lock.locked() or HOLD.exists() or any(n.values.get("busy") for n in others):
            return
        if kind := self.due(view):
            threading.Thread(target=work, daemon=True).start()

    @contextmanager
    def turn(self, kind: str, to_caller: Say) -> Iterator[Say]:
        """Yields the function for progress, which `status` and waiting callers show too."""

        def say(line: str) -> None:
            self.progress = line
            to_caller(line)

        if self.running:
            to_caller(f"waiting for the {self.running} that is in progress")
        while not self._lock.acquire(timeout=WAITING_S):
            to_caller(f"waiting for the {self.running}: {self.progress}")
        try:
            self.running = kind
            write_file(RUNNING, kind)
            self._on_change()
            yield say
        finally:
            self.running = self.progress = ""
            RUNNING.unlink(missing_ok=True)
            self._lock.release()
            self._on_change()

    def run(self, kind: str, view: View, target: Target, to_operator: Say | None) -> str:
        asked_at = time.monotonic()
        with self.turn(kind, to_operator or (lambda _: None)) as say:
            valid_at, result = self._results.get((kind, target.id), (0, ""))
            if asked_at < valid_at:
                return result
            began, began_at, self._last = int(time.time()), time.monotonic(), kind
            say(f"opening {target.address}")
            try:
                with opened(target) as repository:
                    if kind == "backup":
                        result = save.back_up(view, target, repository, say)
                    elif kind == "check":
                        result = check.check(repository, to_operator is not None, say)
                    else:
                        result = check.restore_test(view, repository, say)
            # Whatever it is, `status` has to show it.
            except Exception as error:
                self._fail(kind, str(error))
                raise
            log(result)
            if self.record.get("target") == target.id:
                self.record[kind] = began
                if kind == "backup":
                    self.record["backup_end"] = int(time.time())
            # A backup lacks what was written after its start, and a weekly check reads only a part.
            if kind == "backup":
                self._results[kind, target.id] = began_at, result
            elif to_operator:
                self._results[kind, target.id] = time.monotonic(), result
            self.failures.pop(kind, None)
            self._retry_s[kind] = RETRY_S
            self._due_at[kind] = min(self._due_at[kind], time.monotonic() + RETRY_S)
            return result

    def _fail(self, kind: str, reason: str) -> None:
        """The other kinds wait briefly too, as the cause is often the target."""
        log(f"the {kind} has failed: {reason}")
        self.failures[kind], now = reason, time.monotonic()
        self._due_at = {each: max(at, now + RETRY_S) for each, at in self._due_at.items()}
        self._due_at[kind] = now + self._retry_s[kind]
        self._retry_s[kind] = min(2 * self._retry_s[kind], MAX_RETRY_S)

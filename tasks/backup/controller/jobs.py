"""Backups and checks, one at a time, with the record of how they ended."""

import json
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime

import save
from cluster_os.system import Failure, log, read_json, write_file
from cluster_os.view import Values, View
from restic import opened
from settings import STATE, Say, Target, hours_of, last_due

RECORD = STATE / "record-v1.json"
KINDS = ("backup", "check")
RETRY_S, MAX_RETRY_S = 120, 6 * 3600


class Jobs:
    def __init__(self, on_change: Callable[[], None]) -> None:
        # `target`, and for each of KINDS the start of the last one that has succeeded there.
        self.record: Values = read_json(RECORD) or {}
        self.failures: dict[str, str] = {}
        self.running = ""
        self._lock = threading.Lock()
        self._on_change = on_change
        # The services are still starting after a boot, and `setup` makes the first backup itself.
        self._due_at = time.monotonic() + RETRY_S
        self._retry_s = RETRY_S

    def merge(self, view: View, target: Target) -> None:
        """Every node keeps the record, so that it outlives the one that makes the backups."""
        if self.record.get("target") != target.id:
            self.record, self.failures = {"target": target.id}, {}
            self._due_at = time.monotonic() + RETRY_S
        for values in (
            n.values for n in view.nodes.values() if n.values.get("target") == target.id
        ):
            for kind in KINDS:
                if (
                    type(values.get(kind)) is int
                    and self.record.get(kind, 0) < values[kind] <= time.time()
                ):
                    self.record[kind] = values[kind]
                    self.failures.pop(kind, None)
        write_file(RECORD, json.dumps(self.record))

    def due(self, view: View) -> str:
        if "backup" in self.failures:
            return "backup"
        if (
            not last_due(hours_of(view.vars), datetime.now())
            <= self.record.get("backup", 0)
            <= time.time()
        ):
            return "backup"
        return "check" if abs(time.time() - self.record.get("check", 0)) > save.WEEK_S else ""

    def start_due(self, view: View, target: Target) -> None:
        def work() -> None:
            with suppress(Failure, OSError):
                self.run(kind, view, target, None)

        if (kind := self.due(view)) and not self._lock.locked() and time.monotonic() > self._due_at:
            threading.Thread(target=work, daemon=True).start()

    @contextmanager
    def turn(self, kind: str, say: Say) -> Iterator[None]:
        if self.running:
            say(f"waiting for the {self.running} that is in progress")
        with self._lock:
            self.running = kind
            self._on_change()
            try:
                yield
            finally:
                self.running = ""
                self._on_change()

    def run(self, kind: str, view: View, target: Target, to_operator: Say | None) -> str:
        say = to_operator or (lambda _: None)
        with self.turn(kind, say):
            began = int(time.time())
            say(f"opening {target.address}")
            try:
                with opened(target) as repository:
                    if kind == "backup":
                        result = save.back_up(view, repository, say)
                    else:
                        result = save.check(repository, to_operator is not None, say)
            # Whatever it is, `status` has to show it.
            except Exception as error:
                log(f"the {kind} has failed: {error}")
                self.failures[kind] = str(error)
                self._due_at = time.monotonic() + self._retry_s
                self._retry_s = min(2 * self._retry_s, MAX_RETRY_S)
                raise
            log(result)
            if self.record.get("target") == target.id:
                self.record[kind] = began
            self.failures.pop(kind, None)
            self._retry_s = RETRY_S
            return result

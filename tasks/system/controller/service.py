"""The controller: starts an update or the daily check when it is due, and reports."""

import threading
import time
import traceback
from collections.abc import Callable
from contextlib import suppress

from cluster_os import site_proxy
from cluster_os.controller import Controller, wake
from cluster_os.system import Failure, succeeds
from cluster_os.view import Values, View
from cluster_os.wire import PeerListener

from . import apt, clock, disks
from .proxy import PORT, Proxy
from .record import Record
from .schedule import DAY_S, HOUR_S, Run, due_run, number, others
from .update import Update, has_fallen_back, needs_reboot

PUBLISHED = ("at", "phase", "note", "held", "reaches", "tried_in", "turn_request")


class System(Controller):
    view: View

    def __init__(self) -> None:
        self.record = Record.load()
        if self.record.phase == "failed" and has_fallen_back():
            self.record.phase = "starting"
        self.update = Update(self.record, lambda: self.view)
        self.worker: threading.Thread | None = None
        self.listener = PeerListener(self.listen)
        self.due: Run | None = None
        # A machine that has just started has other work.
        self.check_at = time.monotonic() + HOUR_S
        self.proxy = site_proxy.variables()

    def reconcile(self, view: View) -> None:
        """An update is not a reason to be unready: it waits until all roles are ready."""
        self.view, record = view, self.record
        disks.mount_late_disks()
        with suppress(OSError):
            clock.keep(view)
        self.listener.ensure(view)
        disks.undo_killed_move()
        self.due = due = due_run(view.vars, time.time())
        if self.worker and self.worker.is_alive():
            return
        if record.phase in ("rebooting", "starting"):
            self.start(lambda: self.update.carry_out(None))
        elif due and is_due(due, record) and not view.paused:
            wake_outdated(view, due)
            self.start(lambda: self.update.carry_out(due))
        elif record.phase == "installing":
            self.update.enter("failed", "the installation was interrupted")
        elif record.phase not in ("idle", "done", "failed"):
            self.start(lambda: self.update.end("idle", "the update was cancelled"))
        elif self.proxy != (proxy := site_proxy.variables()):
            self.proxy = proxy
            self.start(self.check)
        elif time.monotonic() > self.check_at and abs(time.time() - record.checked) > DAY_S:
            self.check_at = time.monotonic() + 6 * HOUR_S
            self.start(self.check)

    def listen(self) -> None:
        Proxy((self.view.me.ipv4, PORT), lambda: self.view.secrets["peers"], apt.archive_hosts)

    def start(self, work: Callable[[], None]) -> None:
        def guarded() -> None:
            try:
                work()
            except Exception:
                traceback.print_exc()
                self.update.enter("failed", "see: journalctl -u cluster-os-controller-system")
            finally:
                self.worker = None
                wake()

        self.worker = worker = threading.Thread(target=guarded, daemon=True)
        worker.start()

    def check(self) -> None:
        try:
            self.update.look(None)
        except Failure as error:
            self.record.check_error = str(error)
        self.record.save()

    def values(self, view: View) -> Values:
        record, due = self.record, self.due
        failure = {
            "what": f"the system update of {view.me.name} has failed: {record.note}"[:240],
            "fix": "after fixing the cause: cluster-os upgrade --system",
        }
        return {name: getattr(record, name) for name in PUBLISHED} | {
            "format": 1,
            # For the whole week, as a node that was off fetches it from the others.
            "background_artifacts": [due.bundle] if due and due.bundle else [],
            "status": status_of(record, needs_reboot(record)),
            "protection": {
                "warnings": [failure] * (record.phase == "failed") + disks.warnings(view.me.name)
            },
        }


def wake_outdated(view: View, due: Run) -> None:
    """One that does not wake is reported by the agents."""
    if names := [n.name for n in others(view) if n.asleep and number(n, "at") < due.at]:
        succeeds("cluster-os", "wake", "--no-wait", *names)


def is_due(due: Run, record: Record) -> bool:
    if record.phase == "failed":
        return due.at > record.at and not due.is_weekly
    return due.at > record.at or (due.at == record.at and record.phase != "done")


def status_of(record: Record, is_reboot_due: bool) -> str:
    if record.phase not in ("idle", "done", "failed"):
        return f"updating: {record.note}"
    waiting = f"updates waiting: {record.count}, for security: {record.security}"
    parts = [
        waiting * (record.count > 0),
        "a reboot is waiting" * is_reboot_due,
        "apt has no source of security updates" * record.lacks_security,
        f"updates are unknown: {record.check_error}" * bool(record.check_error),
    ]
    return "; ".join(filter(None, parts))

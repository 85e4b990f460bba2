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

from . import apt, clock, disks, report, weekly
from .proxy import PORT, Proxy
from .record import STATE, Record
from .schedule import DAY_S, HOUR_S, Run, is_due, number, others
from .update import REBOOT_REQUIRED, Update, has_fallen_back, needs_reboot

PUBLISHED = ("at", "phase", "note", "held", "rank", "reaches", "tried_in", "turn_request")
NOT_PERIODIC = "no weekly update, as APT::Periodic::Enable is 0"


class System(Controller):
    view: View

    def __init__(self) -> None:
        self.record = record = Record.load()
        if record.phase == "failed" and has_fallen_back():
            record.phase = "starting"
        # Somebody has restarted the machine into a kernel's trial.
        is_restarted = record.next_kernel and not REBOOT_REQUIRED.exists()
        if is_restarted and record.phase not in ("installing", "failed"):
            record.kernel, record.next_kernel = record.next_kernel, ""
            record.phase, record.was_ready = "starting", False
        self.update = Update(self.record, lambda: self.view)
        self.worker: threading.Thread | None = None
        self.listener = PeerListener(self.listen)
        self.due: Run | None = None
        # A machine that has just started has other work.
        self.check_at = time.monotonic() + HOUR_S
        self.proxy = site_proxy.variables()
        self.members: set[str] = set()
        # The weekly run that was last tried, and when it may be tried again.
        self.retry = (0, 0.0)

    def reconcile(self, view: View) -> None:
        """An update is not a reason to be unready: it waits until all roles are ready."""
        self.view, record = view, self.record
        disks.mount_late_disks()
        with suppress(OSError):
            clock.keep(view)
        self.listener.ensure(view)
        disks.undo_killed_move()
        weekly.note_start(bool(self.members and view.nodes.keys() - self.members))
        self.members.update(view.nodes)
        self.due = due = weekly.run_of(view)
        if self.worker and self.worker.is_alive():
            return
        is_cut_short = record.phase == "installing" and record.is_weekly
        if record.phase in ("rebooting", "starting") or is_cut_short:
            self.start(lambda: self.update.carry_out(None))
        elif due and not view.paused and self.may_start(due):
            if due.at != record.at or not due.is_weekly:
                wake_outdated(view, due)
            self.start(lambda: self.update.carry_out(due))
        elif record.phase == "installing":
            self.update.enter("failed", "the installation was interrupted")
        elif record.phase not in ("idle", "done", "failed"):
            self.start(lambda: self.update.end("idle", "the update was cancelled"))
        elif weekly.is_live(view):
            return
        elif self.proxy != (proxy := site_proxy.variables()):
            self.proxy = proxy
            self.start(self.check)
        elif time.monotonic() > self.check_at and abs(time.time() - record.checked) > DAY_S:
            self.check_at = time.monotonic() + 6 * HOUR_S
            self.start(self.check)

    def may_start(self, due: Run) -> bool:
        """A weekly run is tried once an hour until it is done."""
        record, now = self.record, time.monotonic()
        if not is_due(due, record.at, record.phase, time.time()):
            return False
        if not due.is_weekly:
            return True
        if weekly.is_settling() or (self.retry[0] == due.at and now < self.retry[1]):
            return False
        self.retry = (due.at, now + HOUR_S)
        record.setback = "" if apt.is_periodic() else NOT_PERIODIC
        return not record.setback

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
        record, due, now = self.record, self.due, time.time()
        # The playbook's first run has written it.
        set_up = (STATE / "artifact-folder").stat().st_mtime
        status = report.status_of(record, needs_reboot(record), now, set_up)
        warnings = report.warnings_of(record, view.me.name, now) + disks.warnings(view.me.name)
        return {name: getattr(record, name) for name in PUBLISHED} | {
            "format": 1,
            # For the whole week, as a node that was off fetches it from the others.
            "background_artifacts": [due.bundle] if due and due.bundle else [],
            "status": "" if weekly.is_live(view) else status,
            "protection": {"warnings": warnings},
        }


def wake_outdated(view: View, due: Run) -> None:
    """One that does not wake is reported by the agents."""
    if names := [n.name for n in others(view) if n.asleep and number(n, "at") < due.at]:
        succeeds("cluster-os", "wake", "--no-wait", *names)

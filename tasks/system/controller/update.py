"""The steps of one node's update. Each can be repeated, so a restart goes on from the record."""

import os
import secrets
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from cluster_os.controller import wake
from cluster_os.system import Failure, log, read_text, run, succeeds
from cluster_os.view import Node, View

from . import apt, boot, logins, weekly
from .proxy import proxy_url
from .record import STATE, Record
from .schedule import (
    BUSY,
    Run,
    earlier_by_name,
    earlier_by_rank,
    number,
    obstacle,
    others,
    rank_of,
)

# A boot removes it.
BEFORE_REBOOT = Path("/run/cluster-os-system/rebooting")
REBOOT_REQUIRED = Path("/run/reboot-required")
NO_TURN = "waiting for its turn, which needs a majority of the voters"
# Less than the time limit of a kernel on trial.
READY_S = 20 * 60
POLL_S = 2
# Asking whether the node is in use starts several programs.
USE_POLL_S = 30


class Cancelled(Exception):
    """The run is no longer due: a newer one has begun, or the operator has cancelled it."""


class InUse(Exception):
    """Somebody needs the node, so the weekly update gives it back."""


def needs_reboot(record: Record) -> bool:
    return REBOOT_REQUIRED.exists() or bool(new_kernel(record))


def new_kernel(record: Record) -> str:
    return "" if boot.newest() in (boot.running(), record.bad_kernel) else boot.newest()


def has_fallen_back() -> bool:
    """Whether a kernel has had its trial, and the old one runs again."""
    tried = read_text(boot.ON_TRIAL).strip()
    return tried not in ("", boot.running()) and not BEFORE_REBOOT.exists()


def may_yet_reach(node: Node, current: Run) -> bool:
    """A weekly run begins at another time on each node, so it waits for none that has not begun."""
    has_begun = not current.is_weekly or node.values.get("phase") == "checking"
    return has_begun and number(node, "tried_in") < current.at


def is_ready(limit_s: int) -> bool:
    """Whether all roles become ready on all nodes that are up."""
    return succeeds("cluster-os", "status", "--wait", "--timeout", str(limit_s), timeout=None)


class Update:
    def __init__(self, record: Record, view: Callable[[], View]) -> None:
        self.record, self.view = record, view

    def enter(self, phase: str, note: str, turn_request: str = "") -> None:
        if (phase, note) != (self.record.phase, self.record.note):
            log(f"update: {note}")
        self.record.phase, self.record.note = phase, note
        if phase not in BUSY:
            self.record.turn_request = turn_request
            logins.reopen()
        self.record.save()
        wake()

    def pause(self, current: Run, seconds: float = POLL_S) -> None:
        time.sleep(seconds)
        if weekly.run_of(self.view()) != current:
            raise Cancelled

    def carry_out(self, current: Run | None) -> None:
        """Without a run, it finishes the update that the record has."""
        try:
            if current is None or self.prepare(current):
                self.apply()
        except Cancelled:
            self.end("idle", "the update was cancelled before it changed this node")
        except (Failure, OSError) as error:
            # A weekly run that has changed nothing is tried again, and needs no operator.
            is_retried = current is not None and current.is_weekly and not self.record.is_changed
            self.record.setback = f"the last attempt has failed: {error}" * is_retried
            self.end("idle" if is_retried else "failed", str(error))

    def end(self, phase: str, note: str) -> None:
        """A node that may be half updated stays out of service."""
        try:
            if not self.record.is_changed:
                self.release()
        except Failure as error:
            phase, note = "failed", note if phase == "failed" else str(error)
        self.enter(phase, note)

    def release(self) -> None:
        if self.record.held:
            run("cluster-os", "maintenance", "--here", "--end", timeout=600)
        self.record.held = False

    def prepare(self, current: Run) -> bool:
        """Downloads, waits for its turn and drains the node. False if there is nothing to do."""
        record = self.record
        record.at, record.is_weekly, record.setback = current.at, current.is_weekly, ""
        record.rank = 0
        self.enter("checking", "looking for updates")
        if current.is_weekly and not record.is_changed:
            self.release()
        self.look(current)
        self.choose_manner(current)
        is_due = (
            record.count
            or record.held
            or record.is_changed
            or (needs_reboot(record) and record.may_reboot)
            or apt.is_interrupted()
        )
        if not is_due:
            self.enter("done", "up to date")
            return False
        self.enter("checking", f"downloading {record.count} packages")
        apt.download()
        while not self.leave_service(current):
            self.pause(current, USE_POLL_S)
        record.is_changed = True
        self.enter("installing", f"installing {record.count} packages")
        return True

    def choose_manner(self, current: Run) -> None:
        is_small = current.is_weekly and weekly.is_small(self.view())
        self.record.is_forced = current.accepts_outage or is_small
        self.record.may_reboot = current.accepts_outage or not is_small

    def leave_service(self, current: Run) -> bool:
        """False if the node has gone back into service for its users."""
        record = self.record
        self.await_turn(current)
        self.enter("draining", "waiting until the cluster is ready")
        if current.is_weekly:
            record.was_ready = True
        elif not record.is_changed:
            record.was_ready = is_ready(60 if record.is_forced else READY_S)
            if not record.was_ready and not record.is_forced:
                raise Failure("the services are not ready before the update: see cluster-os status")
        record.held = record.held or self.view().me.id not in self.view().maintenance
        self.enter("draining", "draining")
        try:
            self.drain(current)
            if current.is_weekly:
                logins.close()
                self.yield_to_users(current, may_drain=False)
        except InUse as reason:
            record.drained_in, record.rank = current.at, 0
            if not record.is_changed:
                self.release()
            self.enter("waiting", f"not now: {reason}")
            return False
        return True

    def yield_to_users(self, current: Run, may_drain: bool) -> None:
        if reason := weekly.use_of(self.view(), self.record.is_forced).reason(may_drain):
            raise InUse(reason)

    def look(self, current: Run | None) -> None:
        """Refreshes apt's lists, and counts the updates."""
        record = self.record
        if current and current.bundle:
            file = Path(read_text(STATE / "artifact-folder"), current.bundle)
            while not file.exists():
                self.enter("checking", "fetching the bundle from the other nodes")
                self.pause(current)
            apt.use_bundle(file)
        else:
            try:
                self.reach_archive(current)
            except Failure as error:
                record.check_error = str(error)
                raise
            record.lacks_security = not apt.has_security_source()
        found = apt.pending()
        record.checked, record.check_error = int(time.time()), ""
        self.note_pending(found)

    def note_pending(self, found: apt.Pending) -> None:
        record, now = self.record, int(time.time())
        record.count, record.security = found.count, found.security
        record.found = (record.found or now) if found.count else 0
        record.updated = record.updated if found.count else now

    def reach_archive(self, current: Run | None) -> None:
        record, tried = self.record, set()
        try:
            apt.use_archive()
            reason = ""
        except Failure as error:
            reason = str(error)
        record.reaches, record.tried_in = not reason, current.at if current else record.tried_in
        while reason:
            up = [n for n in others(self.view()) if n.is_up and n.id not in tried]
            if current:
                self.enter("checking", "looking for a node that reaches the archive")
            if node := next((n for n in up if n.values.get("reaches") is True), None):
                tried.add(node.id)
                try:
                    return apt.use_archive(proxy_url(node.ipv4, self.view().secrets["peers"]))
                except Failure as error:
                    log(f"through {node.name}: {error}")
            elif current and any(may_yet_reach(n, current) for n in up):
                self.pause(current)
            else:
                raise Failure(f"no node reaches the archive ({reason})")

    def await_turn(self, current: Run) -> None:
        """It requests a turn only while there is no obstacle, so it never blocks an earlier node."""
        while True:
            view, record = self.view(), self.record
            why = obstacle(view, current, record.held) or (
                self.weekly_obstacle(view, current)
                if current.is_weekly
                else earlier_by_name(view, current, record.held)
            )
            if not why and view.turn and view.turn == record.turn_request:
                return
            if (why or NO_TURN) != record.note:
                self.enter("waiting", why or NO_TURN, "" if why else secrets.token_hex(8))
            self.pause(current, USE_POLL_S if why and current.is_weekly else POLL_S)

    def weekly_obstacle(self, view: View, current: Run) -> str:
        """A node that a failure has left out of service cannot wait for a ready cluster."""
        record = self.record
        self.choose_manner(current)
        why = "" if record.is_changed else weekly.unfitness(view, record.is_forced)
        use = weekly.Use(why) if why else weekly.use_of(view, record.is_forced)
        if why := use.reason(weekly.may_drain(view, current)):
            record.rank = 0
            return f"not now: {why}"
        record.rank = rank_of(record.held, not use.delayed, record.drained_in)
        return earlier_by_rank(view, record.rank)

    def await_services(self) -> None:
        """Roles that have failed while this node was away need time to recover."""
        record = self.record
        deadline = time.monotonic() + (READY_S if record.was_ready else 120)
        while time.monotonic() < deadline:
            # Pods may have no other node.
            with suppress(Failure):
                if record.is_forced:
                    self.release()
            if is_ready(60):
                return
            time.sleep(POLL_S)
        if record.was_ready:
            raise Failure("the services are not ready after the update: see cluster-os status")

    def drain(self, current: Run) -> None:
        command = ["cluster-os", "maintenance", "--here", *["--force"] * self.record.is_forced]
        pipe, lines, asked = subprocess.PIPE, [""], time.monotonic()
        with subprocess.Popen(
            command, stdout=pipe, stderr=subprocess.STDOUT, errors="replace", start_new_session=True
        ) as child:
            reader = threading.Thread(target=lambda: lines.extend(child.stdout or []))
            reader.start()
            try:
                while child.poll() is None:
                    if (note := lines[-1].strip()) and note != self.record.note:
                        self.enter("draining", note)
                    if current.is_weekly and time.monotonic() - asked > USE_POLL_S:
                        self.yield_to_users(current, weekly.may_drain(self.view(), current))
                        asked = time.monotonic()
                    self.pause(current, 1)
            except BaseException:
                with suppress(ProcessLookupError):
                    os.killpg(child.pid, signal.SIGINT)
                raise
            finally:
                reader.join()
        if child.returncode != 0:
            said = [line.strip() for line in lines if line.strip()][-3:]
            raise Failure(f"it cannot go out of service: {'; '.join(said)}")

    def install(self) -> bool:
        """True if the node needs a reboot."""
        record = self.record
        if boot.ON_TRIAL.exists():
            run("systemctl", "stop", "cluster-os-kernel-trial.timer")
        boot.keep_running_kernel()
        apt.install()
        boot.install_loader()
        self.note_pending(apt.Pending())
        record.kernel, record.next_kernel = new_kernel(record), ""
        is_reboot_due = needs_reboot(record) or apt.uses_replaced_files()
        apt.clean(boot.running())
        return is_reboot_due

    def postpone_reboot(self) -> None:
        """The trial has no time limit, as that reboot could come in a lesson."""
        record = self.record
        REBOOT_REQUIRED.touch()
        record.kernel, record.next_kernel = "", record.kernel
        if record.next_kernel:
            boot.try_once(record.next_kernel, is_timed=False)

    def apply(self) -> None:
        record, is_postponed = self.record, False
        if record.is_weekly and record.is_changed:
            logins.close()
        if record.phase == "installing" and self.install():
            # Root may have logged in meanwhile, or a lesson have come near.
            if is_postponed := record.is_weekly and bool(not record.may_reboot or weekly.harm()):
                self.postpone_reboot()
            else:
                BEFORE_REBOOT.touch()
                self.enter("rebooting", "rebooting")
        if record.phase == "rebooting" and BEFORE_REBOOT.exists():
            self.reboot()
        self.enter("starting", "waiting until the services are ready")
        self.await_services()
        boot.accept()
        record.is_changed = False
        self.release()
        logins.reopen()
        self.enter("starting", "waiting until all data is copied")
        run("cluster-os", "hook", "maintenance", "flush", "node", timeout=None)
        tried, record.kernel = record.kernel, ""
        if tried not in ("", boot.running()):
            record.bad_kernel = tried
            raise Failure(f"the kernel {tried} did not work, so it runs {boot.running()} again")
        is_left = record.is_weekly and (record.count or (is_postponed and record.may_reboot))
        self.enter("idle" if is_left else "done", "updated and ready")

    def reboot(self) -> None:
        if self.record.kernel:
            boot.try_once(self.record.kernel)
        # Time for the phase to reach the other nodes.
        time.sleep(POLL_S)
        # Since systemd 257, any program's inhibitor lock would make `systemctl reboot` fail.
        run("systemctl", "start", "--no-block", "--job-mode=replace-irreversibly", "reboot.target")
        threading.Event().wait()

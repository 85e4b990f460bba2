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
from cluster_os.view import View

from . import apt, boot
from .proxy import proxy_url
from .record import STATE, Record
from .schedule import BUSY, Run, due_run, number, obstacle, others

# A boot removes it.
BEFORE_REBOOT = Path("/run/cluster-os-system/rebooting")
NO_TURN = "waiting for its turn, which needs a majority of the voters and all agents upgraded"
# Less than the time limit of a kernel on trial.
READY_S = 20 * 60
POLL_S = 2


class Cancelled(Exception):
    """The run is no longer due: the window has closed, or the operator has cancelled it."""


def needs_reboot(record: Record) -> bool:
    return Path("/run/reboot-required").exists() or bool(new_kernel(record))


def new_kernel(record: Record) -> str:
    return "" if boot.newest() in (boot.running(), record.bad_kernel) else boot.newest()


def has_fallen_back() -> bool:
    """Whether a kernel has had its trial, and the old one runs again."""
    tried = read_text(boot.ON_TRIAL).strip()
    return tried not in ("", boot.running()) and not BEFORE_REBOOT.exists()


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
        self.record.save()
        wake()

    def pause(self, current: Run, seconds: float = POLL_S) -> None:
        time.sleep(seconds)
        if due_run(self.view().vars, time.time()) != current:
            raise Cancelled

    def carry_out(self, current: Run | None) -> None:
        """Without a run, it finishes the update that the record has."""
        try:
            if current is None or self.prepare(current):
                self.apply()
        except Cancelled:
            self.end("idle", "the update was cancelled before it changed this node")
        except (Failure, OSError) as error:
            self.end("failed", str(error))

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
        record.at = current.at
        self.enter("checking", "looking for updates")
        self.look(current)
        is_due = (
            record.count
            or record.held
            or record.is_changed
            or needs_reboot(record)
            or apt.is_interrupted()
        )
        if not is_due:
            self.enter("done", "up to date")
            return False
        self.enter("checking", f"downloading {record.count} packages")
        apt.download()
        self.await_turn(current)
        self.enter("draining", "waiting until the cluster is ready")
        record.is_forced = current.accepts_outage
        if not record.is_changed:
            record.was_ready = is_ready(60 if record.is_forced else READY_S)
            if not record.was_ready and not record.is_forced:
                raise Failure("the services are not ready before the update: see cluster-os status")
        record.held = record.held or self.view().me.id not in self.view().maintenance
        self.enter("draining", "draining")
        self.drain(current)
        record.is_changed = True
        self.enter("installing", f"installing {record.count} packages")
        return True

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
            self.reach_archive(current)
            record.lacks_security = not apt.has_security_source()
        found = apt.pending()
        record.count, record.security, record.check_error = found.count, found.security, ""
        record.checked = int(time.time())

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
            elif current and any(number(n, "tried_in") < current.at for n in up):
                self.pause(current)
            else:
                raise Failure(f"no node reaches the archive ({reason})")

    def await_turn(self, current: Run) -> None:
        """It requests a turn only while there is no obstacle, so it never blocks an earlier node."""
        while True:
            view, record = self.view(), self.record
            why = obstacle(view, current, record.held)
            if not why and view.turn and view.turn == record.turn_request:
                return
            if (why or NO_TURN) != record.note:
                self.enter("waiting", why or NO_TURN, "" if why else secrets.token_hex(8))
            self.pause(current)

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
        command = ["cluster-os", "maintenance", "--here", *["--force"] * current.accepts_outage]
        pipe, lines = subprocess.PIPE, [""]
        with subprocess.Popen(
            command, stdout=pipe, stderr=subprocess.STDOUT, errors="replace", start_new_session=True
        ) as child:
            reader = threading.Thread(target=lambda: lines.extend(child.stdout or []))
            reader.start()
            try:
                while child.poll() is None:
                    if (note := lines[-1].strip()) and note != self.record.note:
                        self.enter("draining", note)
                    self.pause(current, 1)
            except BaseException:
                os.killpg(child.pid, signal.SIGINT)
                raise
            finally:
                reader.join()
        if child.returncode != 0:
            said = [line.strip() for line in lines if line.strip()][-3:]
            raise Failure(f"it cannot go out of service: {'; '.join(said)}")

    def apply(self) -> None:
        record = self.record
        if record.phase == "installing":
            if boot.ON_TRIAL.exists():
                run("systemctl", "stop", "cluster-os-kernel-trial.timer")
            boot.keep_running_kernel()
            apt.install()
            boot.install_loader()
            record.count = record.security = 0
            record.kernel = new_kernel(record)
            is_reboot_due = needs_reboot(record) or apt.uses_replaced_files()
            apt.clean(boot.running())
            if is_reboot_due:
                BEFORE_REBOOT.touch()
                self.enter("rebooting", "rebooting")
        if record.phase == "rebooting" and BEFORE_REBOOT.exists():
            self.reboot()
        self.enter("starting", "waiting until the services are ready")
        self.await_services()
        boot.accept()
        record.is_changed = False
        self.release()
        self.enter("starting", "waiting until all data is copied")
        run("cluster-os", "hook", "maintenance", "flush", "node", timeout=None)
        tried, record.kernel = record.kernel, ""
        if tried not in ("", boot.running()):
            record.bad_kernel = tried
            raise Failure(f"the kernel {tried} did not work, so it runs {boot.running()} again")
        self.enter("done", "updated and ready")

    def reboot(self) -> None:
        if self.record.kernel:
            boot.try_once(self.record.kernel)
        # Time for the phase to reach the other nodes.
        time.sleep(POLL_S)
        # Since systemd 257, any program's inhibitor lock would make `systemctl reboot` fail.
        run("systemctl", "start", "--no-block", "--job-mode=replace-irreversibly", "reboot.target")
        threading.Event().wait()

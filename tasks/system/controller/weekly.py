"""Whether the weekly update would disturb anybody now. Other roles answer through their hooks."""

import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from cluster_os import live
from cluster_os.system import read_text, succeeds, write_file
from cluster_os.view import View

from . import apt, logins
from .schedule import Run, due_run, is_in_window

# Its time is that of the boot, or of the last join.
STARTED = Path("/run/cluster-os-system/started")
# `cluster-os shutdown` has begun.
SHUTDOWN = Path("/run/cluster-os-system/shutdown")
# A room is switched on to be used, and a new one is still being set up.
SETTLE_S = 30 * 60
HOOK_S = 120


@dataclass(frozen=True)
class Use:
    """Each text is a reason to wait, or empty."""

    # Work that would be ended, or a lesson.
    harmed: str = ""
    # Work that can be waited for, or that would only pause.
    delayed: str = ""

    def reason(self, may_drain: bool) -> str:
        return self.harmed or ("" if may_drain else self.delayed)


def run_of(view: View) -> Run | None:
    """A live node keeps nothing that it installs, and does not come back from a reboot."""
    return None if is_live(view) else due_run(view.vars, time.time())


def is_live(view: View) -> bool:
    return live.is_live() or "live" in view.hooks


def is_small(view: View) -> bool:
    """Whether services stop while one node is away."""
    return len(view.nodes) <= 2


def may_drain(view: View, run: Run) -> bool:
    return not is_small(view) and is_in_window(view.vars, run, time.time())


def note_start(has_grown: bool) -> None:
    if has_grown or not read_text(STARTED):
        write_file(STARTED, f"{time.time()}\n")


def is_settling() -> bool:
    # The clock may have been set back since.
    return abs(time.time() - STARTED.stat().st_mtime) < SETTLE_S


def is_awaited(view: View, last_run: int) -> bool:
    """Whether this node has yet to look for this week's updates."""
    due = run_of(view)
    return due is not None and due.is_weekly and due.at > last_run and apt.is_periodic()


def refusal(*words: str) -> str:
    """Why `cluster-os WORDS` fails, or nothing."""
    argv = ["timeout", str(HOOK_S), "cluster-os", *words]
    pipe = subprocess.PIPE
    result = subprocess.run(argv, stdout=pipe, stderr=subprocess.STDOUT, errors="replace")
    if result.returncode == 0:
        return ""
    lines = [line.strip().removeprefix("error: ") for line in result.stdout.splitlines()]
    # A hook gives its reason last. `maintenance` follows its own with a hint.
    said = [line for line in lines if line and not line.startswith("hint:")]
    return said[-1][:120] if said else f"cluster-os {words[0]} does not answer"


def harm() -> str:
    if SHUTDOWN.exists():
        return "the cluster is shutting down"
    if users := logins.active():
        return f"it has logins or programs of {', '.join(users[:3])}"
    return refusal("hook", "maintenance", "spare", "node")


def use_of(view: View, accepts_outage: bool) -> Use:
    scope = "cluster" if is_small(view) or accepts_outage else "node"
    delayed = refusal("hook", "maintenance", "idle", scope)
    # Last, as maintenance evicts a notebook that starts after this.
    return Use(harm(), delayed)


def unfitness(view: View, is_forced: bool) -> str:
    """Why the cluster cannot take an update of this node, whoever uses it."""
    if is_settling():
        return "a node has just joined"
    if view.me.id in view.maintenance:
        return "it is in maintenance"
    if not succeeds("cluster-os", "status", "--wait", "--timeout", "5"):
        return "the services are not ready"
    if not is_forced and refusal("maintenance", "--here", "--check"):
        return "the services cannot do without it"
    return ""

"""The controller. Each node reports what SLURM thinks of it. Only the leader polls slurmctld: it
publishes a mark for each node that takes no jobs, and a node asks when its mark changes."""

import math
import re
import threading
import time
from contextlib import suppress
from pathlib import Path

from cluster_os import holders
from cluster_os.controller import Controller
from cluster_os.lister import Lister
from cluster_os.system import Failure, Waiting, invocation, read_text, run
from cluster_os.view import Values, View

from . import (
    cpus,
    fill_guard,
    job_processes,
    launches,
    leftovers,
    pod_cores,
    private_tmp,
    removed_users,
    slurm,
    watch,
)
from .fence import Fence
from .members import AbsentNodes, Registration
from .recovery import BY_SLURM, Recovery, resume_command
from .rooms import Rooms
from .saver import Saver
from .slurm import ASLEEP, OWN, RESIZING, SHUTDOWN, SYNCED, NodeState

ETC = Path("/etc/slurm")
UNITS = ("munge", "slurmd")
# From a node's sleep until slurmd has started again.
SLEPT = Path("/var/lib/slurm/slept")
POLL_S = 10
# slurmd registers only when it starts, and gets this long for it.
REGISTER_S = 30
UNCHANGED_MAX_S, RECHECK_S = 900, 50
# The reasons of cluster-os-slurm, and what helps with each. `status` shows the others by itself.
HOLDS = {
    "shutdown": ("a shutdown has begun", "to call it off: cluster-os shutdown --cancel"),
    "left": ("it is being emptied to leave", f"to keep it: {resume_command('NODE')}"),
    "down": ("it was down", "it returns by itself; to hurry: cluster-os resume slurm"),
}


def controllers_of(view: View) -> list[str]:
    """An id for each slurmctld that runs on a node that is up. It changes at each start."""
    others = [node for node in view.nodes.values() if node.is_up and node.id != view.me.id]
    ids = [invocation("slurmctld.service"), *(node.values.get("started") for node in others)]
    return [str(each) for each in ids if each]


def mounts() -> list[str]:
    """Those that jobs need."""
    return list(filter(None, (read_text(each).split("\n")[0] for each in ETC.glob("mounts.d/*"))))


def guarded_folders() -> dict[Path, str]:
    """With what messages call them."""
    found = re.search(
        r"(?m)^NODE_TMP='?(/.*?)'?\nNODE_GUARDS_DISKS=1$", read_text(ETC / "node.env")
    )
    if not found:
        return {}
    table = read_text(Path("/proc/mounts"))
    mounted = {Path(each): each for each in mounts() if f" {each} " in table}
    return mounted | {Path(found[1]): "the node's scratch space"}


class Slurm(Controller):
    interval_s = POLL_S
    max_retry_s = 5

    def __init__(self) -> None:
        self.recovery, self.queue, self.saver = Recovery(), watch.QueueWatch(), Saver()
        self.saver.start()
        threading.Thread(target=pod_cores.follow, daemon=True).start()
        self.fence = Fence()
        self.rooms, self.absent, self.registration = Rooms(), AbsentNodes(), Registration()
        self.guard, self.memory_mb = fill_guard.FillGuard(), 0
        self.listers: dict[str, Lister] = {}
        # What the last good check of this node rested on, and how long it holds.
        self.checked: tuple[object, float] = (None, 0)
        self.warning: Values | None = None
        self.absent_since: float | None = None
        self.polled_at = -math.inf
        self.followed: Values | None = None
        self.marks: dict[str, str] = {}
        self.queue_warnings: list[Values] = []

    def reconcile(self, view: View) -> None:
        is_whole = all(node.is_up or node.asleep for node in view.nodes.values())
        self.fence.node, self.fence.is_alone = view.me.name, is_whole and not controllers_of(view)
        if not self.fence.is_alive():
            self.fence.start()
        # It is tried again in the next pass.
        with suppress(Failure, OSError):
            self.absent.follow(view)
        self.poll(view)
        # A full disk must not stop the checks below.
        with suppress(OSError):
            private_tmp.keep_common()
            self.rooms.keep_awake(view)
            cpus.write(ETC, view)
        self.guard.follow(guarded_folders())
        with suppress(OSError):
            leftovers.sweep()
            if slurm.has_jobs():
                job_processes.raise_oom_scores()
        if ASLEEP.exists():
            self.checked, self.warning = (None, 0), None
            return
        stamp = self.stamp(view)
        if stamp == self.checked[0] and time.monotonic() < self.checked[1]:
            return
        self.checked, self.warning = (None, 0), None
        sleeps = re.search("^SLEEP_AFTER=[1-9]", read_text(ETC / "sleep.env"), re.MULTILINE)
        self.registration.begin(view, controllers_of(view))
        self.check_daemons()
        if sleeps:
            run(slurm.SLEEP_SCRIPT, "watch")
        problem = self.check_node()
        node = slurm.read_nodes(view.me.name)[0]
        if "IDLE" not in node.flags:
            launches.repeat(view.me.name, slurm.controller_start() + 1)
        self.memory_mb = node.memory_mb
        self.registration.finish()
        self.evaluate(node, problem)
        # The leader has no mark for a drain that begins and ends between two of its polls.
        is_steady = node.takes_jobs and not sleeps and not RESIZING.exists()
        holds_s = UNCHANGED_MAX_S if is_steady else RECHECK_S
        self.checked = stamp, time.monotonic() + holds_s

    def poll(self, view: View) -> None:
        """A slurmctld that does not answer is reported by `leader_ready`."""
        now = time.monotonic()
        if not slurm.is_leader():
            self.marks, self.queue_warnings, self.queue = {}, [], watch.QueueWatch()
        elif now - self.polled_at >= POLL_S / 2 or view.followed != self.followed:
            self.polled_at, self.followed = now, view.followed
            with suppress(Failure, OSError):
                nodes, jobs = slurm.read_nodes(), watch.read_jobs()
                uncancelled = removed_users.cancel_jobs(view, jobs)
                reporting = [view.nodes.get(each) for each in view.published["slurm"]]
                marks = watch.marks_of(nodes, {n.name for n in reporting if n and n.is_up})
                if marks != self.marks:
                    self.marks = marks
                    self.saver.request()
                closed = [] if SHUTDOWN.exists() else watch.read_closed_partitions()
                self.rooms.lead(view, nodes, may_wake=not SHUTDOWN.exists())
                # The timetable leaves nodes idle on purpose.
                free = [node for node in nodes if node.name not in self.rooms.booked]
                self.queue_warnings = self.queue.warnings(free, jobs, closed, now)
                self.queue_warnings += self.rooms.warnings() + watch.slow_commits() + uncancelled

    def stamp(self, view: View) -> object:
        """Changes with what the check of this node reads. It starts no program."""
        others = [node for node in view.nodes.values() if node.is_up and node.id != view.me.id]
        lists = [self.marks, *(node.values.get("out") for node in others)]
        marks = [
            each.get(name)
            for each in lists
            for name in (view.me.name, watch.ALL)
            if isinstance(each, dict) and name in each
        ]
        features = {each: read_text(each) for each in ETC.glob("features.d/*")}
        started = [invocation(f"{unit}.service") for unit in UNITS] + controllers_of(view)
        role = view.revision, view.paused, holders.KEPT.exists()
        can_resize = RESIZING.exists() and not slurm.has_jobs() and not private_tmp.lacks_plugin()
        return role, marks, started, features, self.silent_mounts(), SLEPT.exists(), can_resize

    def silent_mounts(self) -> list[str]:
        self.listers = {each: self.listers.get(each) or Lister(Path(each)) for each in mounts()}
        table = read_text(Path("/proc/mounts"))
        return [
            path
            for path, lister in self.listers.items()
            if f" {path} " not in table or not lister.answers(slurm.TIMEOUT_S)
        ]

    def check_daemons(self) -> None:
        if SLEPT.exists():
            run(slurm.SLEEP_SCRIPT, "resume")
        if not invocation("slurmd.service") and not SYNCED.exists():
            # slurmd is started once slurmctld runs.
            if run("systemctl", "show", "-P", "ActiveState", "slurmd").strip() == "inactive":
                raise Waiting("waiting for the controller")
        for unit in UNITS:
            if not invocation(f"{unit}.service"):
                raise Failure(f"{unit} is not running; start it there: systemctl start {unit}")

    def check_node(self) -> str:
        """Returns the problem of a mount, if there is one."""
        absent_since, self.absent_since = self.absent_since, None
        try:
            return run(slurm.SCRIPT, "node-check").strip()
        except Failure as failure:
            if "not found" not in str(failure):
                raise
        self.absent_since = absent_since or time.monotonic()
        if time.monotonic() - self.absent_since >= REGISTER_S:
            self.absent_since = None
            run("systemctl", "restart", "--no-block", "slurmd")
        raise Failure("SLURM does not list this node; slurmd will register again")

    def evaluate(self, node: NodeState, mount_problem: str) -> None:
        """Returns if the node takes jobs, or was taken out on purpose."""
        if mount_problem:
            self.warn(mount_problem, "it returns by itself; on NODE, see: findmnt, and dmesg")
            raise Waiting(f"it takes no jobs while {mount_problem}")
        if not node.is_taken_out:
            if not node.takes_jobs:
                raise Failure(f"SLURM has this node as {node.trouble}")
            self.recovery.note_in_service()
        elif node.reason.startswith(OWN):
            hold = node.reason.removeprefix(OWN)
            if hold in HOLDS:
                self.warn(*HOLDS[hold])
            if hold == "down":
                raise Waiting("waiting for the leader to resume it")
        elif BY_SLURM.fullmatch(node.reason):
            if delay_s := self.recovery.attempt(node):
                fix = f"it checks itself and returns after {delay_s} s; or now: "
                self.warn(node.reason, fix + resume_command("NODE"))
            raise Waiting(f"SLURM has taken it out: {node.reason}")
        else:
            self.recovery.note_drained_by_hand(node.reason)
            self.warn(f"taken out by hand: {node.reason}", resume_command("NODE"))

    def warn(self, why: str, fix: str) -> None:
        self.warning = {"what": f"NODE: takes no jobs: {why}", "fix": fix}

    def values(self, view: View) -> Values:
        warnings = [*filter(None, [self.warning]), *self.queue_warnings]
        # Each node checks itself again when slurmctld has started anywhere.
        started = invocation("slurmctld.service")[:8]
        notes = [
            "it takes its new settings once it has no job and no lesson" * RESIZING.exists(),
            "its jobs are frozen until a controller confirms them" * bool(self.fence.frozen),
            fill_guard.last_stop(),
        ]
        return {
            "out": self.marks,
            "started": started,
            "memory_mb": {"jobs": self.memory_mb},
            "status": "; ".join(filter(None, notes)),
            "protection": {"warnings": warnings},
        }

"""Keeps SLURM's nodes in step with the cluster's members and its leader, so that neither a join nor
a new leader needs the playbook on the other nodes."""

import time

from cluster_os import holders, live
from cluster_os.system import invocation, log, run, succeeds, write_file
from cluster_os.view import Node, View

from . import slurm
from .slurm import ABSENT, RESIZING

# `controller-sync` also trims the job history.
REPEAT_S = 900


def run_verb(verb: str) -> None:
    if changes := run(slurm.SCRIPT, verb).strip():
        log(changes)


def state_of(node: Node) -> str:
    """A live PC returns under another name, so SLURM deletes it like a revoked node."""
    if node.state == "left" and live.is_live():
        return "revoked"
    return "asleep" if node.asleep else node.state


class AbsentNodes:
    """The leader drains the nodes that are absent, and resumes those that have returned."""

    def __init__(self) -> None:
        self.synced: object = None

    def follow(self, view: View) -> None:
        nodes = [each for each in (*view.nodes.values(), *view.departed) if not each.is_up]
        text = "".join(f"{node.name} {state_of(node)}\n" for node in nodes)
        write_file(ABSENT, text, 0o644)
        wanted = text, view.revision, invocation("slurmctld.service"), time.monotonic() // REPEAT_S
        if view.paused or not slurm.is_leader() or wanted == self.synced:
            return
        # While the unit starts, it runs the same verb itself.
        if succeeds("systemctl", "-q", "is-active", "slurmctld"):
            run_verb("controller-sync")
            self.synced = wanted


class Registration:
    """Starts slurmd and registers it as the node is now, after a play or a start of slurmctld."""

    def __init__(self) -> None:
        self.begun: object = None
        self.finished: object = None

    def begin(self, view: View, controllers: list[str]) -> None:
        """`controllers`: the running slurmctld's ids. That one may not answer yet."""
        cause = view.revision, controllers, holders.KEPT.exists()
        if controllers and not view.paused and cause != self.begun:
            self.begun = cause
            succeeds(slurm.SCRIPT, "node-sync")

    def finish(self) -> None:
        """Call it once slurmctld has listed the node."""
        if self.finished != self.begun or RESIZING.exists():
            run_verb("node-sync")
            self.finished = self.begun

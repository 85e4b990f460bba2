"""Drains this node for a shutdown, maintenance or a mount that does not answer, and resumes it."""

import re
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import TypeVar

from cluster_os import holders
from cluster_os.system import Failure, log, run

from ..slurm import OWN, SHUTDOWN, has_controller
from .node import Shown, show_node, show_nodes, update

# The hold of `cluster-os maintenance`, which outlasts a boot.
MAINTENANCE = Path("/var/lib/slurm/maintenance")
HANDOVER_S = 180
T = TypeVar("T")


def is_due(reason: str, wanted: str) -> bool:
    """Whether a node with this reason gets the hold `wanted`, or without one is resumed.
    Another's drain stays, and only the leader resumes a node that was down or has left."""
    if not reason:
        return bool(wanted)
    return reason.startswith(OWN) and not reason.startswith(
        (f"{OWN}left", OWN + (wanted or "down"))
    )


def wanted_hold(problem: str) -> str:
    return "maintenance" if MAINTENANCE.exists() else "shutdown" if SHUTDOWN.exists() else problem


def sync(node: Shown, problem: str) -> None:
    if is_due(node.reason, wanted := wanted_hold(problem)):
        set_hold(node.name, wanted)


def sync_now(name: str, problem: str) -> None:
    """SLURM does not list a node while it registers a new size. Its next check ends the hold."""
    try:
        across_handover(lambda: sync(show_node(name), problem))
    except Failure as error:
        if wanted_hold(problem) or not re.search("not found|Invalid node name", str(error)):
            raise


def set_hold(name: str, hold: str) -> None:
    update(name, *(["State=DRAIN", f"Reason={OWN}{hold}"] if hold else ["State=UNDRAIN"]))


def refuse_jobs(name: str, problem: str) -> None:
    """Before the prolog fails. SLURM would drain the node too, but with a reason of its own."""
    while True:
        with suppress(Failure):
            return sync(show_node(name), problem)
        time.sleep(2)


def is_handover(error: str, is_in_maintenance: bool) -> bool:
    """The maintenance of the leader moves the controller, and after a revocation the nodes get the
    new munge key one by one."""
    return "not found" not in error and ("authentication error" in error or is_in_maintenance)


def across_handover(ask: Callable[[], T]) -> T:
    end = time.monotonic() + HANDOVER_S
    while True:
        try:
            return ask()
        except Failure as error:
            if not is_handover(str(error), MAINTENANCE.exists()) or time.monotonic() >= end:
                raise
            print(f"{error}\nwaiting for SLURM's controller", file=sys.stderr, flush=True)
        time.sleep(5)


def jobs_on(name: str, *options: str) -> list[str]:
    """Without holders, which the hub ends once Kubernetes has moved the node's pods."""
    squeue = ["squeue", "--noheader", *options, f"--nodelist={name}", "--format=%i"]
    skipped = across_handover(lambda: run(*squeue, *holders.SELECTION)).split()
    return [job for job in across_handover(lambda: run(*squeue)).split() if job not in skipped]


def await_jobs(name: str) -> None:
    last: list[str] = []
    while jobs := jobs_on(name):
        if jobs != last:
            log(f"waiting for the jobs {' '.join(jobs)}")
        last = jobs
        time.sleep(2)


def is_waking(node: Shown) -> bool:
    return bool(re.search("POWERING_UP|^(ALLOCATED|MIXED).*POWERED_DOWN", node.field("State")))


def is_any_waking() -> bool:
    with suppress(Failure):
        return any(map(is_waking, show_nodes()))
    return False


def await_waking() -> None:
    """A node that was woken before the shutdown began has to be switched off too.
    ResumeTimeout ends the wait."""
    if SHUTDOWN.exists() and has_controller() and is_any_waking():
        log("waiting for the nodes that are waking")
        while is_any_waking():
            time.sleep(2)

"""Starts slurmd, and keeps this node registered as it is now. Prints what it has changed."""

import os
import re
import sys
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path

from cluster_os.system import Failure, log, read_text, run, succeeds

from .. import private_tmp
from ..slurm import ASLEEP, DRAINED, RESIZING, SYNCED, ask_in_seconds
from .node import Shown, items_of, show_node, update

FEATURES = Path("/etc/slurm/features.d")
SERVED_CONF = Path("/run/slurm/conf")


def has_its_size(node: Shown, own: Mapping[str, str], tmp_mb: int) -> bool:
    """`own`: node.env. A node that has registered without TmpDisk gets it when it next has to."""
    offered = int(node.field("TmpDisk") or 0)
    return (
        (node.field("CPUTot"), node.field("RealMemory")) == (own["NODE_CPUS"], own["NODE_MEMORY"])
        and node.items("Gres") == items_of(own["NODE_GRES"])
        and (offered == 0 or tmp_mb // 2 <= offered <= tmp_mb)
    )


def restart_slurmd() -> None:
    run("systemctl", "restart", "--no-block", "slurmd")


def register_again(name: str) -> None:
    """SLURM keeps the hardware of a node's first registration, and deletes no node that has a job
    or a lesson."""
    reason = read_text(DRAINED).rstrip("\n")
    if not succeeds("scontrol", "delete", f"NodeName={name}"):
        raise Failure("the size or the settings have changed: waiting for the jobs here to end")
    private_tmp.switch()
    restart_slurmd()
    for _ in range(300 if reason else 0):
        with suppress(Failure):
            return update(name, "State=DRAIN", f"Reason={reason}")
        time.sleep(0.1)


def report_lost_jobs(name: str) -> None:
    """Jobs that started here before this boot are dead. SLURM notices that when slurmd registers, but
    not in the controller's first 20 s, so after a power cut slurmd has to register once more."""
    boot = run("systemctl", "show", "--timestamp=unix", "-P", "UserspaceTimestamp").strip("@\n")
    try:
        starts = ask_in_seconds("squeue", "-h", "-t", "RUNNING", "-w", name, "-o", "%S").split()
    except Failure:
        return
    if any(not each.isdigit() or int(each) < int(boot or 0) for each in starts):
        timer = ["--on-active=30", "--timer-property=AccuracySec=1"]
        run("systemd-run", "--quiet", "--collect", *timer, "systemctl", "try-restart", "slurmd")
    SYNCED.touch()


def sync_features(node: Shown, say: Callable[[str], None] = log) -> None:
    """Those of the node's groups, and those that other roles list in features.d."""
    groups = items_of(os.environ["NODE_FEATURES"])
    listed = "\n".join(read_text(each) for each in FEATURES.glob("[!.]*") if each.is_file())
    wanted = sorted({*groups, *re.findall(r"(?m)^[A-Za-z0-9_.-]+$", listed)})
    if node.items("AvailableFeatures") == wanted:
        return
    text = ",".join(wanted)
    update(node.name, f"AvailableFeatures={text}", f"ActiveFeatures={text}")
    # SLURM fills a partition from its node set only when it is told to.
    for group in sorted({*groups, *node.items("Partitions")} - {"all"}):
        if succeeds("scontrol", "show", "partition", group):
            run("scontrol", "update", f"PartitionName={group}", f"Nodes=set_{group}")
    say(f"features: {text}")


def sync_weight(node: Shown) -> None:
    """Only SLURM's default is replaced. An administrator's own weight stays."""
    wanted = os.environ["NODE_WEIGHT"]
    if node.field("Weight") in {"0", "1"} - {wanted}:
        update(node.name, f"Weight={wanted}")


def start_slurmd(name: str) -> Shown | None:
    """None if SLURM does not list the node yet, or does not answer: this runs again when it does."""
    if not succeeds("systemctl", "-q", "is-active", "slurmd"):
        run("systemctl", "start", "--no-block", "slurmd")
        log("started slurmd")
        with suppress(Failure):
            return show_node(name)
        return None
    try:
        node = show_node(name)
    except Failure as error:
        if "not found" in str(error):
            restart_slurmd()
            log("registered again")
        return None
    if not SERVED_CONF.exists():
        # slurmd has found no controller, and would ask for its configuration again only after 10 s.
        restart_slurmd()
        log("restarted slurmd, which had no configuration")
    return node


def sync(name: str) -> None:
    if ASLEEP.exists() or not (node := start_slurmd(name)):
        return
    if not SYNCED.exists():
        report_lost_jobs(name)
    disk = os.statvfs(os.environ["NODE_TMP"])
    tmp_mb = disk.f_blocks * disk.f_frsize >> 20
    if has_its_size(node, os.environ, tmp_mb) and private_tmp.is_current():
        RESIZING.unlink(missing_ok=True)
        return sync_features(node)
    try:
        if private_tmp.lacks_plugin():
            raise Failure("the settings have changed: waiting for the leader to take them")
        register_again(name)
    except Failure as error:
        print(error, file=sys.stderr)
        RESIZING.touch()
        return sync_features(node)
    RESIZING.unlink(missing_ok=True)
    log("registered the new hardware")

"""Keeps the partitions closed while slurmctld starts, and during a shutdown.

No job may start on a node that has died with the last leader.
"""

import re
from contextlib import suppress
from pathlib import Path

from cluster_os.system import Failure, read_text, run, succeeds, write_file

from ..slurm import SHUTDOWN, has_controller
from .leader import FIRST_ID_CONF, sync_absent

CONF = Path("/etc/slurm/slurm.conf")
CLOSED = "PartitionName=DEFAULT State=DOWN\n"
# The partitions that a shutdown has closed.
PAUSED = Path("/run/cluster-os-slurm.partitions")


def close() -> None:
    append(FIRST_ID_CONF, CLOSED)


def append(path: Path, line: str) -> None:
    with path.open("a") as file:
        file.write(line)


def stop_closing() -> None:
    write_file(FIRST_ID_CONF, read_text(FIRST_ID_CONF).replace(CLOSED, ""), 0o644)


def open_after_start() -> None:
    text = read_text(FIRST_ID_CONF)
    if SHUTDOWN.exists() or CLOSED not in text:
        return
    # The role's controller may have been waiting for slurmctld, and only now have listed a dead node.
    with suppress(Failure):
        sync_absent()
    # A reconfiguration meanwhile must not close them again.
    stop_closing()
    closed = read_text(CONF).partition("first-job-id")[2]
    try:
        for name in re.findall(r"(?m)^PartitionName=(\S+)", closed):
            run("scontrol", "update", f"PartitionName={name}", "State=UP")
    except Failure:
        close()
        raise


def sync() -> None:
    """A shutdown drains only the nodes that are up, and SLURM would wake the others for the waiting
    jobs. A partition that is down still takes submissions, and opens when slurmctld starts."""
    if SHUTDOWN.exists():
        if has_controller():
            listed = run("sinfo", "--all", "--noheader", "--format=%R %a")
            for name in re.findall(r"(?m)^(\S+) up$", listed):
                append(PAUSED, f"{name}\n")
                run("scontrol", "update", f"PartitionName={name}", "State=DOWN")
            close()
    elif PAUSED.exists():
        stop_closing()
        # `status` reports a partition that stays down.
        for name in read_text(PAUSED).split():
            succeeds("scontrol", "update", f"PartitionName={name}", "State=UP")
        PAUSED.unlink()
    elif has_controller():
        open_after_start()

"""Asks slurmctld about nodes, and runs the role's scripts."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

from cluster_os.system import invocation, run

# The role's own copies: during an upgrade the installed ones are older than this program.
SCRIPT = Path(__file__).resolve().parent.parent / "cluster-os-slurm"
SLEEP_SCRIPT = SCRIPT.with_name("cluster-os-slurm-sleep")
SPOOL = Path("/var/lib/slurm/slurmd")
JOB_STATE = Path("/var/lib/slurm/slurmctld/job_state")
# Every node has it, as slurmctld's unit reads it when the node becomes the leader.
ABSENT = Path("/etc/slurm/absent-nodes")
# From a node's sleep until it has caught up.
ASLEEP = Path("/var/lib/cluster-os/state/asleep")
# An operator's reason. SLURM overwrites it with its own, and loses it when the node registers again.
DRAINED = Path("/var/lib/slurm/drained-v1")
# Exists while this node waits to be idle, to register with its new size.
RESIZING = Path("/run/cluster-os-slurm.resizing")
# The hold of `cluster-os shutdown`, which closes the partitions. A boot ends it.
SHUTDOWN = Path("/run/cluster-os-slurm.shutdown")
# slurmd has been registered since this boot.
SYNCED = Path("/run/cluster-os-slurm.synced")
# Starts the reason of a node that this role has drained.
OWN = "cluster-os: "
TIMEOUT_S = 15
# A node in one of these states has a reason, and stays out until it is resumed.
TAKEN_OUT = {"DRAIN", "DOWN", "FAIL"}
SILENT = {
    "NOT_RESPONDING",
    "UNKNOWN",
    "INVALID_REG",
    "POWERED_DOWN",
    "POWERING_DOWN",
    "POWERING_UP",
}


@dataclass(frozen=True)
class NodeState:
    name: str
    # Such as IDLE and DRAIN.
    flags: frozenset[str]
    reason: str
    memory_mb: int = 0

    @property
    def is_taken_out(self) -> bool:
        return bool(self.flags & TAKEN_OUT)

    @property
    def takes_jobs(self) -> bool:
        return not self.flags & (TAKEN_OUT | SILENT)

    @property
    def trouble(self) -> str:
        return "+".join(sorted(self.flags & (TAKEN_OUT | SILENT)))


def parse_nodes(text: str) -> list[NodeState]:
    nodes = []
    for line in text.splitlines():
        if head := re.match(r"NodeName=(\S+) .*? State=(\S+)", line):
            found = re.search(r" Reason=(.*?)(?: \[[^\]@]*@[^\]]*\]|\s*$)", line)
            # SLURM adds this to the reason of a drained node that stays silent.
            reason = found[1].removesuffix(" : Not responding") if found else ""
            memory = re.search(r" RealMemory=(\d+)", line)
            flags = frozenset(head[2].split("+"))
            nodes.append(NodeState(head[1], flags, reason, int(memory[1]) if memory else 0))
    return nodes


def ask(*argv: str) -> str:
    return run(*argv, timeout=TIMEOUT_S)


def ask_in_seconds(*argv: str) -> str:
    """Dates are printed as seconds since 1970."""
    return run(*argv, timeout=TIMEOUT_S, env=os.environ | {"SLURM_TIME_FORMAT": "%s"})


def read_nodes(*names: str) -> list[NodeState]:
    return parse_nodes(ask("scontrol", "--all", "--oneliner", "show", "node", *names))


def update_node(name: str, state: str, reason: str = "") -> None:
    because = [f"Reason={reason}"] if reason else []
    ask("scontrol", "update", f"NodeName={name}", f"State={state}", *because)


def jobs_here(step: str = "[0-9]*") -> set[str]:
    """Each step on this node has a socket NODE_JOB.STEP."""
    return {each.stem.rpartition("_")[2] for each in SPOOL.glob(f"*_[0-9]*.{step}")}


def has_jobs() -> bool:
    return bool(jobs_here())


def controller_start() -> int:
    """Seconds since 1970."""
    found = re.search(r"(?m)^BOOT_TIME += (\d+)", ask_in_seconds("scontrol", "show", "config"))
    return int(found[1]) if found else 0


def has_controller() -> bool:
    """True also while the unit waits for `controller-sync`."""
    return run("systemctl", "show", "-P", "SubState", "slurmctld").strip() in (
        "running",
        "start-post",
    )


def is_leader() -> bool:
    return bool(invocation("slurmctld.service"))

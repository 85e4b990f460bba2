"""Connects this node's SLURM to the database. Every node does, as any may run slurmctld next."""

import time
from pathlib import Path

from cluster_os.system import Failure, Waiting, invocation, log, read_text, run, succeeds

from .common import REPAIR_S, write
from .plan import Plan

CONF = Path("/etc/slurm/accounting.conf")
DEFAULT_TIMES = Path("/etc/slurm/default-times")
# Exists until SLURM has read a changed CONF.
UNREAD = Path("/run/cluster-os-accounting.reconfigure")
PASSWD = Path("/etc/passwd")
SLURM = "/usr/local/sbin/cluster-os-slurm"


def conf_of(plan: Plan, address: str, gather: str) -> str:
    minutes = plan["default_minutes"]
    lines = [
        "# Written by the role accounting of Cluster-OS."
        " slurm.conf includes it, and slurm_settings overrides it.",
        "# The database's id of the cluster, which cluster-os-slurm gives to slurmctld:",
        f"# ClusterId={plan['cluster_id']}",
        "AccountingStorageType=accounting_storage/slurmdbd",
        f"AccountingStorageHost={address}",
        "AccountingStorageTRES=gres/gpu",
        "AccountingStoreFlags=job_extra,job_script",
        "AccountingStorageEnforce=associations,limits,qos" if plan["has_limits"] else "",
        f"JobAcctGatherType=jobacct_gather/{gather}",
        "JobAcctGatherFrequency=task=10",
        "PriorityType=priority/multifactor",
        "PriorityCalcPeriod=1",
        "PriorityWeightFairshare=100000",
        "PriorityWeightAge=10000",
        f"PartitionName=DEFAULT DefaultTime={minutes}" if minutes else "",
    ]
    return "".join(f"{line}\n" for line in lines if line)


def is_connected() -> bool:
    return "\nAccountingStorageType=" in read_text(CONF)


class Connection:
    def __init__(self) -> None:
        # What each was last done for.
        self.looked_up: object = None
        self.answered: object = None

    def configure(self, plan: Plan, address: str, gather: str) -> None:
        write(DEFAULT_TIMES, "".join(f"{line}\n" for line in plan["default_times"]))
        if (text := conf_of(plan, address, gather)) != read_text(CONF):
            UNREAD.touch()
            write(CONF, text)
        if UNREAD.exists():
            # One that is starting may have read the former file, and takes no request yet.
            is_running = invocation("slurmctld.service")
            if is_running and not succeeds("systemctl", "-q", "is-active", "slurmctld.service"):
                raise Waiting("waiting for slurmctld to start")
            run(SLURM, "reconfigure")
            UNREAD.unlink()
            log("reconfigured SLURM")

    def look_up_users(self, plan: Plan) -> None:
        """A user may have reached slurmctld through the database before this node had the account."""
        inputs = list(plan["users"]), PASSWD.stat().st_mtime_ns, time.monotonic() // REPAIR_S
        if inputs != self.looked_up and invocation("slurmctld.service"):
            if found := run(SLURM, "controller-users").strip():
                log(found)
            self.looked_up = inputs

    def check(self) -> None:
        if not is_connected():
            raise Waiting("waiting for the database")
        inputs = read_text(CONF), invocation("munge.service"), time.monotonic() // REPAIR_S
        if inputs != self.answered:
            if not succeeds("sacctmgr", "--noheader", "show", "tres", timeout=15):
                raise Failure("slurmdbd does not answer")
            self.answered = inputs

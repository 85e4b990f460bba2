"""Reads and changes the accounts through sacctmgr, on the leader."""

import os
import re
import subprocess
import time
from pathlib import Path

from cluster_os.system import Failure, read_text

from . import accounts, changes
from .accounts import Listing, Row
from .client import query
from .common import RUN, last_line, run, write
from .plan import Outcome, Plan

START_LIMIT_S = 1500
ASSOCIATION = ["Fairshare", "GrpJobs", "GrpTRES", "MaxWall", "QOS", "DefaultQOS"]
# An account or a QOS can be removed only in the pass after its users.
PASSES = 3


class Slurmdbd:
    def __init__(self) -> None:
        names = re.findall(
            r"(?im)^ClusterName=([\w.-]+)$", read_text(Path("/etc/slurm/slurm.conf"))
        )
        if not names:
            raise Failure("/etc/slurm/slurm.conf has no ClusterName")
        self.cluster: str = names[-1].lower()
        # The node's own slurm.conf names the database only once that has the accounts.
        lines = [
            f"ClusterName={self.cluster}",
            "SlurmctldHost=localhost",
            "SlurmUser=slurm",
            "AccountingStorageType=accounting_storage/slurmdbd",
            "AccountingStorageHost=localhost",
        ]
        write(RUN / "slurm.conf", "\n".join(lines) + "\n")
        self.sacctmgr = ["env", f"SLURM_CONF={RUN}/slurm.conf", "sacctmgr", "--immediate"]

    def rows(self, what: str, *fields: str) -> list[Row]:
        words = ["--noheader", "--parsable2", "show", *what.split(), f"format={','.join(fields)}"]
        lines = run([*self.sacctmgr, *words]).splitlines()
        return [dict(zip(fields, line.split("|"), strict=False)) for line in lines]

    def wait(self) -> None:
        """A new version of slurmdbd converts the database before it answers."""
        deadline = time.monotonic() + START_LIMIT_S
        while True:
            try:
                self.rows("tres", "Type")
                return
            except Failure:
                is_running = Path("/proc", os.environ.get("MAINPID", "self")).exists()
                if not is_running or time.monotonic() > deadline:
                    raise
                time.sleep(0.3)

    def register(self, cluster_id: int) -> None:
        if {"Cluster": self.cluster} not in self.rows("cluster", "Cluster"):
            run([*self.sacctmgr, "add", "cluster", self.cluster])
            changes.track(has_changes=True)
        # SLURM 23.11 has no such id.
        if query("show columns from slurm.cluster_table like 'id'"):
            where = f"name='{self.cluster}'"
            query(f"update slurm.cluster_table set id={cluster_id:d} where {where}")

    def listing(self) -> Listing:
        here = f"where cluster={self.cluster}"
        associations = self.rows(f"association {here}", "Account", "User", *ASSOCIATION)
        qos = self.rows("qos", "Name", "MaxJobsPerUser", "MaxTRESPerUser")
        described = self.rows("account", "Account", "Description")
        users = self.rows("user", "User", "DefaultAccount")
        return Listing(
            cluster=self.cluster,
            accounts={row["Account"]: row["Description"] for row in described},
            users={row["User"]: row["DefaultAccount"] for row in users},
            associations={(row["Account"], row["User"]): row for row in associations},
            qos={row["Name"]: row for row in qos},
            has_gpus={"Type": "gres", "Name": "gpu"} in self.rows("tres", "Type", "Name"),
        )

    def sync(self, plan: Plan) -> Outcome:
        tried: list[str] = []
        errors = ""
        for _ in range(PASSES + 1):
            found = self.listing()
            added, removed = accounts.additions(plan, found), accounts.removals(plan, found)
            commands = [each for each in added + removed if each not in tried]
            if not commands:
                break
            tried += commands
            # One process for all. It goes on after a failed command, so the next listing decides.
            text = "\n".join([*commands, "quit\n"])
            ended = subprocess.run(self.sacctmgr, input=text, capture_output=True, text=True)
            errors += ended.stderr
        limits = [*plan["accounts"].values(), *(user["limits"] for user in plan["users"].values())]
        problem = ""
        if added:
            problem = f"sacctmgr could not {added[0]}: {last_line(errors)}"
        elif not found.has_gpus and any(each.get("gpus") is not None for each in limits):
            problem = "the GPU limits wait for slurmctld"
        left = {*added, *removed}
        done = [each for each in tried if each not in left]
        return {"done": done, "problem": problem, "is_finished": not left and not problem}

    def close_lost_jobs(self) -> None:
        """Ends the records of jobs that slurmctld no longer knows, which would run forever."""
        run(["sacctmgr", "--immediate", "show", "runawayjobs"])

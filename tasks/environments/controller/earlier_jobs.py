"""The users who have a job from before users' environments and data sets became private.

They go on reading those of that time, until their last such job has ended.
"""

import json
import os
import time

from cluster_os.system import Failure, read_json, run, write_file

from .cluster import Cluster
from .common import STATE
from .install import MUNGE_KEY
from .own import Records
from .sharing import was_public

FILE = STATE / "earlier-jobs-v1.json"
# In the published values, so that a node that was off or is new takes the same time.
KEY = "private_since"
ASK_EVERY_S = 20


def submitters(before_s: int) -> list[int]:
    if not os.path.exists(MUNGE_KEY):
        return []
    ask = ("env", "SLURM_TIME_FORMAT=%s", "squeue", "--all", "--noheader", "--format=%U %V")
    jobs = (line.split() for line in run(*ask, timeout=10).splitlines())
    return sorted({int(uid) for uid, submitted in jobs if int(submitted) <= before_s})


class EarlierJobs:
    def __init__(self) -> None:
        kept = read_json(FILE) or {}
        self.since: int = kept.get("since", int(time.time()))
        # None until SLURM has answered.
        self.uids: list[int] | None = kept.get("uids")
        self._asked = float("-inf")

    def update(self, cluster: Cluster, records: Records) -> bool:
        """Returns whether some jobs may still be left."""
        is_needed = any(map(was_public, records.values()))
        published = (peer.values.get(KEY) for peer in cluster.peers)
        self.since = min([self.since, *(each for each in published if type(each) is int)])
        if is_needed and self.uids != [] and time.monotonic() - self._asked >= ASK_EVERY_S:
            try:
                self.uids = submitters(self.since)
            except (Failure, OSError, ValueError) as error:
                print(f"the jobs from before the upgrade cannot be listed: {error}", flush=True)
            self._asked = time.monotonic()
        write_file(FILE, json.dumps({"since": self.since, "uids": self.uids}))
        return is_needed and self.uids != []

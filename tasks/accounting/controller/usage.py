"""Each user's jobs and hours of the last 30 days. The database sums them, on the leader.

sacct would send every job, and sreport counts none.
"""

import json
import re
import time
from collections import Counter

from cluster_os import holders, wire
from cluster_os.system import Failure
from cluster_os.view import read_view

PORT = 652
DAYS = 30
LIMIT_S = 50
# SLURM's fixed id.
CPU_TRES = "1"


def statement(cluster: str, since: int, now: int) -> str:
    """Only the time after `since` counts. A requeued job has a row for each run."""
    end = f"if(j.time_end = 0, {now}, j.time_end)"
    seconds = f"cast({end} as signed) - cast(greatest(j.time_start, {since}) + j.time_suspended as signed)"
    return f"""select a.user, j.tres_alloc, sum(j.state <> 1024 and j.state <> 8192),
        sum(if(j.time_start = 0, 0, greatest({seconds}, 0)))
        from slurm.`{cluster}_job_table` j join slurm.`{cluster}_assoc_table` a using (id_assoc)
        where not j.deleted and (j.time_end = 0 or j.time_end >= {since})
            and not (a.user = '{holders.USER}' and j.job_name = '{holders.NAME}')
        group by a.user, j.tres_alloc"""


def sums() -> dict[str, Counter[str]]:
    """By user: `jobs`, and the seconds of `cpu` and `gpu`. It runs as the user slurm."""
    from .database import query

    gpu = query("select id from slurm.tres_table where type = 'gres' and name = 'gpu'")
    used: dict[str, Counter[str]] = {}
    now = int(time.time())
    for cluster in query("select name from slurm.cluster_table where not deleted").splitlines():
        if not re.fullmatch(r"[\w.-]+", cluster):
            continue
        # The first column is empty for a job without an account.
        for row in query(statement(cluster, now - DAYS * 86400, now)).splitlines():
            if len(fields := row.split("\t")) < 4 or not fields[0]:
                continue
            user, resources, jobs, seconds = fields
            counts = {id: int(count) for id, count in re.findall(r"(\d+)=(\d+)", resources)}
            own = {"cpu": counts.get(CPU_TRES, 0), "gpu": counts.get(gpu, 0)}
            own = {name: count * int(seconds) for name, count in own.items()}
            used.setdefault(user, Counter()).update(jobs=int(jobs), **own)
    return used


def show(as_json: bool) -> None:
    """`cluster-os accounting usage`, on any node."""
    view = read_view("accounting")
    leaders = [node for node in view.nodes.values() if node.is_up and node.values.get("serves")]
    if not leaders or "peers" not in view.secrets:
        raise Failure("the accounting database is not running yet; see: cluster-os status")
    with wire.request(view, leaders[0], PORT, {}, LIMIT_S) as connection:
        used = connection.result()
    if as_json:
        print(json.dumps({"version": 1, "days": DAYS, "users": used}))
        return
    print(f"{'USER':<32} {'JOBS':>8} {'CPU HOURS':>10} {'GPU HOURS':>10}")
    for user, own in sorted(used.items(), key=lambda each: -each[1]["cpu"]):
        print(f"{user:<32} {own['jobs']:>8} {own['cpu'] / 3600:>10.1f} {own['gpu'] / 3600:>10.1f}")

"""Each user's jobs and hours of the last 30 days. The database sums them, on the leader.

sacct would send every job, and sreport counts none.
"""

import json
import re
import time
from collections import Counter

from cluster_os import holders, wire
from cluster_os.system import Failure, read_json, write_file
from cluster_os.view import Values, read_view

from .client import query
from .common import RUN

PORT = 652
DAYS = 30
LIMIT_S = 50
# SLURM's fixed id.
CPU_TRES = "1"
# The sums of a month take seconds. So the leader keeps those of the earlier jobs, and renews them in
# the background. The month's start moves with them.
EARLIER = RUN / "usage-v1.json"
RENEW_S = 3600
# Most records have arrived by then.
SETTLED_S = 600

Used = dict[str, Counter[str]]


def statement(cluster: str, since: int, now: int, ended: str) -> str:
    """Only the time after `since` counts. A requeued job has a row for each run."""
    end = f"if(j.time_end = 0, {now}, j.time_end)"
    seconds = f"cast({end} as signed) - cast(greatest(j.time_start, {since}) + j.time_suspended as signed)"
    return f"""select a.user, j.tres_alloc, sum(j.state <> 1024 and j.state <> 8192),
        sum(if(j.time_start = 0, 0, greatest({seconds}, 0)))
        from slurm.`{cluster}_job_table` j
            straight_join slurm.`{cluster}_assoc_table` a on a.id_assoc = j.id_assoc
        where not j.deleted and ({ended})
            and not (a.user = '{holders.USER}' and j.job_name = '{holders.NAME}')
        group by a.user, j.tres_alloc"""


def clusters() -> list[str]:
    names = query("select name from slurm.cluster_table where not deleted").splitlines()
    return [each for each in names if re.fullmatch(r"[\w.-]+", each)]


def add_jobs(used: Used, names: list[str], since: int, ended: str) -> Used:
    """`ended`: a condition on `time_end`, which has an index."""
    gpu = query("select id from slurm.tres_table where type = 'gres' and name = 'gpu'")
    for cluster in names:
        # The first column is empty for a job without an account.
        for row in query(statement(cluster, since, int(time.time()), ended)).splitlines():
            if len(fields := row.split("\t")) < 4 or not fields[0]:
                continue
            user, resources, jobs, seconds = fields
            counts = {id: int(count) for id, count in re.findall(r"(\d+)=(\d+)", resources)}
            own = {"cpu": counts.get(CPU_TRES, 0), "gpu": counts.get(gpu, 0)}
            own = {name: count * int(seconds) for name, count in own.items()}
            used.setdefault(user, Counter()).update(jobs=int(jobs), **own)
    return used


def earlier_jobs(names: list[str], max_age_s: int) -> Values:
    """The sums of the jobs that ended between `since` and `until`. A late record renews them."""

    def ended(since: int, until: int) -> str:
        return f"time_end >= {since} and time_end < {until}"

    def count(since: int, until: int) -> str:
        where = ended(since, until)
        return query(
            "".join(f"select count(*) from slurm.`{e}_job_table` where {where};" for e in names)
        )

    now, known = int(time.time()), read_json(EARLIER)
    is_recent = known and 0 <= now - known["at"] < max_age_s
    if is_recent and known["count"] == count(known["since"], known["until"]):
        return dict(known)
    since, until = now - DAYS * 86400, now - SETTLED_S
    known = {"at": now, "since": since, "until": until, "count": count(since, until)}
    known["users"] = add_jobs({}, names, since, ended(since, until))
    write_file(EARLIER, json.dumps(known))
    return known


def sum_earlier_jobs() -> None:
    """Ahead of the next question."""
    earlier_jobs(clusters(), RENEW_S)


def sums() -> Used:
    """By user: `jobs`, and the seconds of `cpu` and `gpu`. It runs as the user slurm."""
    earlier = earlier_jobs(names := clusters(), 2 * RENEW_S)
    used = {user: Counter(own) for user, own in earlier["users"].items()}
    return add_jobs(
        used, names, earlier["since"], f"time_end = 0 or time_end >= {earlier['until']}"
    )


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

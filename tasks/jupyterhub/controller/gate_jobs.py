"""SLURM's queue and history, for the gate. Every program runs as the user, so SLURM's rights hold."""

import re
import secrets
import shutil
import socket
from collections import Counter
from typing import Any

from cluster_os.system import Refusal

from .gate_users import Account, as_user

Job = dict[str, Any]
MAX_ROWS = 50
# Times in seconds since 1970, and an array's indexes in full.
PLAIN = ["env", "SLURM_TIME_FORMAT=%s", "SLURM_BITSTR_LEN=0"]
QUEUE = {"id": "JobArrayID", "name": "Name", "user": "UserName", "state": "State"}
QUEUE |= {"cpus": "NumCPUs", "time": "TimeUsed", "nodes": "NodeList", "reason": "Reason"}
QUEUE |= {"host": "BatchHost"}


def duration(text: str) -> str:
    """As H:MM:SS. squeue writes 0:37 where sacct writes 00:00:37, and both put days in front."""
    if not (found := re.fullmatch(r"(?:(\d+)-)?(?:(\d+):)?(\d+):(\d+)", text)):
        return text
    days, hours, minutes, seconds = map(int, found.groups("0"))
    return f"{24 * days + hours}:{minutes:02}:{seconds:02}"


def count_of(job_id: str) -> int:
    """The tasks of an array that have not started share a record, such as 7_[1,5-9:2%4]."""
    ranges = re.findall(r"[\[,](\d+)(?:-(\d+)(?::(\d+))?)?", job_id)
    return sum(len(range(int(a), int(b or a) + 1, int(step or 1))) for a, b, step in ranges) or 1


def parse(text: str, mark: str, names: list[str]) -> list[Job]:
    """Each field ends with `mark`, which is random: a job's name may hold any character."""
    fields = ["" if each == "(null)" else each for each in text.split(mark)[:-1]]
    rows = [fields[at : at + len(names)] for at in range(0, len(fields), len(names))]
    jobs = [dict(zip(names, row, strict=True)) for row in rows]
    return [
        job
        | {key: duration(job[key]) for key in ("time", "limit") if key in job}
        | {
            "id": job["id"].strip(),
            "count": count_of(job["id"]),
            "name": job["name"][:200],
            "state": job["state"].partition(" ")[0],
            # Who has cancelled it.
            "by": job["state"].partition(" by ")[2],
        }
        for job in jobs
    ]


def listed(account: Account, *options: str, **more: str) -> list[Job]:
    """The controller's records: the running ones, and then in the order in which they would start."""
    mark, columns = f"<{secrets.token_hex(6)}>", QUEUE | more
    layout = f"--Format={','.join(f'{each}:{mark}' for each in columns.values())}"
    text = as_user(account, *PLAIN, "squeue", "-ah", "--sort=-p,i", layout, *options)
    jobs = parse(text, mark, list(columns))
    return sorted(jobs, key=lambda job: job["state"] == "PENDING")


def recorded(account: Account, columns: dict[str, str], *options: str) -> list[Job]:
    """The user's own records in the history."""
    if not shutil.which("seff"):
        raise Refusal("the role accounting is off")
    mark = f"<{secrets.token_hex(6)}>"
    layout = ["-nXp", f"--delimiter={mark}", f"--format={','.join(columns.values())}"]
    ask = [*PLAIN, "sacct", *layout, f"--user={account.pw_name}", *options]
    # The history stores a double quote as a backtick, which is far rarer in a name.
    return parse(as_user(account, *ask, limit_s=30).replace("`", '"'), mark, list(columns))


def counts_of(jobs: list[Job]) -> Counter[str]:
    """By state. Each task of an array counts, as in `squeue --array`."""
    counts: Counter[str] = Counter()
    for job in jobs:
        counts[job["state"]] += job["count"]
    return counts


def job_state(account: Account, number: int) -> str:
    """By the list of jobs, which has no error for one that has ended."""
    place = 0
    for job in listed(account):
        place += job["state"] == "PENDING" and not re.match("JobHeld|Depend|Begin", job["reason"])
        if (job["id"], job["user"]) != (str(number), account.pw_name):
            continue
        if job["state"] == "RUNNING":
            # No pod can resolve a node's name.
            return f"RUNNING {socket.gethostbyname(job['host'])}"
        if job["state"] == "PENDING":
            return f"PENDING {max(place, 1)} {job['reason']}"
        return "GONE" if job["state"] == "COMPLETING" else str(job["state"])
    return "GONE"


def queue(account: Account) -> dict[str, object]:
    jobs = listed(account)
    waiting = [job for job in jobs if job["state"] == "PENDING"]
    shown = jobs[: len(jobs) - len(waiting)][:MAX_ROWS] + waiting[:MAX_ROWS]
    counts = counts_of(jobs)
    return {"jobs": shown, "counts": counts, "more": counts.total() - counts_of(shown).total()}

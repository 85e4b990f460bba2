"""A user's SLURM jobs, for the gate. Every program runs as that user, so SLURM's own rights hold."""

import os
import re
import secrets
import shutil
import socket
from contextlib import suppress
from typing import Any

from cluster_os.system import Refusal

from .gate_users import Account, as_user

Job = dict[str, Any]
MAX_ROWS = 50
MAX_OUTPUT = 2**16
ID = re.compile(r"\d+(?:[_+]\d+)?")
QUEUE = {"id": "%i", "name": "%j", "user": "%u", "state": "%T", "cpus": "%C", "time": "%M"}
QUEUE |= {"where": "%R", "host": "%B"}
HISTORY = {"id": "JobID", "name": "JobName", "state": "State", "time": "Elapsed"}
HISTORY |= {"where": "NodeList", "number": "JobIDRaw", "folder": "WorkDir"}


def duration(text: str) -> str:
    """As H:MM:SS. squeue writes 0:37 where sacct writes 00:00:37, and both put days in front."""
    if not (found := re.fullmatch(r"(?:(\d+)-)?(?:(\d+):)?(\d+):(\d+)", text)):
        return text
    days, hours, minutes, seconds = map(int, found.groups("0"))
    return f"{24 * days + hours}:{minutes:02}:{seconds:02}"


def parse(text: str, mark: str, names: list[str]) -> list[Job]:
    """Each field ends with `mark`, which is random: a job's name may hold any character."""
    fields = text.split(mark)[:-1]
    rows = [fields[at : at + len(names)] for at in range(0, len(fields), len(names))]
    jobs = [dict(zip(names, row, strict=True)) for row in rows]
    return [
        job
        | {
            "id": job["id"].strip(),
            # The waiting tasks of an array share a row.
            "link": ID.findall(job["id"])[0],
            "name": job["name"][:200],
            "state": job["state"].partition(" ")[0],
            "time": duration(job["time"]),
        }
        for job in jobs
    ]


def active_jobs(account: Account) -> list[Job]:
    """The running ones, and then the others in the order in which they would start."""
    mark = f"<{secrets.token_hex(6)}>"
    columns = "".join(code + mark for code in QUEUE.values())
    text = as_user(account, "squeue", "--noheader", "--all", "--sort=-p,i", f"--format={columns}")
    jobs = sorted(parse(text, mark, list(QUEUE)), key=lambda job: job["state"] == "PENDING")
    return [job | {"where": job["where"].strip("()"), "is_active": True} for job in jobs]


def job_state(account: Account, number: int) -> str:
    """By the list of jobs, which has no error for one that has ended."""
    place = 0
    for job in active_jobs(account):
        place += job["state"] == "PENDING" and not re.match("JobHeld|Depend|Begin", job["where"])
        if (job["id"], job["user"]) != (str(number), account.pw_name):
            continue
        if job["state"] == "RUNNING":
            # No pod can resolve a node's name.
            return f"RUNNING {socket.gethostbyname(job['host'])}"
        if job["state"] == "PENDING":
            return f"PENDING {max(place, 1)} {job['where']}"
        return "GONE" if job["state"] == "COMPLETING" else str(job["state"])
    return "GONE"


def queue(account: Account) -> dict[str, object]:
    jobs = active_jobs(account)
    waiting = [job for job in jobs if job["state"] == "PENDING"]
    running = jobs[: len(jobs) - len(waiting)]
    shown = running[:MAX_ROWS] + waiting[:MAX_ROWS]
    return {
        "jobs": shown,
        "more": len(jobs) - len(shown),
        "running": len(running),
        "waiting": len(waiting),
        "mine": [job for job in jobs if job["user"] == account.pw_name][: 2 * MAX_ROWS],
    }


def recorded(account: Account, selection: str, **more: str) -> list[Job]:
    if not shutil.which("seff"):
        raise Refusal("the role accounting is off")
    mark, columns = f"<{secrets.token_hex(6)}>", HISTORY | more
    options = ["-nXp", f"--delimiter={mark}", f"--format={','.join(columns.values())}"]
    text = as_user(account, "sacct", *options, f"--user={account.pw_name}", selection)
    return parse(text, mark, list(columns))


def ended(account: Account) -> list[Job]:
    """The newest of the last week, with their efficiency."""
    week = recorded(account, "--starttime=now-7days")
    jobs = [job for job in week if job["state"] not in ("PENDING", "RUNNING")][::-1][:20]
    if not jobs:
        return []
    text = as_user(account, "seff", *(job["number"] for job in jobs), codes=(0, 2))
    blocks = {block.split()[2]: block for block in text.split("\n\n") if block}
    for job in jobs:
        for kind, percent in re.findall(
            r"(\w+) Efficiency: ([\d.]+)", blocks.get(job["number"], "")
        ):
            job[kind.lower()] = float(percent) / 100
    return jobs


def own_active(account: Account, link: str) -> Job | None:
    own = (job for job in active_jobs(account) if job["user"] == account.pw_name)
    return next((job for job in own if job["link"] == link), None)


def cancel(account: Account, link: str) -> None:
    if job := own_active(account, link):
        # That row of an array stands for its waiting tasks.
        as_user(account, "scancel", *["--state=PENDING"] * ("[" in job["id"]), link)
    else:
        raise Refusal("it has ended, or is not yours")


def output_files(account: Account, job: Job) -> list[str]:
    """The controller knows a job until five minutes after its end."""
    with suppress(Refusal):
        shown = as_user(account, "scontrol", "show", "job", job["link"])
        return re.findall(r"(?m)^   Std(?:Out|Err)=(/.*)$", shown.partition("\n\nJobId=")[0])[::-1]
    paths = [""]
    # SLURM 23.11 does not record them.
    with suppress(Refusal, IndexError):
        row = recorded(account, f"--jobs={job['link']}", out="StdOut", err="StdErr")[0]
        paths = [row["out"], row["err"] or row["out"]]
    array, _, task = job["link"].partition("_")
    values = {"j": job["number"], "A": array, "a": task, "x": job["name"], "u": account.pw_name}

    def value_of(found: re.Match[str]) -> str:
        return str(values.get(found[2], found[0]).zfill(min(int(found[1] or 0), 10)))

    names = [re.sub(r"%(\d*)(\w)", value_of, each) or f"slurm-{job['id']}.out" for each in paths]
    return [os.path.join(job["folder"], each) for each in names]


def tail(account: Account, path: str) -> dict[str, object]:
    script = 'test -f "$1" || { echo There is no such file on this node. >&2; exit 1; }; '
    script += f'wc -c <"$1" && tail -c {MAX_OUTPUT} "$1"'
    try:
        size, _, text = as_user(account, "sh", "-c", script, "sh", path).partition("\n")
    except Refusal as error:
        return {"path": path, "error": str(error)}
    return {"path": path, "text": text, "is_cut": int(size) > MAX_OUTPUT}


def details(account: Account, link: str) -> Job:
    if not ID.fullmatch(link):
        raise Refusal("it is not a job's id")
    job = own_active(account, link) or next(iter(recorded(account, f"--jobs={link}")), None)
    if job is None:
        raise Refusal("you have no job with this id")
    paths = [] if job["state"] == "PENDING" else dict.fromkeys(output_files(account, job))
    efficiency = "" if job.get("is_active") else as_user(account, "seff", link, codes=(0, 2))
    return job | {"files": [tail(account, each) for each in paths], "efficiency": efficiency}

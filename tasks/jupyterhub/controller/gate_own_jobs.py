"""A user's own jobs, for the gate: a row for each, the details of one, and "Run as a job"."""

import json
import pwd
import re
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_os.system import Refusal

from .gate_course import answer_of
from .gate_jobs import Job, counts_of, listed, recorded
from .gate_users import Account, as_user

FILES = ["python3", "-IB", str(Path(__file__).parent.with_name("job_files.py"))]
ID = re.compile(r"\d+(?:[_+]\d+)?")
# The script of a run: cluster_job/runs.py.
RUN = re.compile(r"([\w.-]+\.runs/\d+)/job\.sh$")
WEEK_S = 7 * 86400
# To sacct, the time 0 means none.
EVER = 86400
NEWEST, PAGE = 20, 100
ENDED = """COMPLETED CANCELLED FAILED TIMEOUT OUT_OF_MEMORY NODE_FAIL BOOT_FAIL DEADLINE
    PREEMPTED""".split()
BOTH = {"start": "Start", "end": "End", "submitted": "Submit"}
IN_QUEUE = {key: f"{name}Time" for key, name in BOTH.items()}
IN_QUEUE |= {"number": "JobID", "limit": "TimeLimit", "code": "exit_code", "asked": "tres-alloc"}
IN_QUEUE |= {"note": "admin_comment", "command": "Command", "folder": "WorkDir"}
IN_QUEUE |= {"after": "Dependency", "restarts": "RestartCnt", "out": "STDOUT", "err": "STDERR"}
IN_QUEUE |= {"is_batch": "BatchFlag"}
HISTORY = {"id": "JobID", "name": "JobName", "state": "State", "time": "Elapsed"} | BOTH
HISTORY |= {"number": "JobIDRaw", "limit": "Timelimit", "code": "ExitCode", "asked": "ReqTRES"}
HISTORY |= {"note": "AdminComment", "command": "SubmitLine", "folder": "WorkDir"}
HISTORY |= {"nodes": "NodeList", "failed_node": "FailedNode"}


def base_of(job: Job) -> str:
    """The id of its array, or of all parts of a heterogeneous job."""
    return re.split("[_+]", job["id"])[0]


def numbers_of(job: Job) -> list[int]:
    return [int(each) for each in re.findall(r"\d+", job["id"])[:2]]


def merged(history: list[Job], queue: list[Job]) -> list[Job]:
    """The controller knows a job until five minutes after its end, and the history lags behind."""
    jobs = {job["number"]: job for job in history if job["state"] in ENDED}
    for job in queue:
        past = jobs.get(job["number"], {})
        is_same = past.get("state") == job["state"]
        jobs[job["number"]] = past | job | {"by": past["by"]} if is_same else job
    for job in jobs.values():
        job["is_active"] = job["state"] not in ENDED
        job["nodes"] = job["nodes"].replace("None assigned", "")
        job["run"] = "".join(RUN.findall(job["command"]))
        job["command"] = job["command"][:2000]
    return list(jobs.values())


def own_queue(account: Account) -> list[Job]:
    jobs = listed(account, "--me", "--states=all", **IN_QUEUE)
    mark_blocked(jobs)
    return jobs


def history_since(account: Account, since: float, queue: list[Job]) -> list[Job]:
    """With all tasks of each array. Without --state, sacct leaves out a job that was cancelled on hold."""
    window = [f"--starttime=now-{int(time.time() - since)}", "--endtime=now+60"]
    jobs = recorded(account, HISTORY, *window, f"--state={','.join(ENDED)}")
    older = {base_of(e) for e in jobs + queue if "_" in e["id"] and int(e["submitted"]) < since}
    return jobs + (recorded(account, HISTORY, f"--jobs={','.join(older)}") if older else [])


def row_of(job_id: str, jobs: list[Job]) -> Job:
    """`examples` has the first record of each state."""
    examples: dict[str, Job] = {}
    for job in sorted(jobs, key=numbers_of):
        examples.setdefault(job["state"], job)
    counts = counts_of(jobs)
    return {key: jobs[0][key] for key in ("name", "run")} | {
        "id": job_id,
        "is_array": job_id != jobs[0]["id"],
        "is_active": any(job["is_active"] for job in jobs),
        "has_failed": bool(counts.keys() & {*ENDED} - {"COMPLETED", "CANCELLED"}),
        "counts": counts,
        "examples": list(examples.values()),
        "end": max(int(job["end"]) if job["end"].isdigit() else 0 for job in jobs),
    }


def rows_of(jobs: list[Job]) -> list[Job]:
    """One for each job or array: the active ones, and then those that have ended last."""
    groups: dict[str, list[Job]] = {}
    for job in jobs:
        groups.setdefault(base_of(job), []).append(job)
    rows = [row_of(*each) for each in groups.items()]

    def order(row: Job) -> tuple[bool, bool, int, int]:
        is_waiting = row["is_active"] and "RUNNING" not in row["counts"]
        return (
            not row["is_active"],
            is_waiting,
            -row["end"] * (not row["is_active"]),
            -int(row["id"]),
        )

    return sorted(rows, key=order)


def mark_blocked(jobs: list[Job]) -> None:
    """SLURM says only of the first job of a chain that it can never start."""
    never: set[str] = set()
    for job in sorted(jobs, key=lambda job: int(job["number"])):
        # With `?`, one of the dependencies is enough.
        needed = re.findall(r":(\d+)", job["after"]) if "?" not in job["after"] else []
        is_blocked = job["reason"] == "Dependency" and never.intersection(needed)
        if is_blocked:
            job["reason"] = "DependencyNeverSatisfied"
        if job["state"] == "PENDING" and job["reason"] == "DependencyNeverSatisfied":
            never.add(base_of(job))


def add_exit_codes(account: Account, jobs: list[Job]) -> None:
    """sacct's table takes 128 off an exit code, so that a crash reads as the program's own error."""
    failed = {
        job["number"]: job for job in jobs if job["state"] == "FAILED" and "reason" not in job
    }
    if not failed:
        return
    exact = {}
    with suppress(Refusal, ValueError, KeyError, TypeError):
        found = json.loads(as_user(account, "sacct", "-X", "--json", f"--jobs={','.join(failed)}"))
        exact = {str(e["job_id"]): e["exit_code"]["return_code"]["number"] for e in found["jobs"]}
    for number, job in failed.items():
        if job["code"].endswith(":0"):
            job["code"] = f"{exact.get(number, '')}:0"


def add_efficiency(account: Account, jobs: list[Job]) -> None:
    ended = {job["number"]: job for job in jobs if not job["is_active"] and job["nodes"]}
    with suppress(Refusal):
        text = as_user(account, "seff", *ended, codes=(0, 2)) if ended else ""
        for block in filter(None, text.split("\n\n")):
            job = ended.get(block.split()[2], {})
            job["efficiency"] = re.findall(r"(?m)^(?:CPU|Memory) .*", block)
            for kind, percent in re.findall(r"(\w+) Efficiency: ([\d.]+)", block):
                job[kind.lower()] = float(percent) / 100


def completed(account: Account, rows: list[Job]) -> list[Job]:
    """Adds what is too costly for the rows that are not shown."""
    examples = [job for row in rows for job in row["examples"]]
    add_exit_codes(account, examples)
    add_efficiency(account, [row["examples"][0] for row in rows if not row["is_array"]])
    names = {str(each.pw_uid): each.pw_name for each in pwd.getpwall()}
    for job in examples:
        job["by"] = "you" if job["by"] == str(account.pw_uid) else names.get(job["by"], "")
    return rows


def paged(account: Account, rows: list[Job], page: int) -> dict[str, object]:
    shown = completed(account, rows[(page - 1) * PAGE : page * PAGE])
    return {"rows": shown, "page": page, "has_next": len(rows) > page * PAGE}


def own_rows(account: Account, since: float) -> tuple[list[Job], str]:
    """The rows, and why they lack the history."""
    queue, history, problem = own_queue(account), [], ""
    try:
        history = history_since(account, since, queue)
    except Refusal as error:
        problem = str(error)
    return rows_of(merged(history, queue)), problem


def mine(account: Account) -> dict[str, object]:
    """Of the last week."""
    rows, problem = own_rows(account, time.time() - WEEK_S)
    active = sum(row["is_active"] for row in rows)
    left = rows[NEWEST:active] + rows[active + NEWEST :]
    return {
        "rows": completed(account, rows[:active][:NEWEST] + rows[active:][:NEWEST]),
        "more": len(left),
        "more_failed": sum(row["has_failed"] for row in left),
        "problem": problem,
    }


def records_of(account: Account, link: str) -> list[Job]:
    if not ID.fullmatch(link):
        raise Refusal("it is not a job's id")
    queue, history, problem = own_queue(account), [], "you have no job with this id"
    try:
        history = recorded(account, HISTORY, f"--jobs={link}")
    except Refusal as error:
        problem += f" in the queue, and the history is not available: {error}"
    if jobs := [job for job in merged(history, queue) if link in (job["id"], base_of(job))]:
        return jobs
    raise Refusal(problem)


def with_files(account: Account, action: str, **request: object) -> Any:
    """One of cluster_job's actions."""
    return answer_of(as_user(account, *FILES, stdin=json.dumps(request | {"action": action})))


def output_of(account: Account, job: Job) -> Any:
    if "out" not in job:
        is_typed = re.match(r"\S*(srun|salloc)\b", job["command"])
        job |= {"out": "", "err": "", "is_batch": "0" if is_typed else "1"}
        # SLURM 23.11 does not record them.
        with suppress(Refusal, IndexError):
            columns = HISTORY | {"out": "StdOut", "err": "StdErr", "restarts": "Restarts"}
            past = recorded(account, columns, f"--jobs={job['id']}")[-1]
            job |= {key: past[key] for key in columns.keys() - HISTORY.keys()}
    if job["is_batch"] == "0" or not job["nodes"]:
        return []
    hosts = []
    if re.search(r"%\d*N", job["out"] + job["err"]):
        names = as_user(account, "sinfo", "-ahN", f"--nodes={job['nodes']}", "--format=%n").split()
        hosts = names or as_user(account, "scontrol", "show", "hostnames", job["nodes"]).split()
    return with_files(account, "output", job=job, hosts=hosts)


def run_of(account: Account, job: Job) -> Any:
    """None unless "Run as a job" has submitted it, and its folder is still there."""
    folder = f"{job['folder']}/{job['run']}"
    return with_files(account, "read", folder=folder, job=base_of(job)) if job["run"] else None


def details(account: Account, link: str, page: int) -> dict[str, object]:
    jobs = records_of(account, link)
    row = completed(account, [row_of(link, [job.copy() for job in jobs])])[0]
    found = {"row": row, "run": run_of(account, jobs[0])}
    if not row["is_array"]:
        return found | {"files": output_of(account, row["examples"][0])}
    tasks = [row_of(job["id"], [job]) for job in jobs]
    tasks.sort(key=lambda e: (not e["has_failed"], numbers_of(e)))
    return found | paged(account, tasks, page)


def ask(account: Account, request: dict[str, Any]) -> object:
    match request["action"]:
        case "list":
            rows, problem = own_rows(account, EVER)
            return paged(account, rows, int(request["page"])) | {"problem": problem}
        case "details":
            return details(account, request["id"], int(request["page"]))
        case "cancel":
            if any(job["is_active"] for job in records_of(account, request["id"])):
                as_user(account, "scancel", request["id"])
            return None
        case "form" | "preview" | "submit" as action:
            fields = {name: str(value) for name, value in request["fields"].items()}
            return with_files(account, action, fields=fields, earlier=earlier(account, fields))
    raise Refusal("no such request")


def earlier(account: Account, fields: dict[str, str]) -> dict[str, object] | None:
    """Of the job that the form runs again: its run, and the state of each task."""
    if not fields.get("again"):
        return None
    jobs = records_of(account, fields["again"].partition("_")[0])
    if not (run := run_of(account, jobs[0])):
        raise Refusal('"Run as a job" did not start that job, or its folder is gone')
    return {"run": run, "states": {job["id"].partition("_")[2]: job["state"] for job in jobs}}

"""Why a job or a pod waits, and why a job has ended, for somebody who knows neither scheduler."""

import re
import signal
from typing import Any

Job = dict[str, Any]
NEVER = "it will never start"
AGAIN = "Cancel it, and submit it again"
# The first that matches counts.
JOB_REASONS = {
    "None": "SLURM is looking for a node",
    "Resources": "it starts when enough CPUs and memory are free",
    "Priority": "other jobs come first",
    "DependencyNeverSatisfied": f"{NEVER}, as a job that it depends on did not end as it needs. {AGAIN}",
    "Dependency": "it depends on another job",
    "BeginTime": "its start time has not come",
    "JobArrayTaskLimit": "its array already runs as many tasks at once as the % in --array allows",
    "JobHeldUser": "it is on hold, until you run scontrol release with its number",
    "JobHeld.*|.*held.*|JobHoldMaxRequeue": "it is on hold; ask the operator to release it",
    "PartitionTimeLimit|.*MaxWall.*": f"{NEVER}, as its time is above the limit. {AGAIN} with a lower --time",
    "Partition(NodeLimit|Config)|BadConstraints|MaxMemPerLimit|.*Max.*Per(Job|Node).*": (
        f"{NEVER}, as it asks for more than the nodes have or one job may get. {AGAIN} with less"
    ),
    "Invalid(Account|QOS)|(Account|QOS)NotAllowed": f"{NEVER}, as you may not use its account. {AGAIN}",
    "AssocGrp.*": "your group has reached a limit on its jobs",
    "(Assoc|QOS).*": "you have reached a limit on your jobs",
    "Reservation|ReqNodeNotAvail, (May be r|R)eserved.*": (
        "the nodes are reserved, for example by the timetable, now or before its time would be up"
    ),
    "ReqNodeNotAvail.*|Nodes required.*|NodeDown": "the nodes that it needs are down or closed",
    "Partition(Down|Inactive)": "the queue is closed",
    "Prolog|Cleaning": "a node is being prepared for it",
}
STATES = {
    "COMPLETING": "It has ended, and its nodes are cleaning up.",
    "CONFIGURING": "Its nodes are starting.",
    "SUSPENDED": "The operator has paused it.",
    "DEADLINE": "It could not end before its --deadline. Give a later one, or a lower --time.",
    "PREEMPTED": "It had to make room for a job of higher priority. Submit it again.",
    "BOOT_FAIL": "Its node did not start. Submit it again.",
}
CRASH = "The program has crashed; its output may say where."
SIGNALS = {
    **dict.fromkeys(["SIGSEGV", "SIGBUS", "SIGABRT", "SIGFPE"], CRASH),
    "SIGILL": "The program needs a newer CPU than this node's; choose one with --constraint.",
    "SIGKILL": "That often means too little memory; ask for more with --mem.",
}
EXITS = {
    126: "A program was not executable.",
    127: "A program was not found; is its environment loaded?",
}
# slurmstepd's signal for a job that it could not start.
NOT_STARTED = 53
# SLURM puts a job for which it finds no node a year ahead.
MAX_ESTIMATE_S = 300 * 86400


def of_job(reason: str) -> str:
    """SLURM's own word stays, as its manual and `squeue` use it."""
    text = next((text for key, text in JOB_REASONS.items() if re.fullmatch(key, reason)), "")
    return f"{text} ({reason})" if text and reason != "None" else text or reason


def span(seconds: float) -> str:
    if seconds < 5400:
        return f"{max(round(seconds / 60), 1)} min"
    return f"{seconds / 3600:.0f} h" if seconds < 172800 else f"{seconds / 86400:.0f} days"


def waiting(job: Job, now: float) -> str:
    text = of_job(job["reason"])
    gap, limit = re.fullmatch(r"longest gap: (\d+)", job["note"]), job["limit"].split(":")
    minutes = 60 * int(limit[0]) + int(limit[1]) if limit[1:] else float("inf")
    wait_s = int(job["start"]) - now if job["start"].isdigit() else 0
    # job_submit.lua wrote the note. A start within a week shows that the timetable has changed since.
    if gap and minutes > int(gap[1]) and not 0 < wait_s < 7 * 86400:
        text = f"{NEVER}, as the timetable leaves no node free for more than {gap[1]} minutes"
        text += f". {AGAIN} with a lower --time"
    elif job["reason"].startswith("Dependency") and job["after"]:
        text += f". It needs {job['after']}"
    text = f"{text[:1].upper()}{text[1:]}."
    if re.search("never start|on hold", text):
        return text
    if not 0 < wait_s < MAX_ESTIMATE_S:
        return f"{text} SLURM has no estimate of its start."
    sooner = "" if job["reason"] == "BeginTime" else ", or sooner if other jobs end early"
    return f"{text} SLURM expects it to start in about {span(wait_s)}{sooner}."


def asked(job: Job, name: str) -> str:
    """From a list such as cpu=2,mem=512M."""
    found = dict(re.findall(r"([^,=]+)=([^,]+)", job["asked"])).get(name, "?")
    return str(re.sub(r"([MGT])$", r" \1iB", found))


def killed(number: int) -> str:
    name = next((each.name for each in signal.Signals if each == number), "")
    return f"killed by signal {number}{f' ({name})' * bool(name)}. {SIGNALS.get(name, '')}".strip()


def failure(job: Job) -> str:
    if not job["nodes"]:
        return (
            f"SLURM refused it, and it never started. It asked for {asked(job, 'cpu')} CPUs and"
            f" {asked(job, 'mem')}; ask for no more than the nodes have."
        )
    code, number = (int(each or 0) for each in job["code"].split(":"))
    if number == NOT_STARTED:
        return "It could not start, usually as its output file cannot be written. Check --output."
    if number:
        return f"It was {killed(number)}"
    # A shell reports its program's signal so.
    if code - 128 in range(1, 32):
        return (
            f"It ended with exit code {code}, which means that a program was {killed(code - 128)}"
        )
    text = f"It ended with exit code {code}." if code else "It has failed."
    return f"{text} {EXITS.get(code, 'Its output may say why.')}"


def ending(job: Job) -> str:
    match job["state"]:
        case "FAILED":
            return failure(job)
        case "OUT_OF_MEMORY":
            return f"It ran out of memory: it had {asked(job, 'mem')}. Ask for more with --mem."
        case "TIMEOUT":
            return f"It ran out of time: it had {job['limit']}. Ask for more with --time."
        case "NODE_FAIL":
            node = job.get("failed_node") or job["nodes"]
            return f"Its node {node} was lost, through no fault of the job. Submit it again."
        case "CANCELLED" if job["note"].startswith("stopped: "):
            return f"The cluster has {job['note']}."
        case "CANCELLED":
            who = {"": "", "root": " by the operator or the cluster"}.get(
                job["by"], f" by {job['by']}"
            )
            return f"It was cancelled{who}{'' if job['nodes'] else ' while it waited'}."
    return STATES.get(job["state"], "")


def explain(job: Job, now: float) -> str:
    """Of a record of controller/gate_own_jobs.py. Empty if there is nothing to explain."""
    text = waiting(job, now) if job["state"] == "PENDING" else ending(job)
    if job.get("restarts", "0") != "0":
        text += " It was put back in the queue after an earlier start, as when its node is lost."
    return text.strip()

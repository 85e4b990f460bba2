"""Why a job or a pod waits, for somebody who knows neither scheduler."""

import re

JOB_REASONS = {
    "None": "SLURM is looking for a node",
    "Resources": "it starts when enough CPUs and memory are free",
    "Priority": "other jobs come first",
    "Dependency.*": "it depends on another job",
    "BeginTime": "its start time has not come",
    "JobHeld.*": "it is on hold",
    "(Assoc|QOS).*": "you have reached a limit on your jobs",
    "Reservation|ReqNodeNotAvail, (May be r|R)eserved.*": (
        "the nodes are reserved, for example by the timetable, now or before its time would be up"
    ),
    "ReqNodeNotAvail.*|Nodes required.*|NodeDown": "the nodes that it needs are down or closed",
    "Partition(Down|Inactive)": "the queue is closed",
}


def of_job(reason: str) -> str:
    """SLURM's own word stays, as its manual and `squeue` use it."""
    text = next((text for key, text in JOB_REASONS.items() if re.fullmatch(key, reason)), "")
    return f"{text} ({reason})" if text and reason != "None" else text or reason


def of_pod(message: str) -> str:
    names = {"cpu": "CPUs", "memory": "memory", "nvidia.com/gpu": "GPUs"}
    lacking = [name for key, name in names.items() if f"Insufficient {key}" in message]
    if lacking:
        return f"no node has enough free {' and '.join(lacking)}; it starts when others have ended"
    return message.partition(" preemption:")[0]

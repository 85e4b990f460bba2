"""On the leader: the first job id after a start, absent nodes, and users that slurmctld lacks."""

import pwd
import re
import struct
import time
from contextlib import suppress
from pathlib import Path

from cluster_os.system import log, read_text, run, succeeds, write_file

from ..slurm import ABSENT, JOB_STATE, OWN, has_controller
from .node import update

FIRST_ID = JOB_STATE.with_name("first-job-id")
# slurm.conf includes it before the partitions.
FIRST_ID_CONF = Path("/etc/slurm/first-job-id.conf")
SLEEP_SCRIPT = "/usr/local/sbin/cluster-os-slurm-sleep"
SKIPPED_IDS = 10_000
# Near MaxJobId the ids start over.
MAX_FIRST_ID = 60_000_000
UNKNOWN_UID = 4294967294


def next_job_id(job_state: bytes) -> int:
    """The header is a string, the protocol version, the time, and the next job id. 0 if it is cut off."""
    with suppress(struct.error):
        (length,) = struct.unpack_from(">I", job_state)
        return int(struct.unpack_from(">HQI", job_state, 4 + length)[2])
    return 0


def first_job_id(next_id: int, last_first_id: int) -> int:
    """Accounting may have the ids of jobs that were never acknowledged, or are newer than a backup."""
    first = max(next_id, last_first_id) + SKIPPED_IDS
    return first if first < MAX_FIRST_ID else 1


def skip_job_ids() -> None:
    if not JOB_STATE.exists() or not JOB_STATE.stat().st_size:
        return
    with JOB_STATE.open("rb") as file:
        first = first_job_id(next_job_id(file.read(256)), int(read_text(FIRST_ID).strip() or 0))
    # In place: it keeps its owner, and a snapshot of the folder has no draft.
    FIRST_ID.write_text(f"{first}\n")
    write_file(FIRST_ID_CONF, f"FirstJobId={first}\n", 0o644)


def step_for(absence: str, reason: str) -> str:
    """`absence`: the node's line in ABSENT, or empty while it is up. An administrator's drain stays."""
    # SLURM adds this to the reason of a drained node that stays silent.
    reason = reason.removesuffix(" : Not responding")
    if absence in ("revoked", "asleep"):
        return "delete" if absence == "revoked" else "mark"
    if not absence:
        return "resume" if reason in (f"{OWN}down", f"{OWN}left") else ""
    return "drain" if reason == "none" or (absence, reason) == ("left", f"{OWN}down") else ""


def sync_absent() -> None:
    rows = run("sinfo", "--noheader", "--Node", "--partition=all", "--format=%N %E")
    absences = dict(re.findall(r"(?m)^(\S+) (\S+)", read_text(ABSENT)))
    for name, reason in re.findall(r"(?m)^(\S+) *(.*?) *$", rows):
        match step_for(absence := absences.get(name, ""), reason):
            case "delete":
                delete(name)
            case "mark":
                print(run(SLEEP_SCRIPT, "mark", name), end="")
            case "drain":
                update(name, "State=DRAIN", f"Reason={OWN}{absence}")
                log(f"drained {name}: {absence}")
            case "resume":
                update(name, "State=UNDRAIN")
                log(f"resumed {name}")


def delete(name: str) -> None:
    update(name, "State=DOWN", f"Reason={OWN}revoked")
    # Its jobs take a moment to end.
    for _ in range(9):
        if succeeds("scontrol", "delete", f"NodeName={name}"):
            break
        time.sleep(1)
    if succeeds("scontrol", "show", "node", name):
        run("scontrol", "delete", f"NodeName={name}")
    log(f"removed {name}")


def stale_users(assoc_mgr: str, local_uids: dict[str, int]) -> list[str]:
    """A user may reach the database before this node has the account, and slurmctld would look again
    in an hour. It also keeps the uid of a removed user whose name has a new owner."""
    known = [
        (name, int(uid)) for name, uid in re.findall(r"(?m)^UserName=([^(]*)\((\d+)\)", assoc_mgr)
    ]
    return [name for name, uid in known if uid == UNKNOWN_UID or local_uids.get(name, uid) != uid]


def look_up_users() -> None:
    if not has_controller():
        return
    rows = re.findall(r"(?m)^([^:\n]+):[^:\n]*:(\d+):", read_text(Path("/etc/passwd")))
    listed = run("scontrol", "show", "assoc_mgr", "flags=users")
    for name in stale_users(listed, {name: int(uid) for name, uid in rows}):
        with suppress(KeyError):
            pwd.getpwnam(name)
            run("scontrol", "reconfigure")
            return log(f"looked up {name}")

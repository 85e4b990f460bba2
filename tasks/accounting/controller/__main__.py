"""cluster-os-accounting VERB: called by the role's playbook and units, as the user slurm."""

import fcntl
import json
import sys
from collections.abc import Callable

from cluster_os.system import Failure, read_text

from . import database
from .common import RUN, SETTINGS, run, write
from .plan import Plan, make_plan
from .slurmdbd import Slurmdbd

# The agent copies at most 256 MiB of a role's state.
WARN_BYTES = 128 * 2**20
# Exists while some accounts or limits wait for another try.
UNFINISHED = RUN / "unfinished"


def read_plan() -> Plan:
    plan: Plan = json.loads((SETTINGS / "plan.json").read_text())
    return plan


def sync() -> None:
    """Prints what it has changed."""
    # While the role is paused or upgraded, a node takes over without a play. The dump has the users.
    if not read_plan().get("has_users", True):
        report()
        return
    UNFINISHED.touch()
    done, is_finished = Slurmdbd().sync(read_plan())
    if is_finished:
        UNFINISHED.unlink()
    if done:
        print("\n".join(done))
        # slurmctld holds the ids of new accounts, so the next leader must have the same.
        database.dump(is_urgent=True)
    report()


def start() -> None:
    slurmdbd = Slurmdbd()
    slurmdbd.wait()
    slurmdbd.register(read_plan()["cluster_id"])
    try:
        sync()
    except Failure as error:
        # One account that cannot be changed must not keep slurmdbd from starting.
        print(error, file=sys.stderr)


def maintain() -> None:
    try:
        if UNFINISHED.exists():
            sync()
        if database.LOADED.exists():
            catch_up()
    finally:
        try:
            database.dump(is_urgent=False)
        finally:
            report()


def catch_up() -> None:
    """After a load. slurmctld rereads the accounts, and resends the ends of the jobs that it has."""
    if read_text(database.LOADED) == "":
        run(["scontrol", "reconfigure"])
        write(database.LOADED, "reconfigured")
    else:
        Slurmdbd().close_lost_jobs()
        database.LOADED.unlink()


def report() -> None:
    """The published values."""
    notes = []
    if database.DUMP.exists() and database.DUMP.stat().st_size > WARN_BYTES:
        size = database.DUMP.stat().st_size // 2**20
        advice = "lower accounting_keep_step_days or accounting_keep_months"
        notes.append(f"the dump has {size} of at most 256 MiB: {advice}")
    if unknown := read_plan()["unknown"]:
        notes.append(f"limits are set for unknown users or groups: {', '.join(unknown)}")
    protection: dict[str, object] = {"last_good": {"dump": 0}}
    if failure := read_text(RUN / "dump-failure").strip():
        what = f"the job history is not being copied: {failure}"
        dumped = {"dump": int(database.DUMP.stat().st_mtime)} if database.DUMP.exists() else {}
        fix = "check the free space in /var on its leader"
        protection = {"last_good": dumped, "warnings": [{"what": what, "fix": fix}]}
    write(RUN / "status.json", json.dumps({"status": "; ".join(notes), "protection": protection}))


VERBS: dict[str, Callable[[], None]] = {
    "prepare": database.prepare,
    "load": database.load,
    "start": start,
    "sync": sync,
    "maintain": maintain,
    "dump": lambda: database.dump(is_urgent=True),
}


def main(verb: str) -> None:
    if verb == "plan":
        print(json.dumps(make_plan(json.load(sys.stdin))))
    elif verb in VERBS:
        with (RUN / "lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            VERBS[verb]()
    else:
        sys.exit(f"usage: cluster-os-accounting plan|{'|'.join(VERBS)}")


try:
    main("".join(sys.argv[1:2]))
except (Failure, OSError) as failure:
    sys.exit(str(failure))

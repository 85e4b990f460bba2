"""cluster-os-accounting VERB. All but `plan` and `usage` run as the user slurm, and all of those but
`follow` on the leader."""

import fcntl
import json
import sys
from collections.abc import Callable

from cluster_os.system import Failure, read_text

from . import database, dumps, standby, usage
from .common import RUN, run, write
from .plan import CLUSTER_ID, make_plan
from .slurmdbd import Slurmdbd


def sync() -> None:
    """Applies the plan on standard input, and prints the outcome as JSON."""
    outcome = Slurmdbd().sync(json.load(sys.stdin))
    if outcome["done"]:
        # slurmctld holds the ids of new accounts, so the next leader must have the same.
        dumps.dump_accounts()
    print(json.dumps(outcome))


def start() -> None:
    slurmdbd = Slurmdbd()
    slurmdbd.wait()
    # native/replies.c makes it at the first reply.
    if not (RUN / "sees-replies").exists():
        raise Failure("this version of slurmdbd replies before its records are copied")
    slurmdbd.register(CLUSTER_ID)


def maintain() -> None:
    try:
        if database.LOADED.exists():
            catch_up()
    finally:
        dumps.dump(is_urgent=False)
    usage.sum_earlier_jobs()


def catch_up() -> None:
    """After a load. slurmctld rereads the accounts, and resends the ends of the jobs that it has."""
    if read_text(database.LOADED) == "":
        run(["scontrol", "reconfigure"])
        write(database.LOADED, "reconfigured")
    else:
        Slurmdbd().close_lost_jobs()
        database.LOADED.unlink()


VERBS: dict[str, Callable[[], None]] = {
    "prepare": database.prepare,
    "load": database.load,
    "follow": standby.follow,
    "start": start,
    "sync": sync,
    "maintain": maintain,
    "dump": lambda: dumps.dump(is_urgent=True),
}


def main(words: list[str]) -> None:
    verb = next((each for each in words if each != "--json"), "")
    if verb == "plan":
        print(json.dumps(make_plan(json.load(sys.stdin))))
    elif verb == "usage":
        usage.show("--json" in words)
    elif verb == "sum":
        print(json.dumps(usage.sums()))
    elif verb in VERBS:
        with (RUN / "lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            VERBS[verb]()
    else:
        sys.exit(f"usage: cluster-os-accounting [plan|usage|sum|{'|'.join(VERBS)}]")

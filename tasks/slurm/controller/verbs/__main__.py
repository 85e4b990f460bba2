"""Run by cluster-os-slurm, with /etc/slurm/node.env as its environment."""

import os
import sys

from cluster_os.system import Failure, log

from ..slurm import JOB_STATE
from . import holds, leader, partitions, registration
from .node import Shown, show_node


def main(words: list[str], name: str) -> None:
    match words:
        case ["next-job-id"]:
            print(leader.next_job_id(JOB_STATE.read_bytes()), end="")
        case ["skip-job-ids"]:
            leader.skip_job_ids()
        case ["look-up-users"]:
            leader.look_up_users()
        case ["sync-absent"]:
            leader.sync_absent()
        case ["close-partitions"]:
            partitions.close()
        case ["open-partitions"]:
            partitions.open_after_start()
        case ["node-sync"]:
            registration.sync(name)
        case ["node-register"]:
            registration.register_again(name)
        case ["node-features"]:
            registration.sync_features(show_node(name))
        case ["node-check", problem]:
            check(show_node(name), problem)
        case ["node-refuse", problem]:
            holds.refuse_jobs(name, problem)
        case ["node-hold", problem]:
            partitions.sync()
            holds.sync_now(name, problem)
        case ["node-drain"]:
            holds.set_hold(name, "left")
            holds.await_jobs(name)
        case ["node-finish"]:
            holds.await_waking()
            holds.await_jobs(name)
        case ["node-running"]:
            log(" ".join(holds.jobs_on(name, "--states=RUNNING,SUSPENDED,STOPPED")))
        case _:
            raise Failure(f"no such verb: {' '.join(words)}")


def check(node: Shown, problem: str) -> None:
    """Prints only the problem for which this node is drained, if there is one."""
    registration.sync_features(node, say=lambda _: None)
    registration.sync_weight(node)
    holds.sync(node, problem)
    log(problem)


try:
    main(sys.argv[1:], os.environ["NODE_NAME"])
except (Failure, OSError) as failure:
    sys.exit(str(failure))

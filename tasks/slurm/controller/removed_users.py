"""On the leader: cancels the jobs of removed users. Each poll of the queue tries again.

Only the configuration's record of a removal counts. A user who is merely missing from a list, or
from this node, keeps their jobs.
"""

import pwd

from cluster_os.system import Failure, log
from cluster_os.view import Values, View

from . import slurm
from .watch import Job, listed


def has_account(uid: int) -> bool:
    """The user is back, or a local account has that uid."""
    try:
        pwd.getpwuid(uid)
    except KeyError:
        return False
    return True


def cancel_jobs(view: View, jobs: list[Job]) -> list[Values]:
    """Returns a warning if it fails."""
    removed = {job.uid for job in jobs}.intersection(view.removed_uids)
    gone = {uid for uid in removed if not has_account(uid)}
    # By id, as scancel knows only users who have an account.
    ids = [job.id for job in jobs if job.uid in gone and job.state != "CG"]
    if not ids or view.paused:
        return []
    try:
        slurm.ask("scancel", "--quiet", *ids)
    except Failure as error:
        what = f"the jobs of removed users are not cancelled yet: {listed(ids)}: {error}"
        return [{"what": what, "fix": "it is tried again; see: cluster-os doctor"}]
    log(f"cancelled the jobs of removed users: {listed(ids)}")
    return []

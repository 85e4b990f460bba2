"""The controller: starts backups when they are due, and reports their age and their failures."""

from pathlib import Path

from cluster_os.controller import Controller, wake
from cluster_os.system import Failure, run
from cluster_os.view import Values, View
from cluster_os.wire import PeerListener

from . import skipped
from .jobs import KINDS, Jobs
from .restic import check_mounted
from .server import Server
from .settings import RUN, STATE, Target, has_target, hours_of, keep_of, share_of, target_of
from .versions import holders, report
from .versions.keeper import Keeper

RETRY = dict.fromkeys(KINDS, "cluster-os backup check") | {"backup": "cluster-os backup now"}
NO_TARGET = "no backup outside the room yet: cluster-os backup setup TARGET"


class Backups(Controller):
    interval_s = 45
    view: View
    # Of the files that the last backup skipped.
    owners = ""

    def __init__(self) -> None:
        # Left by a controller that was killed.
        run("rm", "-rf", *STATE.glob("tmp*"), *RUN.glob("tmp*"))
        self.jobs = Jobs(wake)
        self.keeper = Keeper(lambda: self.view, wake)
        self.listener = PeerListener(self.start)
        # Why no backup can be made now.
        self.obstacle = ""

    def start(self) -> None:
        Server(lambda: self.view, self.jobs, self.keeper)
        self.keeper.start()

    def reconcile(self, view: View) -> None:
        self.view = view
        self.listener.ensure(view)
        hours_of(view.vars)
        keep_of(view.vars)
        share_of(view.vars)
        try:
            if has_target(view):
                self.schedule(view, target_of(view))
            self.obstacle = ""
        except Failure as error:
            self.obstacle = str(error)

    def schedule(self, view: View, target: Target) -> None:
        self.jobs.merge(view, target)
        if target.node(view).id != view.me.id:
            self.owners = ""
            return
        self.owners = ", ".join(map(skipped.name_of, skipped.in_last_backup(target)))
        if target.kind == "folder":
            check_mounted(Path(target.address.partition(":")[2]))
        if not view.paused:
            self.jobs.start_due(view, target)

    def values(self, view: View) -> Values:
        """While a node keeps versions, it alone has a line in `status`, or one that is at work."""
        versions = report.published(self.keeper, view)
        values: Values = self.backup_values(view) if has_target(view) else {"format": 1}
        own = values.get("protection", {})
        is_shown = self.jobs.running or holders.holder(view) in (None, view.me)
        notes = [*versions.notes, values.get("status", NO_TARGET)] if is_shown else []
        return values | {
            "versions": versions.versions,
            "status": "; ".join(notes),
            "protection": {
                "warnings": own.get("warnings", []) + versions.warnings,
                "last_good": own.get("last_good", {}) | versions.last_good,
            },
        }

    def backup_values(self, view: View) -> Values:
        record, address = dict(self.jobs.record), view.vars.get("backup_target")
        problems = {
            kind: f"the last {kind} has failed: {why}"
            for kind, why in dict(self.jobs.failures).items()
        }
        if self.obstacle:
            problems["backup"] = self.obstacle
        elif self.jobs.is_overdue("backup"):
            late = "the last good backup is over 36 hours old"
            never = "no backup has finished since the target was set, over 36 hours ago"
            problems.setdefault("backup", late if "backup" in record else never)
        for kind in KINDS[1:]:
            if not self.obstacle and self.jobs.is_overdue(kind):
                problems.setdefault(kind, f"no {kind} has passed for two weeks")
        warnings = [
            {"what": what, "fix": f"after fixing the cause: {RETRY[kind]}"}
            for kind, what in problems.items()
        ]
        if self.owners:
            what = f"the last backup skipped unreadable files of {self.owners}"
            warnings.append(
                {"what": what, "fix": "move or delete them; see: cluster-os backup list"}
            )
        running = self.jobs.running
        doing = f"; a {running} is running: {self.jobs.progress or 'starting'}" if running else ""
        # With a remote target, another node may become the one that makes the backups.
        if running and Target(str(address), {}).kind != "folder":
            record["busy"] = True
        return record | {
            "format": 1,
            "status": f"to {address}{doing}",
            "protection": {
                "warnings": warnings,
                "last_good": {kind: record[kind] for kind in RETRY if kind in record},
            },
        }

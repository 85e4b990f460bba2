"""The controller: applies the stick's configuration, keeps the end time, and informs users."""

import json
import time
from pathlib import Path

from cluster_os import live
from cluster_os.controller import Controller
from cluster_os.system import read_text, run, succeeds, write_file
from cluster_os.view import Values, View

from . import backups, ending, notices, terms

CONFIGURATION = live.FOLDER / "cluster.yml"
# Notebooks show it below a cell. Their pods have the node's /etc.
ALERT = Path("/etc/cluster-os-alert")


def apply_first_configuration() -> None:
    """Unless the cluster has one: it is the same, or a later one."""
    if CONFIGURATION.exists():
        if not json.loads(run("cluster-os", "config", "history", "--json")):
            run("cluster-os", "config", "apply", CONFIGURATION)
        CONFIGURATION.unlink()


class Live(Controller):
    interval_s = 10

    def __init__(self) -> None:
        self.asker = backups.Asker()
        self.end: int | None = None

    def reconcile(self, view: View) -> None:
        until = view.vars.get("live_until") or terms.read("until") or "none"
        self.end = end = ending.keep(str(until))
        closes = end and end - 60 * int(view.vars["live_closing_minutes"])
        write_file(live.CLOSES, str(closes or ""), 0o644)
        saved, now = backups.saved_of(view), time.time()
        write_file(live.NOTICE, notices.standing(end, saved), 0o644)
        alert = notices.alert(now, closes, end, saved)
        if write_file(ALERT, alert, 0o644) and alert:
            succeeds("wall", stdin=alert)
        if saved and backups.is_asker(view) and backups.is_due(saved, now, closes, end):
            self.asker.ask()
        apply_first_configuration()

    def values(self, view: View) -> Values:
        saved, until, warnings = backups.saved_of(view), terms.read("until"), []
        if saved is None:
            warnings.append({"what": backups.NO_TARGET, "fix": backups.SET_UP})
        elif saved.failure:
            what = f"the backup has failed, so switching off loses work: {saved.failure}"
            warnings.append({"what": what, "fix": "after fixing the cause: cluster-os backup now"})
        if self.end is None and until not in ("", "none"):
            what = f"the end time {until} has passed, so no PC restarts by itself"
            fix = "cluster-os config set roles.live.vars.live_until HH:MM"
            warnings.append({"what": what, "fix": fix})
        return {
            "status": read_text(live.NOTICE).partition("\n")[0] * backups.is_asker(view),
            "failure": self.asker.failure,
            "failed_at": self.asker.failed_at,
            "protection": {"warnings": warnings},
        }

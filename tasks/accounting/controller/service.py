"""The controller. It makes the plan from the playbook's settings and the view's users. The leader
applies it to the database, and every node to SLURM's files."""

import json
from pathlib import Path

from cluster_os import wire
from cluster_os.class_changes import TEAM_GIDS, with_class_changes
from cluster_os.controller import Controller
from cluster_os.system import Failure, Waiting, read_json, run
from cluster_os.view import Values, View

from . import usage
from .common import SETTINGS
from .connection import Connection, is_connected
from .leader import PROGRAM, Leader
from .plan import make_plan
from .standby_runs import StandbyRuns

# It exists only on the leader. slurmdbd's unit wakes the controller when it starts and stops.
LEADING = Path("/run/cluster-os-leader/accounting")
# A wait is checked without SLURM's programs. A failure is retried with them.
WAITING_RETRY_S, FAILURE_RETRY_S = 2, 10


def is_served(view: View) -> bool:
    others = [node for node in view.nodes.values() if node.is_up and node.id != view.me.id]
    return any(node.values.get("serves") is True for node in others)


class Accounting(Controller):
    def __init__(self) -> None:
        self.connection = Connection()
        self.leader: Leader | None = None
        self.standby = StandbyRuns()
        self.listener = wire.PeerListener(self.listen)

    def listen(self) -> None:
        wire.Server(lambda: self.view, self.sum_usage).listen_on_mesh(usage.PORT)

    def sum_usage(self, _: wire.Connection, _request: Values) -> object:
        argv = ("runuser", "-u", "slurm", "--", PROGRAM, "sum")
        return json.loads(run(*argv, timeout=usage.LIMIT_S))

    def reconcile(self, view: View) -> None:
        try:
            self.follow(view)
        except (Failure, OSError) as error:
            self.max_retry_s = WAITING_RETRY_S if isinstance(error, Waiting) else FAILURE_RETRY_S
            raise

    def follow(self, view: View) -> None:
        self.leader = (self.leader or Leader()) if LEADING.exists() else None
        self.view = view
        if self.leader:
            self.leader.require_database()
            if "peers" in view.secrets:
                self.listener.ensure(view)
        elif is_served(view) and not view.paused:
            self.standby.start_if_due()
        settings = read_json(SETTINGS / "settings.json")
        if view.users is not None and not view.paused:
            self.apply(view, settings, view.users)
        self.connection.check()
        if self.leader:
            self.leader.check()

    def apply(self, view: View, settings: Values, users: list[Values]) -> None:
        # A team's account would be a way around the course's limits.
        groups = {
            user["name"]: [each["name"] for each in user["groups"] if each["gid"] not in TEAM_GIDS]
            for user in with_class_changes(users)
        }
        plan = make_plan({**settings, "users": groups})
        if self.leader:
            self.leader.sync(plan)
        # slurmctld needs slurmdbd and the accounts once. From then on it has a copy of them.
        if settings["address"] and (self.leader or is_connected() or is_served(view)):
            self.connection.configure(plan, settings["address"], settings["gather"])
            self.connection.look_up_users(plan)

    def values(self, view: View) -> Values:
        """The leader connects itself after its first sync, and the others follow it."""
        if self.leader is None:
            return self.standby.values(view.me.name)
        return {**self.leader.values(), "serves": bool(self.leader.started) and is_connected()}

"""Applies the list of users when it has changed, and once a minute against drift."""

import json
import time

from cluster_os.class_changes import with_class_changes
from cluster_os.days import today
from cluster_os.system import Failure, log, read_json, write_file
from cluster_os.view import View

from . import machine, survey, sync
from .class_desk import ClassDesk

# Written by the playbook.
SETTINGS = machine.STATE / "settings.json"
# The list that was last applied. Logins work with it until the agent has one, after its start.
APPLIED = machine.STATE / "accounts.json"
# Just below the controller's interval.
CHECK_S = 55


def stamps() -> list[int]:
    """They change when a program changes an account."""
    return [(survey.ETC / name).stat().st_mtime_ns for name in ("passwd", "group")]


class Following:
    """Each report of another node starts a pass, and comparing reads three files for each user."""

    def __init__(self, desk: ClassDesk) -> None:
        self._desk = desk
        # What the last comparison without a problem rested on, and until when it holds.
        self._checked: tuple[object, float] = (None, 0)

    def apply(self, view: View) -> list[str]:
        """Applies the list with the teachers' changes, and returns the failures."""
        if view.users is None or view.paused:
            return []
        settings = read_json(SETTINGS)
        if settings is None:
            raise Failure("the playbook has not written the settings on this node")
        changes = self._desk.changes(view.users)
        inputs = view.users, changes, settings, view.revision, today()
        if (inputs, stamps()) == self._checked[0] and time.monotonic() < self._checked[1]:
            return []
        self._checked = None, 0
        users = with_class_changes(view.users, changes)
        failures, clashes = sync.apply(users, settings, lambda what: log(what[:300]))
        applied = {"version": 1, "users": users, "clashes": clashes, "configured": view.users}
        write_file(APPLIED, json.dumps(applied) + "\n")
        self._desk.publish(changes)
        if not failures and not clashes:
            self._checked = (inputs, stamps()), time.monotonic() + CHECK_S
        return failures

"""The controller: takes the steps that are due, and reports."""

import time

from cluster_os.class_changes import with_class_changes
from cluster_os.controller import Controller
from cluster_os.system import Failure, Waiting, log
from cluster_os.view import Values
from cluster_os.view import View as AgentView

from . import gluster, group_folders, leases, report, units
from .changes import UNCHANGED_MAX_S
from .node import obstacle, read_state
from .protection import Protection
from .space import write_notices
from .steps import START_BRICK, due_steps
from .submission_server import SubmissionServer
from .system import NAME, read_settings, write_users
from .upkeep import Upkeep
from .view import View, Volume, view_of

# glusterd starts its brick by itself once it has reached its peers.
BRICK_DELAY_S = 15
MAX_BACKOFF_S = 300
# Later steps go on when one of these fails. Nothing is served without the firewall or the options.
INDEPENDENT_STEPS = ("add ", "give up ", "detach ", "reserve ", START_BRICK)


class Shared(Controller):
    def __init__(self) -> None:
        self.concerns: object = None
        self.protection = Protection()
        self.submissions = SubmissionServer()
        self.upkeep = Upkeep()
        self.changed_at = 0.0
        # When all copies were last found whole, with the stamp from before that.
        self.healed: tuple[float, object] | None = None
        # By step: when it may run, the last delay, and why it waits. The loop's own backoff is not
        # enough: a failed change can raise the volume's version, which starts the next pass at once.
        self.delayed: dict[str, tuple[float, float, str]] = {}

    def reconcile(self, cluster: AgentView) -> None:
        if (concerns := concerns_of(cluster)) != self.concerns:
            self.concerns, self.changed_at, self.healed = concerns, time.monotonic(), None
        # A site's copy of the role has no courses.
        if NAME == "shared":
            self.submissions.follow(cluster)
        if cluster.users is not None:
            write_users(with_class_changes(cluster.users))
        elif "users" not in read_settings():
            raise Waiting("waiting for the list of users")
        # Copies and mounts follow a change without any event.
        is_eventful = time.monotonic() - self.changed_at < 30 or self.protection.space.is_low
        is_eventful |= self.protection.heal.is_active
        view, reason = load(cluster)
        leases.permit(not leases.blockers(cluster) and view.folder_leases)
        self.interval_s = 5 if is_eventful or units.is_outdated(view) else 30
        write_notices(view)
        group_folders.trust_repositories(view)
        # A new group of servers arrives before the playbook has written their new folder.
        folder = str(cluster.vars.get("shared_brick_folder", view.brick_folder))
        if not reason and not cluster.paused and (folder == view.brick_folder or "{" in folder):
            reason = self.take_steps(view)
        if not cluster.paused:
            self.upkeep.update(view, self.protection.space.is_low)
        partner = self.protection.partner
        if gluster.SERVING.exists() and not cluster.paused:
            partner.update(view, read_state(view))
        if reason := reason or report.why_not_ready(view):
            raise Failure(reason)
        if partner.is_incomplete:
            raise Failure(partner.note)
        if partner.is_busy and not cluster.paused:
            raise Waiting(partner.note)
        if (awaited := partner.awaited(view)) and not cluster.paused:
            raise Waiting(awaited)

    def take_steps(self, view: View) -> str:
        """Takes each step at most once, and returns the failures."""
        before, self.delayed, taken = self.delayed, {}, set()
        while step := next((each for each in due_steps(view) if each[0] not in taken), None):
            name, act = step
            taken.add(name)
            first_at = time.monotonic() + BRICK_DELAY_S if name == START_BRICK else 0
            due_at, delay_s, reason = before.get(name, (first_at, 1, "the brick is not running"))
            if time.monotonic() >= due_at:
                log(name)
                try:
                    act()
                    continue
                except (Failure, OSError) as error:
                    delay_s = min(2 * delay_s, MAX_BACKOFF_S)
                    due_at, reason = time.monotonic() + delay_s, f"cannot {name}: {error}"
            self.delayed[name] = due_at, delay_s, reason
            if not name.startswith(INDEPENDENT_STEPS):
                break
        return "; ".join(reason for _, _, reason in self.delayed.values())

    def values(self, cluster: AgentView) -> Values:
        view, reason = load(cluster)
        if reason:
            return {} if units.MOUNT_SETTINGS.exists() else {leases.KEY: None}
        return report.published(view, self.health, self.protection, leases.blockers(cluster))

    def health(self, volume: Volume) -> gluster.Health | None:
        """For the status only. Asking is costly, so a good answer lasts until a change."""
        whole, stamp = gluster.Health(volume.servers, 0, 0), gluster.health_stamp()
        if self.healed and not volume.filling:
            found_at, seen = self.healed
            if time.monotonic() - found_at < (UNCHANGED_MAX_S if stamp == seen else 55):
                return whole
        found = gluster.health()
        self.healed = (time.monotonic(), stamp) if found == whole else None
        return found


def concerns_of(cluster: AgentView) -> object:
    """The part of the view that copies and mounts depend on: no users, and no other clients."""
    nodes = [
        node
        for node in cluster.nodes.values()
        if node.id == cluster.me.id or node.values.get("server") or node.values.get("spare")
    ]
    return nodes, cluster.vars, cluster.paused, cluster.maintenance


def load(cluster: AgentView) -> tuple[View, str]:
    """With the reason why this node cannot take part, if there is one."""
    settings = read_settings()
    view = view_of(settings, cluster)
    has_units = settings.get("has_units", True) and units.are_installed()
    return view, obstacle(view) or ("" if has_units else "the playbook has not written the units")

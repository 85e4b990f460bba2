"""What this node publishes, and whether it is ready."""

from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from cluster_os.system import Waiting
from cluster_os.view import Node

from . import decide, gluster, group_folders, homes, leases, units
from .node import MOVING, NodeState, brick_folder, lacks_disk, overdue_servers, read_state
from .partner import why_unreadable
from .protection import Protection
from .space import listed
from .system import MOUNT, NAME, is_active, read_object, wait_until
from .view import COPIES, View, Volume

MAX_NOTES = 2
# Of shared_replace_after. By default that gives three days, which cover a weekend.
LONG_OVERDUE_FACTOR = 144
OUTDATED = {
    "what": f"NODE: may read old contents from {MOUNT}, until it is mounted again",
    "fix": "that happens when no job, login or pod uses it; to empty a node: "
    "cluster-os maintenance NODE",
}


def safety(view: View, volume: Volume, health: gluster.Health | None) -> str:
    """Whether the files survive a death. `health`: None where it is not known."""
    servers = volume.servers
    up = [
        each
        for each in servers
        if view.is_up(each) and (health is None or each in health.connected)
    ]
    away = [each for each in servers if each not in up]
    if not any(view.node(each).state != "revoked" for each in servers):
        return f"all servers were revoked; to start empty, set shared_abandon: [{volume.id}]"
    if away:
        head = f"{len(up)} of {len(servers)} copies up ({view.names(away)} down)"
        if decide.is_usable(volume, up):
            return f"{head}: the files do not survive another death"
        if decide.needs_consent(view, volume):
            return f"{head}: {MOUNT} is stopped until the operator accepts a possible loss"
        return f"{head}: {MOUNT} is stopped until a server returns" + (
            " or is revoked" if up else ""
        )
    if len(servers) == 1:
        return f"1 copy on {view.names(servers)}: the files do not survive its death"
    head = f"{len(servers)} copies on {view.names(servers)}"
    if health and health.split:
        return f"{head}: some files differ; see: gluster volume heal {NAME} info split-brain"
    if health is None or health.pending:
        left = f", {health.pending} entries queued" if health else ""
        return f"{head}: still copying{left}; the files may not survive a death yet"
    if len(servers) < COPIES:
        return f"{head}: the files survive one death, but {MOUNT} stops without {view.names(servers[:1])}"
    return f"{head}: the files survive the death of any one node"


def conflict(view: View, state: NodeState) -> str:
    rivals = ", ".join(
        f"{each.id} on {view.names(each.servers[:1])}" for each in decide.rivals(state.volumes)
    )
    return rivals and f"several volumes have files; give one up with shared_abandon: {rivals}"


def volume_status(view: View, state: NodeState, health: gluster.Health | None) -> str:
    """From the actor alone, while there is one."""
    volume = state.volume
    if volume is None or conflict(view, state):
        return conflict(view, state)
    if not state.is_actor and decide.actor(view, volume, state.is_server) is not None:
        return ""
    if not state.is_actor:
        return safety(view, volume, gluster.Health((), 0, 0))
    return safety(view, volume, health)


def home_notes(view: View) -> list[str]:
    due = homes.due(view.users, units.mounted_source())
    delays = [
        f"home of {name}: {why[:120]}"
        for name, why in read_object(homes.DELAYS).items()
        if name in due
    ]
    more = len(delays) - MAX_NOTES
    return delays[:MAX_NOTES] + ([f"{more} more homes wait"] if more > 0 else [])


def has_lost_copy(view: View, state: NodeState) -> bool:
    return state.volume is not None and view.address in state.volume.servers and not state.is_server


def published(
    view: View,
    health_of: Callable[[Volume], gluster.Health | None],
    protection: Protection,
    lease_blockers: list[Node],
) -> dict[str, Any]:
    if view.nfs:
        export = f"NFS export {view.nfs}: its server decides whether the files survive"
        status = "; ".join([export, *home_notes(view)])
        return {"status": status, "protection": {"warnings": group_folders.warnings()}}
    state = read_state(view)
    # glusterd rewrites its files when it catches up with a peer.
    is_away = lacks_disk(view)
    if has_lost_copy(view, state) and not is_away:
        wait_until(lambda: not has_lost_copy(view, read_state(view)), 10)
        state = read_state(view)
    volume = state.volume
    is_listed = volume is not None and view.address in volume.servers
    is_stale = (
        state.local is not None and state.local.has_brick(view.address) and not state.is_server
    )
    pid = units.running_pid()
    values: dict[str, Any] = {
        "volume": volume and asdict(volume),
        "server": state.is_server or is_stale,
        "follows": units.followed_servers(),
        leases.KEY: leases.own_wait_ms(pid) if view.folder_leases else 0,
    }
    if is_away:
        # It stays fenced until it has set its list of bricks aside.
        values |= {"server": state.local is not None, "no_disk": True}
        if volume and is_listed and decide.actor(view, volume, False) is None:
            values["status"] = f"{MOUNT} is stopped until this node has its disk"
        return values
    if volume and is_listed:
        values["overdue"] = overdue_servers(view, volume) if state.is_server else [view.address]
        values["long_overdue"] = overdue_servers(view, volume, LONG_OVERDUE_FACTOR)
    values |= protection.sizes.values(view, state)
    if state.is_spare and not is_stale and gluster.SERVING.exists() and is_active(gluster.UNIT):
        values["spare"] = gluster.new_brick(view)
    if state.local and state.is_server:
        # Also while the role is paused, because hooks wait for it.
        state.local.scan(state.local.bricks[view.address]).start_if_due()
    health = None
    if (
        volume
        and state.is_actor
        and len(volume.servers) > 1
        and all(map(view.is_up, volume.servers))
    ):
        health = health_of(volume)
        # Nobody reads it: its change starts the pass that is due at the end of a copy.
        if volume.filling or volume.unhealed or decide.leaving(view, volume):
            values["healed"] = health == gluster.Health(volume.servers, 0, 0)
    values |= protection.values(view, state, health)
    if units.is_outdated(view):
        values["outdated"] = True
        values.setdefault("protection", {"warnings": []})["warnings"].append(OUTDATED)
    if unprotected := leases.warnings(pid):
        values.setdefault("protection", {"warnings": []})["warnings"] += unprotected
    notes = [volume_status(view, state, health), protection.heal.note.result, *home_notes(view)]
    notes.append(protection.partner.note)
    if view.folder_leases:
        notes.append(leases.note(pid, lease_blockers, state.is_actor))
    if large := values.get("large_homes"):
        notes.append(f"homes above {view.home_limit} ({len(large)}): {listed(large)}")
    status = "; ".join(filter(None, notes))
    return values | ({"status": status} if status else {})


def why_not_served(view: View) -> str:
    state = read_state(view)
    if conflict(view, state):
        return conflict(view, state)
    if state.volume is None:
        if not any(node.state == "up" and node.may_serve for node in view.nodes.values()):
            return "no member of the group shared_servers is up"
        raise Waiting("waiting for the first server to create the volume")
    if not units.is_guarded():
        return "the firewall table is missing"
    if MOVING.exists():
        raise Waiting("moving its copy to another disk")
    if lacks_disk(view):
        is_needed = view.address in state.volume.servers
        return f"the disk of {brick_folder(view)} is missing" if is_needed else ""
    if state.is_server and not gluster.is_brick_running():
        return "the brick is not running; see /var/log/glusterfs/bricks"
    if has_lost_copy(view, state):
        return f"the copy in {view.brick_folder} is gone"
    if (
        state.is_spare
        and all(map(view.is_up, state.volume.servers))
        and len(state.volume.servers) < COPIES
    ):
        raise Waiting(f"waiting for its copy of {MOUNT}")
    return ""


def why_not_ready(view: View) -> str:
    if not view.nfs and (reason := why_not_served(view)):
        return reason
    if not units.is_mounted():
        return f"{MOUNT} is not mounted; see: journalctl -u {units.MOUNT_UNIT}"
    if not units.answers():
        if homes.is_recent(homes.MADE):
            raise Waiting(f"making the homes, while {MOUNT} is slow")
        return f"{MOUNT} does not answer"
    if reason := why_unreadable(view):
        return reason
    if not homes.are_set_up(view, source := units.mounted_source()):
        if homes.is_advancing() or units.is_moving_homes():
            left = len(homes.due(view.users, source))
            raise Waiting(
                f"making the homes, {left} left" if left else "making the groups' folders"
            )
        return f"the homes are not set up yet; see: journalctl -u {units.HOMES_UNIT}"
    return ""

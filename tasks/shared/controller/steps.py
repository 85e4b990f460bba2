"""The next step that brings this node in line with the view. Each is derived from the machine as it is
now, so a run that was cut off anywhere goes on from there."""

from collections.abc import Callable, Iterator
from dataclasses import asdict
from functools import partial

from cluster_os.system import read_text, run, write_file

from . import decide, folder_times, gluster, group_folders, homes, leases, occupants, units
from .node import MOVING, REMEMBERED, NodeState, read_state
from .system import MOUNT, is_active, write_json
from .view import NO_DISK, View, Volume

Step = tuple[str, Callable[[], object]]
START_BRICK = "start the brick"


def due_steps(view: View) -> Iterator[Step]:
    """In order. Only the first is sure to be right: it changes what the others rest on."""
    source = units.mounted_source()
    if source and view.nfs and source != view.nfs or ":" in source and not view.nfs:
        yield f"unmount {source}", units.unmount
    if view.nfs:
        if gluster.SERVING.exists() and is_active(gluster.UNIT):
            yield "stop the server", gluster.stop_server
        yield from mount_steps(view, None)
        return
    if not units.is_guarded():
        yield "load the firewall table", units.guard
    state = read_state(view)
    volume = state.volume
    if volume and volume != state.remembered:
        yield (
            f"record version {volume.version} of the volume",
            lambda: write_json(REMEMBERED, asdict(volume)),
        )
    if MOVING.exists():
        return
    yield from server_steps(view, state)
    if volume and state.is_actor and state.local and state.local.volume.version == volume.version:
        yield from actor_steps(view, state.local)
    yield from mount_steps(view, volume)
    if state.local and state.is_server and units.is_mounted():
        if damaged := folder_times.MERGED.damaged(state.local.bricks[view.address]):
            yield "repair the times of merged folders", partial(folder_times.repair, damaged)


def server_steps(view: View, state: NodeState) -> Iterator[Step]:
    local, volume = state.local, state.volume
    is_founder = not state.volumes and decide.is_founder(view)
    is_other = local is not None and (volume is None or local.volume.id != volume.id)
    # It may have lost its brick only until a disk is mounted. The actor decides about that.
    if volume and view.address in volume.servers and not state.is_server and not is_other:
        return
    is_stale = is_other or (
        local is not None and not state.is_server and view.address in local.bricks
    )
    if is_stale or (
        gluster.SERVING.exists() and not (state.is_server or state.is_spare or is_founder)
    ):
        if is_stale and volume and view.address in volume.fenced and units.MOUNT_SETTINGS.exists():
            yield "unmount the outdated volume", units.unmount
        yield "stop serving, and keep the brick", gluster.retire
    elif is_founder:
        yield "create the volume", lambda: gluster.create(view)
    elif (state.is_server or state.is_spare) and not (
        gluster.SERVING.exists() and is_active(gluster.UNIT)
    ):
        yield "start the server", lambda: gluster.start_server(view)
    elif local and state.is_server and local.info["status"] == "1":
        if not gluster.is_brick_running() and decide.has_quorum(view, local.volume):
            yield START_BRICK, gluster.start_brick


def actor_steps(view: View, local: gluster.Local) -> Iterator[Step]:
    volume = local.volume
    if not decide.has_quorum(view, volume):
        return
    options = local.missing_options()
    if options:
        yield f"set {', '.join(options)}", lambda: gluster.set_options(options)
    reserve = decide.reserve(view, volume)
    if local.info.get("storage.reserve") != reserve:
        yield "reserve free space", lambda: gluster.set_options({"storage.reserve": reserve})
    if local.info["status"] != "1":
        yield "start the volume", gluster.start_brick
    spares = decide.wanted_spares(view, volume)
    for address, is_member in gluster.peers().items():
        if address not in volume.servers and not (is_member and address in spares):
            yield f"detach {view.names([address])}", partial(gluster.detach, address)
    change = decide.next_change(view, volume, lambda: gluster.is_healed(volume))
    if change is None:
        is_whole = not volume.filling and all(map(view.is_up, volume.servers))
        if is_whole and len(volume.servers) > 1 and "cluster.granular-entry-heal" not in local.info:
            yield "heal only the changed names of a folder", gluster.heal_by_name
        return
    kind, about = change
    names = view.names(about)
    if kind == "unfence":
        rest = [each for each in volume.fenced if each not in about]
        yield f"admit {names} again", lambda: gluster.set_list("auth.reject", rest)
    elif kind == "filled":
        yield (
            f"record the whole copy on {names or 'each server'}",
            lambda: gluster.record_healed(volume),
        )
    elif kind == "add":
        brick = view.report(about[0]).spare
        yield f"add a copy on {names}", lambda: gluster.add(local, about[0], brick)
    else:
        fence = [each for each in about if view.node(each).state in ("down", "left", NO_DISK)]
        yield f"give up the copy on {names}", lambda: gluster.remove(local, about, fence)


def needs_remount(view: View) -> bool:
    pid = "" if view.nfs else units.running_pid()
    return units.is_outdated(view) or bool(pid and leases.needs_remount(view.folder_leases, pid))


def mount_steps(view: View, volume: Volume | None) -> Iterator[Step]:
    if not view.nfs and leases.is_build_due():
        yield "compile the library of the mount", leases.build
    settings = units.mount_settings(view, volume)
    if not settings:
        if units.MOUNT_SETTINGS.exists():
            yield f"unmount {MOUNT}", units.unmount
        return
    if read_text(units.MOUNT_SETTINGS) != settings:
        yield "write the settings of the mount", lambda: write_file(units.MOUNT_SETTINGS, settings)
    source = volume.id if volume else view.nfs
    if not is_active(units.MOUNT_UNIT) or units.mounted_source() not in ("", source):
        yield f"mount {MOUNT}", units.mount
    elif needs_remount(view) and not occupants.find(MOUNT, view.users.values()):
        yield f"mount {MOUNT} with its new flags", units.remount
    is_due = not homes.is_prepared(source) or homes.due(view.users, source)
    if (is_due or group_folders.are_due(view, source)) and not is_active(units.HOMES_UNIT):
        yield "move the homes", lambda: run("systemctl", "start", units.HOMES_UNIT)
    if not units.SET_UP.exists() and homes.are_set_up(view, source):
        yield "let jobs start", units.SET_UP.touch

"""The hooks `backup`, `disk`, `maintenance` and `sleep`: docs/extend/hooks.md."""

import json
import sys
import time
from contextlib import redirect_stdout

from cluster_os.system import Failure, log, run, write_file
from cluster_os.view import read_view

from . import decide, gluster, units, upkeep
from .node import MOVING, brick_folder, read_state
from .space import beside
from .system import MOUNT, NAME, SETTINGS, read_settings
from .view import View, Volume, view_of

HEALED_WAIT_S = 30


def current_view() -> View:
    return view_of(read_settings(), read_view(NAME))


def await_healed() -> None:
    """A server stays until the others have what it has. One that is down is not waited for."""
    last = ""
    while SETTINGS.exists() and gluster.SERVING.exists():
        state = read_state(view := current_view())
        servers = state.volume.servers if state.volume and state.is_server and not view.nfs else ()
        if len(servers) < 2 or not all(map(view.is_up, servers)):
            return
        if (health := gluster.health()) == gluster.Health(servers, 0, 0):
            return
        if health and health.split:
            raise Failure(f"some files differ; see: gluster volume heal {NAME} info split-brain")
        left = f"; {health.pending} are left" if health else ""
        if (line := f"waiting until the other servers of {MOUNT} have all files{left}") != last:
            log(last := line)
        gluster.heal()
        time.sleep(5)


def is_needed() -> bool:
    """Whether the folder stops without this node, and without those in maintenance."""
    if not SETTINGS.exists():
        return False
    cluster = read_view(NAME)
    state = read_state(view := view_of(read_settings(), cluster))
    if view.nfs or not state.is_server or state.volume is None:
        return False
    out = (cluster.me.id, *cluster.maintenance)
    staying = [n.ipv4 for n in cluster.nodes.values() if view.is_up(n.ipv4) and n.id not in out]
    return not decide.is_usable(state.volume, [e for e in state.volume.servers if e in staying])


def maintenance(step: str, scope: str) -> None:
    if (step, scope) == ("check", "node") and is_needed():
        raise Failure(f"{MOUNT} would stop without this node")
    if step in ("flush", "leave"):
        await_healed()
    if step == "leave" and is_needed():
        log(f"{MOUNT} stops without this node; see docs/operate/storage.md")


def sleep() -> None:
    if SETTINGS.exists() and read_state(current_view()).is_server:
        raise Failure(f"it is a server of {MOUNT}")


def is_healed_soon(view: View, volume: Volume) -> bool:
    """A file that is being written counts as unhealed for a moment."""
    deadline = time.monotonic() + HEALED_WAIT_S
    while not gluster.is_healed(volume):
        if time.monotonic() > deadline or not all(map(view.is_up, volume.servers)):
            return False
        time.sleep(2)
    return True


def backup(verb: str) -> None:
    """A brick that has all files is read directly, which is many times faster than the mount."""
    if verb not in ("folder", "source"):
        return
    if not units.answers():
        raise Failure(f"{MOUNT} does not answer on this node")
    found = {"path": str(MOUNT), "exclude": [".glusterfs", ".glusterfs-anonymous-inode-*"]}
    state = read_state(view := current_view())
    if verb == "source" and NAME == "shared":
        with redirect_stdout(sys.stderr):
            upkeep.record_times(view)
    if verb == "source" and state.is_server and state.volume and state.local and not view.nfs:
        volume = state.volume
        if len(volume.servers) == 1 or (not volume.filling and is_healed_soon(view, volume)):
            found["source"] = state.local.bricks[view.address]
    brick = state.local.bricks[view.address] if state.is_server and state.local else ""
    print(json.dumps(found | (beside(brick, view.reserve) if brick and not view.nfs else {})))


def disk(verb: str) -> None:
    """The mask keeps a step that has already begun from starting the server again."""
    if not SETTINGS.exists() or (view := current_view()).nfs:
        return
    if verb == "folder":
        print(json.dumps({"use": NAME, "path": brick_folder(view)}))
    elif verb == "stop":
        write_file(MOVING, "")
        run("systemctl", "mask", "--runtime", gluster.UNIT)
        run("systemctl", "stop", gluster.UNIT, timeout=330)
    elif verb == "start":
        run("systemctl", "unmask", "--runtime", gluster.UNIT)
        MOVING.unlink(missing_ok=True)
        if gluster.SERVING.exists():
            run("systemctl", "start", "--no-block", gluster.UNIT)

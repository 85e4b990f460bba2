"""What this node is to the cluster's volume, read without changing anything."""

import re
import time
from dataclasses import dataclass, replace
from pathlib import Path

from cluster_os.fstab import is_disk_missing
from cluster_os.system import read_text

from . import decide, gluster, units
from .system import MOUNT, NAME, RUN, STATE, read_object, write_json
from .view import View, Volume, volume_of

# The last record of the volume. Every node keeps one, so that the cluster never forgets that it has a
# volume, even with all servers gone.
REMEMBERED = STATE / "volume.json"
# By server: seconds since this boot at which it was first seen down.
DOWN_SINCE = RUN / "down.json"
# While `cluster-os disk add` copies the brick.
MOVING = RUN / "moving"


@dataclass(frozen=True)
class NodeState:
    local: gluster.Local | None
    remembered: Volume | None
    volumes: list[Volume]
    volume: Volume | None
    # Its own GlusterFS lists it as a server of that volume, and it has its brick.
    is_server: bool
    is_spare: bool
    is_actor: bool


def obstacle(view: View) -> str:
    """Why this node cannot take part. That fails no round, so its other roles go on."""
    if not view.nfs and not Path("/dev/fuse").exists():
        return "this machine has no /dev/fuse"
    owner = re.search(r"by the role (\S+)", read_text(gluster.DROP_IN))
    if not view.nfs and owner and owner[1] != NAME:
        return f"the role {owner[1]} already uses this machine's GlusterFS"
    if not view.nfs and gluster.has_foreign_state():
        return f"this machine has a GlusterFS server of its own in {gluster.GLUSTERD}"
    if not units.MOUNT_SETTINGS.exists() and (units.is_mounted() or any(MOUNT.glob("*"))):
        return f"{MOUNT} is already in use on this machine; move it away, or switch the role off"
    return ""


def brick_folder(view: View) -> str:
    """Where this node's copy is, or would be made."""
    local = gluster.read_local() if gluster.SERVING.exists() else None
    brick = local.bricks.get(view.address) if local else None
    return str(Path(brick).parent) if brick else view.brick_folder


def lacks_disk(view: View) -> bool:
    return MOVING.exists() or is_disk_missing(brick_folder(view))


def read_state(view: View) -> NodeState:
    local = gluster.read_local() if gluster.SERVING.exists() else None
    remembered = volume_of(read_object(REMEMBERED), view.address)
    own = [remembered] if remembered else []
    has_brick = local is not None and local.has_brick(view.address)
    if local:
        is_known_used = remembered and remembered.id == local.volume.id and remembered.used
        used = bool(is_known_used) or (has_brick and gluster.has_files(local.bricks[view.address]))
        own.insert(0, replace(local.volume, used=used))
    volumes = decide.known_volumes(view, own)
    volume = decide.choose(volumes, own[0].id if own else "")
    if volume is None:
        return NodeState(local, remembered, volumes, None, False, False, False)
    is_server = bool(
        local and local.volume.id == volume.id and has_brick and view.address in volume.servers
    )
    is_spare = view.address in decide.wanted_spares(view, volume) and not decide.rivals(volumes)
    is_actor = is_server and decide.actor(view, volume, True) == view.address
    return NodeState(local, remembered, volumes, volume, is_server, is_spare, is_actor)


def overdue_servers(view: View, volume: Volume, factor: int = 1) -> list[str]:
    """Also notes since when each has been down."""
    before, now = read_object(DOWN_SINCE), time.monotonic()
    since = {each: before.get(each, now) for each in volume.servers if not view.is_up(each)}
    if since != before:
        write_json(DOWN_SINCE, since)
    return [each for each, began in since.items() if now - began >= factor * view.replace_after_s]

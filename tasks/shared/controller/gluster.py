"""This node's GlusterFS server. It is read from glusterd's files, because the command line waits for
peers that are down."""

import errno
import os
import re
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from cluster_os.system import Failure, read_text, run, succeeds, write_file

from . import heal_queue
from .changes import connections
from .home_files import is_skeleton
from .system import MOUNT, NAME, STATE, read_settings, set_enabled, wait_until
from .view import ADDRESS, View, Volume, matches

UNIT = "glusterd.service"
PORT = 24007
GLUSTERD = Path("/var/lib/glusterd")
DROP_IN = Path("/etc/systemd/system/glusterd.service.d/cluster-os.conf")
# glusterd starts only while this exists.
SERVING = STATE / "serving"
OPTIONS = {
    # Writes pause for this long when a server dies; the default is 42 s.
    "network.ping-timeout": "10",
    # Also with two copies, which could otherwise diverge.
    "cluster.quorum-type": "auto",
    # A mount that has lost its locks with its connections gives errors for those open files.
    "client.strict-locks": "on",
    # Bricks accept privileged source ports only.
    "server.allow-insecure": "off",
    "client.bind-insecure": "off",
    # A file is on the servers when close() returns, as with NFS.
    "performance.flush-behind": "off",
    # Servers report changes to the mounts, which then drop the kernel's pages of that file.
    # Not nl-cache, readdir-ahead or parallel-readdir: 11.1 has bugs that fail writes and listings.
    "features.cache-invalidation": "on",
    "features.cache-invalidation-timeout": "600",
    "performance.cache-invalidation": "on",
    "performance.stat-prefetch": "on",
    # A cached name would outlast a rename over its file, if that is open or has another name.
    "performance.md-cache-timeout": "0",
    "network.inode-lru-limit": "200000",
}
REPLICA_OPTIONS = {"cluster.heal-timeout": "60"}
# `heal info` examines each entry, which slows a large heal and would not end in time.
MAX_EXAMINED = 1000
HEALTH_TIMEOUT_S = 15


@dataclass(frozen=True)
class Local:
    volume: Volume
    # Path by server.
    bricks: dict[str, str]
    info: dict[str, str]
    brick_ids: tuple[str, ...] = ()

    def missing_options(self) -> dict[str, str]:
        wanted = OPTIONS | (REPLICA_OPTIONS if len(self.bricks) > 1 else {})
        return {key: value for key, value in wanted.items() if self.info.get(key) != value}

    def scan(self, brick: str) -> heal_queue.Scan:
        return heal_queue.Scan(self.volume, brick, self.brick_ids)

    def has_brick(self, address: str) -> bool:
        """False for a brick whose disk was emptied."""
        if address not in self.bricks:
            return False
        try:
            return bool(os.getxattr(self.bricks[address], "trusted.glusterfs.volume-id"))
        except OSError:
            return False


@dataclass(frozen=True)
class Health:
    connected: tuple[str, ...]
    pending: int
    split: int
    # The paths of some of those files.
    split_files: tuple[str, ...] = ()


def command(*words: str) -> str:
    """Retries while another server holds the cluster lock, or glusterd is starting."""
    for _ in range(10):
        try:
            return run("gluster", "--mode=script", *words, timeout=150)
        except Failure as error:
            failure = error
            if not re.search("Another transaction|Locking failed|Connection failed", str(error)):
                break
            time.sleep(1)
    raise failure


def pairs(path: Path) -> dict[str, str]:
    return dict(line.split("=", 1) for line in read_text(path).splitlines() if "=" in line)


def read_local() -> Local | None:
    folder = GLUSTERD / "vols" / NAME
    info = pairs(folder / "info")
    if "volume-id" not in info:
        return None
    files = [info[f"brick-{at}"] for at in range(int(info["count"]))]
    bricks = {name.split(":")[0]: pairs(folder / "bricks" / name).get("path", "") for name in files}
    filling, fenced = (
        tuple(re.findall(r"10\.[0-9.]+", info.get(key, "")))
        for key in ("user.filling", "auth.reject")
    )
    volume = Volume(
        info["volume-id"],
        int(info["version"]),
        tuple(bricks),
        tuple(each for each in filling if each in bricks),
        fenced,
        unhealed=info.get("user.unhealed") == "yes",
    )
    ids = tuple(pairs(folder / "bricks" / name).get("brick-id", "") for name in files)
    return Local(volume, bricks, info, ids)


def has_foreign_state() -> bool:
    """The machine had a GlusterFS server before this role."""
    return not SERVING.exists() and any(
        any((GLUSTERD / each).glob("*")) for each in ("vols", "peers")
    )


def peers() -> dict[str, bool]:
    """By address: whether it is a full member of the pool."""
    found = [pairs(path) for path in (GLUSTERD / "peers").glob("*")]
    return {
        value: each.get("state") == "3"
        for each in found
        for key, value in each.items()
        if key.startswith("hostname") and matches(ADDRESS, value)
    }


def has_files(brick: str) -> bool:
    """Anything but the files that a new home starts with."""
    for folder, folders, files in os.walk(brick):
        parts = Path(folder).relative_to(brick).parts
        if not parts:
            folders[:] = [each for each in folders if not each.startswith(".glusterfs")]
        if any(
            parts[:1] != ("home",) or not is_skeleton(Path(folder, name), Path(*parts[2:], name))
            for name in files
        ):
            return True
    return False


def brick_pid() -> str:
    """Empty if the brick is not running."""
    for path in Path("/run/gluster/vols", NAME).glob("*.pid"):
        pid = read_text(path).strip()
        if pid.isdigit() and read_text(Path("/proc", pid, "comm")) == "glusterfsd\n":
            return pid
    return ""


def is_brick_running() -> bool:
    return bool(brick_pid())


def new_brick(view: View) -> str:
    """A path that holds no earlier copy."""
    number = 1
    while any(Path(view.brick_folder, f"brick-{number}").glob("*")):
        number += 1
    return f"{view.brick_folder}/brick-{number}"


def count_queued(local: Local) -> int:
    """On this node's brick. While a copy is filling, an unfinished scan counts as one."""
    brick = local.bricks.get(read_settings().get("address", ""))
    if not brick:
        return 0
    is_known = not local.volume.filling or local.scan(brick).is_done()
    return heal_queue.count(brick) + (not is_known)


def health() -> Health | None:
    """Of a volume with several copies; None if that takes too long to find out."""
    if (local := read_local()) and (queued := count_queued(local)) > MAX_EXAMINED:
        return Health(local.volume.servers, queued, 0)
    # timeout(1) also kills glfsheal, the child that does the work.
    gluster = ["timeout", "--signal=KILL", str(HEALTH_TIMEOUT_S), "gluster", "--mode=script"]
    try:
        text = run(
            *gluster, "volume", "heal", NAME, "info", "summary", timeout=2 * HEALTH_TIMEOUT_S
        )
    except Failure:
        return None
    pending, split = (
        sum(map(int, re.findall(rf"entries in {kind}: (\d+)", text)))
        for kind in ("heal pending", "split-brain")
    )
    healing = sum(map(int, re.findall(r"possibly healing: (\d+)", text)))
    connected = re.findall(r"^Brick ([0-9.]+):.*\nStatus: Connected", text, re.MULTILINE)
    # The query lists the index first. A folder that is healed meanwhile queues its files after that.
    queued = count_queued(local) if local and local.volume.filling else 0
    names: list[str] = []
    if split:
        with suppress(Failure):
            names = split_files(run(*gluster, "volume", "heal", NAME, "info", "split-brain"))
    return Health(tuple(connected), max(pending + healing, queued), split, tuple(names))


def split_files(listing: str) -> list[str]:
    """Each server lists them. A file whose path it does not know has its gfid instead."""
    found = set(re.findall(r"(?m)^(/.*|<gfid:.*)$", listing))
    return [str(MOUNT) * name.startswith("/") + name for name in sorted(found)]


def health_stamp() -> object:
    """Changes when a connection to a brick does, or this brick notes a file for healing."""
    local = read_local()
    bricks = local.bricks.values() if local else ()
    indices = [Path(brick, heal_queue.INDEX) for brick in bricks]
    return connections(PORT), [each.stat().st_mtime_ns for each in indices if each.exists()]


def is_healed(volume: Volume) -> bool:
    return health() == Health(volume.servers, 0, 0)


def start_server(view: View) -> None:
    Path(view.brick_folder).mkdir(mode=0o700, parents=True, exist_ok=True)
    write_file(SERVING, "")
    set_enabled(UNIT)
    run("systemctl", "start", UNIT, timeout=150)


def stop_server() -> None:
    set_enabled(UNIT, False)
    run("systemctl", "stop", UNIT, timeout=330)


def retire() -> None:
    """Stops serving. The brick stays where it is, and glusterd's records are set aside."""
    stop_server()
    aside = GLUSTERD / "cluster-os-retired" / str(time.time_ns())
    for name in ("vols", "peers", "glustershd", "glusterd.info"):
        if (GLUSTERD / name).exists():
            aside.mkdir(parents=True, exist_ok=True)
            (GLUSTERD / name).rename(aside / name)
    SERVING.unlink(missing_ok=True)


def listens(address: str) -> bool | None:
    """Whether a member runs glusterd; None if it does not answer."""
    for _ in range(8):
        try:
            socket.create_connection((address, PORT), timeout=2).close()
            return True
        except OSError as error:
            if error.errno == errno.ECONNREFUSED:
                return False
            time.sleep(1)
    return None


def check_no_other_server(view: View) -> None:
    others = [each for each in view.nodes if each != view.address and view.is_up(each)]
    with ThreadPoolExecutor(32) as pool:
        answers = dict(zip(others, pool.map(listens, others), strict=True))
    if serving := [each for each in others if answers[each]]:
        raise Failure(f"GlusterFS already runs on {view.names(serving)}")
    if silent := [each for each in others if answers[each] is None]:
        raise Failure(f"port {PORT} of {view.names(silent)} does not answer")


def create(view: View) -> None:
    """Listens first, and creates the volume only if no other member listens. Of two nodes that try at
    once, at least one therefore sees the other, however late gossip is."""
    start_server(view)
    try:
        check_no_other_server(view)
    except Failure:
        retire()
        raise
    # `force`: the brick may be on the root file system.
    command("volume", "create", NAME, f"{view.address}:{new_brick(view)}", "force")


def set_options(options: dict[str, str]) -> None:
    command("volume", "set", NAME, *(word for pair in options.items() for word in pair))


def set_list(key: str, addresses: list[str]) -> None:
    # Running bricks do not notice `volume reset`, so an empty list is an address that nobody has.
    set_options({key: ",".join(dict.fromkeys(addresses)) or "192.0.2.1"})


def start_brick() -> None:
    command("volume", "start", NAME, "force")


def detach(address: str) -> None:
    command("peer", "detach", address, "force")


def add(local: Local, address: str, brick: str) -> None:
    set_list("user.filling", [*local.volume.filling, address])
    command("peer", "probe", address)
    if not wait_until(lambda: peers().get(address), 60):
        detach(address)
        raise Failure(f"GlusterFS: {address} did not join the pool")
    copies, new = len(local.bricks), f"{address}:{brick}"
    try:
        command("volume", "add-brick", NAME, "replica", str(copies + 1), new, "force")
    except Failure:
        # GlusterFS does not undo it, and would take the empty brick for a whole copy.
        with suppress(Failure):
            command("volume", "remove-brick", NAME, "replica", str(copies), new, "force")
        with suppress(Failure):
            detach(address)
        raise
    wait_until(heal, 5)


def record_healed(volume: Volume) -> None:
    if volume.unhealed:
        set_options({"user.unhealed": "no"})
    if volume.filling:
        set_list("user.filling", [])


def heal() -> bool:
    """Best effort: the healer also looks by itself, once a minute."""
    return succeeds("gluster", "--mode=script", "volume", "heal", NAME)


def heal_by_name() -> None:
    """Otherwise one missed file makes the healer compare its whole folder. GlusterFS sets this only
    for a volume that is created with several copies, and refuses while a heal is due."""
    succeeds("gluster", "--mode=script", "volume", "heal", NAME, "granular-entry-heal", "enable")


def remove(local: Local, addresses: tuple[str, ...], fence: list[str]) -> None:
    """A server that returns with its old list of bricks would write past its successor, so the bricks
    refuse those in `fence` until they have noticed."""
    if fence:
        set_list("auth.reject", [*local.volume.fenced, *fence])
    if len(local.bricks) - len(addresses) == 2:
        set_options({"user.unhealed": "yes"})
    bricks = [f"{each}:{local.bricks[each]}" for each in addresses]
    copies = str(len(local.bricks) - len(bricks))
    command("volume", "remove-brick", NAME, "replica", copies, *bricks, "force")

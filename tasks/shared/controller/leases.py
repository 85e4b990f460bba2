"""Builds the library in native/, and decides whether this node's mount may cache folders.

A mount with the library always waits after it has renamed or closed a folder. It caches only while
the mounts of all members are known to wait, including those that are down."""

import hashlib
import time
from contextlib import suppress
from functools import cache
from pathlib import Path

from cluster_os.system import Failure, commit, log, read_text, run, write_file
from cluster_os.view import Node
from cluster_os.view import View as AgentView

from .system import PROGRAM, RUN, STATE, read_object, write_json

SOURCES = PROGRAM.with_name("native")
# WAIT_MS of filter.h. A mount that waits for less does not cover this release's leases.
WAIT_MS = 300
# The published value: how long the node's mount waits, or None on a node that cannot mount.
KEY = "folder_wait_ms"
# From the library: the process id of the mount, and how long it waits.
WAITS = RUN / "waits"
# For the library: seconds since boot. It expires if the controller loses sight of the members.
LEASE_UNTIL = RUN / "lease-until"
PERMISSION_S = 120
# The ids of the members whose mounts wait. The agent forgets the values of a node that is down.
WAITING = STATE / "waiting-v1.json"
BUILD_ERROR = RUN / "build-error"
BUILD_RETRY_S = 300


@cache
def library() -> Path:
    digest = hashlib.sha256(b"".join(each.read_bytes() for each in sorted(SOURCES.iterdir())))
    return STATE / f"native-{digest.hexdigest()[:12]}.so"


def is_build_due() -> bool:
    with suppress(FileNotFoundError):
        if 0 <= time.time() - BUILD_ERROR.stat().st_mtime < BUILD_RETRY_S:
            return False
    return not library().exists()


def build() -> None:
    """A failure is only noted: the mount also works without the library."""
    BUILD_ERROR.unlink(missing_ok=True)
    draft = STATE / "native.new"
    try:
        flags = ("-O2", "-shared", "-fPIC", "-pthread", "-o", draft)
        # An old PC that starts all its services at once needs minutes.
        run("gcc", *flags, *sorted(SOURCES.glob("*.c")), "-ldl", timeout=1200)
        commit(draft, library())
    except (Failure, OSError) as error:
        log(f"cannot compile {SOURCES}: {error}")
        write_file(BUILD_ERROR, str(error))


def mount_variables(has_leases: bool) -> str:
    """Lines for the environment of the mount."""
    if not library().exists():
        return ""
    return f"LD_PRELOAD={library()}\n" + f"CLUSTER_OS_LEASES={RUN}\n" * has_leases


def needs_remount(has_leases: bool, pid: str) -> bool:
    """Whether the running mount has another library or setting than the next one would have."""
    variables = read_text(Path("/proc", pid, "environ")).split("\0")
    running = {each for each in variables if each.startswith(("LD_PRELOAD=", "CLUSTER_OS_LEASES="))}
    return variables != [""] and running != set(mount_variables(has_leases).splitlines())


def own_wait_ms(pid: str) -> int:
    """`pid`: that of the running mount. Without one, the last mount of this boot counts."""
    match read_text(WAITS).split():
        case [owner, wait_ms] if pid in ("", owner):
            return int(wait_ms)
    return 0


def is_safe(wait_ms: object) -> bool:
    return wait_ms is None or (type(wait_ms) is int and wait_ms >= WAIT_MS)


def blockers(cluster: AgentView) -> list[Node]:
    """The members whose mounts are not known to wait. Also records those that do."""
    before = read_object(WAITING).get("nodes", [])
    waiting = [
        node.id
        for node in cluster.nodes.values()
        if (is_safe(node.values.get(KEY, 0)) if node.values else node.id in before)
    ]
    write_json(WAITING, {"nodes": waiting})
    return [node for node in cluster.nodes.values() if node.id not in waiting]


def permit(may_cache: bool) -> None:
    if not may_cache:
        LEASE_UNTIL.unlink(missing_ok=True)
    elif RUN.exists():
        until_s = int(time.clock_gettime(time.CLOCK_BOOTTIME)) + PERMISSION_S
        write_file(LEASE_UNTIL, f"{until_s}\n")


def obstacle(pid: str) -> str:
    """Why this node's running mount does not wait, though the setting asks for it."""
    if not pid or is_safe(own_wait_ms(pid)):
        return ""
    if not library().exists():
        return f"its library could not be compiled: {read_text(BUILD_ERROR)[:120]}"
    if needs_remount(True, pid):
        return "it is mounted again when no job, login or pod uses it"
    return "it is still starting, or its library does not fit this version of GlusterFS"


def note(pid: str, others: list[Node], is_actor: bool) -> str:
    """For the status. `others`: the blockers, which one node reports for all."""
    if reason := obstacle(pid):
        return f"small files are slow, as this mount has no folder leases: {reason}"
    # Only a node that joined during their absence lacks those.
    named = [each.name for each in others if is_actor or not (each.is_up or each.values)]
    listed = ", ".join(named[:5]) + (f" and {len(named) - 5} more" if len(named) > 5 else "")
    return listed and f"small files are slow until folder leases work on {listed}"


def warnings(pid: str) -> list[dict[str, str]]:
    """Without the library, the mount lacks more than speed."""
    if not library().exists() and BUILD_ERROR.exists():
        why = "its library could not be compiled"
        fix = "install gcc and libc6-dev there; it tries again by itself"
    elif pid and all(needs_remount(has_leases, pid) for has_leases in (True, False)):
        why = "its mount lacks the current library"
        fix = (
            "it is mounted again when no job, login or pod uses it; to empty a node: "
            "cluster-os maintenance NODE"
        )
    else:
        return []
    return [{"what": f"NODE: {why}, so appends and SQLite's WAL are not protected", "fix": fix}]

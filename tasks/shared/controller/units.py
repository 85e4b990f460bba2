"""Starts and stops the mount and the firewall table. The playbook writes their units."""

import re
from pathlib import Path

from cluster_os.lister import Lister
from cluster_os.system import Failure, invocation, read_text, run, succeeds

from . import gluster, leases
from .changes import connections, firewall_generation, run_if_changed
from .system import MOUNT, NAME, RUN, STATE, set_enabled, wait_until
from .view import View, Volume

MOUNT_UNIT = f"cluster-os-{NAME}.service"
GUARD_UNIT = f"cluster-os-{NAME}-guard.service"
HOMES_UNIT = f"cluster-os-{NAME}-homes.service"
MOUNT_SETTINGS = STATE / "mount.env"
# The volume id or the export that the running mount has.
MOUNTED = RUN / "mounted"
# slurmd waits for this file: the folder has been mounted, and the homes that can move have moved.
SET_UP = STATE / "set-up"
LISTER = Lister(MOUNT)


def are_installed() -> bool:
    return Path("/etc/systemd/system", MOUNT_UNIT).exists()


def is_guarded() -> bool:
    try:
        listing = ("nft", "list", "table", "inet", f"cluster_os_{NAME}")
        return "skuid" in run_if_changed(firewall_generation(), *listing)
    except Failure:
        return False


def guard() -> None:
    set_enabled(GUARD_UNIT)
    run("systemctl", "restart", GUARD_UNIT)


def mount_settings(view: View, volume: Volume | None) -> str:
    """Empty while there is nothing to mount."""
    if view.nfs:
        return f"SOURCE={view.nfs}\nOPTIONS={view.nfs_options}\n"
    if volume is None:
        return ""
    # Itself last: after a long absence its own server may know an old list of bricks.
    servers = sorted(volume.servers, key=lambda each: each == view.address)
    flags = " ".join(f"--volfile-server={each}" for each in servers)
    return f"SOURCE={volume.id}\nSERVERS={flags}\n{leases.mount_variables(view.folder_leases)}"


def is_mounted() -> bool:
    return f" {MOUNT} " in read_text(Path("/proc/mounts"))


def mounted_source() -> str:
    return read_text(MOUNTED).strip() if is_mounted() else ""


def mount_stamp() -> object:
    started = invocation(MOUNT_UNIT)
    return started and (started, connections(gluster.PORT))


def mount_pid(stamp: object) -> str:
    return run_if_changed(stamp, "systemctl", "show", "-P", "MainPID", MOUNT_UNIT).strip()


def running_pid() -> str:
    """That of the mount; empty while the folder is not mounted."""
    return mount_pid(mount_stamp()) if is_mounted() else ""


def is_outdated(view: View) -> bool:
    """The mount has been running since before its unit got the present flags."""
    if not view.mount_flags or not (pid := running_pid()):
        return False
    words = read_text(Path("/proc", pid, "cmdline")).split("\0")
    return str(MOUNT) in words and not set(view.mount_flags) <= set(words)


def remount() -> None:
    """Does nothing while a file is open, or a process is in a folder there."""
    if succeeds("umount", "--no-canonicalize", str(MOUNT)):
        mount()
        wait_until(is_mounted, 15)


def followed_servers() -> list[str]:
    """The addresses of the glusterd that the mount is connected to."""
    stamp = mount_stamp()
    pid = mount_pid(stamp)
    sockets = run_if_changed(
        stamp, "ss", "-Htnp", "state", "established", "dport", str(gluster.PORT)
    )
    return sorted(set(re.findall(rf"([0-9.]+):{gluster.PORT} .*pid={pid},", sockets)))


def answers() -> bool:
    return is_mounted() and LISTER.answers(15)


def is_moving_homes() -> bool:
    """The unit runs and has not crashed. On a busy cluster, one of its steps takes minutes."""
    is_running = bool(invocation(HOMES_UNIT))
    return is_running and run("systemctl", "show", "-P", "NRestarts", HOMES_UNIT).strip() == "0"


def mount() -> None:
    """The unit keeps trying, so a server that is away is no failure."""
    if not is_mounted():
        MOUNT.mkdir(mode=0o755, exist_ok=True)
    set_enabled(MOUNT_UNIT)
    run("systemctl", "restart", MOUNT_UNIT)


def unmount() -> None:
    if are_installed():
        run("systemctl", "stop", HOMES_UNIT)
        run("systemctl", "disable", "--now", MOUNT_UNIT)
    MOUNT_SETTINGS.unlink(missing_ok=True)


def stop_all() -> None:
    """The firewall table stays until the next boot: other servers may still be running."""
    unmount()
    if gluster.SERVING.exists():
        gluster.stop_server()
    succeeds("systemctl", "disable", "--now", GUARD_UNIT)

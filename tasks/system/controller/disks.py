"""`cluster-os disk` on the node itself, and the controller's check that added disks are mounted."""

import fcntl
import json
import os
import signal
import subprocess
import sys
import threading
from argparse import Namespace
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import asdict
from pathlib import Path

from cluster_os import fstab
from cluster_os.retained import used_bytes
from cluster_os.system import Failure, log, read_json, run, succeeds, write_file
from cluster_os.view import Values, View, read_view

from . import devices, move

RUN = move.NEW.parent
# How to put the node back into service. It exists from the start of a move until that is done.
RESUME = Path("/var/lib/cluster-os-system/disk-move-v1.json")
# The share of a disk that ext4 leaves for files.
USABLE = 0.93


def print_disks() -> None:
    print(json.dumps([asdict(each) for each in devices.all_disks()]))


def call(hook: tuple[str, str], verb: str) -> str:
    role, program = hook
    return run(program, verb, timeout=None, env=os.environ | {"CLUSTER_OS_ROLE": role})


def folder_for(use: str, view: View) -> tuple[tuple[str, str], Path]:
    """The role with its `disk` hook, and its folder on this node."""
    hooks = [(role, each["disk"]) for role, each in view.hooks.items() if "disk" in each]
    offers = [(hook, json.loads(call(hook, "folder") or "{}")) for hook in hooks]
    for hook, offer in offers:
        if offer.get("use") == use:
            return hook, Path(offer["path"]).resolve()
    uses = " or ".join(sorted(offer["use"] for _, offer in offers if offer))
    raise Failure(f"--for must be {uses} on this node" if uses else "no role here takes a disk")


def check(disk: devices.Disk, folder: Path, asked: Namespace) -> None:
    devices.check_may_format(disk, asked.erase)
    own = fstab.added().get(asked.use)
    if own and own.folder != folder:
        raise Failure(f"/etc/fstab has a {asked.use} disk at {own.folder}; remove that line first")
    if not own and (os.path.ismount(folder) or any(e.folder == folder for e in fstab.entries())):
        raise Failure(f"{folder} is a mount of your own; remove it from /etc/fstab first")
    if fstab.is_disk_missing(str(folder)) and not (own and asked.force):
        raise Failure(f"the disk of {folder} is missing; to start with an empty one, add --force")
    if (needed := used_bytes(folder)) > USABLE * disk.bytes:
        raise Failure(f"{disk.device} is too small for the {needed >> 20} MiB in {folder}")


def maintenance(*flags: str) -> None:
    command = ["cluster-os", "maintenance", "--here", *flags]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True) as child:
        try:
            child.wait()
        except BaseException:
            os.killpg(child.pid, signal.SIGINT)
            raise
    if child.returncode != 0:
        raise Failure("the node cannot go out of service, so the disk was not formatted")


@contextmanager
def locked() -> Iterator[bool]:
    """False while another process has the lock."""
    RUN.mkdir(exist_ok=True)
    with (RUN / "disk.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            yield False
        else:
            yield True


def resume_service() -> None:
    if (left := read_json(RESUME)) is None:
        return
    # First: a service with its own mount namespace would keep the disk in use.
    if os.path.ismount(move.NEW):
        run("umount", "--lazy", move.NEW, timeout=None)
    try:
        if "hook" in left:
            call(left["hook"], "start")
    finally:
        if left["ends_maintenance"]:
            run("cluster-os", "maintenance", "--here", "--end", timeout=600)
    RESUME.unlink()


def undo_killed_move() -> None:
    """Also after a power cut, which the node's maintenance outlasts."""
    if RESUME.exists():
        with locked() as is_free:
            if is_free:
                resume_service()


def add(asked: Namespace) -> None:
    view = read_view("system")
    disk = devices.disk_named(asked.device)
    hook, folder = folder_for(asked.use, view)
    check(disk, folder, asked)
    if asked.check:
        return log(f"would format {disk.device} ({disk.state}), and move {folder} to it")
    with locked() as is_free, ExitStack() as afterwards:
        if not is_free:
            raise Failure("another disk is being added on this node")
        if RESUME.exists():
            raise Failure("an interrupted move is being undone; try again in a minute")
        left: Values = {"ends_maintenance": view.me.id not in view.maintenance}
        afterwards.callback(resume_service)
        write_file(RESUME, json.dumps(left))
        maintenance(*["--force"] * asked.force)
        log("keep the node on: the move starts now, and says when it has ended")
        # The wait may have taken days.
        if devices.disk_named(asked.device) != disk:
            raise Failure(f"{disk.device} has changed meanwhile, and was not formatted")
        write_file(RESUME, json.dumps(left | {"hook": hook}))
        call(hook, "stop")
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        uuid = move.copy_to(disk.device, folder)
        for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(each, signal.SIG_IGN)
        aside = move.switch(disk.device, uuid, folder, asked.use)
    log(f"{folder} is now on {disk.device}")
    if aside:
        log(f"its former files still take space on the system disk; to free it: rm -r {aside}")


def add_or_undo(asked: Namespace) -> None:
    """A lost connection ends it as Ctrl-C does: the service starts again on its old folder."""
    for each in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda *_: sys.exit("interrupted; run it again"))
    threading.Thread(target=await_disconnect, daemon=True).start()
    add(asked)


def await_disconnect() -> None:
    """The session has no terminal, so its end sends no signal."""
    while os.read(0, 512):
        pass
    signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGTERM)


def mount_late_disks() -> None:
    """systemd gives up on a disk that appears late. Once for each boot, so that root can unmount."""
    for use, entry in fstab.added().items():
        seen = RUN / f"disk-{use}"
        device = Path("/dev/disk/by-uuid", entry.source.removeprefix("UUID="))
        if device.exists() and not seen.exists():
            RUN.mkdir(exist_ok=True)
            seen.touch()
            succeeds("systemctl", "start", "--no-block", move.unit_of(entry.folder))


def warnings(node: str) -> list[Values]:
    return [
        {
            "what": f"the {use} disk of {node} is missing, so {entry.folder} is not in use",
            "fix": f"connect it again, or replace it: cluster-os disk add {node} DEVICE --for {use} --force",
        }
        for use, entry in fstab.added().items()
        if entry.is_missing
    ][:3]

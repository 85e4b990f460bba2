"""Moves a folder to a new disk. Until /etc/fstab names that disk, the folder is not changed."""

import os
import shutil
import subprocess
import time
from contextlib import suppress
from pathlib import Path

from cluster_os import fstab
from cluster_os.retained import used_bytes
from cluster_os.system import Failure, log, read_text, run, succeeds, write_file

from .devices import MIB, UNFINISHED

NEW = Path("/run/cluster-os-system/new-disk")
PROGRESS_S = 15
# The node boots without the disk. tmpfiles may have to empty the folder.
OPTIONS = "nofail,nosuid,nodev,x-systemd.device-timeout=90s,x-systemd.before=systemd-tmpfiles-setup.service"


def users_of(folder: Path) -> list[str]:
    """The processes that have something open there."""
    names = set()
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            for link in [process / "cwd", *(process / "fd").iterdir()]:
                with suppress(OSError):
                    if link.readlink().is_relative_to(folder):
                        names.add(f"{read_text(process / 'comm').strip()} ({process.name})")
    return sorted(names)


def copy_to(device: str, folder: Path) -> str:
    """Formats the disk, and returns the UUID of its file system."""
    if users := users_of(folder):
        raise Failure(f"{folder} is still used by {', '.join(users[:5])}")
    total = used_bytes(folder)
    log(f"formatting {device}")
    run("wipefs", "--all", device)
    run("mkfs.ext4", "-qF", "-m1", "-L", UNFINISHED, device, timeout=None)
    NEW.mkdir(mode=0o700, parents=True, exist_ok=True)
    run("mount", "-o", "nosuid,nodev", device, NEW)
    try:
        (NEW / "lost+found").rmdir()
        log(f"copying {total // MIB} MiB from {folder}")
        copy(folder, total)
    finally:
        run("umount", NEW, timeout=None)
    return run("blkid", "--probe", "-s", "UUID", "-o", "value", device).strip()


def copy(folder: Path, total: int) -> None:
    """With hard links and extended attributes, in which GlusterFS keeps its records."""
    # Named like this, an attribute that cannot be copied is an error.
    command = ["cp", "-ax", "--preserve=xattr", "--no-target-directory", str(folder), str(NEW)]
    empty = shutil.disk_usage(NEW).used
    with subprocess.Popen(["setpriv", "--pdeathsig=KILL", *command]) as child:
        try:
            while child.returncode is None:
                try:
                    child.wait(PROGRESS_S)
                except subprocess.TimeoutExpired:
                    log(f"{(shutil.disk_usage(NEW).used - empty) // MIB} of {total // MIB} MiB")
        finally:
            child.kill()
    if child.returncode != 0:
        raise Failure(f"the copy has failed, and {folder} stays as it was")
    run("sync", "--file-system", NEW, timeout=None)


def unit_of(folder: Path) -> str:
    return run("systemd-escape", "--path", "--suffix=mount", folder).strip()


def with_entry(text: str, uuid: str, folder: Path, use: str) -> str:
    kept = [
        line
        for line in text.splitlines()
        if (entry := fstab.entry_of(line)) is None or entry.folder != folder
    ]
    return "\n".join([*kept, f"UUID={uuid} {folder} ext4 {OPTIONS},{fstab.MARK}{use} 0 2", ""])


def switch(device: str, uuid: str, folder: Path, use: str) -> Path | None:
    """Mounts the disk on the folder. Returns where the folder's earlier files are kept."""
    if os.path.ismount(folder):
        run("systemctl", "stop", unit_of(folder))
    run("e2label", device, f"cos-{use}"[:16])
    write_file(fstab.FSTAB, with_entry(read_text(fstab.FSTAB), uuid, folder, use), 0o644)
    try:
        aside = set_aside(folder)
        # Without the disk, not even root can write into the folder, if its file system has this flag.
        succeeds("chattr", "+i", folder)
        os.sync()
    finally:
        run("systemctl", "daemon-reload", timeout=None)
        run("udevadm", "trigger", "--settle", device, timeout=None)
        run("systemctl", "start", unit_of(folder), timeout=None)
    return aside


def set_aside(folder: Path) -> Path | None:
    if not any(folder.iterdir()):
        return None
    before = folder.stat()
    aside = folder.rename(f"{folder}.before-{time.strftime('%Y%m%d-%H%M%S')}")
    folder.mkdir()
    os.chown(folder, before.st_uid, before.st_gid)
    folder.chmod(before.st_mode)
    return aside

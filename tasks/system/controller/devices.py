"""The machine's disks, and what is on them."""

import json
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_os.fstab import added
from cluster_os.system import Failure, run

MIB = 2**20
# The label of a file system until the copy to it is complete.
UNFINISHED = "cluster-os-new"
COLUMNS = "PATH,TYPE,SIZE,MODEL,SERIAL,WWN,RO,MOUNTPOINT,UUID,LABEL"


@dataclass(frozen=True)
class Disk:
    device: str
    bytes: int
    model: str
    serial: str
    # blank, has data, read-only, system, in use, missing, or a use such as shared.
    state: str
    folder: str = ""


def is_held(device: str) -> bool:
    """The kernel refuses this while a mount, swap, RAID or LVM has the disk or a partition."""
    try:
        os.close(os.open(device, os.O_RDONLY | os.O_EXCL))
    except OSError:
        return True
    return False


def is_blank(device: str, size: int) -> bool:
    """As the installer decides it. Encrypted or raw data has no signature, so it also reads."""
    try:
        if run("wipefs", "--no-act", device):
            return False
        with open(device, "rb") as disk:
            places = [*(size * step // 8 for step in range(8)), max(0, size - MIB)]
            return not any(os.pread(disk.fileno(), MIB, at).strip(b"\0") for at in places)
    except (Failure, OSError):
        return False


def mounts_of(listed: dict[str, Any]) -> list[str]:
    below = [mount for child in listed.get("children", []) for mount in mounts_of(child)]
    return [listed["mountpoint"], *below] if listed["mountpoint"] else below


def disk_of(listed: dict[str, Any]) -> Disk:
    device, size, mounts = listed["path"], int(listed["size"]), mounts_of(listed)
    uses = [use for use, entry in added().items() if entry.source == f"UUID={listed['uuid']}"]
    if "/" in mounts:
        state, mounts = "system", ["/"]
    elif uses:
        state, mounts = uses[0], [str(added()[uses[0]].folder)]
    elif is_held(device):
        state = "in use"
    elif listed["ro"]:
        state = "read-only"
    else:
        state = "blank" if is_blank(device, size) or is_unfinished(device) else "has data"
    model, serial = listed["model"] or "", listed["serial"] or listed["wwn"] or ""
    return Disk(device, size, model.strip(), serial.strip(), state, ", ".join(mounts))


def is_unfinished(device: str) -> bool:
    """It holds nothing but part of a copy, from a `disk add` that was interrupted."""
    try:
        return run("e2label", device).strip() == UNFINISHED
    except Failure:
        return False


def lsblk(*devices: str) -> list[dict[str, Any]]:
    listed = run("lsblk", "--json", "--tree", "--bytes", "--output", COLUMNS, *devices)
    return list(json.loads(listed or "{}").get("blockdevices", []))


def all_disks() -> list[Disk]:
    found = [
        disk_of(each)
        for each in lsblk()
        if each["type"] == "disk" and int(each["size"]) and Path(each["path"]).exists()
    ]
    return found + [
        Disk(entry.source, 0, "", "", "missing", str(entry.folder))
        for use, entry in added().items()
        if not any(each.state == use for each in found)
    ]


def disk_named(name: str) -> Disk:
    device = Path("/dev", name).resolve()
    listed = lsblk(str(device)) if device.is_block_device() else []
    if not listed or listed[0]["type"] not in ("disk", "loop"):
        raise Failure(f"{name} is not a whole disk of this node; see: cluster-os disk list")
    return disk_of(listed[0])


def check_may_format(disk: Disk, confirmed_serial: str) -> None:
    if disk.state not in ("blank", "has data"):
        where = f" at {disk.folder}" * bool(disk.folder)
        raise Failure(f"{disk.device} cannot be formatted: it is {state_text(disk)}{where}")
    if confirmed_serial and confirmed_serial != disk.serial:
        raise Failure(f"{disk.device} does not have that serial number; see: cluster-os disk list")
    if disk.state == "has data" and not confirmed_serial:
        way = (
            "to erase it, add --erase and its serial number from: cluster-os disk list"
            if disk.serial
            else "it has no serial number to confirm, so fill it with zeros first"
        )
        raise Failure(f"{disk.device} has data; {way}")


def state_text(disk: Disk) -> str:
    return disk.state if disk.state in ("in use", "read-only") else f"the {disk.state} disk"

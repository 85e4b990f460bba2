"""Sets a live PC's clock, makes its host keys, and starts the countdown to its end."""

import json
import time
from collections.abc import Iterator
from datetime import UTC, datetime, tzinfo
from pathlib import Path

from cluster_os import live
from cluster_os.system import link, run, succeeds, write_file
from cluster_os.times import local_zone
from cluster_os.view import Values

from . import ending, notices, terms

ZONES = Path("/usr/share/zoneinfo")
OF_WINDOWS = {"ntfs", "BitLocker"}


def file_systems(devices: list[Values]) -> Iterator[str]:
    """Of lsblk's devices, without those on USB."""
    for device in devices:
        if device.get("tran") != "usb":
            yield device.get("fstype") or ""
            yield from file_systems(device.get("children", []))


def true_time(clock_s: float, devices: list[Values], zone: tzinfo, made_s: int) -> float:
    """Linux has read the hardware clock as UTC, but Windows keeps it in local time.

    With a flat battery the clock is before the stick was made, when its seed is not valid yet.
    """
    if OF_WINDOWS & set(file_systems(devices)):
        clock_s = datetime.fromtimestamp(clock_s, UTC).replace(tzinfo=zone).timestamp()
    return max(clock_s, made_s)


def set_clock() -> None:
    """The system's only."""
    succeeds("udevadm", "settle", "--timeout=50")
    devices = json.loads(run("lsblk", "--json", "--output", "NAME,FSTYPE,TRAN"))["blockdevices"]
    now = true_time(time.time(), devices, local_zone(), int(terms.read("made") or 0))
    time.clock_settime(time.CLOCK_REALTIME, now)


def prepare() -> None:
    if (zone := ZONES / terms.read("zone")).is_file():
        link(Path("/etc/localtime"), zone)
    # Containers share their host's clock.
    if not succeeds("systemd-detect-virt", "--quiet", "--container"):
        set_clock()
    # On an installed node, cloud-init makes them.
    for kind in ("ed25519", "ecdsa"):
        if not (key := Path(f"/etc/ssh/ssh_host_{kind}_key")).exists():
            run("ssh-keygen", "-q", "-t", kind, "-N", "", "-f", key)
    end = ending.keep(terms.read("until") or "none")
    write_file(live.NOTICE, notices.standing(end, None), 0o644)

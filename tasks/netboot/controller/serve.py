"""The unit that serves: dnsmasq as a proxy for DHCP and for TFTP, and the web server."""

import json
import os
import pwd
import socket
import subprocess
import threading
import time
from contextlib import suppress
from ipaddress import IPv4Interface
from pathlib import Path

from cluster_os.system import Failure, read_text, run, write_file

from . import files, finding
from .machines import Room
from .web import Web

UNIT = "cluster-os-netboot.service"
RUN = Path("/run/cluster-os-netboot")
# It holds the address.
STARTED = RUN / "started"
PORT = 651
# After the stated time no machine boots, and those that were accepted have this long to finish.
FINISH_S = 3600


def interface_of(address: str) -> tuple[str, IPv4Interface]:
    for link in json.loads(run("ip", "-json", "-4", "address")):
        for each in link["addr_info"]:
            if each["local"] == address:
                return link["ifname"], IPv4Interface(f"{address}/{each['prefixlen']}")
    raise Failure(f"this node does not have the address {address}")


def dnsmasq_options(name: str, own: IPv4Interface) -> list[str]:
    """No DNS, and no range of addresses: it answers only a firmware's request for a boot file."""
    return [
        "--keep-in-foreground",
        "--conf-file=/dev/null",
        "--pid-file=",
        "--leasefile-ro",
        "--user=nobody",
        "--port=0",
        "--no-resolv",
        f"--interface={name}",
        "--except-interface=lo",
        "--bind-interfaces",
        f"--dhcp-range={own.ip},proxy,{own.netmask}",
        f"--dhcp-hostsdir={RUN / 'ignored'}",
        # A proxy does not read the word `ignore` in those files.
        "--dhcp-ignore=tag:known",
        "--pxe-service=x86PC,Cluster-OS,pxelinux.0",
        # Firmware for x86-64 uses either number.
        "--pxe-service=7,Cluster-OS,shimx64.efi",
        "--pxe-service=9,Cluster-OS,shimx64.efi",
        "--enable-tftp",
        "--tftp-max=256",
        f"--tftp-root={RUN / 'boot'}",
    ]


def start_dnsmasq(address: str) -> subprocess.Popen[bytes]:
    files.write_boot_folder(RUN / "boot", f"{address}:{PORT}")
    dnsmasq = subprocess.Popen(["dnsmasq", *dnsmasq_options(*interface_of(address))])
    with suppress(subprocess.TimeoutExpired):
        raise Failure(f"dnsmasq has ended with {dnsmasq.wait(2)}")
    return dnsmasq


def serve(address: str, seconds: int, has_image: bool) -> None:
    """Without an image, it takes only machines that have started from the ready stick."""
    end = time.monotonic() + seconds
    room, user = Room(RUN), pwd.getpwnam("nobody")
    for folder in (room.machines, room.ignored, room.sealed):
        folder.mkdir()
    web = Web((address, PORT), room, files.FILES)
    # Only a socket without an address gets broadcasts.
    listener = socket.socket(type=socket.SOCK_DGRAM)
    listener.bind(("", PORT))
    dnsmasq = start_dnsmasq(address) if has_image else None
    for folder in (room.machines, room.ignored):
        os.chown(folder, user.pw_uid, user.pw_gid)
    write_file(STARTED, address)
    os.setgroups([])
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
    threading.Thread(target=web.serve_forever, daemon=True).start()
    threading.Thread(target=finding.answer, args=(listener, address), daemon=True).start()
    if dnsmasq is None:
        time.sleep(seconds)
    else:
        with suppress(subprocess.TimeoutExpired):
            raise Failure(f"dnsmasq has ended with {dnsmasq.wait(end - time.monotonic())}")
        dnsmasq.terminate()
    while room.busy():
        time.sleep(5)


def is_running() -> bool:
    return run("systemctl", "show", "-P", "ActiveState", UNIT).strip() == "active"


def running_folder() -> Path:
    if not is_running():
        raise Failure(
            "this node does not serve the installer; begin with: cluster-os netboot start"
        )
    return RUN


def listed() -> list[dict[str, object]]:
    return [each | {"server": read_text(STARTED)} for each in Room(running_folder()).listed()]


def stop() -> None:
    if is_running():
        run("systemctl", "stop", UNIT)


def start(address: str, seconds: int, mode: list[str]) -> None:
    """The inhibitor keeps the node from going to sleep."""
    interface_of(address)
    stop()
    program = Path(__file__).resolve().parents[1] / "run"
    properties = [f"RuntimeMaxSec={seconds + FINISH_S}", f"RuntimeDirectory={RUN.name}"]
    run(
        *("systemd-run", "--collect", f"--unit={UNIT}", *(f"--property={e}" for e in properties)),
        *("systemd-inhibit", "--what=shutdown", "--who=netboot", "--why=It serves the installer"),
        *(str(program), "serve", address, str(seconds), *mode),
    )
    while not STARTED.exists():
        if not is_running():
            raise Failure(run("journalctl", "-u", UNIT, "-n", "6", "-o", "cat").strip())
        time.sleep(0.5)

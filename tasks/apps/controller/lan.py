"""The cluster's address and name on the LAN, which the role's leader holds.

The address is a local route and belongs to no interface. So the kernel answers for it, and the
agent does not tell other nodes to use it.
"""

import json
import os
import signal
import socket
import struct
import time
from ipaddress import ip_address, ip_network
from pathlib import Path

from cluster_os.system import Failure, Waiting, run, succeeds
from cluster_os.view import View, read_view

from .balancers import is_users
from .common import PROGRAMS, Object
from .configuration import require_free

# Marks the route, so that it is found again after the address has changed.
PROTOCOL = "197"
ARP = 0x0806
ANNOUNCEMENTS = 5


def firewall(address: str, services: list[Object]) -> str:
    """A browser sends the hub's cookie to every port of the address, so no user may serve on it."""
    rules = "table ip cluster_os_apps\ndelete table ip cluster_os_apps\n"
    if not address:
        return rules
    specs = [each["spec"] for each in services if not is_users(each)]
    ports = {port.get("nodePort", 0) for spec in specs for port in spec.get("ports", [])}
    ports |= {p["port"] for spec in specs if spec["type"] == "LoadBalancer" for p in spec["ports"]}
    allowed = ", ".join(["1-1023", *(str(port) for port in sorted(ports) if port > 1023)])
    return f"""{rules}table ip cluster_os_apps {{
  chain lan_address {{
    type filter hook prerouting priority raw
    ip daddr {address} tcp flags & (syn | ack) == syn tcp dport != {{ {allowed} }} drop
  }}
}}
"""


def guard(address: str, services: list[Object]) -> None:
    run("nft", firewall(address, services))


def interface_of(own: str, address: str) -> tuple[str, bytes]:
    for link in json.loads(run("ip", "-json", "-4", "address")):
        for each in link["addr_info"]:
            if each.get("local") == own:
                if ip_address(address) not in ip_network(
                    f"{own}/{each['prefixlen']}", strict=False
                ):
                    raise Failure(f"lan_address {address} is not in the network of {own}")
                mac = Path("/sys/class/net", link["ifname"], "address").read_text()
                return link["ifname"], bytes.fromhex(mac.replace(":", ""))
    raise Failure(f"no interface has the address {own}")


def announce(interface: str, mac: bytes, address: str) -> None:
    """Gratuitous ARP, so that neighbours forget the former leader at once."""
    ip = socket.inet_aton(address)
    packet = struct.pack("!HHBBH", 1, 0x0800, 6, 4, 1) + mac + ip + bytes(6) + ip
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        for _ in range(ANNOUNCEMENTS):
            link.sendto(packet, (interface, ARP, 0, 0, b"\xff" * 6))
            time.sleep(0.5)


def first_view() -> View:
    """The unit may start just before the agent offers the view."""
    while True:
        try:
            return read_view("apps")
        except Waiting:
            time.sleep(0.5)


def hold(own: str, address: str, name: str) -> None:
    if address:
        require_free(first_view(), address)
        interface, mac = interface_of(own, address)
        run(
            "ip",
            "route",
            "replace",
            "local",
            address,
            "dev",
            interface,
            "proto",
            PROTOCOL,
            "table",
            "local",
        )
        announce(interface, mac, address)
    if name:
        python, script = PROGRAMS / "bin/python", Path(__file__).parent.parent / "mdns.py"
        while not python.exists():
            time.sleep(5)
        os.execv(python, [str(python), "-IB", str(script), own, address or own, name])
    signal.pause()


def release() -> None:
    succeeds("ip", "-4", "route", "flush", "table", "local", "proto", PROTOCOL)

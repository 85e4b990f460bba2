"""The cluster's address on the LAN, which the role's leader holds.

The address is a local route and belongs to no interface. So the kernel answers for it, and the
agent does not tell other nodes to use it.
"""

import json
import select
import socket
import struct
import time
from dataclasses import dataclass
from ipaddress import ip_address, ip_network
from pathlib import Path

from cluster_os.system import Failure, run, succeeds

from .common import ADVICE
from .ssh import PORT

# Marks the route, so that it is found again after the address has changed.
PROTOCOL = "197"
ARP = 0x0806
EVERYBODY = b"\xff" * 6
PROBES, PROBE_S = 3, 0.3
# Adding it first makes the deletion succeed in any case.
NO_TABLE = "table ip {0}\ndelete table ip {0}\n"


@dataclass(frozen=True)
class Interface:
    name: str
    mac: bytes


def firewall(address: str, ports: set[int]) -> str:
    """A browser sends the hub's cookie to every port of the address, so no user may serve on it."""
    allowed = ", ".join(["1-1023", *(str(port) for port in sorted(ports) if port > 1023)])
    to_ssh = f"ip daddr {address} tcp dport 22 dnat to {address}:{PORT}"
    return f"""{NO_TABLE.format("cluster_os_address")}table ip cluster_os_address {{
  chain ports {{
    type filter hook prerouting priority raw
    ip daddr {address} tcp flags & (syn | ack) == syn tcp dport != {{ {allowed} }} drop
  }}
  chain ssh {{
    type nat hook prerouting priority -101
    {to_ssh}
  }}
  chain own_ssh {{
    type nat hook output priority -101
    {to_ssh}
  }}
}}
"""


def interface_of(own: str, address: str) -> Interface:
    for link in json.loads(run("ip", "-json", "-4", "address")):
        for each in link["addr_info"]:
            if each.get("local") == own:
                network = ip_network(f"{own}/{each['prefixlen']}", strict=False)
                if ip_address(address) not in network:
                    raise Failure(f"lan_address {address} is not in the network of {own}")
                mac = Path("/sys/class/net", link["ifname"], "address").read_text()
                return Interface(link["ifname"], bytes.fromhex(mac.replace(":", "")))
    raise Failure(f"no interface has the address {own}")


def arp_request(interface: Interface, sender: bytes, target: bytes) -> bytes:
    return struct.pack("!HHBBH", 1, 0x0800, 6, 4, 1) + interface.mac + sender + bytes(6) + target


def require_unused(interface: Interface, address: str) -> None:
    """The probe of RFC 5227. A slip in the setting must not cut off a printer, or the router."""
    ip = socket.inet_aton(address)
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((interface.name, ARP))
        for _ in range(PROBES):
            link.sendto(
                arp_request(interface, bytes(4), ip), (interface.name, ARP, 0, 0, EVERYBODY)
            )
            until = time.monotonic() + PROBE_S
            while (left := until - time.monotonic()) > 0 and select.select([link], [], [], left)[0]:
                packet = link.recv(64)
                if packet[14:18] == ip and (mac := packet[8:14]) != interface.mac:
                    raise Failure(f"the machine {mac.hex(':')} has lan_address {address}; {ADVICE}")


def announce(interface: Interface, address: str) -> None:
    """Gratuitous ARP, so that neighbours forget the former leader at once."""
    ip = socket.inet_aton(address)
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.sendto(arp_request(interface, ip, ip), (interface.name, ARP, 0, 0, EVERYBODY))


def hold(interface: Interface, address: str, ports: set[int]) -> None:
    run("nft", firewall(address, ports))
    route = ("local", address, "dev", interface.name, "proto", PROTOCOL, "table", "local")
    run("ip", "route", "replace", *route)


def release() -> None:
    """Up to release 1.1, the role apps held the address, with a table of its own."""
    succeeds("ip", "-4", "route", "flush", "table", "local", "proto", PROTOCOL)
    succeeds("nft", NO_TABLE.format("cluster_os_address") + NO_TABLE.format("cluster_os_apps"))

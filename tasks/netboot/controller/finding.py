"""Lets a PC that has started from the ready stick find the nodes that take new machines."""

import json
import socket
import time
from contextlib import suppress
from ipaddress import IPv4Address, IPv4Interface

from cluster_os.system import run

from .machines import printable

# It is longer than any answer, so a forged sender gains nothing.
QUESTION = b"cluster-os netboot 1?".ljust(128)
TRIES = 3
WAIT_S = 1.0


def answer(listener: socket.socket, address: str) -> None:
    text = f"{address} {socket.gethostname()}".encode()[: len(QUESTION)]
    while True:
        question, sender = listener.recvfrom(len(QUESTION) + 1)
        if question == QUESTION:
            with suppress(OSError):
                listener.sendto(text, sender)


def broadcast_addresses() -> list[str]:
    links = json.loads(run("ip", "-json", "-4", "address", "show", "up"))
    return [
        str(IPv4Interface(f"{each['local']}/{each['prefixlen']}").network.broadcast_address)
        for link in links
        if "BROADCAST" in link["flags"]
        for each in link["addr_info"]
    ]


def find(addresses: list[str], port: int) -> list[str]:
    """A line for each node, with its address and its name."""
    found = set()
    with socket.socket(type=socket.SOCK_DGRAM) as asker:
        asker.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        asker.settimeout(WAIT_S)
        for _ in range(TRIES):
            for each in addresses:
                with suppress(OSError):
                    asker.sendto(QUESTION, (each, port))
            end = time.monotonic() + WAIT_S
            while time.monotonic() < end:
                with suppress(OSError, ValueError):
                    address, name = asker.recv(len(QUESTION)).decode().split()
                    found.add(f"{IPv4Address(address)} {printable(name)}")
    return sorted(found)

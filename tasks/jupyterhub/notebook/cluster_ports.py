"""Limits /proxy/PORT to the user's own ports.

The proxy forwards the login cookie, and shows the answer in the notebook's origin. In a job, every
user of the node can listen on localhost.
"""

import os
import struct
from contextlib import suppress
from ipaddress import IPv4Address, IPv6Address, ip_address
from pathlib import Path
from typing import Any

LISTEN = "0A"
LOOPBACK = {4: ip_address("127.0.0.1"), 6: ip_address("::1")}


def address_of(text: str) -> IPv4Address | IPv6Address:
    """The kernel prints words of 32 bits in the machine's byte order."""
    words = [int(text[at : at + 8], 16) for at in range(0, len(text), 8)]
    address = ip_address(struct.pack(f"={len(words)}I", *words))
    if address.is_unspecified:
        return LOOPBACK[address.version]
    return getattr(address, "ipv4_mapped", None) or address


def own_host(port: int, uid: int) -> str | None:
    """Where this user listens on the port, for a URL.

    Never "localhost": another user may hold the same port in the other address family.
    """
    for table in ("tcp", "tcp6"):
        with suppress(FileNotFoundError), Path("/proc/net", table).open() as lines:
            for _, local, _, state, _, _, _, owner, *_ in map(str.split, lines):
                if (state, owner) == (LISTEN, str(uid)) and local.endswith(f":{port:04X}"):
                    address = address_of(local.partition(":")[0])
                    return f"[{address}]" if address.version == 6 else str(address)
    return None


def restrict_proxy() -> None:
    """The proxy has no setting for it. All its routes, HTTP and WebSocket, call this one method."""
    from jupyter_server_proxy.handlers import ProxyHandler
    from tornado.web import HTTPError

    unrestricted = ProxyHandler.get_client_uri

    def get_client_uri(handler: Any, protocol: str, host: str, port: str, path: str) -> str:
        uri: str = unrestricted(handler, protocol, host, port, path)
        if handler.unix_socket is not None:
            return uri
        if own := own_host(int(port), os.getuid()):
            return uri.replace(f"://{host}:{port}", f"://{own}:{int(port)}", 1)
        raise HTTPError(403, f"No program of yours listens on port {int(port)} of this node.")

    ProxyHandler.get_client_uri = get_client_uri

"""Limits /proxy/PORT to the user's own ports, and keeps a program's redirects below that path.

The proxy forwards the login cookie, and shows the answer in the notebook's origin. In a job, every
user of the node can listen on localhost.
"""

import os
import re
import struct
from contextlib import suppress
from ipaddress import IPv4Address, IPv6Address, ip_address
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

LISTEN = "0A"
# Not /proxy/absolute/PORT, whose program knows its path.
PROXIED = re.compile(r"(?:/user/[^/]+(?:/[^/]+)??)?/proxy/(?:[^/:@]+:)?\d+(?=/|$)")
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


def keep_redirect(request: Any, response: Any, port: object) -> None:
    """A program takes itself for the whole site, so its redirect to /sub/ would lead to the hub."""
    top, to = PROXIED.match(request.path), urlsplit(response.headers.get("Location", ""))
    own = ["", request.host, *(f"{host}:{port}" for host in ("localhost", "127.0.0.1"))]
    if top and to.netloc in own and to.path.startswith("/"):
        path = to.path if f"{to.path}/".startswith(f"{top[0]}/") else top[0] + to.path
        response.headers["Location"] = to._replace(scheme="", netloc="", path=path).geturl()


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
        raise HTTPError(
            403,
            f"No program of yours listens on port {int(port)} beside this notebook."
            " Start it in one of the notebook's terminals or cells, and reload this page.",
        )

    ProxyHandler.get_client_uri = get_client_uri

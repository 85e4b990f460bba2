"""Written by the role users of Cluster-OS. Dask's dashboard has no login, so this preload of the
scheduler and the workers lets only programs of the same user and node connect.

It runs on any Python that a user brings.
"""

from __future__ import annotations

import os
import socket
import ssl
import struct
import sys
from contextlib import suppress
from typing import Any

REFUSAL = (
    b"HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
    b"This dashboard answers only its own user, on its own node.\n"
    b"Open it from your notebook, or with: ssh -L PORT:NODE:PORT -J USER@CLUSTER USER@NODE\n"
)
ESTABLISHED = "01"
IPV4_IN_IPV6 = bytes(10) + b"\xff\xff"


def spellings(address: tuple[Any, ...]) -> set[str]:
    """As /proc/net/tcp and tcp6 print it: words of 32 bits in the machine's byte order."""
    host = address[0].partition("%")[0]
    packed = socket.inet_pton(socket.AF_INET6, host if ":" in host else f"::ffff:{host}")
    words = "".join(f"{word:08X}" for word in struct.unpack("=4I", packed))
    forms = [words, words[24:]] if packed.startswith(IPV4_IN_IPV6) else [words]
    return {f"{each}:{address[1]:04X}" for each in forms}


def peer_uid(connection: socket.socket) -> int | None:
    """None for a program on another machine."""
    with suppress(OSError):
        theirs, ours = spellings(connection.getpeername()), spellings(connection.getsockname())
        for table in ("tcp", "tcp6"):
            with open(f"/proc/net/{table}") as lines:
                for _, local, remote, state, _, _, _, uid, *_ in map(str.split, lines):
                    if local in theirs and remote in ours and state == ESTABLISHED:
                        return int(uid)
    return None


def dask_setup(node: Any) -> None:
    serve = node.http_server.handle_stream

    async def refuse(stream: Any) -> None:
        with suppress(OSError):
            await stream.read_until(b"\r\n\r\n", max_bytes=2**16)
            await stream.write(REFUSAL)
        stream.close()

    def handle_stream(stream: Any, address: Any) -> Any:
        return serve(stream, address) if peer_uid(stream.socket) == os.getuid() else refuse(stream)

    node.http_server.handle_stream = handle_stream


def allow_abrupt_ends(security: Any) -> None:
    """Dask closes TLS without notice. OpenSSL 3.6 answers with an alert, which cannot be sent, and
    then fails other connections with that error. Messages have lengths, so none is cut unnoticed."""
    plain = security._get_tls_context

    def get_tls_context(*args: Any, **more: Any) -> Any:
        context = plain(*args, **more)
        if context is not None:
            context.options |= getattr(ssl, "OP_IGNORE_UNEXPECTED_EOF", 0)
        return context

    security._get_tls_context = get_tls_context


# At the import, as the sockets listen before `dask_setup`.
with suppress(KeyError, AttributeError):
    allow_abrupt_ends(sys.modules["distributed.security"].Security)

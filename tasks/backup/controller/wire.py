"""Requests, version 1: a line of JSON, answered by lines with `progress`, then `done` or `error`.

Between nodes, WireGuard encrypts them, the port is root's, and the role's secret proves that root asks.
"""

import json
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO, Any, cast

from cluster_os.system import Failure
from cluster_os.view import Node, Values, View
from settings import Say

VERSION = 1
PORT = 645
MAX_REQUEST = 2**16
KEEPALIVE_S = 15


class Connection:
    def __init__(self, peer: socket.socket) -> None:
        self.socket = peer
        self.reader = cast(IO[bytes], peer.makefile("rb"))

    def send(self, message: Values) -> None:
        self.socket.sendall(json.dumps(message).encode() + b"\n")

    def result(self, say: Say) -> Any:
        for message in map(json.loads, self.reader):
            if "error" in message:
                raise Failure(str(message["error"]))
            if "done" in message:
                return message["done"]
            say(str(message["progress"]))
        raise ConnectionError("the connection was closed")


@contextmanager
def request(view: View, node: Node, message: Values) -> Iterator[Connection]:
    try:
        with socket.create_connection((node.ipv4, PORT), 20) as peer:
            peer.settimeout(None)
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
                peer.setsockopt(socket.IPPROTO_TCP, option, KEEPALIVE_S)
            connection = Connection(peer)
            with connection.reader:
                connection.send(message | {"version": VERSION, "secret": view.secrets["peers"]})
                yield connection
    except OSError as error:
        raise Failure(f"a request to {node.name} has failed: {error.strerror or error}") from error

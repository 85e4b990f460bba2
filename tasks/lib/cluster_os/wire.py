"""Requests to a controller, version 1: a line of JSON, answered by lines with `progress`, then `done`
or `error`.

Between nodes, WireGuard encrypts them, the port is root's, and the role's secret `peers` proves that
root asks. On a Unix socket, the kernel names the caller.
"""

import hmac
import json
import socket
import struct
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO, Any, cast

from .system import Failure, Waiting, log
from .view import Node, Values, View

VERSION = 1
MAX_REQUEST = 2**16
REQUEST_S = 10
# For each user on the Unix socket, and for each node on the mesh.
MAX_CONNECTIONS = 64
IP_FREEBIND = 15
KEEPALIVE_S = 15


class Connection:
    def __init__(self, peer: socket.socket) -> None:
        self.socket = peer
        self.reader = cast(IO[bytes], peer.makefile("rb"))

    def send(self, message: Values) -> None:
        self.socket.sendall(json.dumps(message).encode() + b"\n")

    def result(self, say: Callable[[str], None] = log) -> Any:
        for message in map(json.loads, self.reader):
            if "error" in message:
                raise Failure(str(message["error"]))
            if "done" in message:
                return message["done"]
            say(str(message["progress"]))
        raise ConnectionError("the connection was closed")


@contextmanager
def request(
    view: View, node: Node, port: int, message: Values, timeout_s: float | None = None
) -> Iterator[Connection]:
    try:
        with socket.create_connection((node.ipv4, port), timeout_s or 20) as peer:
            peer.settimeout(timeout_s)
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
                peer.setsockopt(socket.IPPROTO_TCP, option, KEEPALIVE_S)
            connection = Connection(peer)
            with connection.reader:
                connection.send(message | {"version": VERSION, "secret": view.secrets["peers"]})
                yield connection
    except OSError as error:
        raise Failure(f"a request to {node.name} has failed: {error.strerror or error}") from error


@contextmanager
def request_here(path: Path, message: Values) -> Iterator[Connection]:
    with socket.socket(socket.AF_UNIX) as peer:
        peer.connect(str(path))
        connection = Connection(peer)
        with connection.reader:
            connection.send(message | {"version": VERSION})
            yield connection


def uid_of(peer: socket.socket) -> int:
    return int(struct.unpack("iII", peer.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[1])


class PeerListener:
    """Calls `start` once, when the node has a mesh address. A new address restarts the controller."""

    def __init__(self, start: Callable[[], object]) -> None:
        self._start, self.address = start, ""

    def ensure(self, view: View, needs_secret: bool = True) -> None:
        if not view.me.ipv4 or (needs_secret and "peers" not in view.secrets):
            raise Waiting("waiting for the mesh address" + " and the role's secret" * needs_secret)
        if not self.address:
            self._start()
            self.address = view.me.ipv4
        if self.address != view.me.ipv4:
            raise SystemExit("restarting for the new mesh address")


class Server:
    """Calls `answer` in a thread for each request. One from a Unix socket has the caller's `uid`."""

    def __init__(
        self, current: Callable[[], View], answer: Callable[[Connection, Values], Any]
    ) -> None:
        self._current, self._answer = current, answer

    def listen_on_mesh(self, port: int) -> None:
        listener = socket.socket()
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        # The mesh may come up later.
        listener.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
        listener.bind((self._current().me.ipv4, port))
        self._start(listener)

    def listen_here(self, path: Path, mode: int) -> None:
        path.parent.mkdir(mode=0o755, exist_ok=True)
        path.unlink(missing_ok=True)
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(str(path))
        path.chmod(mode)
        self._start(listener)

    def _start(self, listener: socket.socket) -> None:
        listener.listen()
        threading.Thread(target=self._accept, args=(listener,), daemon=True).start()

    def _accept(self, listener: socket.socket) -> None:
        slots: dict[object, threading.Semaphore] = {}
        while True:
            try:
                peer, address = listener.accept()
            except OSError:
                # No file descriptor is free.
                time.sleep(1)
                continue
            caller = uid_of(peer) if peer.family == socket.AF_UNIX else address[0]
            free = slots.setdefault(caller, threading.Semaphore(MAX_CONNECTIONS))
            if free.acquire(blocking=False):
                threading.Thread(target=self._serve, args=(peer, free), daemon=True).start()
                continue
            with peer, suppress(OSError):
                peer.sendall(b'{"error": "too many requests at once"}\n')

    def _serve(self, peer: socket.socket, free: threading.Semaphore) -> None:
        connection = Connection(peer)
        try:
            answer = {"done": self._answer(connection, self._read(connection))}
        except (Failure, OSError) as error:
            answer = {"error": str(error)}
        except Exception:
            traceback.print_exc()
            answer = {
                "error": "the request has failed; see: journalctl -u 'cluster-os-controller-*'"
            }
        with peer, connection.reader, suppress(OSError):
            connection.send(answer)
        free.release()

    def _read(self, connection: Connection) -> Values:
        peer, message = connection.socket, None
        peer.settimeout(REQUEST_S)
        with suppress(ValueError, RecursionError):
            message = json.loads(connection.reader.readline(MAX_REQUEST))
        peer.settimeout(None)
        if not isinstance(message, dict) or message.get("version") != VERSION:
            raise Failure("the request is not understood")
        if peer.family == socket.AF_UNIX:
            return message | {"uid": uid_of(peer)}
        secret = self._current().secrets.get("peers")
        if not secret or not hmac.compare_digest(ascii(message.get("secret")), ascii(secret)):
            raise Failure("the nodes do not have the same secret yet")
        return message

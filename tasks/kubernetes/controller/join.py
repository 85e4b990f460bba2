"""How a node gets its credentials from a server.

WireGuard proves which node asks, by its address, and encrypts the answer. The role's secret proves
that root asks there. The port is one that only root can listen on.
"""

import hmac
import json
import socket
import socketserver
import threading
from collections.abc import Callable
from typing import Any

from cluster_os.system import Failure, Waiting
from cluster_os.view import Node

PORT = 644
MAX_LINE = 2**20
# File names below the node's state, with their texts.
Grant = dict[str, str]


def request(me: Node, server: Node, secret: str, query: dict[str, object]) -> Grant:
    try:
        with socket.create_connection((server.ipv4, PORT), 5, (me.ipv4, 0)) as connection:
            connection.settimeout(60)
            connection.sendall(json.dumps({"secret": secret, **query}).encode() + b"\n")
            answer = json.loads(connection.makefile().readline(MAX_LINE))
    except (OSError, ValueError) as error:
        raise Failure(f"{server.name} does not answer a request to join: {error}") from error
    if "grant" not in answer:
        raise Waiting(f"{server.name}: {answer.get('refused')}")
    return {str(name): str(text) for name, text in answer["grant"].items()}


class Listener(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True

    def __init__(
        self, ip: str, secret: Callable[[], str], grant: Callable[[str, dict[str, Any]], Grant]
    ) -> None:
        class Handler(socketserver.StreamRequestHandler):
            timeout = 10

            def handle(self) -> None:
                answer: dict[str, object]
                try:
                    query = json.loads(self.rfile.readline(4096))
                    if not hmac.compare_digest(query["secret"].encode(), secret().encode()):
                        raise Failure("the secret is not the current one")
                    answer = {"grant": grant(self.client_address[0], query)}
                except Failure as error:
                    answer = {"refused": str(error)}
                except (OSError, ValueError, LookupError, TypeError, AttributeError):
                    answer = {"refused": "the request is not understood"}
                self.wfile.write(json.dumps(answer).encode() + b"\n")

        super().__init__((ip, PORT), Handler)
        threading.Thread(target=self.serve_forever, args=(5,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

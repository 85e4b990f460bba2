"""The port of a notebook in a job, where no other user may listen while the hub leads there."""

import socket
from typing import Any


def reserve(listener: socket.socket) -> socket.socket:
    """Keeps the port from everybody for a minute after this process has ended, however it ends.

    The result is connected to itself, so its end leaves the port in TCP's state TIME-WAIT.
    """
    keeper = socket.socket(listener.family)
    # Only the same user can share a port in this way.
    for each in (listener, keeper):
        each.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
    keeper.bind(listener.getsockname())
    keeper.connect(listener.getsockname())
    for each in (listener, keeper):
        each.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 0)
    return keeper


def serve_on_free_port(server: Any) -> None:
    """The hub learns the port only when the server has it."""
    from jupyterhub.services.auth import HubAuth
    from tornado.httpclient import AsyncHTTPClient
    from tornado.netutil import bind_sockets

    async def listen() -> None:
        try:
            (listener,) = bind_sockets(0, server.ip)
            server.port, server.port_keeper = listener.getsockname()[1], reserve(listener)
            server.http_server.add_socket(listener)
            hub = HubAuth()
            await AsyncHTTPClient().fetch(
                f"{hub.api_url}/batchspawner",
                method="POST",
                headers={"Authorization": f"token {hub.api_token}"},
                body=f'{{"port": {server.port}}}',
                request_timeout=120,
            )
        except Exception:
            server.log.exception("The hub has not learned the port")
            server.stop()

    server.port, server._bind_http_server = 0, listen

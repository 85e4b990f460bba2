"""An HTTP proxy through which the other nodes' apt reaches this node's archives, and nothing else.

apt still verifies the archive's signatures, so a node need not trust this one.
"""

import base64
import hmac
import http.client
import select
import shutil
import socket
import socketserver
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler

from cluster_os.system import Failure
from cluster_os.wire import IP_FREEBIND

PORT = 650
TIMEOUT_S = 25
# Listing the archives starts apt-get, and an update makes one request for each package.
HOSTS_S = 60


def proxy_url(address: str, secret: str, port: int = PORT) -> str:
    return f"http://node:{urllib.parse.quote(secret, safe='')}@{address}:{port}"


class Proxy(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True

    def __init__(
        self, address: tuple[str, int], secret: Callable[[], str], hosts: Callable[[], set[str]]
    ) -> None:
        self.secret, self.hosts = secret, hosts
        self._known: set[str] = set()
        self._known_until = 0.0
        super().__init__(address, Handler)
        threading.Thread(target=self.serve_forever, args=(3600,), daemon=True).start()

    def is_archive(self, *origins: str) -> bool:
        if time.monotonic() >= self._known_until or self._known.isdisjoint(origins):
            self._known, self._known_until = self.hosts(), time.monotonic() + HOSTS_S
        return not self._known.isdisjoint(origins)

    def server_bind(self) -> None:
        # The mesh may come up later.
        self.socket.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
        super().server_bind()


class Handler(BaseHTTPRequestHandler):
    server: Proxy
    timeout = TIMEOUT_S

    def log_message(self, format: str, *args: object) -> None:
        """A request's line would fill the journal."""

    def admits(self, *origins: str) -> bool:
        expected = "Basic " + base64.b64encode(f"node:{self.server.secret()}".encode()).decode()
        if not hmac.compare_digest(ascii(self.headers["Proxy-Authorization"]), ascii(expected)):
            self.send_error(407)
            return False
        with suppress(Failure):
            if self.server.is_archive(*origins):
                return True
        self.send_error(403, "not an archive of this node")
        return False

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        if not self.admits(f"{url.scheme}://{url.netloc}"):
            return
        try:
            answer = urllib.request.urlopen(self.path, timeout=TIMEOUT_S)
        except urllib.error.HTTPError as error:
            return self.send_error(error.code)
        except (OSError, http.client.HTTPException):
            return self.send_error(502)
        with answer, suppress(OSError, http.client.HTTPException):
            self.send_response(200)
            for name in ("Content-Length", "Last-Modified"):
                if value := answer.headers[name]:
                    self.send_header(name, value)
            self.end_headers()
            shutil.copyfileobj(answer, self.wfile)

    def do_CONNECT(self) -> None:
        host, _, port = self.path.rpartition(":")
        if not self.admits(f"https://{self.path}", f"https://{host}" * (port == "443")):
            return
        try:
            archive = socket.create_connection((host, int(port)), TIMEOUT_S)
        except (OSError, ValueError):
            return self.send_error(502)
        other = {archive: self.connection, self.connection: archive}
        with archive, suppress(OSError):
            self.send_response(200)
            self.end_headers()
            while readable := select.select(list(other), [], [], 120)[0]:
                if not (data := readable[0].recv(2**16)):
                    return
                other[readable[0]].sendall(data)

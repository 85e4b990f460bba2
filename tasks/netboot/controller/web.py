"""HTTP for the installer: it reports, and gets the image. Nothing here is secret."""

import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import TCPServer
from typing import Any

from cluster_os import live
from cluster_os.system import Failure

from .machines import Room

MAX_REPORT = 8192
MAX_CONNECTIONS = 512


class Web(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, address: tuple[str, int], room: Room, folder: Path) -> None:
        super().__init__(address, Handler)
        self.room = room
        packed = sorted(f"packed/{path.name}" for path in folder.glob("packed/*"))
        self.index = "".join(f"{name}\n" for name in packed)
        self.files = {f"/v1/files/{name}": folder / name for name in ["node.img.zst", *packed]}
        if live.is_live():
            self.files = {f"/v1/files/{path.name}": path for path in (live.ROOT, live.TERMS)}

    def server_bind(self) -> None:
        """Without HTTPServer's lookup of the host's name."""
        TCPServer.server_bind(self)

    def verify_request(self, *_: Any) -> bool:
        return threading.active_count() < MAX_CONNECTIONS


class Handler(BaseHTTPRequestHandler):
    server: Web
    # A slow disk may not read for minutes.
    timeout = 600

    def do_GET(self) -> None:
        if self.path == "/v1/files/":
            return self.answer(200, self.server.index)
        if (path := self.server.files.get(self.path)) is None or not path.exists():
            return self.answer(404, "")
        self.begin(200, path.stat().st_size)
        with path.open("rb") as file, suppress(OSError):
            self.connection.sendfile(file)

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        if self.path != "/v1/machines" or not length.isdecimal() or int(length) > MAX_REPORT:
            return self.answer(400, "")
        text = self.rfile.read(int(length)).decode("latin-1")
        try:
            self.answer(200, self.server.room.report(text, self.client_address[0]))
        except Failure as failure:
            self.answer(400, str(failure))

    def begin(self, code: int, length: int) -> None:
        self.send_response(code)
        self.send_header("Content-Type", "application/octet-stream")
        self.send_header("Content-Length", str(length))
        self.end_headers()

    def answer(self, code: int, text: str) -> None:
        self.begin(code, len(text.encode()))
        self.wfile.write(text.encode())

    def log_message(self, *_: Any) -> None:
        """Every machine reports every few seconds."""

"""Messages below a cell: why its kernel was killed, and that a live cluster is about to end."""

import json
import os
import signal
from contextlib import suppress
from typing import Any

from jupyter_server.services.kernels.connection.base import deserialize_msg_from_ws_v1
from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection

BINARY_PROTOCOL = "v1.kernel.websocket.jupyter.org"
# The role live writes it.
ALERT = "/etc/cluster-os-alert"


def die_first() -> None:
    """For a new kernel, before its program starts. The server has 500: see `start`."""
    with suppress(OSError), open("/proc/self/oom_score_adj", "w") as file:
        file.write("1000")


def explanation() -> str:
    limit = int(os.environ.get("MEM_LIMIT") or 0)
    size = f"its {limit / 2**30:g} GiB" if limit else "its memory"
    return (
        "The kernel was killed, most likely because this notebook server ran out of memory: "
        f"all its kernels and terminals share {size}. The variables are lost; your files are not. "
        "Shut down other kernels, use less memory, or start a larger server "
        "(File > Hub Control Panel)."
    )


class KernelConnection(ZMQChannelsWebsocketConnection):
    """It follows the requests, as a kernel may die before it has said that it runs one."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        # The headers of the cells that have no reply yet, by id. The first one is running.
        self._cells: dict[str, dict[str, Any]] = {}
        self._alert = ""

    def handle_incoming_message(self, incoming_msg: Any) -> None:
        header = {}
        if self.subprotocol == BINARY_PROTOCOL:
            header = self.session.unpack(deserialize_msg_from_ws_v1(incoming_msg)[1][0])
        elif isinstance(incoming_msg, str):
            header = json.loads(incoming_msg)["header"]
        if header.get("msg_type") == "execute_request":
            self._cells[header["msg_id"]] = header
        super().handle_incoming_message(incoming_msg)

    def handle_outgoing_message(self, stream: Any, outgoing_msg: list[Any]) -> None:
        _, header, parent, *_ = self.session.feed_identities(outgoing_msg)[1]
        if b'"execute_reply"' in header:
            self._cells.pop(self.session.unpack(parent).get("msg_id"), None)
        super().handle_outgoing_message(stream, outgoing_msg)
        if b'"execute_input"' in header:
            self._show_alert(self.session.unpack(parent))

    def _show_alert(self, cell: dict[str, Any]) -> None:
        """Each text once."""
        with suppress(OSError), open(ALERT) as file:
            if (alert := file.read()) not in ("", self._alert):
                self._alert = alert
                self.write_stderr(alert, cell)

    def on_kernel_restarted(self) -> None:
        process = getattr(self.kernel_manager.provisioner, "process", None)
        if self._cells and process and process.returncode == -signal.SIGKILL:
            self.write_stderr(explanation(), next(iter(self._cells.values())))
        self._cells.clear()
        super().on_kernel_restarted()

"""The controller. Each server has a Prometheus of its own, and one of them sends the alerts."""

import json
import math
import time
from contextlib import suppress
from pathlib import Path

from cluster_os.controller import Controller
from cluster_os.system import Waiting, run, write_file
from cluster_os.view import Values, View

from . import metrics
from .api import ALERTMANAGER, EXPORTER, PROMETHEUS, fetch, notifications, servers_of

RUN = Path("/run/cluster-os-monitoring")
UNIT = "cluster-os-monitoring-{}.service"
SERVER_UNITS = [UNIT.format("prometheus"), UNIT.format("alertmanager")]
COLLECT_S = 55
# How often a server looks for problems.
SERVER_INTERVAL_S = 10


def is_sender(view: View, was_sender: bool) -> bool:
    """It keeps the task while it works, so that the end of an alert comes from its sender."""
    claims = [
        node
        for node in servers_of(view)
        if (was_sender if node.id == view.me.id else node.values.get("sender") is True)
    ]
    return any(node.id == view.me.id for node in (claims or servers_of(view))[:1])


class Monitoring(Controller):
    def __init__(self) -> None:
        self.serving = ""
        self.is_sender = self.is_undelivered = False
        self.started: object = None
        self.collected: list[str] = []
        self.problems: list[str] = []
        self.collected_at = self.asked_at = -math.inf
        # By the wall clock, for the alert MonitorBlind.
        self.answered_at = time.time()
        self.counts = (0, 0)

    def reconcile(self, view: View) -> None:
        self.serving = ""
        if (servers := view.servers) is None:
            raise Waiting("waiting for the choice of the first server")
        is_server = view.me.id in servers.members
        self.interval_s = SERVER_INTERVAL_S if is_server else Controller.interval_s
        self.is_sender = is_sender(view, self.is_sender)
        self.write_files(view, is_server)
        started, self.started = self.started, None
        if started != (is_server, view.revision):
            run("systemctl", "start", UNIT.format("exporter"))
            run("systemctl", "start" if is_server else "stop", *SERVER_UNITS)
        fetch(view.me, EXPORTER, "/")
        if is_server:
            fetch(view.me, PROMETHEUS, "/-/ready")
            self.check_delivery(view)
            self.serving = f"{servers.id}/{servers.epoch}"
        self.started = is_server, view.revision

    def write_files(self, view: View, is_server: bool) -> None:
        if is_server and time.monotonic() - self.collected_at >= COLLECT_S:
            self.collected_at, self.collected = time.monotonic(), metrics.of_queue()
        if is_server and time.monotonic() - self.asked_at >= SERVER_INTERVAL_S / 2:
            # A gap would restart the alerts' waiting time.
            with suppress(OSError, ValueError):
                self.asked_at, self.problems = time.monotonic(), metrics.of_agent()
                self.answered_at = time.time()
        nodes = [
            {"targets": [f"{node.ipv4}:{EXPORTER}"], "labels": {"node": node.name}}
            for node in view.nodes.values()
            if node.is_up and node.ipv4
        ]
        sender = [{"targets": [f"{view.me.ipv4}:{ALERTMANAGER}"]}] if self.is_sender else []
        read = metrics.sample("status_read_seconds", int(self.answered_at), node=view.me.name)
        lines = [*metrics.of_nodes(view), *self.problems, *self.collected, read]
        write_file(RUN / "nodes.json", json.dumps(nodes), 0o644)
        write_file(RUN / "sender.json", json.dumps(sender), 0o644)
        write_file(RUN / "cluster.prom", metrics.text_of(lines if is_server else []), 0o644)
        RUN.chmod(0o755)

    def check_delivery(self, view: View) -> None:
        made, failed = notifications(view.me, view.secrets["alerts"])
        # The counts start again when new settings restart Alertmanager.
        if made != self.counts[0]:
            self.is_undelivered = failed > self.counts[1]
        self.counts = made, failed

    def values(self, view: View) -> Values:
        servers = view.servers
        data = servers.id if servers and view.me.id in servers.members else ""
        # History is not worth holding up a change for.
        done = servers.change.id if servers and servers.change else ""
        names = ", ".join(node.name for node in servers_of(view))
        fix = f"on {view.me.name}, see: journalctl -u {SERVER_UNITS[1]}"
        warnings = [{"what": "an alert could not be delivered", "fix": fix}]
        return {
            "server": {"eligible": True, "data": data, "serving": self.serving, "done": done},
            "sender": self.is_sender,
            "status": f"history on {names}" if self.is_sender else None,
            "protection": {"warnings": warnings if self.is_sender and self.is_undelivered else []},
        }

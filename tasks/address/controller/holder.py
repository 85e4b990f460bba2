"""The leader's program: it holds the address, and answers for the names in .local."""

import json
import select
import signal
import time
from contextlib import suppress

from cluster_os.address import open_ports
from cluster_os.system import Failure, Waiting, read_json, succeeds, write_file
from cluster_os.view import View, read_view

from . import lan, mdns
from .claims import Claims
from .common import HELD, PROBLEM, SETTINGS, TAKEN, require_free

CHECK_S, PROBE_EVERY_S = 5, 60
PROBES, PROBE_S = 3, 0.3
ANNOUNCEMENTS, ANNOUNCE_S = 4, 0.5


def first_view() -> View:
    """The unit may start just before the agent offers the view."""
    while True:
        try:
            return read_view("address")
        except Waiting:
            time.sleep(0.5)


class Holder:
    def __init__(self) -> None:
        settings = read_json(SETTINGS)
        self.own, self.wanted = settings["own"], settings["address"]
        self.claims = Claims([name for name in settings["names"] if name.endswith(".local")])
        self.interface: lan.Interface | None = None
        self.ports: set[int] | None = None
        self.ours: set[str] = set()
        self.problem = ""

    @property
    def address(self) -> str:
        """What the names stand for."""
        return str(self.wanted if self.interface else self.own)

    def run(self) -> None:
        lan.release()
        if ":" in self.own:
            write_file(PROBLEM, "lan_address needs an IPv4 network\n" if self.wanted else "")
            signal.pause()
        self.listener = mdns.listen(self.own)
        probed_at, announced = float("-inf"), None
        while True:
            self.problem = self.hold_address()
            if time.monotonic() - probed_at > PROBE_EVERY_S:
                self.probe_names()
                # Also repairs a route or a firewall that something else has removed.
                probed_at, self.ports = time.monotonic(), None
            if announced != (current := (self.address, self.claims.free(time.monotonic()))):
                announced = current
                self.announce(current[1])
            self.report()
            self.serve(CHECK_S)

    def report(self) -> None:
        changes = [
            write_file(HELD, self.wanted if self.interface else ""),
            write_file(TAKEN, json.dumps(self.claims.taken(time.monotonic()))),
            write_file(PROBLEM, self.problem),
        ]
        if any(changes):
            succeeds("cluster-os", "role", "address", "refresh")

    def hold_address(self) -> str:
        """Why that has failed, or nothing."""
        if not self.wanted:
            return ""
        try:
            interface = self.interface or self.check_address()
            if (ports := open_ports()) != self.ports:
                lan.hold(interface, self.wanted, ports)
            self.interface, self.ports = interface, ports
        except Failure as failure:
            return f"{failure}\n"
        return ""

    def check_address(self) -> lan.Interface:
        require_free(first_view(), self.wanted)
        interface = lan.interface_of(self.own, self.wanted)
        lan.require_unused(interface, self.wanted)
        return interface

    def probe_names(self) -> None:
        with suppress(Waiting):
            self.ours = {node.lan_address for node in read_view("address").nodes.values()}
        for _ in range(1 if self.claims.is_answering else PROBES):
            self.send(mdns.query(self.claims.names))
            self.serve(PROBE_S)
        self.claims.is_answering = True

    def announce(self, names: list[str]) -> None:
        for _ in range(ANNOUNCEMENTS):
            if self.interface:
                lan.announce(self.interface, self.wanted)
            self.send(mdns.response(names, self.address))
            self.serve(ANNOUNCE_S)

    def send(self, packet: bytes, to: tuple[str, int] = (mdns.GROUP, mdns.PORT)) -> None:
        with suppress(OSError):
            self.listener.sendto(packet, to)

    def serve(self, seconds: float) -> None:
        until = time.monotonic() + seconds
        while (now := time.monotonic()) < until:
            if not select.select([self.listener], [], [], until - now)[0]:
                return
            packet, sender = self.listener.recvfrom(9000)
            message = mdns.parse(packet)
            ours = self.ours if self.problem else {*self.ours, self.wanted}
            for name, address in message.addresses:
                self.claims.receive(name, address, self.address, ours, now)
            names = self.claims.free(now) if self.claims.is_answering else []
            if answer := mdns.reply(message, sender, names, self.address):
                self.send(*answer)

"""Tells without starting a program whether one would answer as it did before."""

import socket
import struct
import time
from contextlib import suppress
from pathlib import Path

from cluster_os.system import read_text, run

UNCHANGED_MAX_S = 900
NETLINK_NETFILTER = 12
NFT_NEWGEN, NFT_GETGEN = 0x0A0F, 0x0A10
ESTABLISHED = "01"

_answers: dict[tuple[str, ...], tuple[object, float, str]] = {}


def run_if_changed(stamp: object, *argv: str) -> str:
    """The program's last output while `stamp` stays the same. An empty stamp always runs it."""
    seen, until, output = _answers.get(argv, (None, 0, ""))
    if not stamp or stamp != seen or time.monotonic() >= until:
        output = run(*argv)
        _answers[argv] = stamp, time.monotonic() + UNCHANGED_MAX_S, output
    return output


def firewall_generation() -> bytes:
    """The kernel's count of changes to the rules of nftables; empty if it does not tell."""
    with suppress(OSError):
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
            kernel.settimeout(5)
            kernel.send(struct.pack("IHHII4x", 20, NFT_GETGEN, 1, 0, 0))
            answer = kernel.recv(4096)
        # The count is the first attribute.
        if struct.unpack_from("H", answer, 4)[0] == NFT_NEWGEN:
            return answer[24:28]
    return b""


def connections(port: int) -> set[tuple[str, str]]:
    """Both ends of those to `port`, and of those with a privileged port, as all of a brick."""
    rows = [line.split()[1:4] for line in read_text(Path("/proc/net/tcp")).splitlines()[1:]]
    return {
        (local, remote)
        for local, remote, state in rows
        if state == ESTABLISHED
        and (port_of(remote) == port or min(map(port_of, (local, remote))) < 1024)
    }


def port_of(address: str) -> int:
    return int(address[-4:], 16)

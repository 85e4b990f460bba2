"""Ends the pods when the machine shuts down. They outlive their runtime, and systemd would wait
90 s for each container whose first process has no handler for SIGTERM."""

import os
import re
import signal
import time
from contextlib import suppress
from pathlib import Path

from .operations import quietly

GRACE_S = 10


def read(pid: int, name: str) -> str:
    """Empty once the process has ended."""
    with suppress(OSError):
        return Path("/proc", str(pid), name).read_text(errors="replace")
    return ""


def status_of(pid: int, field: str) -> str:
    found = re.search(rf"(?m)^{field}:\t(\w+)", read(pid, "status"))
    return found[1] if found else "0"


def is_shim(pid: int) -> bool:
    words = read(pid, "cmdline")
    return "containerd-shim" in words and "\0k8s.io\0" in words


def is_cleaning_up(pid: int) -> bool:
    has_handler = int(status_of(pid, "SigCgt"), 16) >> (signal.SIGTERM - 1) & 1
    return bool(has_handler) and status_of(pid, "State") != "Z"


def send(pids: list[int], number: signal.Signals) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def end_pods() -> None:
    if quietly("systemctl", "is-system-running").strip() != "stopping":
        return
    pids = [int(each.name) for each in Path("/proc").glob("[0-9]*")]
    containers = [pid for pid in pids if is_shim(int(status_of(pid, "PPid")))]
    send(containers, signal.SIGTERM)
    end = time.monotonic() + GRACE_S
    while any(map(is_cleaning_up, containers)) and time.monotonic() < end:
        time.sleep(0.1)
    send(containers, signal.SIGKILL)

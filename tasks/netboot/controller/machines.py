"""The machines that have booted the installer. All that they say is untrusted."""

import hashlib
import json
import re
import threading
import time
from base64 import b64decode
from pathlib import Path
from typing import Any

from cluster_os.system import Failure, read_json, read_text, write_file

MAX_MACHINES = 1024
MAX_DISKS = 32
# A machine that waits reports every few seconds.
SILENT_S = 60
STATES = ("waiting", "asking", "installing", "installed", "skipped", "stopped")
# In place of the third and the fourth.
LIVE_STATES = ("copying", "running")
# An X25519 public key in DER.
KEY = re.compile("MCowBQYDK2VuAyEA[A-Za-z0-9+/]{43}=")
MAC = re.compile("([0-9a-f]{2}:){5}[0-9a-f]{2}")


def fingerprint_of(key: str) -> str:
    digits = hashlib.sha256(b64decode(key)).hexdigest()
    return "-".join(digits[at : at + 4] for at in range(0, 16, 4))


def printable(text: str) -> str:
    return re.sub("[^ -~]", "?", text[:200])


class Room:
    """The server, which is not root, writes `machines` and `ignored`. Root writes `sealed`."""

    def __init__(self, folder: Path) -> None:
        self.machines, self.ignored, self.sealed = (
            folder / name for name in ("machines", "ignored", "sealed")
        )
        self._lock = threading.Lock()

    def report(self, text: str, address: str) -> str:
        """Returns the sealed seed, or nothing while there is none."""
        key, state, mac, model, *disks = [*text.splitlines(), "", "", "", ""]
        if not (KEY.fullmatch(key) and MAC.fullmatch(mac) and state in STATES + LIVE_STATES):
            raise Failure("the report is not understood")
        fingerprint = fingerprint_of(key)
        machine = {"fingerprint": fingerprint, "key": key, "state": state, "address": address}
        disks = [printable(each) for each in disks[:MAX_DISKS] if each]
        about = {"mac": mac, "model": printable(model), "disks": disks}
        with self._lock:
            before = read_json(path := self.machines / fingerprint)
            if before and before["address"] != address:
                raise Failure("another machine has that key")
            if not before and len(self._paths()) >= MAX_MACHINES:
                raise Failure("too many machines")
            write_file(path, json.dumps(machine | about))
            path.touch()
            if state in ("installed", "running", "skipped"):
                write_file(self.ignored / fingerprint, f"{mac},ignore\n", 0o644)
        return read_text(self.sealed / fingerprint) if state == "waiting" else ""

    def _paths(self) -> list[Path]:
        return sorted(self.machines.glob("????-????-????-????"))

    def listed(self) -> list[dict[str, Any]]:
        """Without those that have stopped waiting, as after a power cut."""
        found = []
        for path in self._paths():
            machine = read_json(path)
            if machine["state"] == "waiting":
                if time.time() - path.stat().st_mtime > SILENT_S:
                    continue
                if (self.sealed / path.name).exists():
                    machine["state"] = "accepted"
            found.append(machine)
        return found

    def busy(self) -> list[str]:
        """The fingerprints of the machines that were accepted and still need the server."""
        states = ("accepted", "asking", "installing", "copying")
        return [each["fingerprint"] for each in self.listed() if each["state"] in states]

    def accept(self, fingerprint: str, sealed: str) -> None:
        if fingerprint not in [path.name for path in self._paths()]:
            raise Failure(f"no machine has the fingerprint {fingerprint}")
        write_file(self.sealed / fingerprint, sealed, 0o644)

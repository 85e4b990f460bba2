"""The roles' parts of a backup. Each is made and loaded by the role's `backup` hook, on a node that
has its data, and travels as a tar file: docs/extend/hooks.md."""

import json
import os
import subprocess
import tempfile
import time
from pathlib import Path
from typing import IO

from cluster_os import wire
from cluster_os.system import NOT_HERE, Failure, log, run
from cluster_os.view import Values, View

from .settings import PORT, STATE, taking_part

HOOK_S = 3600
# A role's leader may be moving.
WAIT_S = 60


def roles_of(view: View) -> list[str]:
    return [role for role, hooks in view.hooks.items() if "backup" in hooks]


def run_hook(view: View, role: str, verb: str, folder: Path) -> str | None:
    """Its output, or None where this node does not have the role's data."""
    if role not in roles_of(view):
        return None
    ended = subprocess.run(
        ["timeout", "-v", str(HOOK_S), view.hooks[role]["backup"], verb, folder],
        env=os.environ | {"CLUSTER_OS_ROLE": role},
        capture_output=True,
        errors="replace",
    )
    if ended.returncode not in (0, NOT_HERE):
        reason = ended.stderr.strip().rpartition("\n")[2] or f"exit code {ended.returncode}"
        raise Failure(f"{role} on {view.me.name}: {reason}")
    return None if ended.returncode else ended.stdout


def folders_of(view: View, verb: str = "folder") -> list[Values]:
    printed = [run_hook(view, role, verb, STATE) for role in roles_of(view)]
    return [json.loads(text) for text in printed if text]


def send_folder(connection: wire.Connection, folder: Path) -> None:
    with tempfile.NamedTemporaryFile(dir=STATE, prefix="tmp") as archive:
        run("tar", "-C", folder, "-cf", archive.name, ".", timeout=None)
        connection.send({"done": os.path.getsize(archive.name)})
        connection.socket.sendfile(archive)


def receive_folder(reader: IO[bytes], size: int, folder: Path) -> None:
    with tempfile.NamedTemporaryFile(dir=STATE, prefix="tmp") as archive:
        while left := size - archive.tell():
            if not archive.write(reader.read(min(left, 2**20))):
                raise ConnectionError("the transfer was cut off")
        archive.flush()
        folder.mkdir(parents=True, exist_ok=True)
        run("tar", "-C", folder, "-xf", archive.name, timeout=None)


def answer(view: View, connection: wire.Connection, role: str, verb: str) -> bool:
    """On the node that is asked. False where it does not have the role's data."""
    with tempfile.TemporaryDirectory(dir=STATE, prefix="tmp") as private:
        folder = Path(private)
        if verb != "save":
            receive_folder(connection.reader, connection.result(log), folder)
        if run_hook(view, role, verb, folder) is None:
            return False
        if verb == "save":
            send_folder(connection, folder)
        return True


def exchange(view: View, role: str, verb: str, folder: Path) -> bool:
    """Asks this node and then the others, until one has the role's data. False if none has."""
    failure = None
    for node in sorted(taking_part(view), key=lambda each: each.id != view.me.id):
        try:
            with wire.request(
                view, node, PORT, {"ask": "part", "role": role, "verb": verb}
            ) as peer:
                if verb != "save":
                    send_folder(peer, folder)
                if (result := peer.result(log)) is False:
                    continue
                if verb == "save":
                    receive_folder(peer.reader, result, folder)
                return True
        except Failure as error:
            # A load that has failed halfway must not begin again elsewhere.
            if verb != "save":
                raise
            failure = error
    if failure:
        raise failure
    return False


def await_exchange(view: View, role: str, verb: str, folder: Path, deadline: float = 0) -> None:
    deadline = deadline or time.monotonic() + WAIT_S
    while not exchange(view, role, verb, folder):
        if time.monotonic() > deadline:
            raise Failure(f"no node serves {role}")
        time.sleep(5)

"""Runs the hub, and keeps its sqlite database in the Secret hub-state, which etcd replicates.

The newest pod claims the Secret. A pod that has lost the claim writes nothing and stops its hub.
"""

import base64
import gzip
import json
import os
import select
import signal
import socket
import sqlite3
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

ACCOUNT = Path("/var/run/secrets/kubernetes.io/serviceaccount")
URL = f"https://{os.environ['KUBERNETES_SERVICE_HOST']}/api/v1/namespaces/jupyter/secrets/hub-state"
TLS = ssl.create_default_context(cafile=ACCOUNT / "ca.crt")
DATABASE, ME = Path("/state/jupyterhub.sqlite"), os.environ["HOSTNAME"]
# saved_replies.py connects, and waits for the next save.
SOCKET = DATABASE.with_name("keeper.socket")
SAVE_S, REPORT_S, ATTEMPTS = 2, 20, 15
MAX_BYTES = 2**20
TRIM_TOKENS = """
delete from api_tokens where id in (select id from (
    select id, row_number() over (
        partition by user_id, service_id order by last_activity desc, id desc) as place
    from api_tokens) where place > 50);
update api_tokens set note = substr(note, 1, 200);
vacuum;
"""


def ask(secret: dict[str, Any] | None = None) -> dict[str, Any]:
    """GET, or PUT under the resourceVersion that was read."""
    token = (ACCOUNT / "token").read_text()
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    body = json.dumps(secret).encode() if secret else None
    request = urllib.request.Request(URL, body, headers, method="PUT" if secret else "GET")
    # The API's Service leads to a dead server for some seconds, just when the hub moves.
    for _ in range(ATTEMPTS):
        try:
            with urllib.request.urlopen(request, context=TLS, timeout=4) as answer:
                return dict(json.load(answer))
        except urllib.error.HTTPError:
            raise
        except OSError:
            time.sleep(0.5)
    raise OSError("the API server does not answer")


def own() -> dict[str, Any]:
    secret = ask()
    if secret["metadata"].get("annotations", {}).get("owner") != ME:
        sys.exit("keeper: another hub has taken over")
    return secret


def save(saved: bytes) -> bytes:
    with closing(sqlite3.connect(DATABASE)) as live, closing(sqlite3.connect(":memory:")) as copy:
        live.backup(copy)
        now = copy.serialize()
        if now != saved:
            ask(own() | {"data": {"db": base64.b64encode(packed(copy)).decode()}})
    return now


def packed(copy: sqlite3.Connection) -> bytes:
    """Users can make any number of tokens, so a copy that is too large keeps the newest of each."""
    if len(data := gzip.compress(copy.serialize())) > MAX_BYTES:
        copy.executescript(TRIM_TOKENS)
        data = gzip.compress(copy.serialize())
    if len(data) > MAX_BYTES:
        raise OSError("it is larger than the 1 MiB that a Secret holds")
    return data


def report(reason: str, since: float) -> None:
    """To `cluster-os status`, through the node's gate."""
    print("keeper: the database is not saved:", reason, flush=True)
    with suppress(OSError), socket.socket(socket.AF_UNIX) as gate:
        gate.settimeout(10)
        gate.connect("/gate/socket")
        gate.sendall(
            json.dumps({"ask": "unsaved", "reason": reason, "since": since}).encode() + b"\n"
        )
        gate.recv(4096)


def restore() -> None:
    secret = ask()
    secret["metadata"].setdefault("annotations", {})["owner"] = ME
    kept = ask(secret).get("data", {}).get("db")
    DATABASE.write_bytes(gzip.decompress(base64.b64decode(kept)) if kept else b"")


def await_clients(server: socket.socket) -> list[socket.socket]:
    clients: list[socket.socket] = []
    while select.select([server], [], [], 0 if clients else SAVE_S)[0]:
        clients.append(server.accept()[0])
    return clients


def main() -> int:
    if DATABASE.exists():
        own()
    else:
        restore()
    for stale in DATABASE.parent.glob("*.pid"):
        stale.unlink()
    SOCKET.unlink(missing_ok=True)
    server = socket.socket(socket.AF_UNIX)
    server.bind(str(SOCKET))
    server.listen(1024)
    hub = subprocess.Popen(["jupyterhub", "-f", "/config/jupyterhub_config.py"], cwd="/state")
    signal.signal(signal.SIGTERM, lambda *_: hub.terminate())
    saved, is_running = b"", True
    saved_at = reported_at = time.time()
    try:
        while is_running:
            clients, answer = await_clients(server), b""
            is_running = hub.poll() is None
            try:
                if DATABASE.stat().st_size > 0:
                    saved = save(saved)
                saved_at = reported_at = time.time()
                answer = b"saved"
            except (OSError, sqlite3.Error) as error:
                if time.time() - reported_at > REPORT_S:
                    report(str(error), saved_at)
                    reported_at = time.time()
            for client in clients:
                with client, suppress(OSError):
                    client.send(answer)
    finally:
        hub.terminate()
    return hub.returncode


sys.exit(main())

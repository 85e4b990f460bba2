"""Users' own images. `kubectl image load` makes a ConfigMap that names an archive on /shared. Each
node imports it, and writes the result into a file that the command waits for."""

import json
import os
import re
import subprocess
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import asdict, dataclass
from pathlib import Path

from cluster_os.system import Failure, log, read_json, run, write_file

from .archives import copy_renamed
from .common import SHARED, STATE, Object
from .namespaces import User
from .volumes import require_shared

REQUESTS = "/api/v1/configmaps?labelSelector=cluster-os/image"
RESULTS = SHARED / "images"
# By image name, the request that was last carried out here.
DONE = STATE / "images-v1.json"
# Ten, and one that is about to replace another.
MAX_IMAGES = 11
RETRY_S = 600
NAME = re.compile(r"[a-z0-9]+([._-][a-z0-9]+){0,15}:\w[\w.-]{0,63}", re.ASCII)


@dataclass(frozen=True)
class Request:
    uid: int
    file: str
    # The ConfigMap's, so it is new with each load.
    id: str


def requests_in(items: list[Object], users: list[User]) -> dict[str, Request]:
    """By the image's full name."""
    found = {}
    for user in users:
        own = [each for each in items if each["metadata"]["namespace"] == user.namespace]
        for each in sorted(own, key=lambda e: e["metadata"]["creationTimestamp"])[:MAX_IMAGES]:
            name, file = (each.get("data", {}).get(key, "") for key in ("name", "file"))
            if NAME.fullmatch(name) and file.startswith("/shared/") and "\0" not in file:
                request = Request(user.uid, file, each["metadata"]["uid"])
                found[f"localhost/{user.namespace}/{name}"] = request
    return found


def load(ctr: list[str], name: str, request: Request) -> None:
    """The archive is read with its owner's rights."""
    native = ["--snapshotter=native"] * Path("/run/systemd/container").exists()
    gid = run("id", "-g", str(request.uid)).strip()
    as_user = ["setpriv", f"--reuid={request.uid}", f"--regid={gid}", "--init-groups"]
    if not run(*as_user, "find", "-L", request.file, "-maxdepth", "0", "-type", "f", "-readable"):
        raise Failure("the file cannot be read")
    pipe, reading = subprocess.PIPE, ["timeout", "3600", *as_user, "cat", request.file]
    with subprocess.Popen(reading, stdout=pipe) as reader:
        with subprocess.Popen([*ctr, "import", *native, "-"], stdin=pipe, stderr=pipe) as importer:
            assert reader.stdout and importer.stdin
            try:
                with suppress(BrokenPipeError):
                    copy_renamed(reader.stdout, importer.stdin, name)
            except Failure:
                importer.kill()
                raise
            if (errors := importer.communicate()[1]) and importer.returncode != 0:
                raise Failure(errors.decode(errors="replace").strip().splitlines()[-1][:300])
    run(*ctr, "label", name, "io.cri-containerd.pinned=pinned")


class Images:
    def __init__(self, on_done: Callable[[], None]) -> None:
        self._on_done = on_done
        self._is_busy = False
        # By request id, when its import has failed.
        self._failed: dict[str, float] = {}

    def sync(self, wanted: dict[str, Request], ctr: list[str], node: str) -> None:
        """One image at a time, beside the controller's other work."""
        done = read_json(DONE) or {}
        stale = [n for n in [*done, *wanted] if done.get(n) != (n in wanted and asdict(wanted[n]))]
        late = [key for key, at in list(self._failed.items()) if time.monotonic() - at > RETRY_S]
        stale += [name for name, request in wanted.items() if request.id in late]
        if stale and not self._is_busy:
            require_shared()
            self._is_busy = True
            work = ([*ctr, "--namespace=k8s.io", "images"], stale[0], wanted.get(stale[0]), node)
            threading.Thread(target=self._change, args=work, daemon=True).start()

    def _change(self, ctr: list[str], name: str, request: Request | None, node: str) -> None:
        try:
            done = read_json(DONE) or {}
            if before := done.pop(name, None):
                (RESULTS / f"{before['id']}.{node}").unlink(missing_ok=True)
            if request is None:
                run(*ctr, "remove", name)
            else:
                result = "ok"
                self._failed.pop(request.id, None)
                try:
                    load(ctr, name, request)
                except (Failure, OSError) as error:
                    result, self._failed[request.id] = str(error), time.monotonic()
                log(f"the image {name}: {result}")
                write_file(path := RESULTS / f"{request.id}.{node}", f"{result}\n", 0o400)
                os.chown(path, request.uid, 0)
                done[name] = asdict(request)
            write_file(DONE, json.dumps(done))
        finally:
            self._is_busy = False
        self._on_done()

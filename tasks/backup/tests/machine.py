"""One node without an agent: the controller's code and the real restic, on small tmpfs disks."""

import ctypes
import json
import os
import pwd
import shutil
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cluster_os.system import run, write_file
from cluster_os.view import Node, View

from ..controller import parts, restic, save, service
from ..controller.jobs import Jobs
from ..controller.server import Server
from ..controller.settings import RUN, STAGING, STATE, target_of
from .cheap_key import replace_key

ROOT = STATE.parents[2]
ROLE = Path(__file__).parent.parent
SHARED, DISK = ROOT / "shared", ROOT / "disk"
HOME = SHARED / "home/nobody"
# nobody and daemon.
USER, OTHER = 65534, 1
CLONE_NEWNS = 0x20000
HOOK = f"""#!/bin/sh
cd {ROOT}
test ! -e fail-$1 || {{ echo "cannot $1" >&2; exit 1; }}
case $1 in
  folder | source) cat folder.json ;;
  save) mkdir -p $2; echo rows >$2/dump ;;
  *) cp $2/dump $1 ;;
esac
"""


class Machine:
    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        me = Node("1", "node1", "")
        self.view = View(
            me,
            {"1": me},
            vars={"backup_target": f"node1:{DISK}/backup"},
            secrets={"password": "secret"},
            hooks={"data": {"backup": f"{ROOT}/hook"}},
        )
        self.target, self.patch = target_of(self.view), monkeypatch.setattr
        self.lines: list[str] = []
        self.read_from(SHARED)
        self.restart()

    def restart(self) -> None:
        self.jobs = Jobs(lambda: None)
        self.jobs.merge(self.view, self.target)

    def read_from(self, source: Path) -> None:
        write_file(ROOT / "folder.json", json.dumps({"path": str(SHARED), "source": str(source)}))

    def ask(self, ask: str, uid: int = 0, **more: object) -> Any:
        server = Server.__new__(Server)
        server._current, server._jobs = lambda: self.view, self.jobs
        answer = server._look_up if ask in ("list", "restore") else server._operate
        request = json.loads(json.dumps({"ask": ask, "uid": uid, **more}, default=str))
        self.lines.clear()
        return answer(request, self.target, self.lines.append)

    def values(self) -> Any:
        controller = service.Backups.__new__(service.Backups)
        controller.jobs, controller.obstacle = self.jobs, ""
        controller.schedule(View(**vars(self.view) | {"paused": True}), self.target)
        return controller.backup_values(self.view)

    def warnings(self) -> str:
        return "; ".join(each["what"] for each in self.values()["protection"]["warnings"])

    def pass_hours(self, hours: float) -> None:
        wall, monotonic = time.time, time.monotonic
        self.patch(time, "time", lambda: wall() + 3600 * hours)
        self.patch(time, "monotonic", lambda: monotonic() + 3600 * hours)


def by_hand(*words: str | Path, repository: Path = DISK / "backup") -> str:
    environment = os.environ | {"RESTIC_PASSWORD": "secret"}
    return run("restic", "--no-cache", "-r", repository, *words, env=environment)


def new_disk(folder: Path, options: str = "size=40m") -> None:
    run("mount", "-t", "tmpfs", "-o", f"X-mount.mkdir,mode=755,{options}", "tmpfs", folder)


def sh(script: str, uid: int = USER, folder: Path = HOME) -> str:
    return run("bash", "-ec", script, cwd=folder, user=uid, group=uid, extra_groups=[], umask=0o22)


@pytest.fixture(scope="session")
def empty_repository(tmp_path_factory: pytest.TempPathFactory) -> Path:
    found = run("node_modules/.bin/node", "test/restic.ts", cwd=ROLE.parents[1], timeout=None)
    os.environ["PATH"] = f"{found.splitlines()[-1]}:{os.environ['PATH']}"
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        pytest.fail(f"these tests mount disks, and need root: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    by_hand("init", repository=(folder := tmp_path_factory.mktemp("repository")))
    replace_key(folder, by_hand("cat", "masterkey", repository=folder), "secret")
    return folder


@pytest.fixture
def machine(empty_repository: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Machine]:
    for folder, size in [(ROOT, "200m"), (DISK, "100m"), (SHARED, "40m")]:
        new_disk(folder, f"size={size}")
    run("install", "-d", HOME, RUN, ROOT / "artifacts")
    os.chown(HOME, USER, USER)
    shutil.copytree(empty_repository, DISK / "backup")
    write_file(STATE / "artifact-folder", f"{ROOT}/artifacts")
    write_file(ROOT / "hook", HOOK, 0o755)
    account = pwd.getpwuid
    monkeypatch.setattr(
        pwd, "getpwuid", lambda n: pwd.struct_passwd((*account(n)[:5], str(HOME), ""))
    )
    for module in (restic, service):
        monkeypatch.setattr(module, "check_mounted", lambda _: None)
    monkeypatch.setattr(save, "save_configuration", lambda: write_file(STAGING / "config.yml", ""))
    monkeypatch.setattr(parts, "exchange", lambda *words: parts.run_hook(*words) is not None)
    yield Machine(monkeypatch)
    run("umount", "--lazy", ROOT)

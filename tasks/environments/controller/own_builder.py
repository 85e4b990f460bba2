"""Builds a user's own environment on this node, and adds its image as an artifact.

The build runs as the user, who controls all that it writes, also after it has ended. So root reads
none of that but a failure's message, and the image is made by a third account: the user cannot
interfere with its process, and through a link it reads only what everyone can read.
"""

import json
import os
import pwd
import re
import select
import shutil
import stat
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import IO

from cluster_os.system import Failure

from . import agent
from .build_limits import MAX_BUILD_S, BuildLimits
from .builder import CACHE
from .common import ENVS, INFO, ROOT, TOOL, mapping, without_credentials
from .image import OF_DATA, pack_command

PACKER = "cluster-os-pack"
USERS = CACHE / "users"
CHECK_USER_S = 5
CACHE_DAYS = 7
MAX_MESSAGE = 16384
# OWN_VARIABLES in tasks/environments/commands/own-env.ts.
VARIABLE = re.compile(r"(?i:(?:https?|no|all)_proxy)|(?:PIP|CONDA)_[A-Z_]+|SSL_CERT_(?:FILE|DIR)")
# Of the operator's variables, users get only those that are addresses or paths.
OF_OPERATOR = re.compile(r"(?i:.*_proxy)|.*_(?:URL|ALIAS|CERT|FILE|DIR|HOST|LINKS)")
VALUE = re.compile(r"[^'\x00-\x1f\x7f]{0,4096}")


def build_variables(of_operator: dict[str, object], of_user: object) -> dict[str, str]:
    """The user can read them, so one of the operator's that holds a password is left out."""
    shared = {
        name: str(value)
        for name, value in of_operator.items()
        if OF_OPERATOR.fullmatch(name)
        and "@" not in str(value)
        and without_credentials(str(value)) == str(value)
    }
    both = shared | {name: str(value) for name, value in mapping(of_user).items()}
    return {
        n: value for n, value in both.items() if VARIABLE.fullmatch(n) and VALUE.fullmatch(value)
    }


def remove_tree(path: Path) -> None:
    """rm follows no link, also while the tree's owner changes it, and takes any depth."""
    subprocess.run(["rm", "-rf", "--one-file-system", "--", path], check=False)


def remove_old_caches() -> None:
    for folder in USERS.glob("*"):
        if time.time() - folder.stat().st_mtime > CACHE_DAYS * 86400:
            remove_tree(folder)


def read_failure(path: Path, uid: int) -> str | None:
    """Only from a plain file of the user's own."""
    try:
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
            about = os.fstat(file.fileno())
            if not stat.S_ISREG(about.st_mode) or about.st_uid != uid:
                return None
            return str(json.loads(file.read(2**20))["message"])[:MAX_MESSAGE]
    except (OSError, ValueError, KeyError, TypeError, RecursionError):
        return None


class OwnBuild:
    """`client`: the descriptor of the caller's connection. The build ends when that is closed,
    or when `current_user` raises an error because the account has ended."""

    def __init__(
        self,
        current_user: Callable[[], pwd.struct_passwd],
        limits: BuildLimits,
        client: int,
        log: Callable[[str], None],
    ) -> None:
        self._current_user = current_user
        self._user = user = current_user()
        self._limits = limits
        self._client = client
        self._log = log
        self._unit = f"cluster-os-environments-build-{user.pw_uid}.service"
        self._downloads = USERS / str(user.pw_uid) / "downloads"
        self._job = USERS / str(user.pw_uid) / "job"

    def run(
        self, key: str, recipe: IO[bytes], variables: dict[str, str], room: int
    ) -> tuple[str, int] | None:
        """The image's SHA-256 and size; None where it has more than `room` bytes."""
        self._clean()
        try:
            self._prepare(key, recipe, variables, room)
            self._build(OF_DATA in key)
            image = self._pack(key, room)
            if image is None:
                return None
            self._log("storing the image")
            remove_tree(self._job / "built")
            return agent.add_artifact(image), image.stat().st_size
        finally:
            self._clean()

    def _systemctl(self, *words: str) -> str:
        command = ["systemctl", *words, self._unit]
        return subprocess.run(command, check=False, capture_output=True, text=True).stdout

    def _clean(self) -> None:
        self._systemctl("stop")
        self._systemctl("reset-failed")
        remove_tree(self._job)

    def _prepare(self, key: str, recipe: IO[bytes], variables: dict[str, str], room: int) -> None:
        job, user, packer = self._job, self._user, pwd.getpwnam(PACKER)
        job.mkdir(parents=True)
        remove_old_caches()
        (job / "built").mkdir(0o700)
        (job / "built/root").mkdir()
        for folder, owner in ((self._downloads, user), (job / "packed", packer)):
            folder.mkdir(0o700, exist_ok=True)
            os.chown(folder, owner.pw_uid, owner.pw_gid)
        for name in ("job.json", "variables"):
            (job / name).touch(0o600)
        name, version = key.split("/")
        with (job / "job.json").open("wb") as file:
            # Only the user's own process parses the recipe.
            file.write(f'{{"name": "{name}", "version": "{version}", "recipe": '.encode())
            shutil.copyfileobj(recipe, file)
            file.write(f', "room": {room}}}'.encode())
        (job / "variables").write_text("".join(f"{n}='{v}'\n" for n, v in variables.items()))
        for path in (job / "job.json", job / "built/root"):
            os.chown(path, user.pw_uid, user.pw_gid)

    def _build(self, is_data: bool) -> None:
        job, root = self._job, self._job / "built/root"
        properties = [
            f"User={self._user.pw_uid}",
            f"BindPaths={root}:{ROOT}",
            f"EnvironmentFile={job}/variables",
            # As for jobs and logins: under memory pressure it ends before any service.
            "OOMScoreAdjust=500",
            *self._limits.properties(),
        ]
        file = f"{job}/job.json"
        words = ["copy-folder", file] if is_data else ["build", file, str(self._downloads)]
        code = self._run(properties, [f"{TOOL}/cluster-os-env", *words], self._log)
        failure = read_failure(root / "error.json", self._user.pw_uid)
        if failure is not None or code != 0:
            unit = set(self._systemctl("show", "--property=Result,ExecMainStatus").split())
            message = failure or f"the build ended with code {code}"
            raise Failure(self._limits.explain(unit, message))

    def _pack(self, key: str, room: int) -> Path | None:
        image, prefix = self._job / "packed/image", ENVS / key
        properties = [
            f"User={PACKER}",
            f"BindReadOnlyPaths={self._job}/built/root:{ROOT}",
            "ProtectHome=yes",
            "LimitCORE=0",
            f"LimitFSIZE={room + 1}",
            # Nodes know an unpacked environment by this folder.
            f"ExecStartPre=/usr/bin/test -d {prefix if OF_DATA in key else prefix / INFO}",
        ]
        lines: list[str] = []

        def keep_last(line: str) -> None:
            lines[:] = [*lines[-2:], line]

        code = self._run(properties, pack_command(prefix, image, OF_DATA in key), keep_last)
        if image.exists() and image.stat().st_size > room:
            return None
        if code != 0:
            raise Failure(f"it cannot be packed: {' '.join(lines) or f'code {code}'}")
        return image

    def _run(
        self, properties: list[str], command: list[str], on_line: Callable[[str], None]
    ) -> int:
        common = ["NoNewPrivileges=yes", f"RuntimeMaxSec={MAX_BUILD_S}", "TimeoutStopSec=5"]
        unit = ["systemd-run", "--quiet", "--wait", "--pipe", f"--unit={self._unit}"]
        unit += [f"--property={each}" for each in properties + common]
        process = subprocess.Popen(
            [*unit, *command],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        assert process.stdout is not None
        output, rest = process.stdout.fileno(), b""
        events = select.poll()
        events.register(output, select.POLLIN)
        events.register(self._client, select.POLLHUP)
        checked = time.monotonic()
        while True:
            ready = dict(events.poll(CHECK_USER_S * 1000))
            if self._client in ready:
                raise BrokenPipeError
            if time.monotonic() - checked >= CHECK_USER_S:
                self._current_user()
                checked = time.monotonic()
            if not ready:
                continue
            block = os.read(output, 4096)
            if not block:
                return process.wait()
            *lines, rest = (rest[-4096:] + block).split(b"\n")
            for line in filter(None, lines):
                on_line(line.decode(errors="replace").strip()[:400])

"""Paths, settings, and running programs."""

import json
import os
import socket
import subprocess
from pathlib import Path
from typing import Any, TypedDict

ROLE = "kubernetes"
STATE = Path("/var/lib/cluster-os-kubernetes")
RUN = Path("/run/cluster-os-kubernetes")
# The role's `state`, which follows its leader. It holds no secret.
LEADER_PLAN = Path("/var/lib/cluster-os-kubernetes-plan/plan.json")
# What root's kubectl uses.
KUBECONFIG = STATE / "kubectl.conf"
TOOL = Path(__file__).resolve().parent.parent
PODS = "10.42.0.0/16"
API_PORT, KUBELET_PORT = 6443, 10250
# On every node it leads to a server that works.
LOCAL_API = "https://127.0.0.1:6445"


class Settings(TypedDict):
    """Written by the playbook: tasks/kubernetes/vars.yml."""

    distribution: str
    left_out: str
    container: bool
    reserved_cpus: int
    reserved_mb: int
    replace_after_s: int
    worker_access: str
    dns_forward: bool
    artifact_folder: str
    artifacts: dict[str, str]
    k3s: dict[str, Any]
    secret: str


class Failure(Exception):
    """Something does not work; the service says so and tries again."""


class Waiting(Failure):
    """Something is under way."""


def read_json(path: Path) -> Any:
    return json.loads(path.read_text()) if path.exists() else None


def read_settings() -> Settings:
    settings: Settings | None = read_json(STATE / "settings.json")
    if settings is None:
        raise Failure("the role kubernetes has not run on this node")
    return settings


def write_file(path: Path, text: str, mode: int = 0o600) -> bool:
    """Replaces the file at once. False where it already has this text."""
    if path.is_file() and path.read_text() == text:
        return False
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name(f".{path.name}.new")
    with open(new, "w", opener=lambda name, flags: os.open(name, flags, mode)) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    new.replace(path)
    return True


def link(path: Path, target: Path) -> None:
    if path.is_symlink() and path.readlink() == target:
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name(f".{path.name}.new")
    new.unlink(missing_ok=True)
    new.symlink_to(target)
    new.replace(path)


def run(*argv: str | Path, stdin: str = "", timeout: float = 120) -> str:
    try:
        ended = subprocess.run(
            argv, input=stdin, capture_output=True, text=True, timeout=timeout, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Failure(f"{Path(argv[0]).name}: {error}") from error
    if ended.returncode != 0:
        last = ended.stderr.strip().splitlines()[-1:] or [f"exit code {ended.returncode}"]
        raise Failure(f"{Path(argv[0]).name}: {last[0]}")
    return ended.stdout


def systemctl(verb: str, *units: str) -> None:
    run("systemctl", *verb.split(), *units)


def answers(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=1).close()
        return True
    except OSError:
        return False


def say(line: str) -> None:
    print(line, flush=True)

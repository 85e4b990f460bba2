"""Reads a request on standard input. Prints lines of progress, and last the result as JSON."""

import json
import os
import pwd
import signal
import sys
import tempfile
from pathlib import Path
from typing import Any

from cluster_os.system import Refusal

from ..build import AUTHORITIES
from ..common import PLATFORM
from ..own_builder import build_variables
from .installed import export_conda, export_venv
from .job import Exported, Job, has_table, read_toml
from .pixi import export_pixi
from .shadow import unshadowed
from .uv import export_package, export_uv

# tasks/tools/controller/caches.py makes a folder here for each user, on the node's own disk.
LOCAL_CACHES = Path("/var/cache/cluster-os-users")
# These would colour the programs' output, or replace their options.
OVERRIDES = ["FORCE_COLOR", "CLICOLOR_FORCE", "TTY_COMPATIBLE", "PIXI_FROZEN", "PIXI_LOCKED"]
OVERRIDES += ["UV_FROZEN", "UV_LOCKED", "UV_PROJECT", "UV_WORKING_DIR"]


def export(job: Job) -> Exported:
    path = job.path
    if path.is_dir():
        return export_venv(job) if (path / "pyvenv.cfg").exists() else export_conda(job)
    pyproject = path.with_name("pyproject.toml")
    if path.name.startswith("pixi.") and path.with_name("pixi.toml").is_file():
        return export_pixi(job, path.with_name("pixi.toml"))
    if path.name.endswith(".lock") and not pyproject.is_file():
        manifest = "pixi.toml" if path.name == "pixi.lock" else "pyproject.toml"
        raise Refusal(f"its {manifest} is missing", "put both files into one folder")
    settings = read_toml(pyproject)
    is_pixi = any(has_table(settings, f"tool.pixi.{each}") for each in ("workspace", "project"))
    if path.name == "pixi.lock" or (is_pixi and path.name != "uv.lock"):
        return export_pixi(job, pyproject)
    for other in ("poetry.lock", "pdm.lock"):
        if path.with_name(other).exists() and not path.with_name("uv.lock").exists():
            job.notes.append(f"{other} is not read: for its versions, export a requirements.txt")
    if has_table(settings, "project") or has_table(settings, "tool.uv.workspace"):
        return export_uv(job)
    if has_table(settings, "build-system") or path.with_name("setup.py").exists():
        return export_package(job)
    if has_table(settings, "dependency-groups"):
        return export_uv(job)
    raise Refusal(
        "it has no [project] table",
        "list the packages as dependencies under [project], or give a requirements.txt",
    )


def become(uid: int, groups: list[int]) -> None:
    """An export runs the project's build backend, so root leaves it to the project's owner."""
    user = pwd.getpwuid(uid)
    shared = build_variables(dict(os.environ), {})
    os.environ.clear()
    path = f"{user.pw_dir}/.local/bin:{user.pw_dir}/.pixi/bin:/usr/local/bin:/usr/bin:/bin"
    os.environ.update(shared, HOME=user.pw_dir, USER=user.pw_name, PATH=path, LANG="C.UTF-8")
    os.setgroups(groups)
    os.setgid(user.pw_gid)
    os.setuid(uid)


def cache_folder() -> Path:
    local = LOCAL_CACHES / os.environ.get("USER", "")
    if local != LOCAL_CACHES and os.access(local, os.W_OK) and local.stat().st_uid == os.getuid():
        return local / "exports"
    caches = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(caches, "cluster-os/environments")


def answer(request: dict[str, Any], work: Path) -> dict[str, object]:
    path = Path(request["path"])
    job = Job(
        path=path.resolve() if path.is_dir() else path.parent.resolve() / path.name,
        platforms=request["platforms"] or [PLATFORM.replace("arm64", "aarch64")],
        extras=request["extras"],
        groups=request["groups"],
        environment=request["environment"],
        cache=cache_folder(),
        work=work,
    )
    exported = export(job)
    return vars(exported) | {"folder": str(exported.folder), "notes": job.notes}


def main() -> None:
    """The request and the result are those of commands/project.ts."""
    request = json.load(sys.stdin)
    if owner := request.get("owner"):
        become(owner["uid"], owner["groups"])
    os.chdir("/")
    os.environ.update(request["variables"] | dict(os.environ), GIT_TERMINAL_PROMPT="0")
    for name in OVERRIDES:
        os.environ.pop(name, None)
    if os.path.exists(AUTHORITIES):
        os.environ.setdefault("PIP_CERT", AUTHORITIES)
    # As an exception, it ends the running program and removes the folder.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="cluster-os-export-") as folder:
        work = Path(folder).resolve()
        try:
            result = answer(request, work)
        except Refusal as refusal:
            result = {"error": unshadowed(str(refusal), work), "hint": refusal.hint}
        except OSError as error:
            user = os.environ.get("USER", "this account")
            result = {"error": str(error), "hint": f"{user} must be able to use that path"}
    print(json.dumps(result))

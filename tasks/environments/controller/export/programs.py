"""Finds the programs that export. One that is missing is installed into the user's cache."""

import contextlib
import io
import re
import shutil
import subprocess
import sys
from pathlib import Path

from cluster_os.launch import load_package
from cluster_os.system import Failure, Refusal, log

from ..common import TOOL, Recipe, without_credentials
from ..programs import install_tool, locked
from .job import Job

# The versions that are installed, and the oldest that are taken from the PATH.
VERSIONS = {"uv": (0, 12), "pixi": (0, 69), "micromamba": (2, 9)}


def find_program(name: str, job: Job) -> Path:
    """The user's own comes first, because it can read the locks that it has written."""
    own = shutil.which(name)
    if own and version_of(own) >= VERSIONS[name]:
        return Path(own)
    return install_program(name, ".".join(map(str, VERSIONS[name])), job)


def version_of(program: str) -> tuple[int, ...]:
    try:
        output = subprocess.run([program, "--version"], capture_output=True, text=True).stdout
    except OSError:
        return ()
    found = re.search(r"(\d+)\.(\d+)", output)
    return tuple(map(int, found.groups())) if found else ()


def install_program(name: str, version: str, job: Job) -> Path:
    """From conda-forge, unless the cache has it."""
    prefix = job.cache / "programs" / f"{name}-{version}"
    program, complete = prefix / "bin" / name, prefix / "complete"
    hint = f"put {name} {version} on the PATH"
    if sys.platform != "linux":
        raise Refusal(f"its export needs {name} {version}", f"{hint}, or run this on a node")
    with locked(prefix.parent):
        if complete.exists() and program.exists():
            return program
        log(f"installing {name} {version} from conda-forge, for this and later exports")
        shutil.rmtree(prefix, ignore_errors=True)
        try:
            with contextlib.redirect_stdout(io.StringIO()):
                install_package(f"{name}={version}", prefix, job)
        except Failure as error:
            message = f"{name} cannot be installed: {without_credentials(str(error))[:400]}"
            mirrors = "set https_proxy, or CONDA_CHANNEL_ALIAS and PIP_INDEX_URL"
            raise Refusal(message, f"{hint}, or {mirrors}") from error
        complete.touch()
    return program


def install_package(spec: str, prefix: Path, job: Job) -> None:
    install_tool("py-rattler", TOOL / "requirements.txt", job.cache / "rattler")
    load_package(job.cache / "rattler/rattler")
    from .. import conda, solver

    recipe = Recipe(
        channels=["conda-forge"], specs=[spec], explicit=[], pip=[], variables={}, cuda="0"
    )
    prefix.mkdir()
    conda.install(solver.solve(recipe, job.work), prefix, job.work, job.work / "unpacked")

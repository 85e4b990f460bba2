"""Builds one version of an environment at its final path, and packs it as a squashfs image.

The caller has put a private folder at /opt/cluster-os, so link scripts and pip see the real prefix.
"""

import json
import os
import shlex
import shutil
import subprocess
from pathlib import Path

from cluster_os.launch import load_package
from cluster_os.system import Failure, log

from .common import ENVS, INFO, PLATFORM, ROOT, TOOL, Job, without_credentials
from .image import OF_USER, pack_command
from .pip_section import PipSection
from .programs import install_tool, run

# With less than this free, a failure is put down to the disk.
FULL_BYTES = 32 * 2**20
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"


def build_job(job_file: Path, cache: Path) -> int:
    """Leaves `image` in the private folder, or `error.json`."""
    try:
        build(json.loads(job_file.read_text()), cache)
        return 0
    except (Failure, OSError) as error:
        message = without_credentials(str(error).strip())
        is_final = isinstance(error, Failure) and error.is_final
        free = min(shutil.disk_usage(folder).free for folder in (ROOT, cache))
        if free < FULL_BYTES or "No space left" in message:
            message, is_final = f"the disk is full: {free // 2**20} MiB were left", False
            for folder in (ROOT / "work", ENVS, cache / "packages"):
                shutil.rmtree(folder, ignore_errors=True)
            (ROOT / "image").unlink(missing_ok=True)
        (ROOT / "error.json").write_text(json.dumps({"message": message, "is_final": is_final}))
        return 1


def build(job: Job, cache: Path) -> None:
    recipe = job["recipe"]
    prefix = ENVS / job["name"] / job["version"]
    work = ROOT / "work"
    os.umask(0o022)
    work.mkdir(exist_ok=True)
    os.environ.update(HOME=str(work), TMPDIR=str(work))
    # An environment's own pip would not trust the site's proxy or mirror.
    if os.path.exists(AUTHORITIES):
        os.environ.setdefault("PIP_CERT", AUTHORITIES)
    install_tool("py-rattler", TOOL / "requirements.txt", cache / "rattler")
    load_package(cache / "rattler/rattler")
    from . import conda, solver

    # A role's recipe may have a lock for one platform, and requirements for the others.
    lines = recipe["explicit"] if dict(recipe).get("platform", PLATFORM) == PLATFORM else []
    if not lines:
        log("solving")
        lines = solver.solve(recipe, cache)
    pip = PipSection(recipe, lines) if recipe["pip"] else None
    prefix.mkdir(parents=True)
    lock = [f"# platform: {PLATFORM}", "@EXPLICIT"]
    lock += conda.install(lines, prefix, cache, work / "unpacked")
    if pip:
        pinned = pip.install(prefix, work, cache)
        lock += [f"# pip {without_credentials(line)}" for line in pinned]
    (prefix / INFO).mkdir()
    (prefix / INFO / "lock.txt").write_text("\n".join(lock) + "\n")
    conda.copy_licences(work / "unpacked", prefix / INFO / "licences")
    (prefix / INFO / "activate.sh").write_text(activation(job, prefix))
    finish(prefix)
    # The image of a user's own environment is made by another account.
    if not job["name"].startswith(OF_USER):
        run(pack_command(prefix, ROOT / "image"), "mksquashfs")


def activation(job: Job, prefix: Path) -> str:
    """What `conda activate` does besides PATH and CONDA_PREFIX."""
    variables: dict[str, str] = {}
    for file in sorted(prefix.glob("etc/conda/env_vars.d/*.json")):
        variables |= json.loads(file.read_text())
    variables |= job["recipe"]["variables"]
    lines = [
        f"export {name}={shlex.quote(str(value))}"
        for name, value in variables.items()
        if name.isidentifier()
    ]
    scripts = sorted(prefix.glob("etc/conda/activate.d/*.sh"))
    lines += [f". {shlex.quote(str(script))}" for script in scripts]
    return "".join(f"{line}\n" for line in [*lines, "true"]) if lines else ""


def finish(prefix: Path) -> None:
    python = prefix / "bin" / "python"
    if python.exists():
        log("compiling")
        libraries = [each for each in prefix.glob("lib/python3.*") if not each.is_symlink()]
        # All files get one time, so a .pyc that is checked by time would always be stale.
        options = ["-qq", "-f", "-j0", "--invalidation-mode=unchecked-hash", "-x", "/tests?/"]
        # Packages hold templates and Python 2 files, which do not compile.
        if libraries:
            subprocess.run(
                [python, "-BWignore", "-m", "compileall", *options, *libraries], check=False
            )
    log("packing")
    run(["chmod", "-R", "a+rX,go-w,ug-s", prefix], "chmod")

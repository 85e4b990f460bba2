"""Builds one version of an environment at its final path, and packs it as a squashfs image.

The caller has put a private folder at /opt/cluster-os, so link scripts and pip see the real prefix.
"""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from .common import ENVS, INFO, PLATFORM, ROOT, TOOL, BuildError, Job, say, without_credentials
from .image import OF_USER, pack_command

# With less than this free, a failure is put down to the disk.
FULL_BYTES = 32 * 2**20
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"
PIP = ["-m", "pip", "--disable-pip-version-check", "--no-input", "--no-cache-dir", "install"]
NETWORK = re.compile(r"Retrying \(Retry|ConnectionError|Could not fetch URL|ProxyError|timed out")


def build_job(job_file: Path, cache: Path) -> int:
    """Leaves `image` in the private folder, or `error.json`."""
    try:
        build(json.loads(job_file.read_text()), cache)
        return 0
    except (BuildError, OSError) as error:
        message = without_credentials(str(error).strip())
        is_final = isinstance(error, BuildError) and error.is_final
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
    load_rattler(cache)
    from . import conda

    # A role's recipe may have a lock for one platform, and requirements for the others.
    lines = recipe["explicit"] if dict(recipe).get("platform", PLATFORM) == PLATFORM else []
    if not lines:
        say("solving")
        lines = conda.solve(recipe, cache)
    prefix.mkdir(parents=True)
    lock = [f"# platform: {PLATFORM}", "@EXPLICIT"]
    lock += conda.install(lines, prefix, cache, work / "unpacked")
    if recipe["pip"]:
        say("installing the pip section")
        pinned = install_pip(recipe["pip"], prefix, work)
        lock += [f"# pip {without_credentials(line)}" for line in pinned]
    (prefix / INFO).mkdir()
    (prefix / INFO / "lock.txt").write_text("\n".join(lock) + "\n")
    (prefix / INFO / "activate.sh").write_text(activation(job, prefix))
    finish(prefix)
    # The image of a user's own environment is made by another account.
    if not job["name"].startswith(OF_USER):
        run(pack_command(prefix, ROOT / "image"), "mksquashfs")


def run(argv: Sequence[str | Path], what: str) -> None:
    ended = subprocess.run(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if ended.returncode == 0:
        return
    output = ended.stdout.decode(errors="replace")
    lines = [line.strip() for line in output.splitlines() if line.strip()]
    errors = " ".join([line for line in lines if line.lower().startswith("error")] or lines[-3:])
    if NETWORK.search(output):
        raise BuildError(f"{what}: the package index cannot be reached: {errors}")
    if "DO NOT MATCH THE HASHES" in output:
        raise BuildError(f"wrong hash: {what}: {' '.join(lines[-4:])}", True)
    raise BuildError(f"{what}: {errors}", "No space left" not in output and ended.returncode > 0)


def load_rattler(cache: Path) -> None:
    requirements = TOOL / "requirements.txt"
    folder = cache / "rattler"
    installed = folder / "requirements.txt"
    if not installed.exists() or installed.read_text() != requirements.read_text():
        say("installing py-rattler")
        shutil.rmtree(folder, ignore_errors=True)
        options = ["--require-hashes", "--only-binary=:all:", "--no-deps", f"--target={folder}"]
        try:
            run([sys.executable, *PIP, *options, "-r", requirements], "py-rattler")
        except BuildError as error:
            raise BuildError(str(error)) from error
        shutil.copyfile(requirements, installed)
    sys.path.insert(0, str(folder))


def install_pip(lines: list[str], prefix: Path, work: Path) -> list[str]:
    """Resolves the section to files with hashes, and installs exactly those."""
    python = prefix / "bin" / "python"
    if not python.exists():
        raise BuildError("a pip section needs python among the dependencies", True)
    os.environ["PATH"] = f"{prefix}/bin:{os.environ.get('PATH', os.defpath)}"
    wanted, report = work / "requirements.txt", work / "report.json"
    options = [line for line in lines if line.startswith("-")]
    pinned = [line for line in lines if line not in options]
    if not all("--hash=" in line for line in pinned):
        wanted.write_text("\n".join(lines) + "\n")
        run([python, *PIP, "--dry-run", f"--report={report}", "-r", wanted], "pip")
        pinned = []
        for item in json.loads(report.read_text())["install"]:
            name, source = item["metadata"]["name"], item["download_info"]
            digest = source.get("archive_info", {}).get("hashes", {}).get("sha256")
            if digest is None:
                raise BuildError(f"pip: {name} is not a file with a SHA-256", True)
            which = (
                f" @ {source['url']}" if item["is_direct"] else f"=={item['metadata']['version']}"
            )
            pinned.append(f"{name}{which} --hash=sha256:{digest}")
    if pinned:
        wanted.write_text("\n".join(options + pinned) + "\n")
        run([python, *PIP, "--require-hashes", "--no-deps", "--no-compile", "-r", wanted], "pip")
    return options + sorted(pinned)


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
        say("compiling")
        libraries = [each for each in prefix.glob("lib/python3.*") if not each.is_symlink()]
        # All files get one time, so a .pyc that is checked by time would always be stale.
        options = ["-qq", "-f", "-j0", "--invalidation-mode=unchecked-hash", "-x", "/tests?/"]
        # Packages hold templates and Python 2 files, which do not compile.
        if libraries:
            subprocess.run(
                [python, "-BWignore", "-m", "compileall", *options, *libraries], check=False
            )
    say("packing")
    run(["chmod", "-R", "a+rX,go-w,ug-s", prefix], "chmod")

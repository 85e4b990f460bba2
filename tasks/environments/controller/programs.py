"""Runs the programs of a build, and installs the Python packages that the build itself needs."""

import fcntl
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from cluster_os.system import Failure, log

PIP_INSTALL = ["--disable-pip-version-check", "--no-input", "--no-cache-dir", "install"]
NETWORK = re.compile(
    r"Retrying \(Retry|ConnectionError|Could not fetch URL|ProxyError|timed out"
    r"|Could not resolve (host|proxy)|Failed to connect|returned error: 5"
)
# Of pip, git, a compiler, or a package's setup.py.
CAUSE = re.compile(r"(?i:error|fatal:)|[\w.]+(Error|Exception):|\S+: (fatal )?error:")
# What pip says around the cause.
NOISE = re.compile(r"subprocess-exited-with-error|metadata-generation-failed|Ignored the following")


def run(argv: Sequence[str | Path], what: str) -> None:
    ended = subprocess.run(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if ended.returncode == 0:
        return
    output = re.sub(r"\x1b\[[\d;]*m", "", ended.stdout.decode(errors="replace"))
    lines = [line.strip() for line in output.splitlines() if line.strip()]
    causes = [line for line in lines if CAUSE.match(line) and not NOISE.search(line)]
    errors = " ".join(dict.fromkeys(causes or lines[-3:]))
    errors = re.sub(r"(?<=\(from versions: )[^)]*, (?=[^,)]+, [^,)]+\))", "..., ", errors)
    if NETWORK.search(output):
        raise Failure(f"{what}: the package index or repository cannot be reached: {errors}")
    if "DO NOT MATCH THE HASHES" in output:
        raise Failure(f"wrong hash: {what}: {' '.join(lines[-4:])}", True)
    begun = re.findall(r"^(?:Collecting|Processing) (\S+)", output, re.MULTILINE)
    if begun and "Failed" not in errors and "subprocess-exited-with-error" in output:
        what = f"{what}: {begun[-1]}"
    raise Failure(f"{what}: {errors}", "No space left" not in output and ended.returncode > 0)


@contextmanager
def locked(folder: Path) -> Iterator[None]:
    """Creates a folder of the cache, and keeps out other builds that share the cache."""
    folder.mkdir(parents=True, exist_ok=True)
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        # NFS cannot lock a folder.
        with suppress(OSError):
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)


def install_tool(name: str, requirements: Path, folder: Path) -> None:
    """Installs hashed wheels into a folder of the cache, unless it has them."""
    installed = folder / "requirements.txt"
    with locked(folder.parent):
        if installed.exists() and installed.read_text() == requirements.read_text():
            return
        log(f"installing {name}")
        shutil.rmtree(folder, ignore_errors=True)
        options = ["--require-hashes", "--only-binary=:all:", "--no-deps", f"--target={folder}"]
        try:
            run([sys.executable, "-m", "pip", *PIP_INSTALL, *options, "-r", requirements], name)
        except Failure as error:
            raise Failure(str(error)) from error
        shutil.copyfile(requirements, installed)

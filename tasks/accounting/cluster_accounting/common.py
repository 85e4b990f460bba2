"""Paths, the error class, and calls of other programs."""

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path

SETTINGS = Path("/etc/cluster-os-accounting")
STATE = Path("/var/lib/cluster-os-accounting")
RUN = Path("/run/cluster-os-accounting")


class AccountingError(Exception):
    """Its message is for the operator."""


def run(argv: Sequence[str], text: str = "") -> str:
    """Returns the program's output. `text` is its input."""
    ended = subprocess.run(argv, input=text, capture_output=True, text=True, errors="replace")
    if ended.returncode != 0:
        reason = last_line(ended.stderr or ended.stdout) or f"exit code {ended.returncode}"
        raise AccountingError(f"{argv[0]} failed: {reason}")
    return ended.stdout


def last_line(text: str) -> str:
    return text.strip().rpartition("\n")[2].strip()


def read(path: Path) -> str:
    """Empty for a file that does not exist."""
    try:
        return path.read_text()
    except FileNotFoundError:
        return ""


def write(path: Path, text: str) -> None:
    draft = path.with_name(f".{path.name}.new")
    draft.write_text(text)
    commit(draft, path)


def commit(draft: Path, path: Path) -> None:
    """Renames a file into place. After a power cut it is the old file or the whole new one."""
    fsync(draft)
    draft.replace(path)
    fsync(path.parent)


def fsync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)

"""The error classes, atomic writes, and running programs."""

import json
import os
import subprocess
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Any

# The exit code of a `backup` hook on a node that does not have the role's data.
NOT_HERE = 69
# Where the installer leaves the stick's packed files. A service deletes those that it has taken.
PACKED = Path("/var/lib/cluster-os-image/packed")
# One file for each account that the role users has created on this node: docs/extend/services.md.
ACCOUNTS = Path("/var/lib/cluster-os-users")


class Failure(Exception):
    """Its message is for the operator. `is_final`: retrying the same thing will not help."""

    def __init__(self, message: str, is_final: bool = False) -> None:
        super().__init__(message)
        self.is_final = is_final


class Waiting(Failure):
    """Not ready, because of work that is in progress."""


class Refusal(Exception):
    """A user's request is not granted. Its message and its hint are for that user."""

    def __init__(self, message: str, hint: str = "") -> None:
        super().__init__(message)
        self.hint = hint


def log(line: str) -> None:
    print(line, flush=True)


def read_text(path: Path) -> str:
    """Empty if the file does not exist."""
    try:
        return path.read_text(errors="replace")
    except FileNotFoundError:
        return ""


def read_json(path: Path) -> Any:
    """None if the file does not exist."""
    return json.loads(read_text(path) or "null")


def write_file(path: Path, text: str, mode: int = 0o600) -> bool:
    """Replaces the file atomically. False if it already has this text."""
    if path.is_file() and read_text(path) == text:
        return False
    path.parent.mkdir(parents=True, exist_ok=True)
    descriptor, draft = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
    try:
        with open(descriptor, "w") as file:
            os.fchmod(descriptor, mode)
            file.write(text)
        commit(Path(draft), path)
    finally:
        Path(draft).unlink(missing_ok=True)
    return True


def link(path: Path, target: Path) -> None:
    """Replaces the symbolic link atomically."""
    if path.is_symlink() and path.readlink() == target:
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name(f".{path.name}.new")
    new.unlink(missing_ok=True)
    new.symlink_to(target)
    new.replace(path)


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


def invocation(unit: str) -> str:
    """systemd's id for this run of a service; empty while it does not run. Starts no program."""
    with suppress(OSError):
        return os.readlink(f"/run/systemd/units/invocation:{unit}")
    return ""


def run(*argv: str | Path, stdin: str = "", timeout: float | None = 120, **options: Any) -> str:
    """Returns the program's output, or raises Failure with its last line before a hint.
    `options`: of Popen."""
    name, pipe = Path(argv[0]).name, subprocess.PIPE
    try:
        child = subprocess.Popen(
            argv, stdin=pipe, stdout=pipe, stderr=pipe, text=True, errors="replace", **options
        )
        output, errors = child.communicate(stdin, timeout)
    except OSError as error:
        raise Failure(f"{name}: {error.strerror}") from error
    except subprocess.TimeoutExpired:
        # Not waited for: a process on a hung mount may not die.
        child.kill()
        raise Failure(f"{name} did not finish in {timeout} s") from None
    if child.returncode != 0:
        reason = errors.strip() or output.strip() or f"exit code {child.returncode}"
        cause = reason.partition("\nhint: ")[0].splitlines()[-1]
        raise Failure(f"{name}: {cause.strip()[:300]}")
    return str(output)


def succeeds(*argv: str | Path, stdin: str = "", timeout: float | None = 60) -> bool:
    try:
        run(*argv, stdin=stdin, timeout=timeout)
    except Failure:
        return False
    return True

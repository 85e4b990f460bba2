"""What an export is asked for, what it returns, and how it runs a program."""

import re
import subprocess
import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_os.system import Refusal

from ..common import without_credentials

MAX_ERROR_LINES = 8
Table = dict[str, Any]


@dataclass
class Job:
    """`platforms`: those of the nodes that will build it. `work` is deleted afterwards."""

    path: Path
    platforms: list[str]
    extras: list[str]
    groups: list[str]
    environment: str
    cache: Path
    work: Path
    notes: list[str] = field(default_factory=list)

    def allow_flags(self, *allowed: str) -> None:
        given = {
            "--extra": self.extras,
            "--dependency-group": self.groups,
            "--environment": self.environment,
        }
        for flag, value in given.items():
            if value and flag not in allowed:
                raise Refusal(f"{flag} does not apply to it", "leave the option out")


@dataclass
class Exported:
    """Paths in `text` start at `folder`. `variables`: an environment.yml to take only those from."""

    text: str
    folder: Path
    variables: str = ""


def read_settings(file: Path) -> str:
    """Without lines of comments, and empty if there is no such file."""
    if not file.is_file():
        return ""
    text = file.read_text(encoding="utf-8-sig", errors="replace")
    return re.sub(r"(?m)^[ \t]*#.*", "", text)


def read_toml(file: Path) -> Table:
    """Empty if there is no such file."""
    try:
        return tomllib.loads(file.read_text(encoding="utf-8-sig")) if file.is_file() else {}
    except ValueError as error:
        raise Refusal(f"{file.name} is not valid TOML: {error}", "correct that file") from error


def value_at(table: Table, path: str) -> Any:
    """By a dotted key; None if it is missing."""
    value: Any = table
    for key in path.split("."):
        value = value.get(key) if isinstance(value, dict) else None
    return value


def has_table(table: Table, path: str) -> bool:
    return value_at(table, path) is not None


def run(argv: list[str | Path], name: str, hint: str) -> subprocess.CompletedProcess[str]:
    """A failure is reported with the first lines of the program's own message."""
    ended = subprocess.run(
        argv, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace"
    )
    if ended.returncode == 0:
        return ended
    lines = [line.rstrip() for line in ended.stderr.splitlines() if line.strip()]
    start = next((n for n, line in enumerate(lines) if re.match(r"(?i)\s*(error|×)", line)), 0)
    lines = lines[start:]
    if len(lines) > MAX_ERROR_LINES:
        lines[MAX_ERROR_LINES // 2 : -MAX_ERROR_LINES // 2] = ["..."]
    output = "".join(f"\n  {line[:400]}" for line in lines) or f" code {ended.returncode}"
    raise Refusal(f"{name} cannot export it:{without_credentials(output)}", hint)

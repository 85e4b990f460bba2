"""Paths, the recipe's format, and checks of values from other nodes."""

import hashlib
import platform
import re
from pathlib import Path
from typing import Any, TypedDict

ROOT = Path("/opt/cluster-os")
ENVS = ROOT / "envs"
STATE = Path("/var/lib/cluster-os-environments")
RUN = Path("/run/cluster-os-environments")
# The images of a backup, by NAME/VERSION. They are used in place of a new build.
RESTORED = STATE / "restored-v1.json"
# Inside an image.
INFO = ".cluster-os"
TOOL = Path(__file__).resolve().parent.parent
PLATFORM = {"x86_64": "linux-64"}.get(platform.machine(), f"linux-{platform.machine()}")
# That of a data set.
ANY_PLATFORM = "any"
VERSION = re.compile(r"[0-9a-f]{10}")
SHA256 = re.compile(r"[0-9a-f]{64}")


class Recipe(TypedDict):
    """What `cluster-os env` makes of the user's file. `explicit` replaces channels and specs."""

    channels: list[str]
    specs: list[str]
    explicit: list[str]
    pip: list[str]
    variables: dict[str, str]
    cuda: str


class Job(TypedDict):
    name: str
    version: str
    recipe: Recipe


def text(value: object, pattern: re.Pattern[str]) -> str | None:
    return value if isinstance(value, str) and pattern.fullmatch(value) else None


def mapping(value: object) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def without_credentials(text: str) -> str:
    return re.sub(r"(?<=://)[^/@\s]+@|/t/[^/\s]+(?=/)", "", text)


def sha256_of(path: Path) -> str:
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while block := file.read(2**20):
            digest.update(block)
    return digest.hexdigest()

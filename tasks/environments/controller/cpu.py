"""The x86-64 level that environments are solved for, and the level that a built one needs."""

import re
from pathlib import Path
from typing import NamedTuple

from cluster_os.system import read_text
from cluster_os.view import View

from .common import INFO, PLATFORM, RUN, Recipe

# By level, as conda's virtual package __archspec names them.
ARCHSPECS = {1: "x86_64", 2: "x86_64_v2", 3: "x86_64_v3", 4: "x86_64_v4"}
# For a CPU that is not known. Nearly every PC since 2011 has this level.
ASSUMED = 2
# The controller writes it. Builds and users' shells read it.
OF_CLUSTER = RUN / "archspec"
# Comments in a lock.
LEVEL_LINE, NOTE_LINE = "# cpu-level: ", "# note: "
# Builds of conda-forge depend on a lowest version of this package.
MARKER = "_x86_64-microarch-level"
# From this version on numpy needs level 2, and does not declare it.
NUMPY_OF_LEVEL_2 = (2, 4)
MAX_LOCK_BYTES = 2**20
MAX_PACKAGES = 4096
# A package's record has its dependencies before its list of files.
MAX_RECORD_BYTES = 32 * 1024


def lowest(view: View) -> int:
    """Among the nodes that get environments, also those that are off. 0 on another architecture."""
    levels = [
        node.cpu_level or ASSUMED
        for node in view.nodes.values()
        if node.values.get("platform") == "linux-64" or node.id == view.me.id
        if node.cpu_level or node.is_up or node.asleep
    ]
    return min(levels, default=ASSUMED) if PLATFORM == "linux-64" else 0


def requested(recipe: Recipe) -> int:
    """By --cpu-level, or else 0."""
    given = dict(recipe).get("cpu_level") if PLATFORM == "linux-64" else None
    return next((level for level in ARCHSPECS if level == given), 0)


def for_build(recipe: Recipe) -> int:
    """0 on another architecture."""
    if PLATFORM != "linux-64":
        return 0
    written = read_text(OF_CLUSTER).strip()
    level = next((level for level, name in ARCHSPECS.items() if name == written), ASSUMED)
    return requested(recipe) or (min(level, ASSUMED) if "portable" in recipe else level)


class Built(NamedTuple):
    """The level that an environment needs, and the solver's notes on it."""

    level: int = 1
    note: str = ""


def inspect(prefix: Path) -> Built:
    """The packages' own records count too, for images and locks that were made elsewhere."""
    lock = head_of(prefix / INFO / "lock.txt", MAX_LOCK_BYTES)
    levels = re.findall(f"^{LEVEL_LINE}([1-4])$", lock, re.MULTILINE)
    numpy = re.findall(r"(?:/numpy-|# pip numpy==)(\d{1,4})\.(\d{1,4})", lock)
    if PLATFORM == "linux-64" and any(tuple(map(int, each)) >= NUMPY_OF_LEVEL_2 for each in numpy):
        levels.append("2")
    folder = prefix / "conda-meta"
    records = [] if folder.is_symlink() else sorted(folder.glob("*.json"))[:MAX_PACKAGES]
    # The marker's own version is only that of the machine that the lock was solved for.
    if any(record.name.startswith(MARKER) for record in records):
        for record in records:
            levels += re.findall(f'"{MARKER} ?[>=]*([1-4])', head_of(record, MAX_RECORD_BYTES))
    notes = re.findall(f"^{NOTE_LINE}([ -~]+)$", lock, re.MULTILINE)
    return Built(int(max(levels, default=1)), "; ".join(notes))


def head_of(path: Path, size: int) -> str:
    """Users make these files, so no link is followed."""
    if path.parent.is_symlink() or path.is_symlink() or not path.is_file():
        return ""
    with path.open(errors="replace") as file:
        return file.read(size)

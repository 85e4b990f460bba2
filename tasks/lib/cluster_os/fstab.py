"""The disks that `cluster-os disk add` has written to /etc/fstab, and whether they are mounted."""

import os
from dataclasses import dataclass
from pathlib import Path

from .system import read_text

FSTAB = Path("/etc/fstab")
# In the options of such an entry, followed by the disk's use.
MARK = "x-cluster-os="


@dataclass(frozen=True)
class Entry:
    source: str
    folder: Path
    options: tuple[str, ...]

    @property
    def is_missing(self) -> bool:
        return not os.path.ismount(self.folder)


def entry_of(line: str) -> Entry | None:
    fields = line.split()
    if len(fields) < 4 or fields[0].startswith("#") or not fields[1].startswith("/"):
        return None
    return Entry(fields[0], Path(fields[1]), tuple(fields[3].split(",")))


def entries() -> list[Entry]:
    return [entry for line in read_text(FSTAB).splitlines() if (entry := entry_of(line))]


def added() -> dict[str, Entry]:
    """By use."""
    return {
        option.removeprefix(MARK): entry
        for entry in entries()
        for option in entry.options
        if option.startswith(MARK)
    }


def is_disk_missing(path: str) -> bool:
    """Whether the path belongs on one of them that is not mounted."""
    real = Path(path).resolve()
    return any(real.is_relative_to(each.folder) and each.is_missing for each in added().values())

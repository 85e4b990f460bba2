"""What other roles read of a PC that runs from memory. The role live writes it."""

from pathlib import Path

from .system import read_text

FOLDER = Path("/var/lib/cluster-os-live")
# The stick's live.txt: docs/reference/formats.md.
TERMS = FOLDER / "live.txt"
# The root file system, as the stick had it.
ROOT = Path("/run/cluster-os-image/root.squashfs")
# When jobs must have ended, in seconds since 1970. SLURM's job_submit.lua reads it too.
CLOSES = Path("/var/lib/cluster-os-image/closes-v1")
# For users: when the cluster ends, and whether their files are kept. Logins and the console show it.
NOTICE = Path("/etc/motd.d/cluster-os-live")


def is_live() -> bool:
    return TERMS.exists()


def closing_time() -> int | None:
    text = read_text(CLOSES).strip()
    return int(text) if text else None

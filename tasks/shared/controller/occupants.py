"""Who on this node would notice if a folder were unmounted for a moment."""

import os
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path

from cluster_os.system import read_text


def find(mount: Path, uids: Collection[int], proc: Path = Path("/proc")) -> str:
    """A process id, or nothing. Open files are not looked for: with those, umount fails."""
    mounts = [line.split() for line in read_text(proc / "self/mountinfo").splitlines()]
    devices = [f" {fields[2]} " for fields in mounts if fields[4] == str(mount)]
    own = os.readlink(proc / "self/ns/pid")
    for folder in proc.glob("[0-9]*"):
        with suppress(OSError):
            if os.readlink(folder / "ns/pid") != own:
                # A container keeps its bind mount, which would stop working.
                table = read_text(folder / "mountinfo")
                is_user = any(device in table for device in devices)
            else:
                # These may open a file at any time.
                is_job = read_text(folder / "comm") == "slurmstepd\n"
                is_user = is_job or folder.stat().st_uid in uids
            if is_user:
                return folder.name
    return ""

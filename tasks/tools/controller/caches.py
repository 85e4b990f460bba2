"""The users' cache folders on the local disk. Only root can create one, so no user can take
another's name. As a program, it deletes the caches that are no longer used."""

import os
import subprocess
import time
from pathlib import Path

ROOT = Path("/var/cache/cluster-os-users")
UNUSED_DAYS = 14


def delete(path: Path) -> None:
    """rm follows no link, also when the owner swaps a folder for one meanwhile."""
    subprocess.run(["rm", "-rf", "--one-file-system", "--", path], check=False)


def sync(root: Path, uids: dict[str, int]) -> None:
    owners = {folder.name: folder.lstat().st_uid for folder in root.glob("*")}
    stale = [name for name, uid in owners.items() if uids.get(name) != uid and uid != 0]
    missing = [name for name, uid in uids.items() if owners.get(name) != uid]
    for name in stale:
        print(f"delete the cache of {name}")
        delete(root / name)
    for name in missing:
        print(f"create the cache of {name}")
        root.mkdir(exist_ok=True)
        root.chmod(0o755)
        (root / name).mkdir(mode=0o700, exist_ok=True)
        os.chown(root / name, uids[name], -1)


def is_used(cache: Path, since: float) -> bool:
    """Listing a folder changes its access time, so only files count."""
    recent = ["(", "-newerat", f"@{since:.0f}", "-o", "-newerct", f"@{since:.0f}", ")"]
    find = ["find", str(cache), "-xdev", "-type", "f", *recent, "-print", "-quit"]
    return subprocess.run(find, capture_output=True, check=False).stdout != b""


def clean(root: Path, now: float) -> None:
    """A cache goes as a whole: conda takes a package with missing files for a corrupt one."""
    for cache in root.glob("*/*"):
        if not is_used(cache, now - UNUSED_DAYS * 86400):
            delete(cache)


if __name__ == "__main__":
    clean(ROOT, time.time())

"""What a node does for a data set beyond what it does for an environment: its path and its space."""

import shutil
from pathlib import Path

from cluster_os.progress import size_text
from cluster_os.system import link

from .common import ENVS, ROOT
from .image import OF_DATA, OF_USER

LINKS = ROOT / "data"
# A data set leaves this much of the disk free: RESERVE_BYTES in commands/data-nodes.ts.
RESERVE_BYTES = 2 * 2**30


def public_name(name: str) -> str:
    """NAME or USER.NAME, as in its path and its feature."""
    return name.removeprefix(OF_USER).replace(OF_DATA, "")


def offer(defaults: dict[str, str]) -> None:
    links = {LINKS / public_name(name): ENVS / name / version for name, version in defaults.items()}
    for path, target in links.items():
        link(path, target)
    for path in LINKS.iterdir() if LINKS.is_dir() else []:
        if path not in links and path.is_symlink():
            path.unlink()


def lack_of_space(artifact: Path, size: int) -> str:
    """Empty if the rest of this artifact fits."""
    try:
        size -= 512 * artifact.with_suffix(".part").stat().st_blocks
    except FileNotFoundError:
        pass
    free = shutil.disk_usage(next(each for each in artifact.parents if each.exists())).free
    needed = size + RESERVE_BYTES
    return f"the disk is full: {size_text(needed)} must be free" if free < needed else ""


def warning(name: str, node: str, reason: str) -> dict[str, str]:
    return {
        "what": f"{node} lacks the data set {public_name(name)}: {reason[:60]}",
        "fix": "see: cluster-os data list",
    }

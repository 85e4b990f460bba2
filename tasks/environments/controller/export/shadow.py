"""A stand-in for a project's folder, in which uv and pixi may write.

It repeats each folder from / down to the project, with a link for each entry. So `../library` and
a workspace above the project are found, and nothing large is copied.
"""

import os
import shutil
from contextlib import suppress
from pathlib import Path

COPIED = {"pyproject.toml", "uv.lock", "pixi.toml", "pixi.lock"}
LEFT_OUT = {".venv", ".pixi"}


def shadow_root(work: Path) -> Path:
    return work / "shadow"


def make_shadow(folder: Path, work: Path) -> Path:
    """Returns the stand-in of `folder`, which is absolute."""
    shadow = shadow_root(work) / folder.relative_to("/")
    shadow.mkdir(parents=True)
    for real, copy in zip((folder, *folder.parents), (shadow, *shadow.parents), strict=False):
        names: set[str] = set()
        # A folder above the project may allow passing through, but no listing.
        with suppress(PermissionError):
            names = set(os.listdir(real))
        for name in names - LEFT_OUT - set(os.listdir(copy)):
            if name not in COPIED:
                (copy / name).symlink_to(real / name)
            elif real == folder or os.access(real / name, os.R_OK):
                shutil.copyfile(real / name, copy / name)
    return shadow


def unshadowed(text: str, work: Path) -> str:
    """With the real paths in place of those of the stand-in."""
    return text.replace(f"{shadow_root(work)}/", "/")

"""The user's trash, in freedesktop.org's format. The role shared removes what has expired.

JupyterLab imports this module, and VS Code runs it: cluster_trash.py delete|restore PATH.
"""

import errno
import itertools
import os
import shutil
import stat
import subprocess
import sys
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from urllib.parse import quote, unquote_to_bytes

from cluster_common import may_remove, take_over

# Not by XDG_DATA_HOME, which the role shared cannot know.
TRASH = Path.home() / ".local/share/Trash"
FILES, INFO = TRASH / "files", TRASH / "info"
# For the link in the home. The user may have a folder of the first name.
LINK_NAMES = ("Trash", "Trash (deleted files)")
# A file on another mount has to be copied.
MAX_COPY_BYTES = 2**30
# With a number and .trashinfo, a name stays below 255 bytes.
MAX_NAME_BYTES = 230
FULL = (errno.ENOSPC, errno.EDQUOT)


def located(path: Path) -> Path:
    """Follows the links above the last part."""
    return path.parent.resolve() / path.name


def link_in_home() -> Path:
    links = [Path.home() / name for name in LINK_NAMES]
    own = (e for e in links if e.is_symlink() and os.path.realpath(e) == os.path.realpath(FILES))
    return next(own, None) or next((e for e in links if not os.path.lexists(e)), FILES)


def is_trash(path: Path) -> bool:
    return located(path) in (located(link_in_home()), located(FILES))


def is_inside(path: Path) -> bool:
    return located(path).parent.is_relative_to(FILES.resolve())


def info_of(name: str) -> Path:
    return INFO / f"{name}.trashinfo"


def erase(path: Path) -> None:
    if not stat.S_ISDIR(path.lstat().st_mode):
        return path.unlink()
    try:
        shutil.rmtree(path)
    except PermissionError:
        subprocess.run(["chmod", "-Rf", "u+rwX", path], check=False)
        shutil.rmtree(path)


def numbered(name: str, label: object) -> str:
    stem, suffix = os.path.splitext(name)
    return f"{stem} ({label}){suffix}"


def create() -> None:
    for folder in (TRASH, FILES, INFO):
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    if not os.path.lexists(link := link_in_home()):
        with suppress(FileExistsError):
            link.symlink_to(FILES.relative_to(Path.home()))


def reserve(path: Path) -> Path:
    """Writes the record of where the file was, and returns its place in the trash."""
    create()
    # JupyterLab shows no hidden file.
    short = os.fsencode(path.name.lstrip("."))[-MAX_NAME_BYTES:].decode(errors="ignore") or "file"
    lines = [f"Path={quote(os.fsencode(path))}", f"DeletionDate={datetime.now():%FT%T}"]
    for name in itertools.chain([short], (numbered(short, n) for n in itertools.count(2))):
        if not os.path.lexists(FILES / name):
            with suppress(FileExistsError), info_of(name).open("x") as file:
                print("[Trash Info]", *lines, sep="\n", file=file)
                break
    return FILES / name


def size_of(path: Path) -> int:
    below = [] if path.is_symlink() else path.rglob("*")
    return sum(each.lstat().st_size for each in (path, *below))


def move(source: Path, target: Path) -> None:
    """The source stays whole until the target is."""
    try:
        source.rename(target)
        return
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
    if size_of(source) > MAX_COPY_BYTES:
        raise OSError(errno.EFBIG, "over 1 GiB would have to be copied; use a terminal's rm or mv")
    words = ["cp", "-RPT", "--preserve=mode,timestamps", str(source), str(target)]
    copied = subprocess.run(words, capture_output=True, errors="replace", env={"PATH": os.defpath})
    if copied.returncode:
        with suppress(FileNotFoundError):
            erase(target)
        code = next((e for e in FULL if os.strerror(e) in copied.stderr), errno.EIO)
        raise OSError(code, copied.stderr.partition("\n")[0])
    erase(source)


def empty() -> None:
    for entry in FILES.glob("*"):
        delete(entry)


def delete(path: Path) -> Path | None:
    """Returns the file's place in the trash, or None if it is gone for good."""
    if is_trash(path):
        empty()
        return None
    if is_inside(path) or located(FILES).is_relative_to(located(path)):
        erase(path)
        if path.parent.resolve() == FILES.resolve():
            info_of(path.name).unlink(missing_ok=True)
        return None
    take_over(path)
    if not may_remove(path):
        raise PermissionError(errno.EACCES, os.strerror(errno.EACCES))
    try:
        target = reserve(path)
        try:
            move(path, target)
        finally:
            if not os.path.lexists(target):
                info_of(target.name).unlink(missing_ok=True)
        return target
    except OSError as error:
        if error.errno not in FULL:
            raise
    # On a full disk, the user deletes to make room.
    erase(path)
    return None


def origin_of(name: str) -> Path:
    """In the home, for a file that the user has moved into the trash by hand."""
    with suppress(FileNotFoundError):
        for line in info_of(name).read_bytes().splitlines():
            if line.startswith(b"Path="):
                return TRASH.parent / os.fsdecode(unquote_to_bytes(line.removeprefix(b"Path=")))
    return Path.home() / name


def restore(path: Path) -> Path:
    """Returns where it is now: at its old place, or beside a file that has taken that."""
    if not is_inside(path) or not os.path.lexists(path):
        raise FileNotFoundError(errno.ENOENT, "it is not in the trash")
    name, *below = located(path).relative_to(FILES.resolve()).parts
    target = origin = origin_of(name).joinpath(*below)
    labels = itertools.chain(["restored"], (f"restored {n}" for n in itertools.count(2)))
    while os.path.lexists(target):
        target = origin.with_name(numbered(origin.name, next(labels)))
    target.parent.mkdir(parents=True, exist_ok=True)
    move(path, target)
    if not below:
        info_of(name).unlink(missing_ok=True)
    return target


if __name__ == "__main__":
    try:
        print({"delete": delete, "restore": restore}[sys.argv[1]](Path(sys.argv[2])) or "", end="")
    except OSError as failure:
        sys.exit(failure.strerror)

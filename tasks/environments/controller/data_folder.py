"""Reads a folder as a data set: links are followed, and all its readers may read every file."""

import json
import os
import shutil
import stat
import subprocess
import tarfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from cluster_os.progress import size_text
from cluster_os.system import Failure, log

from .common import ANY_PLATFORM, ENVS, ROOT, sha256_of
from .image import pack_command
from .packed import add_trailer

# MAX_ARTIFACT_BYTES of the agent.
MAX_BYTES = 128 * 2**30
MAX_FILES = 5_000_000
PROGRESS_S = 5


class Item(NamedTuple):
    path: str
    size: int
    mode: int


def checked_stat(top: Path, path: str) -> os.stat_result:
    """Others may write the folder, and must not publish through a link what only its reader may see."""
    own = os.lstat(top / path)
    if not stat.S_ISLNK(own.st_mode):
        return own
    if not (top / path).exists():
        raise Failure(f"{top / path} is a link to nothing")
    target = os.stat(top / path)
    if own.st_uid not in (0, os.geteuid(), target.st_uid):
        raise Failure(f"{top / path} is a link by one user to a file of another")
    return target


def survey(top: Path, max_bytes: int = MAX_BYTES) -> list[Item]:
    """Folders come before their contents."""
    items: list[Item] = []
    total, said = 0, time.monotonic()
    pending: list[tuple[str, tuple[Path, ...]]] = [("", ())]
    while pending:
        folder, parents = pending.pop()
        if (real := (top / folder).resolve()) in parents:
            raise Failure(f"{top / folder} is a link to a folder that contains it")
        for name in sorted(os.listdir(top / folder)):
            path = os.path.join(folder, name)
            about = checked_stat(top, path)
            if name == ".ssh":
                raise Failure(f"a data set is copied to every node, and this folder has {path}")
            if stat.S_ISDIR(about.st_mode):
                items.append(Item(path, 0, stat.S_IFDIR | 0o755))
                pending.append((path, (*parents, real)))
            elif stat.S_ISREG(about.st_mode):
                items.append(Item(path, about.st_size, 0o755 if about.st_mode & 0o100 else 0o644))
                total += about.st_size
            else:
                raise Failure(f"{top / path} is neither a file nor a folder")
            if total > max_bytes:
                raise Failure(f"{top} has more than the {size_text(max_bytes)} that it may have")
            if len(items) > MAX_FILES:
                raise Failure(f"{top} has more than {MAX_FILES:,} files and folders")
            if time.monotonic() - said > PROGRESS_S:
                log(f"listing: {len(items):,} files so far")
                said = time.monotonic()
    if all(stat.S_ISDIR(item.mode) for item in items):
        raise Failure(f"{top} has no files")
    return items


def with_progress(items: list[Item]) -> Iterator[Item]:
    total, done, said = sum(item.size for item in items), 0, time.monotonic()
    log(f"reading {sum(not stat.S_ISDIR(item.mode) for item in items):,} files, {size_text(total)}")
    for item in items:
        yield item
        done += item.size
        if time.monotonic() - said > PROGRESS_S:
            log(f"{100 * done // max(total, 1)} % read")
            said = time.monotonic()


def check_space(folder: Path, items: list[Item], copies: int, where: str) -> None:
    needed, free = copies * sum(item.size for item in items), shutil.disk_usage(folder).free
    if needed > free:
        raise Failure(f"packing needs {size_text(needed)} {where}, and {size_text(free)} are free")


def explained(error: OSError) -> Failure:
    return Failure(f"{error.filename}: {error.strerror}" if error.filename else str(error))


def pack_file(name: str, top: Path, output: Path) -> None:
    """The same contents give the same file, and so the same version."""
    part = output.with_name(f".{output.name}.part")
    if not shutil.which("mksquashfs"):
        raise Failure("packing needs mksquashfs: apt install squashfs-tools")
    try:
        items = survey(top)
        check_space(output.parent, items, 1, f"in {output.parent}")
        command = [*pack_command(Path("-"), part, is_data=True), "-tar", "-root-mode", "755"]
        packer = subprocess.Popen(command, stdin=subprocess.PIPE)
        try:
            with suppress(BrokenPipeError), tarfile.open(fileobj=packer.stdin, mode="w|") as tar:
                for item in with_progress(items):
                    add_item(tar, top, item)
            packer.communicate()
        finally:
            packer.kill()
        if packer.wait() != 0:
            raise Failure("mksquashfs has failed")
        add_trailer(part, name, sha256_of(part)[:10], ANY_PLATFORM)
        part.replace(output)
    except OSError as error:
        raise explained(error) from error
    finally:
        part.unlink(missing_ok=True)


def add_item(tar: tarfile.TarFile, top: Path, item: Item) -> None:
    info = tarfile.TarInfo(item.path)
    info.size, info.mode = item.size, stat.S_IMODE(item.mode)
    if stat.S_ISDIR(item.mode):
        info.type = tarfile.DIRTYPE
        return tar.addfile(info)
    with open(top / item.path, "rb") as file:
        about = os.fstat(file.fileno())
        if about.st_size != item.size or not os.path.samestat(about, checked_stat(top, item.path)):
            raise Failure(f"{top / item.path} has changed while it was packed")
        tar.addfile(info, file)


def copy_job(job_file: Path) -> int:
    """In place of the build of a user's own environment: another account packs this copy."""
    job = json.loads(job_file.read_text())
    top, prefix = Path(job["recipe"]["folder"]), ENVS / job["name"] / job["version"]
    os.umask(0o022)
    try:
        items = survey(top, min(job["room"], MAX_BYTES))
        check_space(ROOT, items, 2, "on this node")
        prefix.mkdir(parents=True)
        for item in with_progress(items):
            if stat.S_ISDIR(item.mode):
                (prefix / item.path).mkdir()
            else:
                shutil.copyfile(top / item.path, prefix / item.path)
                (prefix / item.path).chmod(item.mode)
        log("packing")
        return 0
    except (Failure, OSError) as error:
        shutil.rmtree(ENVS, ignore_errors=True)
        message = str(explained(error) if isinstance(error, OSError) else error)
        (ROOT / "error.json").write_text(json.dumps({"message": message}))
        return 1

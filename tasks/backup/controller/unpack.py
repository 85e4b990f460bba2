"""Writes what `restic dump` prints, with the rights of the user who has asked. A file gets its name
only once it is whole."""

import errno
import json
import os
import pwd
import secrets
import sys
import tarfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from cluster_os.progress import estimate, size_text
from cluster_os.view import Values

from .skipped import MAX_NAMED, line_of

PROGRESS_S = 5
ZEROS = bytes(2**16)
READ, ENTER = 4, 1
# These would hit every further file too.
FATAL = (errno.ENOSPC, errno.EDQUOT, errno.EROFS, errno.ENOTCONN, errno.EPIPE)


def may_access(uid: int, groups: list[int], owner: int, group: int, mode: int, access: int) -> bool:
    """An owner may always, as they can change the mode."""
    return uid in (0, owner) or (mode >> 3 if group in groups else mode) & access == access


class Writer:
    def __init__(self, may_overwrite: bool, total_bytes: int, groups: list[int]) -> None:
        self.may_overwrite, self.total_bytes, self.groups = may_overwrite, total_bytes, groups
        self.restored = self.kept = self.skipped = self.done_bytes = 0
        # The new folders above the current file. They get their mode and time last.
        self.folders: list[tuple[Path, tarfile.TarInfo]] = []
        self.began = self.reported_at = time.monotonic()

    def advance(self, count: int) -> None:
        self.done_bytes += count
        if time.monotonic() - self.reported_at > PROGRESS_S:
            self.reported_at, done, total = time.monotonic(), self.done_bytes, self.total_bytes
            share = f"{size_text(done)} of {size_text(total)}{estimate(done, total, self.began)}"
            report({"progress": f"{self.restored} files, {share}"})

    def write_or_skip(self, path: Path, about: tarfile.TarInfo, content: IO[bytes] | None) -> bool:
        access = READ | ENTER if about.isdir() else READ
        try:
            if not may_access(os.getuid(), self.groups, about.uid, about.gid, about.mode, access):
                raise OSError(errno.EACCES, "you had no permission to read it")
            self.write(path, about, content)
            self.advance(0)
            return True
        except OSError as error:
            if error.errno in FATAL:
                raise
            self.skipped += 1
            if self.skipped <= MAX_NAMED:
                report({"progress": f"skipped {line_of(str(path), str(error.strerror))}"})
            return False

    def write(self, path: Path, about: tarfile.TarInfo, content: IO[bytes] | None) -> None:
        if about.isdir():
            if not os.path.lexists(path):
                path.mkdir(mode=0o700)
                set_owner(path, about)
                self.folders.append((path, about))
        elif os.path.lexists(path) and not self.may_overwrite:
            self.kept += 1
            self.advance(about.size)
        else:
            draft = path.with_name(f".restoring-{secrets.token_hex(8)}")
            try:
                if content is None:
                    draft.symlink_to(about.linkname)
                    set_owner(draft, about)
                else:
                    self.copy(content, draft, about)
                # The user may have created it during the copy.
                if os.path.lexists(path) and not self.may_overwrite:
                    draft.unlink()
                    self.kept += 1
                    return
                draft.replace(path)
            except BaseException:
                draft.unlink(missing_ok=True)
                raise
            self.restored += 1

    def copy(self, content: IO[bytes], draft: Path, about: tarfile.TarInfo) -> None:
        descriptor = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with open(descriptor, "wb", buffering=2**20) as file:
            is_hole = False
            while block := content.read(len(ZEROS)):
                if is_hole := block == ZEROS:
                    file.seek(len(block), os.SEEK_CUR)
                else:
                    file.write(block)
                self.advance(len(block))
            if is_hole:
                file.truncate()
            if file.tell() != about.size:
                raise tarfile.ReadError
            file.flush()
            os.fsync(file)
            set_owner(file.fileno(), about)
            set_mode(file.fileno(), about)

    def finish(self, next_path: Path | None = None) -> None:
        """Of the folders that are complete when this path is next, or of all."""
        while self.folders and not (next_path and next_path.is_relative_to(self.folders[-1][0])):
            set_mode(*self.folders.pop())


def set_owner(file: Path | int, about: tarfile.TarInfo) -> None:
    if os.getuid() == 0 or about.gid in os.getgroups():
        uid = -1 if os.getuid() else about.uid
        os.chown(file, uid, about.gid, follow_symlinks=isinstance(file, int))


def set_mode(file: Path | int, about: tarfile.TarInfo) -> None:
    os.chmod(file, about.mode)
    os.utime(file, (about.mtime, about.mtime))


def mode_of(entry: Values) -> int:
    """Go has the sticky and setgid bits elsewhere."""
    mode: int = entry.get("mode", 0)
    return mode & 0o777 | mode >> 11 & 0o1000 | mode >> 12 & 0o2000


def info_of(entry: Values) -> tarfile.TarInfo:
    about = tarfile.TarInfo()
    about.type = tarfile.DIRTYPE if entry["type"] == "dir" else tarfile.REGTYPE
    about.mode = mode_of(entry)
    about.uid, about.gid, about.mtime = entry["uid"], entry["gid"], entry["mtime"]
    about.size = entry.get("size", 0)
    return about


def members_of(archive: tarfile.TarFile) -> Iterator[tarfile.TarInfo]:
    """Each once, also if the archive starts over: see dump.py."""
    first, position, done = None, 0, 0
    while member := archive.next():
        # It would keep every header in memory.
        archive.members.clear()  # type: ignore[attr-defined]
        first = first or member.name
        position = 1 if member.name == first else position + 1
        if position > done:
            done = position
            yield member


def unpack_folder(job: Values, source: IO[bytes], writer: Writer) -> None:
    # A folder's content follows it directly.
    left_out: Path | None = None
    with tarfile.open(fileobj=source, mode="r|") as archive:
        for member in members_of(archive):
            inside = Path(os.path.normpath(Path("/", member.name))).relative_to(
                job["entry"]["path"]
            )
            if (left_out and inside.is_relative_to(left_out)) or (
                member.isfile() and str(inside) in job["pipes"]
            ):
                continue
            writer.finish(job["to"] / inside)
            content = archive.extractfile(member) if member.isfile() else None
            if not writer.write_or_skip(job["to"] / inside, member, content):
                left_out = inside


def unpack(job: Values, source: IO[bytes]) -> Values:
    top, about = Path(job["to"]), info_of(job["entry"])
    writer = Writer(job["overwrite"], job.get("bytes", about.size), job.get("groups", []))
    if about.isfile() and top.is_dir():
        top /= job["entry"]["name"]
    if about.isfile() and os.path.lexists(top) and not job["overwrite"]:
        return {"error": f"{top} exists; give another name with --to, or add --overwrite"}
    for parent in reversed([each for each in top.parents if not os.path.lexists(each)]):
        parent.mkdir(mode=0o700)
        set_owner(parent, about)
        if mode := job["entry"].get("above", {}).get(str(parent)):
            parent.chmod(mode | 0o700)
    writer.write(top, about, source)
    if about.isdir():
        unpack_folder(job, source, writer)
    writer.finish()
    return {
        "to": str(top),
        "restored": writer.restored,
        "kept": writer.kept,
        "skipped": writer.skipped,
    }


def report(message: Values) -> None:
    print(json.dumps(message), flush=True)


def main(text: str) -> None:
    job = json.loads(text)
    account = pwd.getpwuid(job["uid"])
    os.initgroups(account.pw_name, account.pw_gid)
    os.setgid(account.pw_gid)
    os.setuid(account.pw_uid)
    try:
        report(unpack(job, sys.stdin.buffer))
    except tarfile.ReadError:
        report({"error": "the backup's data ends early", "is_cut_off": True})
    except OSError as error:
        report({"error": f"cannot write to {job['to']}: {error.strerror}"})

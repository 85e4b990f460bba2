"""Writes what `restic dump` prints, with the rights of the user who has asked. A file gets its name
only once it is whole."""

import json
import os
import pwd
import secrets
import sys
import tarfile
import time
from pathlib import Path
from typing import IO

from cluster_os.view import Values

PROGRESS_S = 5


class Writer:
    def __init__(self, may_overwrite: bool) -> None:
        self.may_overwrite = may_overwrite
        self.restored = self.kept = self.written = 0
        self.folders: list[tuple[Path, tarfile.TarInfo]] = []
        self.reported_at = time.monotonic()

    def write(self, path: Path, about: tarfile.TarInfo, content: IO[bytes] | None) -> None:
        if about.isdir():
            if not os.path.lexists(path):
                path.mkdir(mode=0o700)
                set_owner(path, about)
                self.folders.append((path, about))
        elif os.path.lexists(path) and not self.may_overwrite:
            self.kept += 1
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
        with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
            while count := file.write(content.read(2**20)):
                self.written += count
                if time.monotonic() - self.reported_at > PROGRESS_S:
                    self.reported_at = time.monotonic()
                    report({"progress": f"{self.restored} files, {self.written >> 20} MiB"})
            if file.tell() != about.size:
                raise tarfile.ReadError
            file.flush()
            os.fsync(file)
            set_owner(file.fileno(), about)
            set_mode(file.fileno(), about)

    def finish(self) -> None:
        for path, about in reversed(self.folders):
            set_mode(path, about)


def set_owner(file: Path | int, about: tarfile.TarInfo) -> None:
    if os.getuid() == 0 or about.gid in os.getgroups():
        uid = -1 if os.getuid() else about.uid
        os.chown(file, uid, about.gid, follow_symlinks=isinstance(file, int))


def set_mode(file: Path | int, about: tarfile.TarInfo) -> None:
    os.chmod(file, about.mode)
    os.utime(file, (about.mtime, about.mtime))


def info_of(entry: Values) -> tarfile.TarInfo:
    about, mode = tarfile.TarInfo(), entry.get("mode", 0)
    about.type = tarfile.DIRTYPE if entry["type"] == "dir" else tarfile.REGTYPE
    # Go has the sticky and setgid bits elsewhere.
    about.mode = mode & 0o777 | mode >> 11 & 0o1000 | mode >> 12 & 0o2000
    about.uid, about.gid, about.mtime = entry["uid"], entry["gid"], entry["mtime"]
    about.size = entry.get("size", 0)
    return about


def unpack(job: Values, source: IO[bytes]) -> Values:
    writer, top, about = Writer(job["overwrite"]), Path(job["to"]), info_of(job["entry"])
    if about.isfile() and top.is_dir():
        top /= job["entry"]["name"]
    if about.isfile() and os.path.lexists(top) and not job["overwrite"]:
        return {"error": f"{top} exists; give another name with --to, or add --overwrite"}
    for parent in reversed([each for each in top.parents if not os.path.lexists(each)]):
        parent.mkdir(mode=0o700)
        set_owner(parent, about)
    writer.write(top, about, source)
    if about.isdir():
        with tarfile.open(fileobj=source, mode="r|") as archive:
            for member in archive:
                inside = Path(os.path.normpath(Path("/", member.name))).relative_to(
                    job["entry"]["path"]
                )
                writer.write(
                    top / inside, member, archive.extractfile(member) if member.isfile() else None
                )
    writer.finish()
    return {"to": str(top), "restored": writer.restored, "kept": writer.kept}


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

"""Lists and copies what students have handed in. Run it as a teacher of the course.

A student controls everything below their folder, and may change it during a copy. So each entry is
opened relative to its open parent, no link is followed, and only the open file is checked.
"""

import csv
import grp
import hashlib
import io
import json
import os
import pwd
import re
import shutil
import stat
from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from itertools import islice
from pathlib import Path

from .system import Failure

GROUPS = Path("/shared/groups")
TEACHERS = "-teachers"
# Of one student's copy. A list applies them to each piece of work.
MAX_BYTES = 100 * 2**20
MAX_ENTRIES = 1000
MAX_DEPTH = 10
TOO_MANY = f"more than {MAX_ENTRIES} files and folders"
FORMULA = re.compile(json.loads(Path(__file__).with_name("formula.json").read_bytes())["pattern"])


@dataclass
class Work:
    """A file or folder at the top of a hand-in folder. All its texts are printable."""

    name: str
    files: int = 0
    size_bytes: int = 0
    # The latest ctime in it, which its owner cannot set back. 0 if nothing could be read.
    changed_s: float = 0
    # Each path that was left out, with the reason.
    skipped: list[str] = field(default_factory=list)
    # Only a submission has one.
    receipt: str = ""
    # Of the paths and contents of its files, if they were read.
    digest: str = ""


def own_courses(as_teacher: bool = False) -> list[str]:
    """The courses of this process's groups."""
    gids = {each.gr_name: each.gr_gid for each in grp.getgrall()}
    own = {name for name, gid in gids.items() if gid in os.getgroups() or os.getuid() == 0}
    return sorted(name for name in own if name + TEACHERS in (own if as_teacher else gids))


def check_teacher(course: str) -> None:
    if course not in own_courses(as_teacher=True):
        raise Failure(
            f"you are not a teacher of {course}: that takes the groups {course} and "
            f"{course}{TEACHERS}, and a new login after they change"
        )


def students_of(course: str) -> list[pwd.struct_passwd]:
    names = set(grp.getgrnam(course).gr_mem) - set(grp.getgrnam(course + TEACHERS).gr_mem)
    return sorted(each for each in pwd.getpwall() if each.pw_name in names)


def folder_of(course: str, student: str) -> Path:
    return GROUPS / course / "hand-in" / student


def printable(name: str) -> str:
    return name if name.isprintable() else ascii(name)


def is_plain(name: str) -> bool:
    """Git takes a folder with a HEAD for a repository, and runs what its configuration names."""
    return name.isprintable() and name[:1] not in ".-" and "/" not in name and name != "HEAD"


class Skipped(Exception):
    """The reason why an entry is left out. Errors of the copy's destination are never this."""


@contextmanager
def opened(name: str | Path, uid: int, parent: int | None = None) -> Iterator[int]:
    def check(about: os.stat_result) -> None:
        if not (stat.S_ISREG(about.st_mode) or stat.S_ISDIR(about.st_mode)):
            raise Skipped("a link or special file")
        # Such as a hard link to a teacher's file.
        if about.st_uid != uid:
            raise Skipped("owned by another user")

    with reading():
        check(os.lstat(name, dir_fd=parent))
        fd = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=parent)
    try:
        check(status_of(fd))
        yield fd
    finally:
        os.close(fd)


@contextmanager
def reading() -> Iterator[None]:
    """On a network file system, an open file fails when its owner deletes it."""
    try:
        yield
    except OSError as error:
        raise Skipped(error.strerror) from error


def status_of(fd: int) -> os.stat_result:
    with reading():
        return os.fstat(fd)


def names_in(fd: int) -> list[str]:
    with reading(), os.scandir(fd) as entries:
        names = [each.name for each in islice(entries, MAX_ENTRIES + 1)]
    if len(names) > MAX_ENTRIES:
        raise Skipped(TOO_MANY)
    return sorted(each for each in names if not each.startswith(".") and each != "__pycache__")


@dataclass
class Walk:
    work: Work
    uid: int
    with_digest: bool = False
    entries: int = 0
    size_bytes: int = 0

    def visit(self, parent: int, path: Path, to: Path | None) -> None:
        self.entries += 1
        try:
            if self.entries > MAX_ENTRIES:
                raise Skipped(TOO_MANY)
            if not is_plain(path.name):
                raise Skipped("the name is not allowed")
            with opened(path.name, self.uid, parent) as fd:
                if stat.S_ISDIR(status_of(fd).st_mode):
                    self.visit_folder(fd, path, to)
                else:
                    self.visit_file(fd, path, to)
        except Skipped as reason:
            self.work.skipped.append(f"{printable(str(path))}: {reason}")

    def record_time(self, fd: int) -> None:
        """Call it after reading, so that a change during the copy counts."""
        self.work.changed_s = max(self.work.changed_s, status_of(fd).st_ctime)

    def visit_folder(self, fd: int, path: Path, to: Path | None) -> None:
        if len(path.parts) > MAX_DEPTH:
            raise Skipped(f"deeper than {MAX_DEPTH} folders")
        names = names_in(fd)
        if to:
            to.mkdir(parents=True)
        for name in names:
            if self.entries >= MAX_ENTRIES:
                self.work.skipped.append(f"the rest of {path}: {TOO_MANY}")
                break
            self.visit(fd, path / name, to / name if to else None)
        try:
            self.record_time(fd)
        except Skipped:
            if to:
                shutil.rmtree(to)
            raise

    def visit_file(self, fd: int, path: Path, to: Path | None) -> None:
        size = status_of(fd).st_size
        if self.size_bytes + size > MAX_BYTES:
            raise Skipped(f"more than {MAX_BYTES >> 20} MiB in all")
        with reading(), open(fd, "rb", closefd=False) as file:
            content = file.read(size) if self.with_digest else b""
        self.record_time(fd)
        if self.with_digest:
            before = os.fsencode(f"{self.work.digest}\0{path}\0")
            self.work.digest = hashlib.sha256(before + content).hexdigest()
        if to:
            if len(path.parts) == 1:
                to.parent.mkdir(parents=True, exist_ok=True)
            to.write_bytes(content)
        self.work.files += 1
        self.work.size_bytes += size
        self.size_bytes += size


def read_work(
    folder: Path,
    uid: int,
    prefix: str = "",
    to: Path | None = None,
    ignored: Collection[str] = (),
    with_digest: bool = False,
    is_exact: bool = False,
) -> list[Work]:
    """The entries of a hand-in folder that are `prefix`, `prefix.*` or `prefix+*`; by default all.

    With `to`, a folder that no student can write, they are also copied into it. A hand-in folder
    that cannot be read gives one entry with no name. With `is_exact`, only `prefix` itself counts,
    and `to` is the path of its copy.
    """
    found = []
    try:
        with opened(folder, uid) as fd:
            walk = Walk(Work(""), uid, with_digest=True)
            for name in (each for each in names_in(fd) if each not in ignored):
                is_similar = not prefix or name.startswith((f"{prefix}.", f"{prefix}+"))
                if name == prefix or (is_similar and not is_exact):
                    work = Work(printable(name))
                    walk = replace(walk, work=work) if to else Walk(work, uid, with_digest)
                    walk.visit(fd, Path(name), to / name if to and not is_exact else to)
                    found.append(work)
    except Skipped as reason:
        return [Work("", skipped=[f"the hand-in folder: {reason}"])]
    return found


def csv_text(rows: Iterable[Iterable[object]]) -> str:
    """No text acts as a formula, also where a spreadsheet splits the lines at semicolons or tabs."""

    def inert(cell: object) -> object:
        return FORMULA.sub("\\1'", cell) if isinstance(cell, str) else cell

    text = io.StringIO()
    csv.writer(text).writerows(map(inert, row) for row in rows)
    return text.getvalue()


def write_csv(path: Path, rows: Iterable[Iterable[object]]) -> None:
    path.write_bytes(csv_text(rows).encode())

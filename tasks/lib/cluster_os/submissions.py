"""Submissions: copies of a student's work that belong to root. docs/use/hand-in.md.

The student's program sends the files to the controller of the role shared, which stores them as
NAME+TIME. The time is in that name, so it survives a restore from the backup.
"""

import os
import pwd
import secrets
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cached_property
from pathlib import Path, PurePosixPath

from . import gradable, hand_in, wire, work_times
from .hand_in import MAX_BYTES, MAX_DEPTH, MAX_ENTRIES, TOO_MANY, Work, is_plain, printable
from .system import Failure, read_json
from .times import shown

SOCKET = Path("/run/cluster-os-hand-in/socket")
# In each submission: {"files": {PATH: BYTES}}.
RECEIPT = ".receipt-v1.json"
STAMP = "%Y-%m-%d %H:%M:%S.%f UTC"
# nbgrader adds it, and finds the student's feedback by it.
SECRET = "submission_secret.txt"
# In an assignment's folder: fetched feedback, and the files that collecting writes.
OF_NBGRADER = ("feedback", "timestamp.txt", SECRET)
MAX_NAME_BYTES = 128
OWNER = 0


@dataclass(frozen=True)
class Submission:
    name: str
    at: datetime
    path: Path

    @cached_property
    def sizes(self) -> dict[str, int]:
        return dict((read_json(self.path / RECEIPT) or {}).get("files", {}))

    def receipt(self) -> str:
        """The student and the teachers see the same text."""
        sizes = [size for name, size in self.sizes.items() if name != SECRET]
        files = f"{len(sizes)} file{'s' * (len(sizes) != 1)}"
        return f"{shown(self.at)}, {files}, {sum(sizes):,} bytes"


def submission_at(path: Path) -> Submission:
    """ValueError: the folder's name is not NAME+TIME."""
    name, _, stamp = path.name.partition("+")
    return Submission(name, datetime.strptime(stamp, STAMP).replace(tzinfo=UTC), path)


def folder_for(course: str, student: pwd.struct_passwd, is_own: bool = False) -> Path:
    """The teachers' folder of a student's submissions, or the student's own, with the same files.

    It has the uid in its name, because a later student may get the same login name.
    """
    top = "receipts" if is_own else "submissions"
    return hand_in.GROUPS / course / top / f"{student.pw_name}@{student.pw_uid}"


def submissions_in(folder: Path, name: str = "") -> list[Submission]:
    """The oldest first; by default of all names."""
    found = []
    with suppress(FileNotFoundError):
        for entry in os.listdir(folder) if folder.lstat().st_uid == OWNER else ():
            with suppress(ValueError):
                found.append(submission_at(folder / entry))
    return sorted((each for each in found if name in ("", each.name)), key=lambda each: each.at)


def work_of(
    course: str,
    student: pwd.struct_passwd,
    prefix: str = "",
    to: Path | None = None,
    is_exact: bool = False,
) -> list[Work]:
    """As `read_work`, for the student's hand-in folder and submissions together."""
    folder, name = hand_in.folder_of(course, student.pw_name), prefix.partition("+")[0]
    found = []
    for each in submissions_in(folder_for(course, student), name):
        if prefix != each.path.name and (is_exact or prefix != name):
            continue
        work = Work(each.path.name, len(each.sizes), sum(each.sizes.values()))
        if to:
            work, *_ = hand_in.read_work(
                each.path.parent, OWNER, each.path.name, to, is_exact=is_exact
            )
        work.changed_s, work.receipt = each.at.timestamp(), each.receipt()
        found.append(work)
    # A student could give a folder of their own the name of a submission.
    taken = {each.name for each in found}
    copied_in = hand_in.read_work(folder, student.pw_uid, prefix, to, taken, is_exact=is_exact)
    work_times.apply(copied_in, folder, student.pw_uid, folder_for(course, student))
    return copied_in + found


def handed_in(course: str, prefix: str = "") -> Iterator[tuple[str, list[Work]]]:
    """Each student's login name and work."""
    for each in hand_in.students_of(course):
        yield each.pw_name, work_of(course, each, prefix)


def check_name(name: str) -> None:
    if not name or not is_plain(name) or "+" in name or len(name.encode()) > MAX_NAME_BYTES:
        raise Failure(f"{name!r} is not a valid name of work; give one such as week1")


def check_sizes(sizes: dict[str, int]) -> None:
    """Refuses what a teacher's copy would leave out."""
    if not sizes:
        raise Failure("it has no files")
    for name, size in sizes.items():
        parts = name.split("/")
        if not all(each and is_plain(each) for each in parts) or type(size) is not int or size < 0:
            raise Failure(f"the name or size of {printable(name)} is not allowed")
        if len(parts) > MAX_DEPTH:
            raise Failure(f"{name} is deeper than {MAX_DEPTH} folders")
    folders = {each for name in sizes for each in PurePosixPath(name).parents}
    if len(sizes) + len(folders) > MAX_ENTRIES:
        raise Failure(f"it has {TOO_MANY}")
    if (total := sum(sizes.values())) > MAX_BYTES:
        largest = max(sizes, key=lambda name: sizes[name])
        raise Failure(
            f"it has {total / 2**20:.1f} MiB, and the limit is {MAX_BYTES >> 20} MiB; "
            f"the largest file is {largest}"
        )


def gather(
    source: Path, is_ignored: Callable[[Path], bool] = lambda _: False
) -> tuple[dict[str, bytes], list[str]]:
    """Reads the caller's file or folder, without hidden files. Also gives what it has left out."""
    if not source.exists():
        raise Failure(f"there is no file or folder {source}")
    top = source if source.is_dir() else source.parent
    waiting = sorted(source.iterdir()) if source.is_dir() else [source]
    sizes, skipped, count = {}, [], 0
    while waiting:
        path = waiting.pop()
        name = str(path.relative_to(top))
        if path.name.startswith(".") or path.name == "__pycache__" or is_ignored(path):
            continue
        if (count := count + 1) > MAX_ENTRIES:
            raise Failure(f"it has {TOO_MANY}")
        if not is_plain(path.name):
            skipped.append(f"{printable(name)}: the name is not allowed")
        elif path.is_file():
            sizes[name] = path.stat().st_size
        elif path.is_dir() and not path.is_symlink():
            waiting += sorted(path.iterdir())
        else:
            skipped.append(f"{name}: a link or special file")
    check_sizes(sizes)
    return {name: (top / name).read_bytes() for name in sorted(sizes)}, skipped


@contextmanager
def asking(request: dict[str, object]) -> Iterator[wire.Connection]:
    try:
        with wire.request_here(SOCKET, request) as connection:
            yield connection
    except (FileNotFoundError, ConnectionError) as error:
        raise Failure(
            "this node's hand-in service does not answer; try again in a minute, "
            "or in a notebook that you have stopped and started again"
        ) from error


def submit(course: str, name: str, files: dict[str, bytes]) -> Submission:
    """Returns once the copy is stored. Its path is the one that the student can read."""
    check_name(name)
    with asking({"ask": "submit", "course": course, "name": name}) as connection:
        # After a refusal the server reads no more, but its reason is still there.
        with suppress(ConnectionError):
            connection.send({path: len(content) for path, content in files.items()})
            for content in files.values():
                connection.socket.sendall(content)
        stored = connection.result()
    folder = folder_for(course, pwd.getpwuid(os.getuid()), is_own=True)
    return submission_at(folder / stored)


def outbound_of(course: str) -> Path:
    """nbgrader's folder of the released assignments."""
    return hand_in.GROUPS / course / "handouts/.nbgrader" / course / "outbound"


def names_file(course: str) -> Path:
    return outbound_of(course).with_name("names-v1.json")


def present_names(course: str) -> dict[str, str]:
    """Of renamed assignments, by each former name. Receipts and students' folders keep those."""
    return dict(read_json(names_file(course)) or {})


def repetition(course: str, name: str, files: dict[str, bytes]) -> list[str]:
    """A warning if the last submission has the same files: the changes may not be saved."""
    own = folder_for(course, pwd.getpwuid(os.getuid()), is_own=True)
    # The folders are closed while the service makes them for a class's first submission.
    with suppress(OSError):
        for last in submissions_in(own, name)[-1:]:
            is_same = last.sizes.keys() - {SECRET} == files.keys()
            if is_same and all(gradable.has_content(last.path / k, v) for k, v in files.items()):
                return [
                    f"Nothing has changed since you handed in on {shown(last.at)}. "
                    "If you have worked on it since, save it."
                ]
    return []


def submit_path(
    course: str,
    source: Path,
    is_strict: bool = True,
    is_ignored: Callable[[Path], bool] = lambda _: False,
    review: Callable[[list[str]], None] = lambda _: None,
) -> tuple[Submission, list[str]]:
    """Hands in a folder under its name, or a file under its name without the ending.

    Every way to hand in ends here. Also gives the warnings, which `review` gets before anything is
    stored. Without `is_strict`, work that cannot be graded is only a warning too.
    """
    source = Path(os.path.abspath(source))
    try:
        if (hand_in.GROUPS / course).is_relative_to(source.resolve()):
            raise Failure(f"{source.name} is the course's shared folder; name your own work")
        check_name(name := source.name if source.is_dir() else source.stem)
        name = present_names(course).get(name, name)
        is_assignment = (released := outbound_of(course) / name).is_dir()
        own = [source / each for each in OF_NBGRADER if is_assignment]
        files, skipped = gather(source, lambda path: path in own or is_ignored(path))
        if is_assignment:
            found = gradable.check_assignment(files, released)
        else:
            found = gradable.check_other_work(files, released.parent)
        if found.faults and is_strict:
            raise Failure(". ".join(found.faults))
        warnings = [f"{each}." for each in found.faults] + found.warnings
        warnings += repetition(course, name, files) + [f"Left out {each}" for each in skipped]
        review(warnings)
        secret = {SECRET: secrets.token_hex(64).encode()} if is_assignment else {}
        return submit(course, name, files | secret), warnings
    except (Failure, OSError) as error:
        reason = str(error)
        if isinstance(error, PermissionError) and error.filename:
            reason = f"you may not read {error.filename}"
        raise Failure(f"nothing was handed in, and earlier submissions stay: {reason}") from None


def class_list(course: str) -> dict[str, dict[str, str]]:
    """For a teacher: each student's `email` and `student_number`, by login name."""
    with asking({"ask": "class", "course": course}) as connection:
        return dict(connection.result())

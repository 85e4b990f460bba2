"""Keeps the time of work in a hand-in folder across a restore, which resets every ctime.

Root records each state of a piece of work beside the student's submissions, where the backup has it
too. Work with exactly the names and contents of a recorded state has that state's time.

A record is an empty file, so a restore can add records but never replaces one.
"""

import hashlib
import os
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from .hand_in import Work, read_work

FOLDER = ".times-v1"
# For one student, beside those of the present work.
MAX_RECORDS = 1000


class Record(NamedTuple):
    changed_s: float
    # Of the name and the size. Work of another shape need not be read.
    shape: str
    digest: str

    @property
    def name(self) -> str:
        return f"{self.changed_s!r} {self.shape} {self.digest}"


def shape_of(work: Work) -> str:
    return hashlib.sha256(f"{work.files} {work.size_bytes} {work.name}".encode()).hexdigest()[:16]


def records_in(submissions: Path) -> list[Record]:
    """The oldest first."""
    found = []
    with suppress(FileNotFoundError, PermissionError):
        folder = submissions / FOLDER
        for name in os.listdir(folder) if folder.lstat().st_uid == 0 else ():
            with suppress(ValueError):
                changed, shape, digest = name.split(" ")
                found.append(Record(float(changed), shape, digest))
    return sorted(found)


def record_of(work: Work, folder: Path, uid: int, records: Iterable[Record]) -> Record | None:
    """Reads the work unless its state is recorded. None if it has changed since it was listed."""
    state = work.changed_s, shape_of(work)
    if work.digest:
        return Record(*state, work.digest)
    if known := next((each for each in records if each[:2] == state), None):
        return known
    for again in read_work(folder, uid, work.name, with_digest=True):
        if (again.changed_s, shape_of(again)) == state:
            return Record(*state, again.digest)
    return None


def apply(found: list[Work], folder: Path, uid: int, submissions: Path) -> None:
    """Gives work that is as it once was its time of then."""
    records = records_in(submissions) if found else []
    for work in found:
        shape = shape_of(work)
        earlier = [e for e in records if e.shape == shape and e.changed_s < work.changed_s]
        if earlier and (now := record_of(work, folder, uid, records)):
            same = [each.changed_s for each in earlier if each.digest == now.digest]
            work.changed_s = min(same, default=work.changed_s)


def present(folder: Path, uid: int, records: list[Record]) -> list[Record]:
    states = (record_of(e, folder, uid, records) for e in read_work(folder, uid) if e.files)
    return [each for each in states if each]


def store(submissions: Path, records: list[Record], now: list[Record]) -> None:
    (folder := submissions / FOLDER).mkdir(exist_ok=True)
    for each in set(now) - set(records):
        (folder / each.name).touch(0o444)
    # The first and the last record of present work stay.
    digests = {each.digest for each in now}
    first = {each.digest: each for each in reversed(records) if each.digest in digests}
    for each in [e for e in records if e not in now and e != first.get(e.digest)][:-MAX_RECORDS]:
        (folder / each.name).unlink(missing_ok=True)

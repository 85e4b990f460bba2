"""Stores what students hand in, as root, so that they cannot change it: decision 0041.

It opens no path of a student's. Their own program sends the files' names, and then their bytes.
"""

import grp
import json
import os
import pwd
import shutil
import tempfile
import threading
from collections import defaultdict
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import IO

from cluster_os import hand_in, submissions, wire
from cluster_os.class_changes import with_class_changes
from cluster_os.hand_in import TEACHERS
from cluster_os.system import Failure, fsync
from cluster_os.view import Values, View

from . import course_common
from .group_folders import claim, make_folder
from .system import STATE

# For one student in one course. Only root can delete a submission.
MAX_SUBMISSIONS = 500
MAX_TOTAL_BYTES = 2**30
MAX_LIST_BYTES = 2**22
SILENCE_S = 60
CHUNK_BYTES = 2**20


def read_sizes(reader: IO[bytes]) -> dict[str, int]:
    with suppress(ValueError, RecursionError):
        if isinstance(sizes := json.loads(reader.readline(MAX_LIST_BYTES)), dict):
            submissions.check_sizes(sizes)
            return sizes
    raise Failure("the list of files is not understood")


def copy_bytes(source: IO[bytes], target: IO[bytes], count: int) -> None:
    while count:
        if not (chunk := source.read(min(count, CHUNK_BYTES))):
            raise Failure("the files did not arrive whole")
        count -= target.write(chunk)


def check_room(folder: Path, new_bytes: int) -> None:
    earlier = submissions.submissions_in(folder)
    total = new_bytes + sum(sum(each.sizes.values()) for each in earlier)
    if len(earlier) >= MAX_SUBMISSIONS or total > MAX_TOTAL_BYTES:
        raise Failure(
            f"a student can hand in {MAX_SUBMISSIONS} times and {MAX_TOTAL_BYTES >> 20} MiB in a "
            "course; copy this work into your hand-in folder instead"
        )


def ensure_folder(path: Path, gid: int, mode: int) -> None:
    if not claim(path, mode):
        raise Failure(f"{path} exists with another owner or mode")
    # A change waits for the folder's leases to end, even if it changes nothing.
    if path.lstat().st_mode & 0o777 != mode:
        make_folder(path, gid, mode)


def write_copy(draft: Path, sizes: dict[str, int], content: IO[bytes]) -> None:
    def write(name: str, source: IO[bytes] | bytes) -> None:
        (draft / name).parent.mkdir(parents=True, exist_ok=True)
        with open(os.open(draft / name, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o444), "wb") as file:
            if isinstance(source, bytes):
                file.write(source)
            else:
                copy_bytes(source, file, sizes[name])
            file.flush()
            os.fsync(file.fileno())

    for name in sizes:
        write(name, content)
    write(submissions.RECEIPT, json.dumps({"files": sizes}).encode())


def store(course: str, student: pwd.struct_passwd, name: str, reader: IO[bytes]) -> str:
    """Returns the submission's folder name. Its time is that at which the last byte arrived."""
    submissions.check_name(name)
    sizes = read_sizes(reader)
    # This also shows that /shared is mounted.
    if not hand_in.folder_of(course, student.pw_name).is_dir():
        raise Failure("your hand-in folder is not on this node; try again in a minute")
    with tempfile.TemporaryFile(dir=STATE) as content:
        copy_bytes(reader, content, sum(sizes.values()))
        stored = f"{name}+{datetime.now(UTC):{submissions.STAMP}}"
        content.seek(0)
        theirs, own = (submissions.folder_for(course, student, each) for each in (False, True))
        ensure_folder(hand_in.GROUPS / course, grp.getgrnam(course).gr_gid, 0o750)
        ensure_folder(theirs.parent, grp.getgrnam(course + TEACHERS).gr_gid, 0o750)
        ensure_folder(theirs, 0, 0o755)
        ensure_folder(own.parent, 0, 0o755)
        ensure_folder(own, student.pw_gid, 0o750)
        check_room(theirs, sum(sizes.values()))
        drafts = [each / f".draft {stored[len(name) + 1 :]}" for each in (theirs, own)]
        try:
            write_copy(drafts[0], sizes, content)
            # A folder has one group, so the student and the teachers each need their own.
            shutil.copytree(drafts[0], drafts[1], copy_function=os.link)
            for each in drafts:
                each.rename(each.with_name(stored))
            fsync(theirs)
        finally:
            for each in drafts:
                shutil.rmtree(each, ignore_errors=True)
    return stored


class SubmissionServer:
    def __init__(self) -> None:
        self.view: View | None = None
        # By uid. One submission at a time bounds what a user holds on the node's disk.
        self.turns: dict[int, threading.Lock] = defaultdict(threading.Lock)

    def follow(self, view: View) -> None:
        if view.users is None:
            return
        is_first, self.view = self.view is None, view
        if is_first:
            wire.Server(lambda: view, self.answer).listen_here(submissions.SOCKET, 0o666)

    def members(self, group: str) -> dict[int, Values]:
        users = with_class_changes((self.view and self.view.users) or [])
        return {e["uid"]: e for e in users if any(own["name"] == group for own in e["groups"])}

    def answer(self, connection: wire.Connection, request: Values) -> object:
        course, uid = str(request.get("course")), request["uid"]
        members, teachers = self.members(course), self.members(course + TEACHERS)
        students = {key: each for key, each in members.items() if teachers and key not in teachers}
        if request.get("ask") in ("class", "take-over") and not (
            uid in members and uid in teachers
        ):
            raise Failure("you are not a teacher of that course")
        if request.get("ask") == "take-over":
            common = hand_in.GROUPS / course / "common"
            course_common.take_over(common, str(request.get("path")), uid, students)
            return True
        if request.get("ask") == "class":
            return {
                each["name"]: {
                    "email": each.get("email") or each.get("typed_email", ""),
                    "student_number": each.get("student_number") or "",
                }
                for each in students.values()
            }
        if uid not in students:
            raise Failure("you are not a student of that course")
        connection.socket.settimeout(SILENCE_S)
        with self.turns[uid]:
            return store(course, pwd.getpwuid(uid), str(request.get("name")), connection.reader)

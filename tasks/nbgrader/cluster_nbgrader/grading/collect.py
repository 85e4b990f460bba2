"""`nbgrader collect`, from submissions and hand-in folders. No time comes from a student."""

import pwd
import re
import secrets
from datetime import datetime
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from cluster_os.hand_in import students_of
from cluster_os.submissions import SECRET, work_of
from cluster_os.system import Failure
from cluster_os.times import shown
from nbgrader.exchange import abc, default
from traitlets import Bool

from ..book.history import Change, changing
from ..book.results import Result, results_of, time_of
from ..book.review import reviewed, warn
from ..book.students import add_students
from ..book.transaction import folder_of, opened
from ..notebooks import put
from ..scratch import STAGED, scratch_folder


def choose(change: Change, assignment: Any, result: Result, at: datetime) -> None:
    """That work counts, until the student hands in again in time."""
    if at != result.counts_at:
        choice = {"at": str(at), "until": str(max([at, *result.works, result.at or at]))}
        change.book.facts.put(choice, "choice", assignment.id, result.login)
        if result.counts_at and result.counts_at > at:
            passed = result.receipt(result.counts_at)
            change.lines.append(f"{result.login}: the newer work of {passed} does not count.")
        elif result.score is not None and at == result.at:
            change.lines.append(f"{result.login}: the graded work counts again.")


def choose_latest(change: Change, logins: str = "*") -> None:
    entry = change.book.assignment_named(change.assignment)
    change.lines.append("The last submissions count, even late ones.")
    for login, result in results_of(change.book, entry).items():
        if result.works and fnmatch(login, logins):
            choose(change, entry, result, max(result.works))


class Collect(default.Exchange, abc.ExchangeCollect):
    even_late = Bool(False, help="Take the last submission, even if it is late.").tag(config=True)

    def start(self) -> None:
        top, name = self.coursedir, self.coursedir.assignment_id
        if self.even_late:
            with reviewed(top, "choice", name, warn) as change:
                choose_latest(change, top.student_id)
        with opened(top) as book:
            results = results_of(book, book.assignment_named(name))
        wanted = [each for login, each in results.items() if fnmatch(login, top.student_id)]
        if not wanted:
            raise Failure(f"no student of {top.course_id} matches {top.student_id}")
        self.collect_all(name, wanted, self.update or self.before_duedate or self.even_late)

    def collect_all(self, name: str, results: list[Result], may_replace: bool) -> None:
        with opened(self.coursedir, is_writing=True) as book:
            add_students(book)
        accounts = {each.pw_name: each for each in students_of(self.coursedir.course_id)}
        with scratch_folder(self.coursedir.root) as scratch:
            for each in (e for e in results if e.login in accounts):
                copy = scratch / f"{STAGED}{each.login}"
                done = self.collect(name, accounts[each.login], each, may_replace, copy)
                self.log.info("%s: %s", each.login, done)

    def collect(
        self, name: str, student: pwd.struct_passwd, result: Result, may_replace: bool, copy: Path
    ) -> str:
        """By way of the folder `copy`. Returns what it has done."""
        top, login = self.coursedir, student.pw_name
        target = folder_of(top, "submitted", login, name)
        if result.counts_at and top.get_existing_timestamp(target) == result.counts_at:
            return "already collected"
        if result.counts_at not in result.works:
            for work in work_of(top.course_id, student, name):
                self.warn_of(login, [] if work.files else work.skipped)
            return "already collected" if result.counts_at else "nothing handed in"
        if result.score is not None and result.counts_at != result.at and not may_replace:
            return "other work counts now; --update collects it in place of the graded work"
        chosen = result.works[result.counts_at].name
        copied = work_of(top.course_id, student, chosen, copy, is_exact=True)
        copied = [each for each in copied if each.name == chosen]
        if not copied or not copy.is_dir():
            return f"{chosen} is not a folder with files"
        self.warn_of(login, copied[0].skipped)
        put(copy / "timestamp.txt", f"{(at := time_of(copied[0]))} UTC".encode())
        self.check_secret(login, copy / SECRET)
        if target.exists():
            with changing(top, "collect", name, login) as change:
                change.lines.append(f"{login}: the work of {shown(at)} is collected.")
                change.replace(target, copy)
        else:
            target.parent.mkdir(parents=True, exist_ok=True)
            copy.rename(target)
        return f"collected, handed in {shown(at)}{', late' * (at > (result.due or at))}"

    def warn_of(self, student: str, skipped: list[str]) -> None:
        for each in skipped:
            self.log.warning("%s: skipped %s", student, each)

    def check_secret(self, student: str, path: Path) -> None:
        """The name of the feedback's file follows from it."""
        if not path.is_file() or not re.fullmatch(rb"[0-9a-f]{128}", path.read_bytes()):
            self.log.warning("%s: did not use nbgrader submit, and cannot fetch feedback", student)
            put(path, secrets.token_hex(64).encode())

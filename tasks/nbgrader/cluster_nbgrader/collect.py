"""`nbgrader collect`, from submissions and hand-in folders. No time comes from a student."""

import pwd
import re
import secrets
import shutil
from datetime import datetime
from pathlib import Path

from cluster_os.hand_in import Work, students_of
from cluster_os.submissions import SECRET, work_of
from cluster_os.times import shown
from nbgrader.api import Gradebook
from nbgrader.exchange import abc, default

from .book import add_students, assignment_named
from .class_results import record_of, time_of
from .scratch import scratch_folder


def overwrite(path: Path, text: str) -> None:
    if path.is_dir():
        shutil.rmtree(path)
    path.write_text(text)


class Collect(default.Exchange, abc.ExchangeCollect):
    def start(self) -> None:
        course, assignment = self.coursedir.course_id, self.coursedir.assignment_id
        students = students_of(course)
        with Gradebook(self.coursedir.db_url, course) as book:
            entry = assignment_named(book, assignment)
            self.due = entry.duedate or datetime.max
            self.extended = {e.student_id: e.duedate for e in entry.submissions if e.extension}
            add_students(book)
        wanted = [each for each in students if self.coursedir.student_id in ("*", each.pw_name)]
        if not wanted:
            self.fail(f"No student of {course} matches {self.coursedir.student_id}.")
        for each in wanted:
            self.log.info("%s: %s", each.pw_name, self.collect(each))

    def read(self, student: pwd.struct_passwd, name: str, to: Path | None = None) -> list[Work]:
        found = work_of(self.coursedir.course_id, student, name, to)
        for work in found:
            for each in work.skipped if to or not work.files else ():
                self.log.warning("%s: skipped %s", student.pw_name, each)
        return [work for work in found if work.files]

    def collect(self, student: pwd.struct_passwd) -> str:
        """Returns what it has done."""
        assignment, step = self.coursedir.assignment_id, self.coursedir.submitted_directory
        found = [e for e in self.read(student, assignment) if e.name.split("+")[0] == assignment]
        if not found:
            return "nothing handed in"
        due = self.extended.get(student.pw_name, self.due)
        in_time = [each for each in found if self.before_duedate and time_of(each) <= due]
        chosen = max(in_time or found, key=time_of)
        target = Path(self.coursedir.format_path(step, student.pw_name, assignment))
        if self.coursedir.get_existing_timestamp(target) == time_of(chosen):
            return "already collected"
        if target.exists() and not (self.update or self.before_duedate):
            return "handed in again; --update collects it"
        with scratch_folder(self.coursedir.root) as scratch:
            copied = [e for e in self.read(student, chosen.name, scratch) if e.name == chosen.name]
            copy = scratch / chosen.name
            if not copied or not copy.is_dir():
                return f"{chosen.name} is not a folder with files"
            at = time_of(copied[0])
            overwrite(copy / "timestamp.txt", f"{at} UTC")
            self.check_secret(student.pw_name, copy / SECRET)
            self.remove_earlier(student.pw_name)
            target.parent.mkdir(parents=True, exist_ok=True)
            copy.rename(target)
        return f"collected, handed in {shown(at)}{', late' * (at > due)}"

    def remove_earlier(self, student: str) -> None:
        """With its results, which nbgrader would keep if the new copy is the older work."""
        top = self.coursedir
        for step in (top.feedback_directory, top.autograded_directory, top.submitted_directory):
            if (path := Path(top.format_path(step, student, top.assignment_id))).exists():
                shutil.rmtree(path)
        record_of(top, student, top.assignment_id).unlink(missing_ok=True)

    def check_secret(self, student: str, path: Path) -> None:
        """release_feedback stops at the first submission without a readable secret."""
        if not path.is_file() or not re.fullmatch(rb"[0-9a-f]{128}", path.read_bytes()):
            self.log.warning("%s: did not use nbgrader submit, and cannot fetch feedback", student)
            overwrite(path, secrets.token_hex(64))

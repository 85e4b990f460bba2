"""nbgrader's exchange, without a folder that everybody writes.

Assignments and feedback lie in the course's handouts, and submissions in the hand-in folders. As in
nbgrader, a feedback file has a secret name, in a folder that students cannot list.
"""

import glob
import os
import pwd
import shutil
from pathlib import Path
from typing import Any

from cluster_os.hand_in import GROUPS, folder_of, own_courses, read_work
from nbgrader.exchange import default


def root_of(course: str) -> str:
    return str(GROUPS / course / "handouts/.nbgrader")


class InCourse(default.Exchange):
    def start(self) -> Any:
        course = self.coursedir.course_id
        if course not in own_courses():
            self.fail(f"You are not a member of the course {course}.")
        self.root = root_of(course)
        return super().start()


class ReleaseAssignment(InCourse, default.ExchangeReleaseAssignment):
    def ensure_directory(self, path: str, mode: int) -> None:
        if path != self.inbound_path:
            super().ensure_directory(path, mode)


class FetchAssignment(InCourse, default.ExchangeFetchAssignment):
    pass


class ReleaseFeedback(InCourse, default.ExchangeReleaseFeedback):
    def copy_files(self) -> None:
        # The feedback has a copy of the student's files. nbgrader stops at a folder of such a name.
        for folder in glob.glob(f"{self.src_path}/*.html/"):
            shutil.rmtree(folder)
        super().copy_files()


class FetchFeedback(InCourse, default.ExchangeFetchFeedback):
    def init_src(self) -> None:
        if not Path(self.root, self.coursedir.course_id, "feedback").is_dir():
            self.fail("No feedback has been released yet.")
        super().init_src()


class Submit(InCourse, default.ExchangeSubmit):
    def init_dest(self) -> None:
        course, student = self.coursedir.course_id, pwd.getpwuid(os.getuid()).pw_name
        self.inbound_path = folder_of(course, student)
        if not self.inbound_path.is_dir():
            self.fail(f"You have no hand-in folder in {course}. Only its students have one.")
        self.cache_path = os.path.join(self.cache, course)
        self.add_random_string = False
        self.assignment_filename = f"{student}+{self.coursedir.assignment_id}+{self.timestamp}"

    def copy_files(self) -> None:
        try:
            super().copy_files()
        except (OSError, RuntimeError) as error:
            self.fail(f"Nothing was submitted: {error}")
        # Only a complete copy gets the name that is collected.
        name = self.assignment_filename.partition("+")[2]
        (self.inbound_path / self.assignment_filename).rename(self.inbound_path / name)
        for work in read_work(self.inbound_path, os.getuid(), name):
            for each in work.skipped:
                self.log.warning("Your teachers will not get %s", each)


class List(default.ExchangeList):
    def start(self) -> list[Any]:
        if self.inbound:
            self.fail("To list the submissions, run: cluster-os hand-in list COURSE")
        wanted, found = self.coursedir.course_id, []
        for course in own_courses():
            if wanted in ("", "*", course):
                self.root, self.coursedir.course_id = root_of(course), course
                found += super().start()
        self.coursedir.course_id = wanted
        return found

"""nbgrader's exchange, without a folder that everybody writes.

Assignments and feedback lie in the course's handouts, and submissions go to the node's service.
As in nbgrader, a feedback file has a secret name, in a folder that students cannot list.
"""

from pathlib import Path
from typing import Any

from cluster_os.hand_in import own_courses
from cluster_os.submissions import STAMP
from cluster_os.system import Failure
from nbgrader.exchange import default
from nbgrader.utils import ignore_patterns

from . import student
from .book.names import exchange_of


def root_of(course: str) -> str:
    return str(exchange_of(course).parent)


class InCourse(default.Exchange):
    def start(self) -> Any:
        course = self.coursedir.course_id
        if course not in own_courses():
            self.fail(f"You are not a member of the course {course}.")
        self.root = root_of(course)
        return super().start()


class FetchAssignment(InCourse, default.ExchangeFetchAssignment):
    pass


class FetchFeedback(InCourse, default.ExchangeFetchFeedback):
    def init_src(self) -> None:
        if not Path(self.root, self.coursedir.course_id, "feedback").is_dir():
            self.fail("No feedback has been released yet.")
        super().init_src()


class Submit(InCourse, default.ExchangeSubmit):
    def init_dest(self) -> None:
        """The node's hand-in service chooses it."""

    def review(self, warnings: list[str]) -> None:
        """Before anything is stored. The Assignment List replaces it: it shows no log."""

    def copy_files(self) -> None:
        course = self.coursedir.course_id
        source, cache = Path(self.src_path), Path(self.cache, course)
        # Without max_file_size: work that is too large is refused, not handed in without a file.
        ignored = ignore_patterns(self.coursedir.ignore, self.coursedir.include, None, self.log)

        def is_ignored(path: Path) -> bool:
            return bool(ignored(str(path.parent), [path.name]))

        options = {"is_strict": self.strict, "is_ignored": is_ignored, "review": self.review}
        try:
            stored, warnings = student.submit(course, source, cache, **options)
        except Failure as failure:
            self.fail(str(failure))
        self.log.info("Submitted as: %s %s %s", course, stored.name, f"{stored.at:{STAMP}}")
        self.log.info("Receipt: %s", stored.receipt())
        for each in warnings:
            self.log.warning("%s", each)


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

"""Chooses the course, and starts nbgrader's own command line."""

import argparse
import os
import sys
from functools import cache
from pathlib import Path
from typing import Any

from cluster_os.hand_in import GROUPS, own_courses
from cluster_os.system import Failure
from nbgrader import apps
from nbgrader.apps import NbGrader, dbapp, nbgraderapp

from .book.db_commands import RecordedBook
from .book.transaction import teachers_folder
from .grading.autograde import JobAutograde
from .marks.feedback import WriteFeedback
from .release.generate import Generate

FOR_STUDENTS = {"fetch", "fetch_assignment", "fetch_feedback", "submit"}
WITHOUT_COURSE = {"list", "validate", "update", "quickstart", "generate_config"}


def choose_course(as_teacher: bool) -> str:
    """That of the current folder, or else the only one."""
    for course in own_courses():
        if any(Path.cwd().is_relative_to(top / course) for top in (GROUPS, Path.home())):
            return course
    courses = own_courses(as_teacher)
    if not courses:
        raise Failure(f"you are not a {'teacher' if as_teacher else 'member'} of any course")
    if len(courses) > 1:
        raise Failure(f"choose a course with --course: {', '.join(courses)}")
    return courses[0]


def course_options(words: list[str]) -> list[str]:
    parser = argparse.ArgumentParser("nbgrader", add_help=False, allow_abbrev=False)
    parser.add_argument("--course", "--CourseDirectory.course_id")
    given, others = parser.parse_known_args(words)
    as_teacher = words[0] not in FOR_STUDENTS
    course = given.course or choose_course(as_teacher)
    others.append(f"--CourseDirectory.course_id={course}")
    if not as_teacher:
        return others
    return [*others, f"--CourseDirectory.root={teachers_folder(course)}"]


@cache
def ignore_current_folder() -> None:
    """nbgrader loads settings and modules from there, and it may hold a student's files."""
    NbGrader.load_cwd_config = False
    NbGrader.init_syspath = lambda _: None
    initialize = NbGrader.initialize
    NbGrader.initialize = lambda app, argv=None: initialize(app, argv, str(Path.home()))


def course_app(course: str, name: str) -> Any:
    """With the settings that a command for that assignment has."""
    os.umask(0o002)
    ignore_current_folder()
    settings = {"course_id": course, "root": teachers_folder(course)}
    app = NbGrader()
    app.initialize([f"--CourseDirectory.{key}={value}" for key, value in settings.items()])
    app.coursedir.assignment_id = name
    return app


def use_own_classes() -> None:
    """nbgrader has no settings for these."""
    apps.autogradeapp.Autograde = JobAutograde
    apps.generateassignmentapp.GenerateAssignment = Generate
    apps.generatefeedbackapp.GenerateFeedback = WriteFeedback
    start = dbapp.DbBaseApp.start

    def start_recorded(app: Any) -> None:
        RecordedBook.coursedir, dbapp.Gradebook = app.coursedir, RecordedBook
        start(app)

    dbapp.DbBaseApp.start = start_recorded
    flags = {"even-late": ({"Collect": {"even_late": True}}, "Take the last, even if it is late.")}
    apps.CollectApp.flags.update(flags)
    flags = {
        "anyway": ({"ReleaseAssignment": {"anyway": True}}, "Release it in spite of its trial.")
    }
    apps.ReleaseAssignmentApp.flags.update(flags)


def main() -> None:
    words = sys.argv[1:]
    os.umask(0o002)
    is_help = not words or {"-h", "--help", "--help-all", "--version"} & set(words)
    try:
        if os.getuid() == 0 and not is_help:
            raise Failure("run nbgrader as a teacher or a student, not as root")
        if not is_help and words[0] not in WITHOUT_COURSE:
            words = course_options(words)
    except (Failure, OSError) as failure:
        sys.exit(f"error: {failure}")
    ignore_current_folder()
    use_own_classes()
    sys.argv = ["nbgrader", *words]
    try:
        nbgraderapp.main()
    except KeyboardInterrupt:
        sys.exit(130)
    except Failure as failure:
        sys.exit(f"error: {failure}")

"""The grade book on a shared folder: its locks, its deadlines and its students."""

import logging
import os
import re
import sqlite3
import warnings
from contextlib import suppress
from datetime import UTC, datetime, tzinfo
from pathlib import Path
from typing import Any

from cluster_os import submissions
from cluster_os.hand_in import GROUPS, check_teacher, students_of
from cluster_os.system import Failure
from cluster_os.times import parse_time, shown, split_zone, zone_named
from dateutil import parser
from nbgrader.api import Gradebook, MissingEntry
from sqlalchemy import Engine, event
from traitlets.log import get_logger

# Another teacher's command may be writing. A dead node's lock ends within about a minute.
BUSY_MS = 120_000


def teachers_folder(course: str) -> Path:
    check_teacher(course)
    root = GROUPS / course / "teachers"
    # SQLite would create it without write access for the other teachers.
    os.close(os.open(root / "gradebook.db", os.O_CREAT, 0o660))
    return root


def in_book(at: datetime) -> datetime:
    """In UTC without a zone, as the grade book stores it."""
    return at.astimezone(UTC).replace(tzinfo=None)


def read_any_spelling(text: str) -> datetime:
    def zone(name: str | None, offset_s: int | None) -> tzinfo | int | None:
        return zone_named(name) if name and offset_s is None else offset_s

    is_dotted = bool(re.match(r"\d\d?\.\d\d?\.", text))
    found: datetime = parser.parse(text, tzinfos=zone, dayfirst=is_dotted)
    return found


def deadline_of(text: str, log: logging.Logger) -> datetime:
    """Of `--duedate`. nbgrader's own reader takes the offset +0100 for 100 seconds."""
    due = parse_time(text, UTC, read_any_spelling)
    rest, zone = split_zone(text)
    if zone is None and read_any_spelling(rest).tzinfo is None:
        log.warning("%r has no time zone, and is taken as UTC; add one, such as +0100", text)
    return in_book(due)


def move_deadline(book: Any, assignment: Any, due: datetime | None) -> None:
    """An extension is stored as a duration, but its teacher has typed a date, which stays."""
    for each in assignment.submissions:
        if each.extension is not None:
            is_kept = due and assignment.duedate and each.duedate > due
            each.extension = each.duedate - due if is_kept else None
    assignment.duedate = due
    book.db.commit()


def extend(book: Any, name: str, student: str, due: datetime | None) -> None:
    """None ends the student's extension. nbgrader keeps it in the row of their submission."""
    assignment = book.find_assignment(name)
    if due and not (assignment.duedate and due > assignment.duedate):
        raise Failure("an extension has to end after the assignment's deadline")
    work = book.update_or_create_submission(name, student)
    work.extension = due - assignment.duedate if due else None
    book.db.commit()
    is_untouched = all(
        grade.auto_score is None and grade.manual_score is None
        for notebook in work.notebooks
        for grade in notebook.grades
    )
    if not due and work.timestamp is None and is_untouched:
        book.remove_submission(name, student)


def assignment_named(book: Any, name: str) -> Any:
    try:
        return book.find_assignment(name)
    except MissingEntry:
        raise Failure(f"the course {book.course_id} has no assignment {name}") from None


def add_students(book: Any) -> None:
    """The class list's names and numbers win, as marks are matched by them and it may be corrected."""
    listed: dict[str, dict[str, str]] = {}
    # Collecting must also work in a notebook from before this node had the service.
    with suppress(Failure):
        listed = submissions.class_list(book.course_id)
    known = {each.id: each for each in book.students}
    for each in students_of(book.course_id):
        student = known.get(each.pw_name) or book.add_student(
            each.pw_name, last_name=each.pw_gecos or None
        )
        own = listed.get(each.pw_name, {})
        student.email = student.email or own.get("email") or None
        student.lms_user_id = own.get("student_number") or student.lms_user_id
        # Only a teacher enters a first name.
        if each.pw_gecos and not student.first_name:
            student.last_name = each.pw_gecos
    book.db.commit()


def wait_for_locks(connection: Any, _: Any) -> None:
    if isinstance(connection, sqlite3.Connection):
        connection.execute(f"pragma busy_timeout = {BUSY_MS}")


def fit_gradebook() -> None:
    """nbgrader has no settings for these."""
    event.listen(Engine, "connect", wait_for_locks)
    # Three for each new submission, about nbgrader's own code.
    warnings.filterwarnings("ignore", "Object of type .* not in session")
    original = Gradebook.update_or_create_assignment

    def update_or_create_assignment(book: Any, name: str, **values: Any) -> Any:
        if "duedate" not in values:
            return original(book, name, **values)
        due, log = values.pop("duedate") or None, get_logger()
        due = deadline_of(due, log) if isinstance(due, str) else due
        assignment = original(book, name, **values)
        move_deadline(book, assignment, due)
        log.info("The deadline of %s is %s", name, shown(due) if due else "not set")
        return assignment

    Gradebook.update_or_create_assignment = update_or_create_assignment

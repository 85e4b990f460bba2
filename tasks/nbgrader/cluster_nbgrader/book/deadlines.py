"""Deadlines and extensions. An extension is a date, from which nbgrader's duration follows."""

import re
from datetime import UTC, datetime, time, tzinfo
from typing import Any

from cluster_os.system import Failure
from cluster_os.times import doubts_about, parse_time, shown, zone_named
from dateutil import parser

from .history import Change
from .results import grouped
from .transaction import Book


def read_any_spelling(text: str) -> datetime:
    """A day alone lasts until its end."""

    def zone(name: str | None, offset_s: int | None) -> tzinfo | int | None:
        return zone_named(name) if name and offset_s is None else offset_s

    def read(hour: int) -> datetime:
        default = datetime.combine(datetime.now(), time(hour))
        found: datetime = parser.parse(text, default=default, tzinfos=zone, dayfirst=is_dotted)
        return found

    is_dotted = bool(re.match(r"\d\d?\.\d\d?\.", text))
    if numbers := re.match(r"(\d\d?)[/-](\d\d?)[/-](\d+)", text):
        first, second = int(numbers[1]), int(numbers[2])
        if len(numbers[3]) < 4 or (first != second and max(first, second) <= 12):
            raise Failure(f"{text!r} can mean several days; write the day as 2027-01-31")
    at = read(0)
    return at if at == read(1) else datetime.combine(at, time.max)


def deadline_of(text: str) -> datetime | None:
    """In UTC without a zone, as the grade book stores it. nbgrader's reader misreads offsets."""
    if not text.strip():
        return None
    return parse_time(text, read=read_any_spelling).astimezone(UTC).replace(tzinfo=None)


def extension_of(book: Book, work: Any) -> datetime | None:
    """The date that the teacher typed. Release 1.1 stored only the duration."""
    if stored := book.facts.get("extension", work.assignment_id, work.student_id):
        return datetime.fromisoformat(stored)
    return work.duedate if work.extension and work.assignment.duedate else None


def extensions_of(book: Book, assignment: Any) -> dict[str, datetime]:
    found = {each.student_id: extension_of(book, each) for each in assignment.submissions}
    return {login: until for login, until in sorted(found.items()) if until}


def settle_extensions(book: Book, assignment: Any) -> None:
    due = assignment.duedate
    for each in assignment.submissions:
        until = extension_of(book, each)
        each.extension = until - due if until and due and until > due else None
    book.db.commit()


def move_deadline(change: Change, assignment: Any, due: datetime | None) -> None:
    book, before = change.book, assignment.duedate
    extensions = extensions_of(book, assignment)
    for login, until in extensions.items():
        book.facts.put(str(until), "extension", assignment.id, login)
    assignment.duedate = due
    settle_extensions(book, assignment)
    now = f"The deadline of {assignment.name} is {shown(due) if due else 'not set'}"
    change.lines.append(
        f"{now} (it was {shown(before)})." if before and before != due else f"{now}."
    )
    if due and due != before:
        change.lines += doubts_about(due)
    overtaken = {
        login: f"the extension until {shown(until)} has no effect, unless the deadline moves back"
        for login, until in extensions.items()
        if before and until > before and (not due or until <= due)
    }
    change.lines += grouped(overtaken)


def extend(change: Change, assignment: Any, student: str, until: datetime | None) -> None:
    """None ends the extension. nbgrader keeps it in the row of the student's submission."""
    book = change.book
    if until and not (assignment.duedate and until > assignment.duedate):
        raise Failure("an extension has to end after the assignment's deadline")
    before = extensions_of(book, assignment).get(student)
    change.lines.append(f"{student} has {f'until {shown(until)}' if until else 'no extension'}.")
    if until == before:
        return
    book.update_or_create_submission(assignment.name, student).extension = None
    book.facts.put(until and str(until), "extension", assignment.id, student)
    settle_extensions(book, assignment)
    change.lines += doubts_about(until) if until else []
    if before:
        change.lines.append(f"{student} loses the extension until {shown(before)}.")

"""A class's marks as CSV: in nbgrader's form, and in those that Moodle and Canvas import."""

from typing import Any

from cluster_os.hand_in import csv_text, students_of
from cluster_os.system import Failure

from ..book.results import MARKED, Result, results_of
from ..book.transaction import Book

# Those of nbgrader, and three more.
COLUMNS = """assignment duedate timestamp student_id last_name first_name email raw_score
late_submission_penalty score max_score seconds_late status student_number""".split()
Row = list[object]


def row_of(assignment: Any, student: Any, result: Result | None) -> Row:
    result = result or Result(student.id, assignment.duedate, assignment.max_score, {})
    at, due, score = result.at, result.due, result.score or 0.0
    late_s = at and (max(0, (at - due).total_seconds()) if due else 0)
    person = [student.id, student.last_name, student.first_name, student.email]
    scores = [score + result.penalty, result.penalty, score, result.max_score]
    return [assignment.name, due, at, *person, *scores, late_s, result.state, student.lms_user_id]


def details(book: Book, assignments: list[Any], students: list[Any]) -> list[Row]:
    """A row for each student and assignment."""
    rows: list[Row] = [list(COLUMNS)]
    for assignment in assignments:
        results = results_of(book, assignment)
        rows += [row_of(assignment, each, results.get(each.id)) for each in students]
    return rows


def final_score(result: Result | None) -> float | None:
    """None, which is an empty cell, until all of the work is marked."""
    return round(result.score or 0, 2) if result and result.state == MARKED else None


def table(book: Book, form: str) -> str:
    assignments = [each for each in book.assignments if each.notebooks]
    if form == "details":
        return csv_text(details(book, assignments, book.students))
    names = [each.name for each in assignments]
    results = [results_of(book, each) for each in assignments]
    # Moodle refuses the whole file for a person who is not in its course.
    present = {each.pw_name for each in students_of(book.course_id)}
    rows: list[Row]
    if form == "moodle":
        rows = [["Full name", "Username", "Email address", "ID number", *names]]
    elif form == "canvas":
        rows = [["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *names]]
        rows.append(["Points Possible", "", "", "", "", *(each.max_score for each in assignments)])
    else:
        raise Failure("marks come in the forms moodle, canvas and details")
    for each in (student for student in book.students if student.id in present):
        name = " ".join(filter(None, [each.first_name, each.last_name])) or each.id
        person = [name, each.id, each.email, each.lms_user_id]
        if form == "canvas":
            person = [name, "", each.lms_user_id, each.email or each.id, ""]
        rows.append([*person, *(final_score(own.get(each.id)) for own in results)])
    return csv_text(rows)

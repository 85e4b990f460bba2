"""Each student's result in one assignment, for the page, the downloads and the commands."""

import pwd
from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from cluster_os import submissions
from cluster_os.hand_in import Work, students_of
from cluster_os.submissions import SECRET
from cluster_os.system import read_json, read_text
from cluster_os.times import shown
from nbgrader.api import SubmittedAssignment

from .facts import mark_digests
from .names import feedback_file, names_of
from .transaction import Book, folder_of

NOT_HANDED_IN, NOT_GRADED, OUTDATED = "not handed in", "not graded yet", "out of date"
NOT_MARKED, MARKED = "not marked yet", "marked"
RETURNED, UNRECORDED = "returned", "returned, perhaps with earlier marks"
# The teacher has taken the work of the time `at`, and passed over all other work up to `until`.
Choice = dict[str, str]
# Release 1.1 kept a mark when its question got fewer points.
EXCESS = """select 1 from submitted_assignment s join submitted_notebook n on n.assignment_id = s.id
    join grade g on g.notebook_id = n.id
    left join grade_cells c on c.id = g.cell_id left join task_cells t on t.id = g.cell_id
    where s.assignment_id = ? and s.student_id = ?
    and coalesce(g.manual_score, g.auto_score) > coalesce(c.max_score, t.max_score)"""


@dataclass
class Result:
    login: str
    # The student's own, with an extension. All times are in UTC without a zone.
    due: datetime | None
    max_score: float
    works: dict[datetime, Work]
    state: str = NOT_HANDED_IN
    # Of the work that has the score, or else of that which counts.
    at: datetime | None = None
    counts_at: datetime | None = None
    # After a late penalty. While answers are not marked, it is that of the others.
    score: float | None = None
    penalty: float = 0.0
    why_outdated: str = ""
    # "", RETURNED, UNRECORDED or OUTDATED.
    feedback: str = ""
    notes: list[str] = field(default_factory=list)

    @property
    def is_late(self) -> bool:
        return bool(self.at and self.due and self.at > self.due)

    def receipt(self, at: datetime | None) -> str:
        return ((at in self.works and self.works[at].receipt) or shown(at)) if at else ""

    def standing(self) -> str:
        score = "" if self.score is None else f"{self.score:g} of {self.max_score:g}"
        state = "" if self.state == MARKED else self.state
        feedback = f"feedback {OUTDATED}" * (self.feedback == OUTDATED)
        return ", ".join(filter(None, [score, state, "late" * self.is_late, feedback]))

    def line(self) -> str:
        return ", ".join([self.standing(), *self.notes])


def time_of(work: Work) -> datetime:
    return datetime.fromtimestamp(work.changed_s, UTC).replace(tzinfo=None)


def work_that_counts(
    times: Collection[datetime],
    due: datetime | None,
    graded: datetime | None,
    choice: Choice | None,
) -> datetime | None:
    """The last in time, or else the last. Only newer work in time replaces graded or chosen work."""
    in_time = [each for each in times if not due or each <= due]
    kept = passed = graded
    if choice and not (graded and graded > datetime.fromisoformat(choice["until"])):
        kept, passed = (datetime.fromisoformat(choice[each]) for each in ("at", "until"))
    if passed is None:
        return max(in_time or times, default=None)
    return max((each for each in in_time if each > passed), default=kept)


def record_of(coursedir: Any, student: str, name: str) -> Path:
    """In it, release 1.1 noted whether the marks had reached the grade book."""
    return folder_of(coursedir, "autograded", student, name).with_name(f".{name}.grading-v1.json")


def grading_of(book: Book, assignment: Any, login: str, row: Any) -> dict[str, Any] | None:
    """None if the student has no scores."""
    if not row or (found := book.facts.get("grading", assignment.id, login)):
        return dict(found) if row else None
    record = read_json(record_of(book.coursedir, login, assignment.name)) or {"is_done": True}
    has_copy = folder_of(book.coursedir, "autograded", login, assignment.name).is_dir
    is_graded = record["is_done"] and (row.timestamp or has_copy())
    if not is_graded:
        return None
    excess = book.sql.execute(EXCESS, [assignment.id, login]).fetchall()
    return {"tests": None, "notes": record.get("notes", []), "has_excess": bool(excess)}


def why_outdated(book: Book, assignment: Any, grading: dict[str, Any], due: datetime | None) -> str:
    if grading.get("has_excess"):
        return "a mark exceeds its question's points"
    tests = book.facts.get("tests", assignment.id)
    if tests and (grading["tests"] or tests["first"]) != tests["digest"]:
        return "the tests have changed"
    # Only a course with late penalties records it.
    return "the deadline has changed" if grading.get("due", str(due)) != str(due) else ""


def result_of(book: Book, assignment: Any, login: str, row: Any, works: list[Work]) -> Result:
    due = assignment.duedate
    due = due + row.extension if due and row and row.extension else due
    result = Result(login, due, assignment.max_score, {time_of(each): each for each in works})
    collected = folder_of(book.coursedir, "submitted", login, assignment.name)
    grading = grading_of(book, assignment, login, row)
    # A teacher may have put it there.
    times = {*result.works, book.coursedir.get_existing_timestamp(collected)} - {None}
    choice = book.facts.get("choice", assignment.id, login)
    graded = row.timestamp if grading else None
    result.at = result.counts_at = work_that_counts(times, due, graded, choice)
    if grading:
        result.at, result.penalty = row.timestamp, min(row.score, row.late_submission_penalty)
        result.score = row.score - result.penalty
        result.why_outdated = why_outdated(book, assignment, grading, due)
        if result.counts_at != result.at:
            result.why_outdated = f"the work of {result.receipt(result.counts_at)} counts now"
        waits = NOT_MARKED if row.needs_manual_grade else MARKED
        result.state = OUTDATED if result.why_outdated else waits
        result.notes = [*filter(None, [result.why_outdated]), *grading["notes"]]
    elif result.at or collected.is_dir():
        result.state = NOT_GRADED
    if failure := book.facts.get("failure", assignment.id, login):
        result.notes.append(f"grading failed: {failure}")
    if result.counts_at and (last := max(times, default=result.counts_at)) > result.counts_at:
        result.notes.append(f"handed in again {shown(last)}")
    if result.is_late and due and any(each <= due for each in times) and not result.why_outdated:
        result.notes.append("other work came in time")
    return result


def has_feedback(book: Book, assignment: Any, login: str) -> bool:
    """Release 1.1 did not record that it had returned it."""
    secret = read_text(folder_of(book.coursedir, "feedback", login, assignment.name) / SECRET)
    names = [each.name for each in assignment.notebooks if secret]
    return any(feedback_file(book.course_id, secret, each).is_file() for each in names)


def handed_in(book: Book, student: pwd.struct_passwd, names: list[str]) -> list[Work]:
    for name in (each for each in names if (student.pw_name, each) not in book.works):
        found = submissions.work_of(book.course_id, student, name)
        own = [each for each in found if each.files and each.name.partition("+")[0] == name]
        book.works[student.pw_name, name] = own
    return [each for name in names for each in book.works[student.pw_name, name]]


def results_of(book: Book, assignment: Any, only: str = "") -> dict[str, Result]:
    """By login name: of the course's students, and of former ones whose work is in the book."""
    book.db.commit()
    columns = "student_id timestamp extension score late_submission_penalty needs_manual_grade"
    query = book.db.query(*(getattr(SubmittedAssignment, each) for each in columns.split()))
    query = query.filter(SubmittedAssignment.assignment == assignment)
    rows = {e.student_id: e for e in (query.filter_by(student_id=only) if only else query)}
    names = names_of(book.course_id, assignment.name)
    students = [each for each in students_of(book.course_id) if only in ("", each.pw_name)]
    works = {each.pw_name: handed_in(book, each, names) for each in students}
    digests, results = mark_digests(book.sql, assignment.id, only), {}
    for login in sorted({*works, *rows}):
        result = result_of(book, assignment, login, rows.get(login), works.get(login, []))
        if returned := book.facts.get("feedback", assignment.id, login):
            is_current = returned == digests.get(login) and result.state != OUTDATED
            result.feedback = RETURNED if is_current else OUTDATED
        elif result.score is not None and has_feedback(book, assignment, login):
            result.feedback = UNRECORDED
        results[login] = result
    return results


def grouped(texts: dict[str, str]) -> list[str]:
    """One line for all students with the same text."""
    logins = defaultdict(list)
    for login, text in texts.items():
        logins[text].append(login)
    return [f"{', '.join(names)}: {text}." for text, names in logins.items()]


def affected(before: dict[str, Result], after: dict[str, Result]) -> list[str]:
    def standing(results: dict[str, Result], login: str) -> str:
        return results[login].standing() if login in results else NOT_HANDED_IN

    texts = {}
    for login in sorted({*before, *after}):
        if (old := standing(before, login)) != (new := standing(after, login)):
            texts[login] = f'"{old}" becomes "{new}"'
        elif login in before and login in after and before[login].at != after[login].at:
            texts[login] = "another submission counts"
    return grouped(texts)

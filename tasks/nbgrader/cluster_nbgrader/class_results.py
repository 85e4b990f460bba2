"""Each student's result in one assignment, for the page, the downloads and `autograde`."""

import json
import pwd
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from cluster_os import submissions
from cluster_os.hand_in import Work, students_of
from cluster_os.system import read_json, write_file
from cluster_os.times import shown
from nbgrader.api import SubmittedAssignment

NOT_HANDED_IN, NOT_GRADED = "not handed in", "not graded yet"
NOT_MARKED, MARKED = "not marked yet", "marked"


@dataclass
class Result:
    login: str
    state: str
    # The student's own, with an extension. All times are in UTC without a zone.
    due: datetime | None
    at: datetime | None = None
    receipt: str = ""
    # After a late penalty. While answers are not marked, it is that of the others.
    score: float | None = None
    notes: list[str] = field(default_factory=list)

    @property
    def is_late(self) -> bool:
        return bool(self.at and self.due and self.at > self.due)

    def line(self, max_score: float) -> str:
        score = "" if self.score is None else f"{self.score:g} of {max_score:g}"
        state = "" if self.state == MARKED else self.state
        return ", ".join(filter(None, [score, state, "late" * self.is_late, *self.notes]))


def time_of(work: Work) -> datetime:
    return datetime.fromtimestamp(work.changed_s, UTC).replace(tzinfo=None)


def folder_of(coursedir: Any, step: str, student: str, name: str) -> Path:
    return Path(coursedir.format_path(getattr(coursedir, f"{step}_directory"), student, name))


def record_of(coursedir: Any, student: str, name: str) -> Path:
    """Beside the graded copy, which is there before its marks are. Earlier releases wrote none."""
    return folder_of(coursedir, "autograded", student, name).with_name(f".{name}.grading-v1.json")


def write_record(path: Path, is_done: bool, notes: list[str]) -> None:
    write_file(path, json.dumps({"is_done": is_done, "notes": notes}), 0o664)


def handed_in(course: str, student: pwd.struct_passwd, name: str) -> list[Work]:
    found = submissions.work_of(course, student, name)
    return [each for each in found if each.files and each.name.partition("+")[0] == name]


def result_of(coursedir: Any, assignment: Any, login: str, row: Any, works: list[Work]) -> Result:
    name, due = assignment.name, assignment.duedate
    result = Result(login, NOT_HANDED_IN, due + row.extension if row and row.extension else due)
    collected, graded = (folder_of(coursedir, e, login, name) for e in ("submitted", "autograded"))
    if collected.is_dir():
        result.state, result.at = NOT_GRADED, coursedir.get_existing_timestamp(collected)
        record = read_json(record_of(coursedir, login, name)) or {"is_done": True, "notes": []}
        expected = [f"{each.name}.ipynb" for each in assignment.notebooks]
        result.notes = [f"missing {each}" for each in expected if not (collected / each).is_file()]
        result.notes += record["notes"]
        is_graded = row and record["is_done"] and graded.is_dir() and row.timestamp == result.at
    else:
        # A teacher may have deleted the copies at the end of term.
        is_graded = row and row.timestamp
        result.at = row.timestamp if is_graded else None
    if is_graded:
        result.state = NOT_MARKED if row.needs_manual_grade else MARKED
        result.score = max(0.0, row.score - row.late_submission_penalty)
    newer = [each for each in works if result.at is None or time_of(each) > result.at]
    in_time = [each for each in newer if not result.due or time_of(each) <= result.due]
    # The time of a plain copy also changes in a restore from the backup.
    waiting = newer if result.state == NOT_HANDED_IN else [e for e in in_time if e.receipt]
    if waiting:
        result = Result(login, NOT_GRADED, result.due, max(map(time_of, in_time or waiting)))
    if (last := max(map(time_of, newer), default=None)) and last != result.at:
        result.notes.append(f"handed in again {shown(last)}")
    result.receipt = next((each.receipt for each in works if time_of(each) == result.at), "")
    return result


def results_of(coursedir: Any, book: Any, assignment: Any) -> dict[str, Result]:
    """By login name: of the course's students, and of former ones whose work is in the book."""
    columns = "student_id timestamp extension score late_submission_penalty needs_manual_grade"
    query = book.db.query(*(getattr(SubmittedAssignment, each) for each in columns.split()))
    rows = {e.student_id: e for e in query.filter(SubmittedAssignment.assignment == assignment)}
    course, name = coursedir.course_id, assignment.name
    works = {each.pw_name: handed_in(course, each, name) for each in students_of(course)}
    return {
        login: result_of(coursedir, assignment, login, rows.get(login), works.get(login, []))
        for login in sorted({*works, *rows})
    }

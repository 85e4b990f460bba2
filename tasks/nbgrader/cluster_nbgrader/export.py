"""`nbgrader export`. nbgrader's own CSV neither quotes its cells nor disarms formulas."""

from pathlib import Path
from typing import Any

from cluster_os.hand_in import write_csv
from nbgrader.api import MissingEntry
from nbgrader.plugins import ExportPlugin

# Those of nbgrader, and one more.
COLUMNS = """assignment duedate timestamp student_id last_name first_name email raw_score
late_submission_penalty score max_score seconds_late""".split()


def row_of(book: Any, assignment: Any, student: Any) -> list[object]:
    try:
        work = book.find_submission(assignment.name, student.id)
        at, late_s = work.timestamp, work.total_seconds_late
        score, penalty = work.score, work.late_submission_penalty
    except MissingEntry:
        at, late_s, score, penalty = None, None, 0.0, 0.0
    person = [student.id, student.last_name, student.first_name, student.email]
    scores = [score, penalty, max(0.0, score - penalty), assignment.max_score]
    return [assignment.name, assignment.duedate, at, *person, *scores, late_s]


class SafeCsv(ExportPlugin):
    def export(self, gradebook: Any) -> None:
        rows = [
            row_of(gradebook, assignment, student)
            for assignment in gradebook.assignments
            if not self.assignment or assignment.name in map(str, self.assignment)
            for student in gradebook.students
            if not self.student or student.id in map(str, self.student)
        ]
        # Not in the current folder, which the class may be able to read.
        to = Path(self.to or Path(self.parent.coursedir.root, "grades.csv"))
        write_csv(to, [COLUMNS, *rows])
        self.log.info("Exported the grades to %s", to)

"""`nbgrader export`. nbgrader's own CSV neither quotes its cells nor disarms formulas."""

from pathlib import Path
from typing import Any

from cluster_os.hand_in import write_csv
from nbgrader.plugins import ExportPlugin

from .book import add_students
from .downloads import details


def chosen(entries: list[Any], key: str, wanted: list[object]) -> list[Any]:
    return [each for each in entries if not wanted or getattr(each, key) in map(str, wanted)]


class SafeCsv(ExportPlugin):
    def export(self, gradebook: Any) -> None:
        coursedir = self.parent.coursedir
        add_students(gradebook)
        assignments = chosen(gradebook.assignments, "name", self.assignment)
        students = chosen(gradebook.students, "id", self.student)
        # Not in the current folder, which the class may be able to read.
        to = Path(self.to or Path(coursedir.root, "grades.csv"))
        write_csv(to, details(coursedir, gradebook, assignments, students))
        self.log.info("Exported the grades to %s", to)

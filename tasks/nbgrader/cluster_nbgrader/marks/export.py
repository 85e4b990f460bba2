"""`nbgrader export`. nbgrader's own CSV neither quotes its cells nor disarms formulas."""

from pathlib import Path
from typing import Any

from cluster_os.hand_in import write_csv
from nbgrader.plugins import ExportPlugin

from ..book.students import add_students
from ..book.transaction import opened
from .downloads import details


def chosen(entries: list[Any], key: str, wanted: list[object]) -> list[Any]:
    return [each for each in entries if not wanted or getattr(each, key) in map(str, wanted)]


class SafeCsv(ExportPlugin):
    def export(self, _: Any) -> None:
        coursedir = self.parent.coursedir
        with opened(coursedir, is_writing=True) as book:
            add_students(book)
        with opened(coursedir) as book:
            assignments = chosen(book.assignments, "name", self.assignment)
            rows = details(book, assignments, chosen(book.students, "id", self.student))
        # Not in the current folder, which the class may be able to read.
        write_csv(to := Path(self.to or Path(coursedir.root, "grades.csv")), rows)
        self.log.info("Exported the grades to %s", to)

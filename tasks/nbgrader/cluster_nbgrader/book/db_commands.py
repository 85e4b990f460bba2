"""The grade book of `nbgrader db`, whose changes follow the page's rules and reach the history."""

from typing import Any

from nbgrader.api import Gradebook
from traitlets.log import get_logger

from .deadlines import deadline_of, move_deadline
from .history import changing
from .review import reviewed, warn


class RecordedBook(Gradebook):
    coursedir: Any

    def update_or_create_assignment(self, name: str, duedate: str | None = None, **_: Any) -> None:
        with reviewed(self.coursedir, "deadline", name, warn) as change:
            entry = change.book.update_or_create_assignment(name)
            move_deadline(change, entry, entry.duedate if duedate is None else deadline_of(duedate))
        get_logger().info("%s", change.lines[0])

    def remove_assignment(self, name: str) -> None:
        with changing(self.coursedir, "delete", name) as change:
            change.lines.append(f"{name} is removed from the grade book.")
            change.book.remove_assignment(name)

    def remove_student(self, login: str) -> None:
        with changing(self.coursedir, "delete", "", login) as change:
            change.lines.append(f"{login} is removed from the grade book.")
            change.book.remove_student(login)

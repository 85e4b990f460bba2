"""The requests of the hub's page "Class". The gate runs this as the teacher who asks."""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, time
from functools import partial
from pathlib import Path
from typing import Any

from cluster_os.hand_in import GROUPS, students_of
from cluster_os.page_requests import Request, confirm, serve
from cluster_os.submissions import outbound_of
from cluster_os.system import Failure
from cluster_os.times import in_local_zone, shown
from nbgrader.coursedir import CourseDirectory
from traitlets.config import Config, PyFileConfigLoader

from . import runs
from .book import deadlines, history, review
from .book.names import NAME, checked
from .book.results import Result, results_of
from .book.students import add_students
from .book.transaction import Book, folder_of, opened, teachers_folder
from .marks import downloads, marking

SHOWN_CHANGES = 200


def course_directory(course: str) -> Any:
    """With the teachers' own settings, as the commands have it."""
    root, config = teachers_folder(course), Config()
    if (root / "nbgrader_config.py").exists():
        try:
            config = PyFileConfigLoader("nbgrader_config.py", str(root)).load_config()
        except Exception as error:
            raise Failure(f"teachers/nbgrader_config.py has an error: {error}") from error
    config.CourseDirectory.update(course_id=course, root=str(root))
    return CourseDirectory(config=config)


def row_of(result: Result, name: str, until: datetime | None) -> dict[str, object]:
    keys = ("login", "state", "score", "notes", "is_late", "feedback")
    others = {at: result.receipt(at) for at in sorted(result.works, reverse=True)}
    return {key: getattr(result, key) for key in keys} | {
        "name": name,
        "receipt": result.receipt(result.at),
        "extension": shown(until) if until else "",
        "works": [
            [str(at), text, bool(result.due and at > result.due)] for at, text in others.items()
        ],
    }


class Teacher:
    """Each public method is an action of the page. They import what only they need, as it is slow."""

    def __init__(self, request: Request) -> None:
        self.request, self.course = request, request["course"]
        self.coursedir, self.ask = course_directory(self.course), partial(confirm, request)

    def _source(self, name: str) -> Path:
        return folder_of(self.coursedir, "source", ".", name)

    def _name(self) -> str:
        """A folder that a teacher has made by hand gets its row in the grade book here."""
        name = checked(self.request["name"])
        with opened(self.coursedir) as book:
            is_new = not history.id_of(book, name) and self._source(name).is_dir()
            has_moves = book.facts.get("moves")
        if is_new or has_moves:
            with opened(self.coursedir, is_writing=True) as book:
                history.finish_moves(book)
                if self._source(name).is_dir():
                    book.update_or_create_assignment(name)
        return name

    @contextmanager
    def _reading(self) -> Iterator[tuple[Book, Any]]:
        name = self._name()
        with opened(self.coursedir) as book:
            yield book, book.assignment_named(name)

    def _summary(self, name: str, entry: Any) -> dict[str, object]:
        due = entry and entry.duedate
        local = due and in_local_zone(due)
        has_time = local and local.time() != time.max
        return {
            "name": name,
            "due": shown(due) if due else "",
            "due_day": f"{local:%Y-%m-%d}" if local else "",
            "due_time": f"{local:%H:%M:%S}".removesuffix(":00") if has_time else "",
            "points": entry.max_score if entry else 0,
            "is_released": (outbound_of(self.course) / name).is_dir(),
        }

    def _typed_time(self) -> datetime | None:
        day, hour = self.request["day"].strip(), self.request["time"].strip()
        if hour and not day:
            raise Failure("give a day too; for no deadline, leave both fields empty")
        return deadlines.deadline_of(f"{day} {hour}")

    def assignments(self) -> list[dict[str, object]]:
        folders = [each.name for each in self._source("x").parent.glob("*/")]
        with opened(self.coursedir) as book:
            entries = {each.name: each for each in book.assignments}
            names = dict.fromkeys([*entries, *sorted(folders)])
            return [self._summary(e, entries.get(e)) for e in names if NAME.fullmatch(e)]

    def assignment(self) -> dict[str, object]:
        from .grading.released_tests import unreleased_files

        names = {each.pw_name: each.pw_gecos for each in students_of(self.course)}
        with self._reading() as (book, entry):
            source, extensions = self._source(entry.name), deadlines.extensions_of(book, entry)
            results = results_of(book, entry).items()
            page = self._summary(entry.name, entry) | {
                "source": os.path.relpath(source, GROUPS / self.course),
                "notebooks": sorted(each.name for each in source.glob("[!.]*.ipynb")),
                "zone": f"{in_local_zone(entry.duedate or datetime.now(UTC)):%Z}",
                "rows": [row_of(e, names.get(k, ""), extensions.get(k)) for k, e in results],
                "questions": marking.questions(book, entry),
            }
        unreleased = unreleased_files(self.coursedir, self.request["name"])
        return page | {"unreleased": unreleased, "run": runs.progress(self.request)}

    def create(self) -> list[str]:
        from .release.lifecycle import create

        with opened(self.coursedir) as book:
            return create(book, self.request["name"], self.request["folder"])

    def preview(self) -> str:
        from .release.preview import preview

        return preview(self.course, checked(self.request["name"]))

    def deadline(self) -> list[str]:
        name, due = self._name(), self._typed_time()
        with review.reviewed(self.coursedir, "deadline", name, self.ask) as change:
            deadlines.move_deadline(change, change.book.assignment_named(name), due)
        return change.lines[:1]

    def extension(self) -> list[str]:
        name, student, until = self._name(), self.request["student"], self._typed_time()
        if student not in [each.pw_name for each in students_of(self.course)]:
            raise Failure(f"{student} is not a student of {self.course}")
        with opened(self.coursedir, is_writing=True) as book:
            add_students(book)
        with review.reviewed(self.coursedir, "extension", name, self.ask, student) as change:
            deadlines.extend(change, change.book.assignment_named(name), student, until)
        return change.lines[:1]

    def _manage(self, act: Callable[..., None], *words: str) -> list[str]:
        name = self._name()
        if (runs.progress(self.request) or {}).get("state") == "running":
            raise Failure(f"work on {name} is running; wait until it has ended")
        with history.changing(self.coursedir, act.__name__, name) as change:
            act(change, change.book.assignment_named(name), *words)
            self.ask(change.lines[1:])
        runs.log_of(self.request).unlink(missing_ok=True)
        return change.lines[:1]

    def rename(self) -> list[str]:
        from .release.lifecycle import rename

        return self._manage(rename, self.request["new"])

    def withdraw(self) -> list[str]:
        from .release.lifecycle import withdraw

        return self._manage(withdraw)

    def delete(self) -> list[str]:
        from .release.lifecycle import delete

        return self._manage(delete)

    def history(self) -> dict[str, object]:
        """Of the course, or of the assignment `name`; from before the change `before`."""
        before = self.request["before"]
        with opened(self.coursedir) as book:
            own = history.id_of(book, self.request["name"])
            values = [int(before[:18]) if before.isdecimal() else 2**62, own]
            where = "id < ? and ? in ('', assignment_id)"
            found = history.entries(book, where, values, SHOWN_CHANGES)
        for each in found:
            each["at"] = shown(datetime.fromtimestamp(int(each["at"]), UTC))
        return {"changes": found, "next": found[-1]["id"] if len(found) == SHOWN_CHANGES else ""}

    def undo(self) -> list[str]:
        number = self.request["change"]
        return review.undo(self.coursedir, int(number[:18]) if number.isdecimal() else 0, self.ask)

    def answers(self) -> dict[str, Any]:
        with self._reading() as (book, entry):
            return marking.answers(book, entry, self.request)

    def graded(self) -> str:
        with self._reading() as (book, entry):
            return marking.whole_notebook(book, entry, self.request)

    def mark(self) -> dict[str, Any]:
        name, student = checked(self.request["name"]), self.request["student"]
        with history.changing(self.coursedir, "mark", name, student) as change:
            return marking.save(change, self.request)

    def marks(self) -> str:
        with opened(self.coursedir, is_writing=True) as book:
            add_students(book)
        with opened(self.coursedir) as book:
            return downloads.table(book, self.request["form"])


ACTIONS: dict[str, Callable[[Request], object]] = {
    name: partial(lambda method, request: method(Teacher(request)), each)
    for name, each in vars(Teacher).items()
    if not name.startswith("_")
}


def main() -> None:
    serve(ACTIONS)

"""The requests of the hub's page "Class". The gate runs this as the teacher who asks."""

import os
from collections.abc import Callable
from datetime import datetime
from functools import partial
from html import escape
from pathlib import Path
from typing import Any

from cluster_os import submissions
from cluster_os.hand_in import GROUPS, students_of
from cluster_os.page_requests import Request, serve
from cluster_os.system import Failure
from cluster_os.times import in_local_zone, parse_time, shown
from nbgrader.api import Gradebook
from nbgrader.coursedir import CourseDirectory
from sqlalchemy import text
from traitlets.config import Config, PyFileConfigLoader

from . import book as gradebook
from . import downloads, marking, runs, starter
from .class_results import folder_of, results_of
from .runs import NAME, name_of
from .scratch import scratch_folder
from .student import exchange_of, notebooks_in


def course_directory(course: str) -> Any:
    """With the teachers' own settings, as the commands have it."""
    root, config = gradebook.teachers_folder(course), Config()
    if (root / "nbgrader_config.py").exists():
        try:
            config = PyFileConfigLoader("nbgrader_config.py", str(root)).load_config()
        except Exception as error:
            raise Failure(f"teachers/nbgrader_config.py has an error: {error}") from error
    config.CourseDirectory.update(course_id=course, root=str(root))
    return CourseDirectory(config=config)


def typed_time(typed: str) -> datetime | None:
    return gradebook.in_book(parse_time(typed)) if typed.strip() else None


class Teacher:
    """Each public method is an action of the page."""

    def __init__(self, coursedir: Any, book: Any, request: Request) -> None:
        self.coursedir, self.book, self.request = coursedir, book, request
        self.course = request["course"]

    def _folder(self, step: str, name: str) -> Path:
        return folder_of(self.coursedir, step, ".", name)

    def _entry(self) -> Any:
        """A folder that a teacher has made by hand gets its row in the grade book here."""
        if self._folder("source", name := name_of(self.request)).is_dir():
            return self.book.update_or_create_assignment(name)
        return gradebook.assignment_named(self.book, name)

    def _entry_to_read(self) -> Any:
        """In one transaction, as each statement outside one takes several round trips for its lock."""
        entry = self._entry()
        if self.book.engine.name == "sqlite":
            self.book.db.execute(text("begin"))
        return entry

    def _summary(self, name: str, entry: Any) -> dict[str, object]:
        due = entry and entry.duedate
        return {
            "name": name,
            "due": shown(due) if due else "",
            "due_field": f"{in_local_zone(due):%Y-%m-%dT%H:%M:%S}".removesuffix(":00")
            if due
            else "",
            "points": entry.max_score if entry else 0,
            "is_released": (exchange_of(self.course) / "outbound" / name).is_dir(),
        }

    def assignments(self) -> list[dict[str, object]]:
        entries = {each.name: each for each in self.book.assignments}
        folders = [each.name for each in self._folder("source", "x").parent.glob("*/")]
        names = dict.fromkeys([*entries, *sorted(folders)])
        return [self._summary(name, entries.get(name)) for name in names if NAME.fullmatch(name)]

    def assignment(self) -> dict[str, object]:
        entry = self._entry_to_read()
        names = {each.pw_name: each.pw_gecos for each in students_of(self.course)}
        rows = [
            {key: getattr(each, key) for key in ("login", "state", "score", "notes", "is_late")}
            | {
                "name": names.get(each.login, ""),
                "receipt": each.receipt or (shown(each.at) if each.at else ""),
                "extension": shown(each.due) if each.due and each.due != entry.duedate else "",
            }
            for each in results_of(self.coursedir, self.book, entry).values()
        ]
        source = self._folder("source", entry.name)
        return self._summary(entry.name, entry) | {
            "source": os.path.relpath(source, GROUPS / self.course),
            "notebooks": notebooks_in(source),
            "zone": f"{in_local_zone(entry.duedate or datetime.now()):%Z}",
            "rows": rows,
            "questions": marking.questions(self.coursedir, self.book, entry),
            "run": runs.progress(self.request),
        }

    def create(self) -> list[str]:
        """From a folder in the teacher's home, or else from the starter notebook."""
        name = name_of(self.request)
        if (target := self._folder("source", name)).exists():
            raise Failure(f"the assignment {name} exists")
        files, skipped = {f"{name}.ipynb": starter.NOTEBOOK.encode()}, list[str]()
        if folder := self.request["folder"].strip():
            files, skipped = submissions.gather(Path.home() / folder)
            if not any(each.endswith(".ipynb") and "/" not in each for each in files):
                raise Failure(f"{folder} has no notebook")
        with scratch_folder(self.coursedir.root) as scratch:
            for path, content in files.items():
                (scratch / name / path).parent.mkdir(parents=True, exist_ok=True)
                (scratch / name / path).write_bytes(content)
            target.parent.mkdir(parents=True, exist_ok=True)
            (scratch / name).rename(target)
        return [f"{name} is created.", *(f"Left out {each}" for each in skipped)]

    def preview(self) -> str:
        """It changes neither the grade book nor the release."""
        from . import render

        name, parts = name_of(self.request), []
        with scratch_folder(self.coursedir.root) as scratch:
            option = f"--CourseDirectory.release_directory={scratch.name}"
            warnings = runs.run_now(self.course, name, "generate_assignment", "--no-db", option)
            parts += [render.plain(each, "error") for each in warnings]
            folder = Path(self.coursedir.format_path(scratch.name, ".", name))
            for file in notebooks_in(folder):
                cells, notebook = marking.cells_of(folder / file)
                parts.append(f"<header>{escape(file)}</header>")
                parts += [render.cell_html(e, folder, render.language_of(notebook)) for e in cells]
        return render.document(name, "".join(parts))

    def deadline(self) -> list[str]:
        gradebook.move_deadline(self.book, self._entry(), due := typed_time(self.request["due"]))
        return [f"The deadline is {shown(due)}." if due else "There is no deadline."]

    def extension(self) -> list[str]:
        entry, student = self._entry(), self.request["student"]
        if student not in [each.pw_name for each in students_of(self.course)]:
            raise Failure(f"{student} is not a student of {self.course}")
        if not entry.notebooks:
            raise Failure("release the assignment first")
        gradebook.add_students(self.book)
        gradebook.extend(self.book, entry.name, student, due := typed_time(self.request["due"]))
        return [f"{student} has until {shown(due)}." if due else f"{student} has no extension."]

    def release(self) -> list[str]:
        name = name_of(self.request)
        warnings = runs.run_now(self.course, name, "generate_assignment", "--force")
        warnings += runs.run_now(self.course, name, "release_assignment", "--force")
        return [f"{name} is released.", *warnings]

    def answers(self) -> dict[str, Any]:
        return marking.answers(self.coursedir, self.book, self._entry_to_read(), self.request)

    def mark(self) -> dict[str, Any]:
        return marking.save(self.book, self.request)

    def marks(self) -> str:
        gradebook.add_students(self.book)
        return downloads.table(self.coursedir, self.book, self.request["form"])


def act(method: Callable[[Teacher], object], request: Request) -> object:
    coursedir = course_directory(request["course"])
    with Gradebook(coursedir.db_url, coursedir.course_id) as book:
        return method(Teacher(coursedir, book, request))


def main() -> None:
    gradebook.fit_gradebook()
    methods = {name: each for name, each in vars(Teacher).items() if not name.startswith("_")}
    serve({name: partial(act, each) for name, each in methods.items()})

"""`nbgrader autograde`, without running students' code in this process.

nbgrader's own converter runs twice. The first pass restores the tests, into a scratch folder. A job
array runs those notebooks. The second pass takes their outputs, and writes the grade book.
"""

import logging
import shutil
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from cluster_os.system import read_json
from nbconvert.preprocessors import ExecutePreprocessor
from nbgrader.api import Gradebook, MissingEntry
from nbgrader.converters import Autograde, NbGraderException
from nbgrader.preprocessors import Execute
from nbgrader.utils import temp_attrs
from traitlets.utils.importstring import import_item

from .class_results import folder_of, record_of, results_of, write_record
from .jobs import GradingJobs, code_cells
from .results import failure_of, fill_outputs, has_timed_out
from .scratch import scratch_folder
from .transaction import transaction


def runs_code(step: Any) -> bool:
    kind = import_item(step) if isinstance(step, str) else step
    return issubclass(kind if isinstance(kind, type) else type(kind), ExecutePreprocessor)


class JobAutograde(Autograde):
    assignments: dict[str, list[str]]
    autograde_preprocessors: list[Any]

    def convert_notebooks(self) -> None:
        # --no-execute
        if not Execute(parent=self).enabled:
            super().convert_notebooks()
            return
        self.failures: dict[str, str] = {}
        # By submission and notebook.
        self.tasks: dict[str, dict[str, Path]] = {}
        self.notes: dict[str, list[str]] = defaultdict(list)
        with self.only_warnings():
            due = [each for each in sorted(self.assignments) if self.is_due(each)]
        with scratch_folder(self.coursedir.root) as scratch:
            self.jobs = GradingJobs(scratch, parent=self)
            with temp_attrs(self.coursedir, autograded_directory=f"{scratch.name}/prepared"):
                for count, each in enumerate(due, 1):
                    self.convert_one(each, [self.add_task], is_kept=False)
                    self.log.info("%d of %d submissions are prepared", count, len(due))
            self.run_jobs()
            steps = [self.take_outputs if runs_code(e) else e for e in self.autograde_preprocessors]
            for count, each in enumerate(due, 1):
                self.save(each, steps)
                self.log.info("%d of %d results are saved", count, len(due))
        self.report()
        self.log.info("Graded %d of %d submissions", len(due) - len(self.failures), len(due))
        for submission, reason in sorted(self.failures.items()):
            self.log.error("Not graded: %s: %s", submission, reason)
        if self.failures:
            raise NbGraderException

    @contextmanager
    def only_warnings(self) -> Iterator[None]:
        """nbgrader logs about fifty lines for each student. --debug keeps them."""
        level = self.log.level
        if self.parent.log_level not in (logging.DEBUG, "DEBUG"):
            self.log.setLevel(logging.WARNING)
        try:
            yield
        finally:
            self.log.setLevel(level)

    def names_of(self, submission: str) -> tuple[str, str]:
        """The student and the assignment."""
        about = self.init_single_notebook_resources(self.assignments[submission][0])["nbgrader"]
        return about["student"], about["assignment"]

    def is_due(self, submission: str) -> bool:
        self.notebooks = self.assignments[submission]
        student, name = self.names_of(submission)
        record = record_of(self.coursedir, student, name)
        # A run was cut off. nbgrader would take the copy that it left for a graded one.
        if not (read_json(record) or {"is_done": True})["is_done"]:
            graded = folder_of(self.coursedir, "autograded", student, name)
            shutil.rmtree(graded, ignore_errors=True)
        if is_due := bool(self.init_destination(name, student)):
            write_record(record, False, [])
        return is_due

    def book(self) -> Any:
        return Gradebook(self.coursedir.db_url, self.coursedir.course_id)

    def confirmed_marks(self, submission: str) -> list[str]:
        """The ids of the marks by hand that were given to this very work.

        For other work it clears the tests' scores, as nbgrader keeps that of a deleted cell.
        """
        student, name = self.names_of(submission)
        with self.book() as book:
            try:
                work = book.find_submission(name, student)
            except MissingEntry:
                return []
            grades = [each for notebook in work.notebooks for each in notebook.grades]
            if work.timestamp != self.coursedir.get_existing_timestamp(submission):
                for each in grades:
                    each.auto_score, each.needs_manual_grade = None, True
                book.db.commit()
            return [e.id for e in grades if e.manual_score is not None and not e.needs_manual_grade]

    def convert_one(self, submission: str, steps: list[Callable[..., Any]], is_kept: bool) -> None:
        """One at a time, because nbgrader stops at some faults of a notebook."""
        self.submission = submission
        only = {submission: self.assignments[submission]}
        everyone, usual = self.assignments, self.autograde_preprocessors
        self.assignments, self.autograde_preprocessors = only, steps
        try:
            with transaction(self.coursedir.db_url, is_kept), self.only_warnings():
                confirmed = self.confirmed_marks(submission) if is_kept else []
                super().convert_notebooks()
                # nbgrader asks for every mark by hand to be checked again, also for the same work.
                with self.book() as book:
                    for grade in map(book.find_grade_by_id, confirmed):
                        grade.needs_manual_grade = False
                    book.db.commit()
        except NbGraderException:
            self.failures[submission] = "nbgrader refused it; see its error in the log"
        finally:
            self.assignments, self.autograde_preprocessors = everyone, usual

    def save(self, submission: str, steps: list[Callable[..., Any]]) -> None:
        if submission not in self.failures:
            self.convert_one(submission, steps, is_kept=True)
        failure = self.failures.get(submission)
        record = record_of(self.coursedir, *self.names_of(submission))
        write_record(record, not failure, [failure] if failure else self.notes[submission])

    def report(self) -> None:
        """One line for each student."""
        with self.book() as book:
            names = {self.names_of(each)[1] for each in self.assignments}
            for entry in (each for each in book.assignments if each.name in names):
                for login, result in results_of(self.coursedir, book, entry).items():
                    if fnmatch(login, self.coursedir.student_id):
                        self.log.info("%s, %s: %s", entry.name, login, result.line(entry.max_score))

    def add_task(self, notebook: Any, resources: Any) -> tuple[Any, Any]:
        task = self.jobs.add(notebook, Path(resources["metadata"]["path"]))
        self.tasks.setdefault(self.submission, {})[resources["unique_key"]] = task
        return notebook, resources

    def run_jobs(self) -> None:
        if self.tasks:
            self.jobs.run()
        for submission, tasks in self.tasks.items():
            for reason in filter(None, map(failure_of, tasks.values())):
                self.failures.setdefault(submission, reason)

    def take_outputs(self, notebook: Any, resources: Any) -> tuple[Any, Any]:
        name = resources["unique_key"]
        if not fill_outputs(code_cells(notebook), self.tasks[self.submission][name]):
            self.log.warning("%s/%s crashed or reached a limit", self.submission, name)
            self.notes[self.submission].append(f"{name} crashed or reached a limit")
        if has_timed_out(code_cells(notebook)):
            self.notes[self.submission].append(f"a cell of {name} timed out")
        return notebook, resources

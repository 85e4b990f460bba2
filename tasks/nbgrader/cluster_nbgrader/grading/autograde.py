"""`nbgrader autograde`, without running students' code in this process.

Each submission is prepared in a scratch folder, and a job array runs them. Then one change for
each student stores the scores and the graded copy, so a failure leaves the earlier marks.
"""

import glob
import logging
from collections.abc import Collection
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import nbformat
from cluster_os.system import Failure
from nbconvert.preprocessors import ExecutePreprocessor
from nbgrader import preprocessors as steps
from nbgrader.converters import Autograde

from ..book.history import Change, changing
from ..book.results import NOT_GRADED, Result, grading_of, results_of, why_outdated
from ..book.transaction import Book, folder_of, opened
from ..notebooks import apply, class_of, put, resources_for
from ..scratch import STAGED, scratch_folder
from .attempt import Attempt, prepare
from .jobs import GradingJobs
from .released_tests import Tests, stored_tests
from .saving import save_scores

# restore.py and scores.py do their work. A teacher's own steps run as in nbgrader.
REPLACED = (
    *(steps.ClearOutput, steps.DeduplicateIds, steps.OverwriteKernelspec, steps.OverwriteCells),
    *(steps.CheckCellMetadata, steps.SaveAutoGrades, steps.AssignLatePenalties),
    ExecutePreprocessor,
)


class JobAutograde(Autograde):
    def start(self) -> None:
        if not steps.Execute(parent=self).enabled:
            raise Failure("--no-execute would take the scores from what students have saved")
        top = self.coursedir
        with opened(top) as book:
            names = [e.name for e in book.assignments if fnmatch(e.name, top.assignment_id)]
        for name in names or [top.assignment_id]:
            self.grade(name)

    def is_wanted(self, login: str) -> bool:
        excluded = self.coursedir.student_id_exclude.split(",")
        return fnmatch(login, self.coursedir.student_id) and login not in excluded

    def is_due(self, book: Book, entry: Any, login: str, result: Result | None) -> bool:
        top = self.coursedir
        at = top.get_existing_timestamp(folder_of(top, "submitted", login, entry.name))
        if result is None or result.score is None:
            return True
        # The teacher has passed over the collected work.
        if book.facts.get("choice", entry.id, login) and at != result.counts_at:
            return False
        grading = grading_of(book, entry, login, book.find_submission(entry.name, login))
        is_outdated = at != result.at or why_outdated(book, entry, grading or {}, result.due)
        has_copy = folder_of(top, "autograded", login, entry.name).is_dir()
        return bool(self.force or is_outdated or not has_copy)

    def collected(self, name: str) -> dict[str, Path]:
        """By login name."""
        before, _, after = str(folder_of(self.coursedir, "submitted", "\0", name)).partition("\0")
        found = sorted(glob.glob(f"{glob.escape(before)}*{glob.escape(after)}"))
        return {each[len(before) : len(each) - len(after)]: Path(each) for each in found}

    def grade(self, name: str, only: Collection[str] | None = None) -> list[str]:
        """Gives a summary. Failure: some work has not been graded."""
        folders = {k: each for k, each in self.collected(name).items() if self.is_wanted(k)}
        with opened(self.coursedir) as book:
            if not (entry := book.assignment_named(name)).notebooks:
                raise Failure(f"{name} has no tests yet; release it first")
            tests, results = stored_tests(book, entry), results_of(book, entry)
            version = (book.facts.get("tests", entry.id) or {}).get("digest")
            logins = [each for each in folders if only is None or each in only]
            due = {e: folders[e] for e in logins if self.is_due(book, entry, e, results.get(e))}
        failures = self.run_all(name, due, tests, version) if due else {}
        with opened(self.coursedir, is_writing=True) as book:
            entry = book.assignment_named(name)
            for login in due:
                book.facts.put(failures.get(login), "failure", entry.id, login)
            for login, result in results_of(book, entry).items():
                if self.is_wanted(login):
                    self.log.info("%s, %s: %s", name, login, result.line())
        self.log.info(summary := f"Graded {len(due) - len(failures)} of {len(due)} submissions.")
        if failures:
            raise Failure("; ".join(f"not graded: {k}: {why}" for k, why in failures.items()))
        return [summary]

    def run_all(
        self, name: str, due: dict[str, Path], tests: Tests, version: str | None
    ) -> dict[str, str]:
        """Gives the reason for each that has failed."""
        attempts, failures = {}, {}
        with scratch_folder(self.coursedir.root) as scratch:
            jobs = GradingJobs(scratch, parent=self)
            for count, (login, work) in enumerate(due.items(), 1):
                self.notebooks = sorted(map(str, work.glob("*.ipynb")))
                self.run_pre_convert_hook()
                attempt = prepare(work, tests, scratch / f"{STAGED}{count}", self.config, name)
                self.run_steps(self.sanitize_preprocessors, attempt, name, login)
                attempt.add_to(jobs)
                attempts[login] = attempt
                self.log.info("%d of %d submissions are prepared", count, len(due))
            with jobs.running():
                for count, login in enumerate(due, 1):
                    jobs.wait_for(attempts[login].tasks.values())
                    try:
                        # Its outputs may be large.
                        (attempt := attempts.pop(login)).take_outputs()
                        with changing(self.coursedir, "grade", name, login) as change:
                            self.save(change, attempt, version)
                        self.run_post_convert_hook()
                    except Failure as failure:
                        failures[login] = str(failure)
                    self.log.info("%d of %d results are saved", count, len(due))
        return failures

    def run_steps(self, chosen: list[Any], attempt: Attempt, name: str, login: str) -> None:
        for notebook, each in attempt.notebooks.items():
            path = attempt.folder / f"{notebook}.ipynb"
            resources = resources_for(self.coursedir, name, login, path)
            for step in (e for e in chosen if not issubclass(class_of(e), REPLACED)):
                each.notebook = apply(step, self, each.notebook, resources)

    def save(self, change: Change, attempt: Attempt, version: str | None) -> None:
        book, name, login = change.book, change.assignment, change.student
        entry = book.assignment_named(name)
        before = results_of(book, entry, login).get(login)
        self.run_steps(self.autograde_preprocessors, attempt, name, login)
        grading = save_scores(book, entry, login, attempt) | {"tests": version}
        if "LateSubmissionPlugin" in self.config or "AssignLatePenalties" in self.config:
            grading["due"] = str(book.find_submission(name, login).duedate)
            self.take_penalties(attempt, name, login)
            book.db.expire_all()
        book.facts.put(grading, "grading", entry.id, login)
        for notebook, each in attempt.notebooks.items():
            put(attempt.folder / f"{notebook}.ipynb", nbformat.v4.writes(each.notebook).encode())
        change.replace(folder_of(self.coursedir, "autograded", login, name), attempt.folder)
        after = results_of(book, entry, login)[login]
        was = f" (before: {before.standing()})" if before and before.state != NOT_GRADED else ""
        work = f"the work of {after.receipt(after.at)}" if after.at else "the work"
        change.lines.append(f"{login}: {work} is graded: {after.standing()}{was}.")

    def take_penalties(self, attempt: Attempt, name: str, login: str) -> None:
        step = steps.AssignLatePenalties(parent=self, log=logging.Logger("quiet", logging.ERROR))
        for notebook, each in attempt.notebooks.items():
            path = attempt.folder / f"{notebook}.ipynb"
            step.preprocess(each.notebook, resources_for(self.coursedir, name, login, path))

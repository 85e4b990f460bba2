"""`nbgrader autograde`, without running students' code in this process.

nbgrader's own converter runs twice. The first pass restores the tests, into a scratch folder. A job
array runs those notebooks. The second pass takes their outputs, and writes the grade book.
"""

from collections.abc import Callable
from pathlib import Path
from typing import Any

from nbconvert.preprocessors import ExecutePreprocessor
from nbgrader.converters import Autograde, NbGraderException
from nbgrader.preprocessors import Execute
from nbgrader.utils import temp_attrs
from traitlets.utils.importstring import import_item

from .jobs import GradingJobs, code_cells
from .results import failure_of, fill_outputs
from .scratch import scratch_folder


def runs_code(step: Any) -> bool:
    kind = import_item(step) if isinstance(step, str) else step
    return issubclass(kind if isinstance(kind, type) else type(kind), ExecutePreprocessor)


class JobAutograde(Autograde):
    def convert_notebooks(self) -> None:
        # --no-execute
        if not Execute(parent=self).enabled:
            super().convert_notebooks()
            return
        self.failures: dict[str, str] = {}
        # By submission and notebook.
        self.tasks: dict[str, dict[str, Path]] = {}
        due = [each for each in sorted(self.assignments) if self.is_due(each)]
        with scratch_folder(self.coursedir.root) as scratch:
            self.jobs = GradingJobs(scratch, parent=self)
            with temp_attrs(self.coursedir, autograded_directory=f"{scratch.name}/prepared"):
                self.convert_each(due, [self.add_task])
            self.run_jobs()
            steps = [self.take_outputs if runs_code(e) else e for e in self.autograde_preprocessors]
            self.convert_each([each for each in due if each not in self.failures], steps)
        self.log.info("Graded %d of %d submissions", len(due) - len(self.failures), len(due))
        for submission, reason in sorted(self.failures.items()):
            self.log.error("Not graded: %s: %s", submission, reason)
        if self.failures:
            raise NbGraderException

    def is_due(self, submission: str) -> bool:
        self.notebooks = self.assignments[submission]
        about = self.init_single_notebook_resources(self.notebooks[0])["nbgrader"]
        return bool(self.init_destination(about["assignment"], about["student"]))

    def convert_each(self, submissions: list[str], steps: list[Callable[..., Any]]) -> None:
        """One at a time, because nbgrader stops at some faults of a notebook."""
        for submission in submissions:
            self.submission = submission
            only = {submission: self.assignments[submission]}
            with temp_attrs(self, assignments=only, autograde_preprocessors=steps):
                try:
                    super().convert_notebooks()
                except NbGraderException:
                    self.failures[submission] = "nbgrader refused it; see its error above"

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
        return notebook, resources

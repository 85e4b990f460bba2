"""One folder of work on its way through the sandbox. It touches no grade book."""

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_os.hand_in import printable
from nbformat.v4 import new_notebook

from ..notebooks import copy_files, files_in, read_notebook
from .jobs import GradingJobs, code_cells
from .outputs import fill_outputs, result_of
from .released_tests import Tests
from .restore import Restored, restore
from .scores import Score, scores_of


@dataclass
class Attempt:
    folder: Path
    # The student's changed files that the teacher's have replaced.
    replaced: list[str]
    notebooks: dict[str, Restored] = field(default_factory=dict)
    tasks: dict[str, Path] = field(default_factory=dict)

    def add_to(self, jobs: GradingJobs) -> None:
        for name, each in self.notebooks.items():
            self.tasks[name] = jobs.add(each.notebook, self.folder)

    def take_outputs(self) -> None:
        """Failure: a notebook has not run at all."""
        for name, task in self.tasks.items():
            fill_outputs(code_cells(self.notebooks[name].notebook), result_of(task))

    def scores(self) -> dict[str, dict[str, Score]]:
        return {name: scores_of(each, self.replaced) for name, each in self.notebooks.items()}


def restored_from(path: Path, tests: Tests, strays: list[str]) -> Restored:
    template = tests.templates[path.stem]
    try:
        return restore(read_notebook(path), template)
    # Cells may hold any JSON.
    except Exception:
        reason = f"{path.name} is {'damaged' if path.exists() else 'missing'}"
    reason += f", but there is {printable(strays[0])}" if strays else ""
    empty = restore(new_notebook(), template)
    empty.remarks, empty.doubts = [reason], dict.fromkeys(empty.doubts, reason)
    return empty


def prepare(work: Path, tests: Tests, folder: Path, config: Any, name: str) -> Attempt:
    """Copies the work to `folder`, with the teacher's files."""
    names = files_in(work, tests.coursedir.ignore)
    copy_files(work, names, folder)
    students_own = config.Autograde.get("exclude_overwriting", {}).get(name, [])
    attempt = Attempt(folder, tests.add_files(folder, students_own))
    strays = [e for e in names if e.endswith(".ipynb") and e[:-6] not in tests.templates]
    strays = [each for each in strays if each not in tests.released]
    for each in tests.templates:
        attempt.notebooks[each] = restored_from(folder / f"{each}.ipynb", tests, strays)
    return attempt

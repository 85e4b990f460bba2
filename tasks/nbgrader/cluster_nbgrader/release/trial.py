"""Before a release, the teacher's solution has to get full marks, and the blank version none."""

from typing import Any

from cluster_os.system import Failure

from ..grading.attempt import Attempt, prepare
from ..grading.jobs import GradingJobs
from ..grading.released_tests import Tests
from ..grading.scores import errors_of, title_of
from ..notebooks import apply
from ..scratch import scratch_folder

# A class whose notebooks fill the room must not keep its teacher from releasing.
PATIENCE_S = 45
CURES = {
    "Your solution": "Correct the test or the solution",
    "The blank version": "Look for a solution that goes out, or a test that checks nothing",
}


def first_error(notebook: Any) -> str:
    for number, cell in enumerate(notebook.cells, 1):
        for error in errors_of(cell):
            return f"{title_of(cell, number)} ended with {error.ename}"
    return ""


def findings_of(who: str, attempt: Attempt, tests: Tests) -> list[str]:
    lines = []
    for name, scores in attempt.scores().items():
        for cell in (each for each in tests.templates[name].cells if each.is_test):
            score, wanted = scores[cell.name], cell.points if who == "Your solution" else 0
            if score.points != wanted:
                why = wanted and (score.doubt or first_error(attempt.notebooks[name].notebook))
                got = f"{score.points or 0:g} of {cell.points:g} in {name}.ipynb, cell {cell.name}"
                lines.append(f"{who} gets {got}{f': {why}' if why else ''}. {CURES[who]}.")
    return lines


def trial(parent: Any, name: str, tests: Tests) -> list[str]:
    """Runs both as grading would. Gives a line for each test with another result."""
    if not any(cell.is_test for each in tests.templates.values() for cell in each.cells):
        return []
    parent.log.info("Grading your solution and the blank version")
    with scratch_folder(parent.coursedir.root) as scratch:
        jobs, attempts = GradingJobs(scratch, parent=parent), {}
        for who, work in zip(CURES, (tests.source, tests.release), strict=True):
            attempts[who] = prepare(work, tests, scratch / who, parent.config, name)
            # Only a student's changes matter.
            attempts[who].replaced = []
            attempts[who].add_to(jobs)
        try:
            with jobs.running():
                for attempt in attempts.values():
                    jobs.wait_for(attempt.tasks.values(), PATIENCE_S)
            for attempt in attempts.values():
                attempt.take_outputs()
                for each in attempt.notebooks.values():
                    each.remarks = []
                    apply("nbgrader.preprocessors.IgnorePattern", parent, each.notebook, {})
        except Failure as failure:
            return [f"Your solution could not be graded: {failure}."]
    return [line for who, each in attempts.items() for line in findings_of(who, each, tests)]

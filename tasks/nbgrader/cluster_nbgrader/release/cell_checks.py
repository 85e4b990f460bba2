"""Refuses a teacher's notebook with the cell and the cure, where nbgrader gives a traceback."""

from collections.abc import Callable
from typing import Any

from cluster_os.system import Failure
from nbgrader import preprocessors as steps
from nbgrader import utils
from nbgrader.nbgraderformat import MetadataValidator

from ..book.cells import name_of
from .markers import regions_in

TOOL = 'in JupyterLab\'s "Create Assignment"'
# The step that removes each kind of region, the cells that may have it, and their name there.
REGIONS = {
    "SOLUTION": (steps.ClearSolutions, utils.is_solution, "Autograded answer"),
    "HIDDEN TESTS": (steps.ClearHiddenTests, utils.is_grade, "Autograder tests"),
    "MARK SCHEME": (steps.ClearMarkScheme, utils.is_task, "Manually graded task"),
}


def for_each_cell(notebook: Any, check: Callable[[Any], None]) -> None:
    for number, cell in enumerate(notebook.cells, 1):
        try:
            check(cell)
        except Failure as failure:
            start = cell.source.strip().partition("\n")[0][:40]
            name = cell.metadata.get("nbgrader", {}).get("grade_id") or start
            raise Failure(f", cell {number} ({name}): {failure}") from None


def check_cells(notebook: Any, converter: Any) -> None:
    """It also upgrades the metadata of an older nbgrader."""
    validator, names = MetadataValidator(), set[str]()
    settings = [key for step, *_ in REGIONS.values() for key in converter.config[step.__name__]]
    # nbgrader's steps then check them.
    has_own_lines = any(each.endswith("delimeter") for each in settings)

    def check(cell: Any) -> None:
        try:
            validator.validate_cell(validator.upgrade_cell_metadata(cell))
            name = name_of(cell)
            points = float(cell.metadata.nbgrader["points"]) if utils.is_task(cell) else 0
        except Exception as error:
            reason = str(error).partition("\n")[0][:80]
            raise Failure(f"{reason}; give it a type, an ID and its points {TOOL}") from None
        if name in names or points < 0 or (name and cell.cell_type == "raw"):
            raise Failure(f"it is a raw cell, or another cell has its ID; change that {TOOL}")
        names.update(filter(None, [name]))
        for kind in () if has_own_lines else regions_in(cell.source):
            step, is_allowed, title = REGIONS[kind]
            if not is_allowed(cell) and step(parent=converter).enforce_metadata:
                raise Failure(f'it has BEGIN {kind}; give it the type "{title}" {TOOL}')

    for_each_cell(notebook, check)

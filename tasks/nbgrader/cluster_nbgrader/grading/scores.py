"""The scores of a notebook that has run. Where the student's own work may not have decided one,
it comes with a doubt, and waits for the teacher."""

import re
from dataclasses import dataclass
from typing import Any

from nbgrader import utils

from .restore import Restored

# Errors of the code itself, in Python and in R. Others may be those of the sandbox or the kernel.
OWN_ERRORS = re.compile(
    r"(?:Assertion|NotImplemented|Name|UnboundLocal|Type|Value|Index|Key|Attribute|Syntax|Tab"
    r"|Indentation|ZeroDivision|Overflow|Recursion|LinAlg|Axis|UFuncType|simple)Error"
    r"|Exception|StopIteration|Failed|ERROR"
)
OF_THE_SANDBOX = re.compile(r"No such file|cannot open|no package called|/shared/|resolve host")
CAUSES = {
    "CellTimeoutError": "timed out",
    "KeyboardInterrupt": "timed out",
    "NotRun": "did not end, as the notebook crashed or reached a limit",
    "ModuleNotFoundError": "needs a package that the assignment's kernel lacks",
    "FileNotFoundError": "opens a file that the sandbox lacks",
    "StdinNotImplementedError": "waits for input",
}
# A warning with its indented lines, a log's line, or a progress bar.
HARMLESS = re.compile(
    r"(?m)^.*(?:Warning|WARNING|INFO)\b.*(?:\n[ \t“].*)*|^.*(?:\d%\||it/s|s/it).*|\r"
)


@dataclass
class Score:
    # None: a teacher marks it.
    points: float | None
    doubt: str = ""


def errors_of(cell: Any) -> list[Any]:
    return [each for each in cell.get("outputs", []) if each.output_type == "error"]


def title_of(cell: Any, number: int) -> str:
    return f"cell {cell.metadata.get('nbgrader', {}).get('grade_id') or number}"


def foreign_cause(cell: Any, number: int) -> str:
    for error in errors_of(cell):
        if not OWN_ERRORS.fullmatch(error.ename) or OF_THE_SANDBOX.search(error.evalue):
            what = CAUSES.get(error.ename, f"ended with {error.ename[:40]!r}")
            return f"{title_of(cell, number)} {what}"
    return ""


def test_score(cell: Any) -> Score:
    """As nbgrader scores it, except that a warning is no failure."""
    most = cell.metadata.nbgrader["points"]
    if errors_of(cell):
        return Score(0)
    printed = "".join(each.text for each in cell.outputs if each.get("name") == "stderr")
    # Some test libraries report a failure only there.
    if HARMLESS.sub("", printed).strip():
        return Score(0, "the test has raised no error, but has written to stderr")
    for each in (e for e in cell.outputs if e.output_type == "execute_result"):
        try:
            return Score(utils.get_partial_grade(each, most))
        except ValueError:
            return Score(0, "the test's last line gives more points than it has")
        except KeyError:
            break
    return Score(most)


def scores_of(restored: Restored, replaced: list[str]) -> dict[str, Score]:
    """By cell. `replaced`: the student's changed files that grading has not used."""
    causes = [f"the student's {each} was replaced by yours" for each in replaced]
    is_code_replaced = any(each.endswith((".py", ".R", ".r")) for each in replaced)
    causes += restored.remarks
    scores, first_error = {}, ""
    for number, cell in enumerate(restored.notebook.cells, 1):
        # Later errors mostly follow from the first.
        first_error = first_error or foreign_cause(cell, number)
        about = cell.metadata.get("nbgrader", {})
        if "points" not in about:
            continue
        name = about["grade_id"]
        if about["solution"] or about["task"] or cell.cell_type != "code":
            doubt = restored.doubts.get(name) or foreign_cause(cell, number)
            score = Score(0) if name in restored.blank else Score(None, doubt)
        elif (score := test_score(cell)).points != about["points"] or is_code_replaced:
            found = dict.fromkeys(filter(None, [first_error, *causes]))
            score.doubt = score.doubt or "; ".join(list(found)[:3])
        scores[name] = score
    return scores

"""Reads what has come out of a sandbox. A student's code may have written any of it."""

import json
from pathlib import Path
from typing import Any

import nbformat
from cluster_os.hand_in import printable
from nbformat.v4 import new_code_cell, new_output

NOT_RUN = "The notebook crashed or reached a limit before this cell ended."


def failure_of(task: Path) -> str:
    """Why no cell has run, or "". This need not be the student's fault, so it gives no marks."""
    result, log = task.with_suffix(".result"), task.with_suffix(".log")
    if result.exists() and result.stat().st_size:
        return ""
    lines = log.read_text(errors="replace").strip().splitlines() if log.exists() else []
    what = "the kernel did not start" if result.exists() else "the job did not finish"
    return ": ".join([what, *map(printable, lines[-1:])])


def fill_outputs(cells: list[Any], task: Path) -> bool:
    """False if a cell has no result. It gets an error, since a test without outputs has passed."""
    is_complete = True
    with task.with_suffix(".result").open("rb") as lines:
        lines.readline()
        for number, cell in enumerate(cells, 1):
            cell.execution_count = number
            try:
                outputs = nbformat.from_dict(json.loads(lines.readline()))
                cell.outputs = new_code_cell(outputs=outputs).outputs
            except (ValueError, RecursionError, nbformat.ValidationError):
                cell.outputs = [new_output("error", ename="NotRun", evalue="", traceback=[NOT_RUN])]
                is_complete = False
    return is_complete

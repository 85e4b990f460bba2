"""Reads what has come out of a sandbox. A student's code may have written any of it."""

import io
import json
from pathlib import Path
from typing import Any

import nbformat
from cluster_os.hand_in import printable
from cluster_os.system import Failure
from nbformat.v4 import new_code_cell, new_output

from .tasks import JOBS_LOG, outcome_of

NOT_RUN = "The notebook crashed or reached a limit before this cell ended."


def result_of(claim: Path) -> bytes:
    """Failure: no cell has run. This need not be the student's fault, so it gives no marks."""
    if outcome := outcome_of(claim):
        if outcome[1]:
            return outcome[1]
        what, log = "the kernel did not start", outcome[0]
    else:
        path = claim.parents[1] / JOBS_LOG
        what, log = "the job did not finish", path.read_bytes() if path.exists() else b""
    lines = log.decode(errors="replace").strip().splitlines()
    raise Failure(": ".join([what, *map(printable, lines[-1:])]))


def fill_outputs(cells: list[Any], result: bytes) -> None:
    """A cell without a result gets an error, since a test without outputs has passed."""
    lines = io.BytesIO(result)
    lines.readline()
    for number, cell in enumerate(cells, 1):
        cell.execution_count = number
        try:
            outputs = nbformat.from_dict(json.loads(lines.readline()))
            cell.outputs = new_code_cell(outputs=outputs).outputs
        except (ValueError, RecursionError, nbformat.ValidationError):
            cell.outputs = [new_output("error", ename="NotRun", evalue="", traceback=[NOT_RUN])]

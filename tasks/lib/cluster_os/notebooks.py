"""Reads notebooks without nbformat, which a node's Python lacks and which takes seconds to load."""

import json
from typing import Any

Cell = dict[str, Any]
Notebook = dict[str, Any]


def is_notebook(name: str) -> bool:
    return name.endswith(".ipynb")


def parse(content: bytes) -> Notebook | None:
    """With each cell's source as one string. None unless it is a whole notebook of format 4."""
    try:
        notebook = dict(json.loads(content))
        parts = [notebook["metadata"]]
        for cell in notebook["cells"]:
            cell["source"] = "".join(cell["source"])
            parts += [cell["metadata"], grading_of(cell)]
            if not all(isinstance(e, str) for e in (cell["cell_type"], cell.get("id", ""))):
                return None
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError):
        return None
    is_whole = isinstance(notebook["cells"], list) and all(isinstance(e, dict) for e in parts)
    return notebook if is_whole else None


def serialise(notebook: Notebook) -> bytes:
    """As Jupyter writes it."""
    cells = [e | {"source": e["source"].splitlines(keepends=True)} for e in notebook["cells"]]
    text = json.dumps(notebook | {"cells": cells}, indent=1, sort_keys=True, ensure_ascii=False)
    # This writes half of a surrogate pair as JSON's escape for it.
    return f"{text}\n".encode(errors="backslashreplace")


def grading_of(cell: Cell) -> Any:
    """nbgrader's settings of a cell; empty for an ordinary one."""
    return cell["metadata"].get("nbgrader", {})

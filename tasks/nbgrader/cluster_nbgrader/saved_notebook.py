"""Renders a student's saved notebook for a teacher: JSON on the standard input, a page on the output.

The gate runs it as nobody. It does not import nbgrader, so it also runs in the hub's environment.
"""

import json
import os
import sys
from html import escape
from pathlib import Path
from typing import Any

# jsonschema works without it, and its import takes half of the start.
sys.modules["rfc3987_syntax"] = None  # type: ignore[assignment]
from . import render  # noqa: E402

# The hub takes answers of up to 8 MiB from its gate.
MAX_BYTES = 7 * 2**20


def cell_html(cell: render.Cell, notebook: Any) -> str:
    try:
        # No folder, so that a picture's address reads no file.
        return render.cell_html(cell, Path(os.devnull), render.language_of(notebook))
    except (AttributeError, KeyError, TypeError, ValueError, OSError):
        return render.plain(cell["source"])


def page(title: str, notebook: Any) -> str:
    parts, size = [f"<header>{escape(title)}</header>"], 0
    for cell in notebook["cells"]:
        html = cell_html(cell, notebook)
        if size + len(json.dumps(html)) > MAX_BYTES:
            html = render.plain("(This cell is too large for the page.)")
        if (size := size + len(json.dumps(html))) > MAX_BYTES:
            parts.append(render.plain("(The rest is not shown.)"))
            break
        parts.append(html)
    return render.document(title, "".join(parts))


if __name__ == "__main__":
    sys.stdout.buffer.write(page(**json.load(sys.stdin)).encode(errors="replace"))

"""Every file that a release would hand out. It changes neither the grade book nor the release."""

from html import escape
from pathlib import Path

from .. import render
from ..command import course_app
from ..notebooks import files_in, read_notebook
from ..scratch import scratch_folder
from .generate import Generate

MAX_SHOWN_BYTES = 20_000
# The hub takes answers of up to 8 MiB from its gate.
MAX_PAGE_CHARS = 5 * 2**20


def file_html(path: Path) -> str:
    if path.suffix == ".ipynb":
        language = render.language_of(notebook := read_notebook(path))
        return "".join(render.cell_html(each, path.parent, language) for each in notebook.cells)
    if path.suffix.lower() in render.IMAGES:
        return render.cleaned(f'<img src="{escape(path.name)}">', {}, path.parent)
    with path.open("rb") as file:
        start = file.read(MAX_SHOWN_BYTES)
    if b"\0" in start:
        return "<p>It is not text.</p>"
    rest = "\n(The rest is not shown.)" * (path.stat().st_size > len(start))
    return render.plain(start.decode(errors="replace") + rest)


def preview(course: str, name: str) -> str:
    app = course_app(course, name)
    with scratch_folder(app.coursedir.root) as scratch:
        draft = Generate(coursedir=app.coursedir, parent=app).draft(name, scratch)
        folder = draft.tests.release
        files = sorted(files_in(folder, []), key=lambda each: not each.endswith(".ipynb"))
        items = (f"<li>{escape(e)}, {(folder / e).stat().st_size:,} bytes</li>" for e in files)
        page = f"<h1>Students get these files</h1><ul>{''.join(items)}</ul>"
        page += "".join(render.plain(each, "error") for each in draft.doubts + draft.notes)
        for each in files:
            html = file_html(folder / each)
            is_shown = len(page) + len(html) < MAX_PAGE_CHARS
            page += f"<header>{escape(each)}</header>{html if is_shown else '<p>Too large.</p>'}"
    return render.document(name, page)

"""The page that `generate_feedback` writes. nbgrader's own needs the internet for formulas, loses
pictures, and shows 0 for an answer that nobody has marked."""

from html import escape
from pathlib import Path
from typing import Any

from nbconvert.exporters import Exporter, HTMLExporter
from nbgrader.api import Gradebook

from .. import render
from ..book.results import NOT_MARKED


def graded_html(cell: Any, body: str, folder: Path, unmarked: set[str]) -> str:
    about = cell.metadata.get("nbgrader", {})
    if not any(about.get(each) for each in ("grade", "solution", "task")):
        return body
    head = "Your answer" if about.get("solution") else "Task" if about.get("task") else "Test"
    if about["grade_id"] in unmarked:
        head += f": {NOT_MARKED}"
    elif "score" in about:
        head += f": {round(about['score'], 2)} / {round(about['points'], 2)}"
    if comment := about.get("comment"):
        body += f"<aside><b>Comment</b>{render.markdown(comment, {}, folder)}</aside>"
    return f"<section><header>{head}</header>{body}</section>"


class FeedbackExporter(HTMLExporter):
    def from_notebook_node(self, nb: Any, resources: Any = None, **more: Any) -> tuple[str, Any]:
        # A teacher's own template.
        if self.template_name != "feedback":
            return super().from_notebook_node(nb, resources, **more)  # type: ignore[no-any-return]
        nb, resources = Exporter.from_notebook_node(self, nb, resources, **more)
        about, folder = resources["nbgrader"], Path(resources["metadata"]["path"])
        with Gradebook(about["db_url"]) as book:
            names = [about[each] for each in ("notebook", "assignment", "student")]
            grades = book.find_submission_notebook(*names).grades
            unmarked = {each.name for each in grades if each.needs_manual_grade}
        score = f"Score: {round(about['score'], 2)} / {round(about['max_score'], 2)}"
        parts = [f"<h1>{escape(about['notebook'])} ({score})</h1>"]
        if unmarked:
            parts.append(f"<p>This score is not final: {len(unmarked)} {NOT_MARKED}.</p>")
        if about["late_penalty"]:
            parts.append(f"<p>Taken off for late work: {round(about['late_penalty'], 2)}</p>")
        for cell in nb.cells:
            body = render.cell_html(cell, folder, render.language_of(nb))
            parts.append(graded_html(cell, body, folder, unmarked))
        return render.document(about["notebook"], "\n".join(parts)), resources

"""Marks by hand: the answers of a class to one question, and the points and comment for each."""

import json
import math
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_os.page_requests import Request
from cluster_os.system import Failure
from nbgrader.api import Grade, MissingEntry, SubmittedAssignment, SubmittedNotebook
from sqlalchemy import update

from .class_results import MARKED, NOT_MARKED, folder_of, results_of

MAX_COMMENT = 10_000
# Of one page. The hub takes answers of up to 8 MiB from its gate.
MAX_ANSWERS, MAX_PAGE_CHARS, MAX_ANSWER_CHARS = 50, 3 * 2**20, 3 * 2**20


def cells_of(path: Path) -> tuple[list[dict[str, Any]], Any]:
    """With the whole notebook. nbgrader has checked a graded one."""
    with suppress(FileNotFoundError):
        notebook = json.loads(path.read_bytes())
        return notebook["cells"], notebook
    return [], {"metadata": {}}


def about(cell: dict[str, Any]) -> dict[str, Any]:
    return dict(cell.get("metadata", {}).get("nbgrader", {}))


def place_of(cells: list[dict[str, Any]], name: str) -> int | None:
    return next((at for at, each in enumerate(cells) if about(each).get("grade_id") == name), None)


def questions(coursedir: Any, book: Any, assignment: Any) -> list[dict[str, Any]]:
    """The cells to mark by hand. A test is among them while a student's copy of it has no result."""
    query = book.db.query(Grade.cell_id).join(SubmittedNotebook).join(SubmittedAssignment)
    # An extension makes a row with grades for a student who has not handed in.
    is_collected = SubmittedAssignment.timestamp.is_not(None)
    own = query.filter(SubmittedAssignment.assignment == assignment, is_collected)
    waiting = Counter(cell_id for (cell_id,) in own.filter(Grade.needs_manual_grade))
    found = []
    for notebook in assignment.notebooks:
        source = folder_of(coursedir, "source", ".", assignment.name) / f"{notebook.name}.ipynb"
        cells, _ = cells_of(source)
        by_hand = {each.name for each in (*notebook.solution_cells, *notebook.task_cells)}
        graded = (*notebook.grade_cells, *notebook.task_cells)
        for each in sorted(graded, key=lambda cell: place_of(cells, cell.name) or 0):
            if each.name in by_hand or waiting[each.id]:
                names = {"notebook": notebook.name, "cell": each.name}
                found.append(names | {"points": each.max_score, "waiting": waiting[each.id]})
    return found


def answer_html(path: Path, name: str, is_question: bool = False) -> str:
    """The cell of that name; for a task, with the cells that follow it. Or the text before it."""
    # Its libraries take a second to load, which saving a mark does not need.
    from . import render

    cells, notebook = cells_of(path)
    if (at := place_of(cells, name)) is None:
        return render.document(name, "<p>This cell is not in the notebook.</p>", "part")
    chosen = [cells[at]]
    if is_question:
        chosen = [each for each in cells[at - 1 : at] if each["cell_type"] == "markdown"] + chosen
    elif about(cells[at]).get("task"):
        later = [n for n, each in enumerate(cells) if n > at and about(each).get("task")]
        chosen = cells[at + 1 : min(later, default=len(cells))]
    parts = [render.cell_html(each, path.parent, render.language_of(notebook)) for each in chosen]
    if sum(map(len, parts)) > MAX_ANSWER_CHARS:
        parts = [render.plain(f"This is too large for the page. It is in {path}.")]
    return render.document(name, "".join(parts), "part")


def find_mark(book: Any, request: Request, student: str) -> tuple[Any, Any]:
    """The grade and the comment. A test has no comment."""
    names = request["cell"], request["notebook"], request["name"], student
    try:
        grade = book.find_grade(*names)
    except MissingEntry:
        raise Failure("the grade book has no such answer") from None
    return grade, next((e for e in grade.notebook.comments if e.name == request["cell"]), None)


def mark_of(grade: Any, comment: Any) -> dict[str, Any]:
    """`seen` changes with the mark and with the submission. A save has to present it."""
    points = "" if grade.manual_score is None else f"{grade.manual_score:g}"
    text = (comment and comment.manual_comment) or ""
    return {
        "points": points,
        "comment": text,
        "has_comment": comment is not None,
        "automatic": grade.auto_score,
        "is_waiting": grade.needs_manual_grade,
        "seen": json.dumps([points, text, str(grade.assignment.timestamp)]),
    }


def answers(coursedir: Any, book: Any, assignment: Any, request: Request) -> dict[str, Any]:
    """One page of them, from the student `start` on."""
    every, file = questions(coursedir, book, assignment), f"{request['notebook']}.ipynb"
    wanted = request["notebook"], request["cell"]
    if not (found := [e for e in every if (e["notebook"], e["cell"]) == wanted]):
        raise Failure(f"{assignment.name} has no such question to mark")
    source = folder_of(coursedir, "source", ".", assignment.name) / file
    page = {"question": found[0], "questions": every, "next": ""}
    page["model"] = answer_html(source, request["cell"], is_question=True)
    rows: list[dict[str, Any]] = []
    for login, result in results_of(coursedir, book, assignment).items():
        if result.state not in (MARKED, NOT_MARKED) or login < request["start"]:
            continue
        path = folder_of(coursedir, "autograded", login, assignment.name) / file
        html = answer_html(path, request["cell"])
        size = len(html) + sum(len(each["html"]) for each in rows)
        if len(rows) == MAX_ANSWERS or (rows and size > MAX_PAGE_CHARS):
            page["next"] = login
            break
        rows.append({"login": login, "html": html, **mark_of(*find_mark(book, request, login))})
    return page | {"answers": rows}


def points_of(text: str, most: float) -> float | None:
    if not text.strip():
        return None
    with suppress(ValueError):
        if math.isfinite(points := float(text.replace(",", "."))) and 0 <= points <= most:
            return points
    raise Failure(f"the points have to be a number from 0 to {most:g}")


def save(book: Any, request: Request) -> dict[str, Any]:
    """Changes nothing if the mark or the answer is no longer what the teacher has seen."""
    text = request["comment"].replace("\r\n", "\n").strip()
    if len(text) > MAX_COMMENT:
        raise Failure(f"a comment has at most {MAX_COMMENT:,} characters")
    grade, comment = find_mark(book, request, request["student"])
    points = points_of(request["points"], grade.max_score)
    # A write takes the lock, so that nobody comes between the comparison and the commit.
    book.db.execute(update(Grade).where(Grade.id == grade.id).values(id=grade.id))
    book.db.expire_all()
    now = mark_of(grade, comment)
    is_same_work = request["seen"].endswith(json.dumps(str(grade.assignment.timestamp)) + "]")
    if not is_same_work:
        raise Failure("newer work of this student has been graded; reload the page")
    # The answer to an earlier try may have been lost.
    is_repeated = (grade.manual_score, now["comment"]) == (points, text)
    if now["seen"] != request["seen"] and not is_repeated:
        return now | {"is_saved": False}
    grade.manual_score = points
    grade.needs_manual_grade = points is None and grade.auto_score is None
    if comment:
        comment.manual_comment = text or None
    saved = mark_of(grade, comment)
    book.db.commit()
    return saved | {"is_saved": True}

"""Marks by hand: the answers of a class to one question, and the points and comment for each."""

import json
import math
from collections import Counter
from contextlib import suppress
from itertools import takewhile
from pathlib import Path
from typing import Any

from cluster_os.page_requests import Request
from cluster_os.system import Failure
from nbgrader.api import Grade, MissingEntry, SubmittedAssignment, SubmittedNotebook

from ..book.history import Change
from ..book.results import results_of
from ..book.transaction import Book, folder_of
from ..grading.released_tests import source_of
from ..grading.restore import ADDED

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


def questions(book: Book, assignment: Any) -> list[dict[str, Any]]:
    """The cells to mark by hand. A test is among them if a teacher has to look, or has looked."""
    query = book.db.query(Grade.cell_id).join(SubmittedNotebook).join(SubmittedAssignment)
    # An extension makes a row with grades for a student who has not handed in.
    is_collected = SubmittedAssignment.timestamp.is_not(None)
    own = query.filter(SubmittedAssignment.assignment == assignment, is_collected)
    waiting = Counter(cell_id for (cell_id,) in own.filter(Grade.needs_manual_grade))
    seen = {cell_id for (cell_id,) in own.filter(Grade.manual_score.is_not(None))}
    found = []
    for notebook in assignment.notebooks:
        cells, _ = cells_of(source_of(book.coursedir, assignment.name) / f"{notebook.name}.ipynb")
        by_hand = {each.name for each in (*notebook.solution_cells, *notebook.task_cells)}
        graded = (*notebook.grade_cells, *notebook.task_cells)
        for each in sorted(graded, key=lambda cell: place_of(cells, cell.name) or 0):
            if each.name in by_hand or waiting[each.id] or each.id in seen:
                names = {"notebook": notebook.name, "cell": each.name}
                counts = {"points": each.max_score, "waiting": waiting[each.id]}
                found.append(names | counts | {"is_test": each.name not in by_hand})
    return found


def html_of(title: str, cells: list[Any], notebook: Any, path: Path, kind: str) -> str:
    # Its libraries take a second to load, which saving a mark does not need.
    from .. import render

    parts = [render.cell_html(each, path.parent, render.language_of(notebook)) for each in cells]
    if sum(map(len, parts)) > MAX_ANSWER_CHARS:
        parts = [render.plain(f"This is too large for the page. It is in {path}.")]
    return render.document(title, "".join(parts) or "<p>It is not in the notebook.</p>", kind)


def answer_html(path: Path, name: str, is_question: bool = False) -> str:
    """The cell of that name, with the student's cells that follow it. Or with the text before it."""
    cells, notebook = cells_of(path)
    if (at := place_of(cells, name)) is None:
        chosen = []
    elif is_question:
        chosen = [each for each in cells[at - 1 : at] if each["cell_type"] == "markdown"]
        chosen.append(cells[at])
    elif about(cells[at]).get("task"):
        chosen = list(takewhile(lambda each: not about(each).get("task"), cells[at + 1 :]))
    else:
        chosen = [cells[at], *takewhile(lambda e: ADDED in e.get("metadata", {}), cells[at + 1 :])]
    return html_of(name, chosen, notebook, path, "part")


def whole_notebook(book: Book, assignment: Any, request: Request) -> str:
    """A student's, as it was graded."""
    try:
        book.find_submission_notebook(request["notebook"], assignment.name, request["student"])
    except MissingEntry:
        raise Failure("the grade book has no such notebook") from None
    folder = folder_of(book.coursedir, "autograded", request["student"], assignment.name)
    cells, notebook = cells_of(path := folder / f"{request['notebook']}.ipynb")
    return html_of(f"{request['student']}: {path.name}", cells, notebook, path, "page")


def find_mark(book: Book, request: Request, student: str) -> tuple[Any, Any]:
    """The grade and the comment. A test has no comment."""
    names = request["cell"], request["notebook"], request["name"], student
    try:
        grade = book.find_grade(*names)
    except MissingEntry:
        raise Failure("the grade book has no such answer") from None
    return grade, next((e for e in grade.notebook.comments if e.name == request["cell"]), None)


def doubt_about(book: Book, grade: Any) -> str:
    work = grade.assignment
    doubts = (book.facts.get("grading", work.assignment_id, work.student_id) or {}).get(
        "doubts", {}
    )
    return str(doubts.get(grade.notebook.name, {}).get(grade.name, ""))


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


def answers(book: Book, assignment: Any, request: Request) -> dict[str, Any]:
    """One page of them, from the student `start` on."""
    every, file = questions(book, assignment), f"{request['notebook']}.ipynb"
    wanted = request["notebook"], request["cell"]
    if not (found := [e for e in every if (e["notebook"], e["cell"]) == wanted]):
        raise Failure(f"{assignment.name} has no such question to mark")
    source = source_of(book.coursedir, assignment.name) / file
    page = {"question": found[0], "questions": every, "next": ""}
    page["model"] = answer_html(source, request["cell"], is_question=True)
    rows: list[dict[str, Any]] = []
    for login, result in results_of(book, assignment).items():
        if result.score is None or login < request["start"]:
            continue
        grade, comment = find_mark(book, request, login)
        if found[0]["is_test"] and grade.manual_score is None and not grade.needs_manual_grade:
            continue
        path = folder_of(book.coursedir, "autograded", login, assignment.name) / file
        html = answer_html(path, request["cell"])
        size = len(html) + sum(len(each["html"]) for each in rows)
        if len(rows) == MAX_ANSWERS or (rows and size > MAX_PAGE_CHARS):
            page["next"] = login
            break
        doubt = "; ".join(filter(None, [result.why_outdated, doubt_about(book, grade)]))
        rows.append({"login": login, "html": html, "doubt": doubt, **mark_of(grade, comment)})
    return page | {"answers": rows}


def points_of(text: str, most: float) -> float | None:
    if not text.strip():
        return None
    with suppress(ValueError):
        if math.isfinite(points := float(text.replace(",", "."))) and 0 <= points <= most:
            return points
    raise Failure(f"the points have to be a number from 0 to {most:g}")


def save(change: Change, request: Request) -> dict[str, Any]:
    """Changes nothing if the mark or the answer is no longer what the teacher has seen."""
    book, text = change.book, request["comment"].replace("\r\n", "\n").strip()
    if len(text) > MAX_COMMENT:
        raise Failure(f"a comment has at most {MAX_COMMENT:,} characters")
    grade, comment = find_mark(book, request, request["student"])
    points = points_of(request["points"], grade.max_score)
    now = mark_of(grade, comment)
    is_same_work = request["seen"].endswith(json.dumps(str(grade.assignment.timestamp)) + "]")
    if not is_same_work:
        raise Failure("newer work of this student has been graded; reload the page")
    # The answer to an earlier try may have been lost.
    is_repeated = (grade.manual_score, now["comment"]) == (points, text)
    if now["seen"] != request["seen"] and not is_repeated:
        return now | {"is_saved": False}
    grade.manual_score = points
    is_automatic = grade.auto_score is not None and not doubt_about(book, grade)
    grade.needs_manual_grade = points is None and not is_automatic
    if comment:
        comment.manual_comment = text or None
    saved = mark_of(grade, comment)
    before = f" (before: {now['points']})" * (now["points"] not in ("", saved["points"]))
    change.lines.append(
        f"{change.student}, {request['notebook']}.ipynb, cell {request['cell']}: "
        f"{saved['points'] or 'no'} of {grade.max_score:g} points{before}"
        f"{', and another comment' * (saved['comment'] != now['comment'])}."
    )
    return saved | {"is_saved": True}

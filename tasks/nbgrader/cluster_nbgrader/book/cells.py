"""An assignment's answers, tests and tasks in the grade book, and the marks' rows for them.

nbgrader's own step refuses to add or remove a cell once a student has a row.
"""

import json
from dataclasses import dataclass, field
from typing import Any

from nbgrader import api, utils

from .transaction import Book


@dataclass(frozen=True)
class Cell:
    name: str
    cell_type: str
    # With the hidden tests, and without the solution.
    source: str
    checksum: str | None
    is_locked: bool
    is_answer: bool
    is_task: bool
    points: float | None

    @property
    def is_test(self) -> bool:
        return self.points is not None and not self.is_answer and not self.is_task


@dataclass
class Template:
    """Of one notebook."""

    kernelspec: dict[str, str]
    cells: list[Cell]
    # The texts of the notebook's other cells.
    others: set[str] = field(default_factory=set)


def name_of(cell: Any) -> str:
    """Empty for a cell that is no answer, test, task or read-only cell."""
    kinds = (utils.is_grade, utils.is_solution, utils.is_locked, utils.is_task)
    return str(cell.metadata.nbgrader["grade_id"]) if any(each(cell) for each in kinds) else ""


def template_of(notebook: Any) -> Template:
    template = Template(dict(notebook.metadata.get("kernelspec", {})), [])
    for each in notebook.cells:
        if not (name := name_of(each)):
            template.others.add(each.source)
            continue
        about, is_task = each.metadata.nbgrader, bool(utils.is_task(each))
        points = float(about["points"]) if is_task or utils.is_grade(each) else None
        kinds = bool(utils.is_locked(each)), bool(utils.is_solution(each)), is_task
        cell = Cell(name, each.cell_type, each.source, about.get("checksum"), *kinds, points)
        template.cells.append(cell)
    return template


def stored_template(notebook: Any, released: Template) -> Template:
    """`released` gives the cells' order, which the grade book lacks."""
    points = {each.name: each.max_score for each in (*notebook.grade_cells, *notebook.task_cells)}
    answers = {each.name for each in notebook.solution_cells}
    tasks = {each.name for each in notebook.task_cells}
    order = {each.name: at for at, each in enumerate(released.cells)}
    cells = []
    for each in sorted(notebook.source_cells, key=lambda e: order.get(e.name, len(order))):
        kinds = each.locked, each.name in answers, each.name in tasks
        texts = each.name, each.cell_type, each.source, each.checksum
        cells.append(Cell(*texts, *kinds, points.get(each.name)))
    return Template(json.loads(notebook.kernelspec or "{}"), cells, released.others)


def rows_for(cell: Cell) -> dict[Any, dict[str, object]]:
    """The cell's values in each of nbgrader's tables."""
    text = {"source": cell.source, "checksum": cell.checksum, "locked": cell.is_locked}
    rows: dict[Any, dict[str, object]] = {api.SourceCell: text | {"cell_type": cell.cell_type}}
    if cell.points is not None:
        graded = api.TaskCell if cell.is_task else api.GradeCell
        rows[graded] = {"max_score": cell.points, "cell_type": cell.cell_type}
    return rows | ({api.SolutionCell: {}} if cell.is_answer else {})


def save_notebook(book: Book, notebook: Any, template: Template) -> list[str]:
    notebook.kernelspec, lines = json.dumps(template.kernelspec), []
    old = {(type(e), e.name): e for e in (*notebook.source_cells, *notebook._base_cells)}
    for cell in template.cells:
        for table, values in rows_for(cell).items():
            if (row := old.pop((table, cell.name), None)) is None:
                book.db.add(table(name=cell.name, notebook=notebook, **values))
                continue
            if "max_score" in values and row.max_score != cell.points:
                marked = [each for each in row.grades if each.manual_score is not None]
                for each in marked:
                    each.needs_manual_grade = True
                what = f"has {cell.points:g} points in place of {row.max_score:g}"
                lines += about_marks(notebook, row, marked, f"{what}. Confirm the marks of")
            for key, value in values.items():
                setattr(row, key, value)
    for row in old.values():
        grades, comments = (getattr(row, each, None) or [] for each in ("grades", "comments"))
        marked = [each for each in grades if each.manual_score is not None]
        lines += about_marks(notebook, row, marked, "is gone, and with it the marks of")
        for each in (*grades, *comments, row):
            book.db.delete(each)
    return lines


def about_marks(notebook: Any, cell: Any, grades: list[Any], what: str) -> list[str]:
    logins = ", ".join(sorted(each.student.id for each in grades))
    return [f"{notebook.name}.ipynb, cell {cell.name} {what} {logins}."] if grades else []


def save_cells(book: Book, assignment: Any, templates: dict[str, Template]) -> list[str]:
    """Gives a line for each question whose marks by hand are affected."""
    lines = []
    for name in sorted({*templates, *(each.name for each in assignment.notebooks)}):
        notebook = book.update_or_create_notebook(name, assignment.name)
        lines += save_notebook(book, notebook, templates.get(name) or Template({}, []))
        book.db.commit()
        if name not in templates:
            book.remove_notebook(name, assignment.name)
    settle_marks(book, assignment)
    return lines


def settle_marks(book: Book, assignment: Any) -> None:
    """Gives each submission a row for each cell, and lets no mark exceed its cell's points."""
    for notebook in assignment.notebooks:
        points = {e.id: e.max_score for e in (*notebook.grade_cells, *notebook.task_cells)}
        commented = {each.id for each in (*notebook.solution_cells, *notebook.task_cells)}
        copies = {each.assignment_id: each for each in notebook.submissions}
        for work in assignment.submissions:
            if (copy := copies.get(work.id)) is None:
                book.db.add(copy := api.SubmittedNotebook(notebook=notebook, assignment=work))
            for grade in copy.grades:
                most = points[grade.cell_id]
                if (grade.manual_score or 0) > most:
                    grade.manual_score, grade.needs_manual_grade = most, True
                grade.auto_score = grade.auto_score and min(grade.auto_score, most)
            for each in points.keys() - {grade.cell_id for grade in copy.grades}:
                book.db.add(api.Grade(cell_id=each, notebook=copy))
            for each in commented - {comment.cell_id for comment in copy.comments}:
                book.db.add(api.Comment(cell_id=each, notebook=copy))
    book.db.commit()

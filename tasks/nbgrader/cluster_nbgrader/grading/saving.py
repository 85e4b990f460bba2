"""Writes an attempt's scores into the grade book, and keeps the marks by hand with their work."""

from typing import Any

from ..book.transaction import Book
from .attempt import Attempt
from .scores import Score


def switch_work(book: Book, work: Any, at: Any) -> None:
    """Marks by hand wait for the teacher, unless they were once given to this very work."""
    grades = [each for notebook in work.notebooks for each in notebook.grades]
    comments = [each for notebook in work.notebooks for each in notebook.comments]
    if work.timestamp:
        given = {e.id: [e.manual_score, e.max_score] for e in grades if not e.needs_manual_grade}
        texts = {each.id: each.manual_comment for each in comments}
        book.facts.put(given | texts, "marks", work.id, str(work.timestamp))
    earlier = book.facts.get("marks", work.id, str(at)) or {}
    for each in grades:
        points, most = earlier.get(each.id, [None, None])
        if is_known := most == each.max_score:
            each.manual_score = points
        each.needs_manual_grade = not is_known
    for each in comments:
        each.manual_comment = earlier.get(each.id, each.manual_comment)
    work.timestamp = at


def save_scores(book: Book, assignment: Any, login: str, attempt: Attempt) -> dict[str, Any]:
    """Gives the doubts by notebook and cell, and the notes."""
    book.update_or_create_student(login)
    work = book.update_or_create_submission(assignment.name, login)
    at = book.coursedir.get_existing_timestamp(attempt.folder)
    if not (is_same_work := at == work.timestamp):
        switch_work(book, work, at)
    scores, doubts = attempt.scores(), dict[str, dict[str, str]]()
    for notebook in work.notebooks:
        own = scores.get(notebook.name, {})
        for grade in notebook.grades:
            score = own.get(grade.name, Score(None))
            points = score.points and min(score.points, grade.max_score)
            if grade.manual_score is None:
                grade.needs_manual_grade = points is None or bool(score.doubt)
            elif grade.manual_score > grade.max_score:
                grade.manual_score, grade.needs_manual_grade = grade.max_score, True
            elif is_same_work and grade.auto_score != points:
                # The teacher has overruled another result of the test.
                grade.needs_manual_grade = True
            grade.auto_score = points
            if score.doubt:
                doubts.setdefault(notebook.name, {})[grade.name] = score.doubt
        blank = attempt.notebooks[notebook.name].blank if own else set()
        for comment in notebook.comments:
            comment.auto_comment = "No response." if comment.name in blank else None
    book.db.commit()
    reasons = dict.fromkeys(why for each in doubts.values() for why in each.values())
    return {"doubts": doubts, "notes": list(reasons)[:3]}

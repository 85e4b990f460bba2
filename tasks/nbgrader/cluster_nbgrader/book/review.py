"""A change that first says whom it affects, and the undoing of one."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from cluster_os.system import Failure
from nbgrader.api import MissingEntry
from traitlets.log import get_logger

from . import history
from .cells import settle_marks
from .deadlines import settle_extensions
from .facts import FACTS, HISTORY
from .history import Change, changing
from .results import Result, affected, results_of
from .transaction import Book, opened

# Gets the consequences. The page's raises a question; a command's prints them.
Ask = Callable[[list[str]], None]
MOVED_LATER = f"""select 1 from {HISTORY} h where id > ? and assignment_id = ? and moves != '[]'
    and kind != 'undo' and not exists (select 1 from {FACTS} where id = 'undone/' || h.id)"""


def warn(lines: list[str]) -> None:
    for each in lines:
        get_logger().warning("%s", each)


def results_named(book: Book, name: str, student: str) -> dict[str, Result]:
    try:
        return results_of(book, book.find_assignment(name), student)
    except MissingEntry:
        return {}


@contextmanager
def reviewed(coursedir: Any, kind: str, name: str, ask: Ask, student: str = "") -> Iterator[Change]:
    """It asks with all of the change's lines but the first, and with each result that differs."""
    with changing(coursedir, kind, name, student) as change:
        before = results_named(change.book, name, student)
        yield change
        # The files still have the old name.
        if change.assignment == name:
            change.lines += affected(before, results_named(change.book, name, student))
        ask(change.lines[1:])


def graded_at(book: Book, name: str, student: str) -> Any:
    try:
        return book.find_submission(name, student).timestamp
    except MissingEntry:
        return None


def undo(coursedir: Any, number: int, ask: Ask) -> list[str]:
    def name_in(book: Book) -> str:
        query = "select name from assignment where id = ?"
        found = book.sql.execute(query, [entry["assignment_id"]]).fetchall()
        return str(found[0][0] if found else entry["assignment"])

    def ask_always(lines: list[str]) -> None:
        ask([f"This undoes: {entry['lines'][0]}", *lines])

    with opened(coursedir) as book:
        if not (found := history.entries(book, "id = ?", [number], 1)):
            raise Failure("the history has no such change")
        entry = found[0]
        name, student = name_in(book), entry["student"]
    with reviewed(coursedir, "undo", name, ask_always, student) as change:
        book, replaced = change.book, graded_at(change.book, name, student)
        if book.facts.get("undone", str(number)):
            raise Failure("that change has been undone already")
        later = book.sql.execute(MOVED_LATER, [number, entry["assignment_id"]]).fetchall()
        history.revert(change, number)
        change.assignment = name_in(book)
        # Later files would stay under the name that goes.
        if later and change.assignment != name:
            raise Failure(history.LATER)
        change.lines = [f"Undone: {entry['lines'][0]}"]
        for each in (e for e in book.assignments if e.name == change.assignment):
            settle_marks(book, each)
            settle_extensions(book, each)
        kept = graded_at(book, name, student)
        # Otherwise the next grading would take the newer work again.
        if entry["kind"] == "grade" and kept and replaced and kept != replaced:
            choice = {"at": str(kept), "until": str(max(kept, replaced))}
            book.facts.put(choice, "choice", entry["assignment_id"], student)
    return change.lines[:1]

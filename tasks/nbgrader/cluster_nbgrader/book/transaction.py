"""Makes nbgrader's many small commits a single transaction.

On the shared folder each statement outside a transaction takes several round trips for its locks.
And marks then change together or not at all.
"""

import functools
import os
import sqlite3
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from cluster_os.hand_in import GROUPS, Work, check_teacher
from cluster_os.system import Failure
from nbgrader import api
from sqlalchemy import Engine, create_engine, event, make_url

from .facts import TABLES, Facts, has_tables

# Another teacher's command may be writing. A dead node's lock ends within about a minute.
BUSY_MS = 120_000


def teachers_folder(course: str) -> Path:
    check_teacher(course)
    root = GROUPS / course / "teachers"
    # SQLite would create it without write access for the other teachers.
    os.close(os.open(root / "gradebook.db", os.O_CREAT, 0o660))
    return root


def folder_of(coursedir: Any, step: str, student: str, name: str) -> Path:
    return Path(coursedir.format_path(getattr(coursedir, f"{step}_directory"), student, name))


class Inner(sqlite3.Connection):
    """Only `opened` ends a transaction. nbgrader rolls back only before it raises an error."""

    def commit(self) -> None:
        pass

    rollback = close = commit


class Book(api.Gradebook):
    def __init__(self, coursedir: Any, sql: Inner) -> None:
        super().__init__(coursedir.db_url, coursedir.course_id)
        self.coursedir, self.sql, self.facts = coursedir, sql, Facts(sql)
        # What each student has handed in, by login and name, once it has been listed.
        self.works: dict[tuple[str, str], list[Work]] = {}

    def assignment_named(self, name: str) -> Any:
        try:
            return self.find_assignment(name)
        except api.MissingEntry:
            raise Failure(f"the course {self.course_id} has no assignment {name}") from None


@functools.cache
def connected(url: str) -> tuple[Inner, Any]:
    """One engine for all, as it keeps the compiled queries."""
    if not url.startswith("sqlite:"):
        raise Failure("the grade book has to be a file: remove db_url from nbgrader_config.py")
    path = make_url(url).database
    connection = sqlite3.connect(path, timeout=BUSY_MS / 1000, isolation_level=None, factory=Inner)
    return connection, create_engine(url, creator=lambda: connection)


@contextmanager
def opened(coursedir: Any, is_writing: bool = False) -> Iterator[Book]:
    """An exception undoes all that was written, also by nbgrader's own `Gradebook`s."""
    sql, engine = connected(coursedir.db_url)
    is_new = not has_tables(sql)
    sql.execute("begin immediate" if is_writing or is_new else "begin")
    try:
        api.create_engine = lambda *_, **__: engine
        with Book(coursedir, sql) as book:
            for each in TABLES if is_new else ():
                sql.execute(each)
            yield book
            book.db.commit()
        sql.execute("commit")
    finally:
        api.create_engine = create_engine
        if sql.in_transaction:
            sql.execute("rollback")


@event.listens_for(Engine, "connect")
def wait_for_locks(connection: Any, _: Any) -> None:
    """nbgrader has no setting for it."""
    connection.execute(f"pragma busy_timeout = {BUSY_MS}")


# Three for each new submission, about nbgrader's own code.
warnings.filterwarnings("ignore", "Object of type .* not in session")

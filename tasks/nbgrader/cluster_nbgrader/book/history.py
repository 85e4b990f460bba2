"""Each change of marks, deadlines and published files, as rows that differ and files that move.

The rows and the list of moves are one transaction. The moves follow, and after a crash the next
change finishes them. A replaced file moves into a folder of the teachers', so nothing is deleted.
"""

import getpass
import json
import os
import secrets
import sqlite3
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_os.system import Failure
from nbgrader.api import Base

from ..scratch import STAGED
from .facts import FACTS, HISTORY
from .transaction import Book, opened

KEPT = ".history-v1"
COLUMNS = {
    FACTS: ["id", "value"],
    **{
        name: each.columns.keys() for name, each in Base.metadata.tables.items() if name != "course"
    },
}
# None: there is no such row.
Row = dict[str, Any] | None
# The table, the id, and the row before and after. Of an update, only the columns that differ.
Difference = tuple[str, str, Row, Row]
LATER = "it has been changed again since; undo the later change first, or make a new one"


def row_in(sql: sqlite3.Connection, table: str, key: str) -> Row:
    query = f"select {', '.join(COLUMNS[table])} from {table} where id = ?"
    found = sql.execute(query, [key]).fetchall()
    return dict(zip(COLUMNS[table], found[0], strict=True)) if found else None


def watch(sql: sqlite3.Connection) -> dict[tuple[str, str], Row]:
    """From now on, the result gets each row as it was before its first change."""
    before: dict[tuple[str, str], Row] = {}

    def note(table: str, key: str, *values: object) -> None:
        row = dict(zip(COLUMNS[table], values, strict=True)) if values else None
        before.setdefault((table, key), row)

    sql.create_function("note", -1, note)
    for table, columns in COLUMNS.items():
        old = ", ".join(f"old.{each}" for each in ["id", *columns])
        for event, values in {"insert": "new.id", "update": old, "delete": old}.items():
            sql.execute(
                f"create temp trigger if not exists {table}_{event} before {event} on main.{table} "
                f"begin select note('{table}', {values}); end"
            )
    return before


def differences(sql: sqlite3.Connection, before: dict[tuple[str, str], Row]) -> list[Difference]:
    found: list[Difference] = []
    for (table, key), old in before.items():
        new = row_in(sql, table, key)
        if old and new:
            changed = [each for each in old if old[each] != new[each]]
            old, new = ({each: row[each] for each in changed} for row in (old, new))
        if old != new:
            found.append((table, key, old, new))
    return found


@dataclass
class Change:
    book: Book
    kind: str
    # The assignment's name afterwards.
    assignment: str
    student: str
    # What the history shows. The first says what was done.
    lines: list[str] = field(default_factory=list)
    moves: list[tuple[str, str]] = field(default_factory=list)
    token: str = field(default_factory=lambda: secrets.token_hex(8))

    def move(self, source: Path, target: Path) -> None:
        if not os.access(source.parent, os.W_OK) or (source.is_dir() and not os.access(source, 2)):
            raise Failure(f"you cannot move {source}; its owner can allow it with chmod -R g+w")
        first, second = (os.path.relpath(e, self.book.coursedir.root) for e in (source, target))
        self.moves.append((first, second))
        # So an earlier change that has moved the same path finds that its rows have changed.
        for each in (e for e in (first, second) if not e.startswith(KEPT)):
            self.book.facts.put(self.token, "path", each)

    def kept_path(self, prefix: str = "") -> Path:
        (folder := Path(self.book.coursedir.root, KEPT)).mkdir(exist_ok=True)
        return folder / f"{prefix}{self.token}-{len(self.moves)}"

    def replace(self, target: Path, new: Path | None) -> None:
        """Takes `new`, a file or folder in a scratch folder. None only removes the target."""
        if target.exists():
            self.move(target, self.kept_path())
        if new:
            self.move(new.rename(self.kept_path(STAGED)), target)


def finish_moves(book: Book) -> None:
    if (moves := book.facts.get("moves")) is not None:
        for source, target in ([Path(book.coursedir.root, e) for e in each] for each in moves):
            if source.exists() and not target.exists():
                target.parent.mkdir(parents=True, exist_ok=True)
                source.rename(target)
        book.facts.put(None, "moves")


def id_of(book: Book, name: str) -> str:
    found = book.sql.execute("select id from assignment where name = ?", [name]).fetchall()
    return str(found[0][0]) if found else ""


@contextmanager
def changing(coursedir: Any, kind: str, assignment: str, student: str = "") -> Iterator[Change]:
    """An exception changes nothing. Neither does the history list a change without effect."""
    with opened(coursedir, is_writing=True) as book:
        finish_moves(book)
        before, known = watch(book.sql), id_of(book, assignment)
        yield (change := Change(book, kind, assignment, student))
        book.db.commit()
        rows, present = differences(book.sql, before), id_of(book, change.assignment)
        if change.moves and present:
            # The paths have the assignment's name.
            name = {"name": change.assignment}
            rows.insert(0, ("assignment", present, name, name))
        if rows:
            about = [time.time(), getpass.getuser(), kind, change.assignment, present or known]
            texts = [json.dumps(each) for each in (change.lines, rows, change.moves)]
            values = [*about, change.student, *texts]
            book.sql.execute(f"insert into {HISTORY} values (null{', ?' * len(values)})", values)
        book.facts.put(change.moves or None, "moves")
    if change.moves:
        with opened(coursedir, is_writing=True) as book:
            finish_moves(book)


def entries(book: Book, where: str, values: list[object], limit: int) -> list[dict[str, Any]]:
    """The newest first."""
    columns = ["id", "at", "teacher", "kind", "assignment", "assignment_id", "student", "lines"]
    query = f"select {', '.join(columns)} from {HISTORY} where {where} order by id desc limit ?"
    found = [dict(zip(columns, e, strict=True)) for e in book.sql.execute(query, [*values, limit])]
    for each in found:
        each["lines"] = json.loads(each["lines"])
        each["is_undone"] = bool(book.facts.get("undone", str(each["id"])))
    return found


def put_back(sql: sqlite3.Connection, rows: list[Difference]) -> None:
    for table, key, _, new in rows:
        now = row_in(sql, table, key)
        if ({each: now[each] for each in new} if now and new else now) != new:
            raise Failure(LATER)
    orphans = set(sql.execute("pragma foreign_key_check"))
    # Rows go first, as others may need their unique names.
    for table, key, old, new in sorted(rows, key=lambda each: each[2] is not None):
        if old is None:
            sql.execute(f"delete from {table} where id = ?", [key])
        elif new is None:
            places = ", ".join("?" * len(old))
            sql.execute(
                f"insert into {table} ({', '.join(old)}) values ({places})", [*old.values()]
            )
        else:
            columns = ", ".join(f"{each} = ?" for each in old)
            sql.execute(f"update {table} set {columns} where id = ?", [*old.values(), key])
    if set(sql.execute("pragma foreign_key_check")) - orphans:
        raise Failure(LATER)


def revert(change: Change, number: int) -> None:
    """Makes `change` the opposite of that entry, unless a later one builds on it."""
    book = change.book
    query = f"select rows, moves from {HISTORY} where id = ?"
    rows, moves = map(json.loads, book.sql.execute(query, [number]).fetchall()[0])
    try:
        put_back(book.sql, rows)
    except sqlite3.IntegrityError:
        raise Failure(LATER) from None
    book.db.expire_all()
    exists: dict[str, bool] = {}
    for target, source in reversed(moves):
        if not exists.get(source, Path(book.coursedir.root, source).exists()):
            raise Failure(f"its files have been deleted from teachers/{source}")
        if exists.get(target, Path(book.coursedir.root, target).exists()):
            raise Failure(f"teachers/{target} is in the way; give it another name")
        exists |= {source: False, target: True}
        change.moves.append((source, target))
    book.facts.put(True, "undone", str(number))

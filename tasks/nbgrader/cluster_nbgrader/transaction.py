"""Makes nbgrader's many small commits for one submission a single transaction.

On the shared folder each statement outside a transaction takes several round trips for its locks.
And a submission's marks then change together or not at all.
"""

import functools
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from nbgrader import api
from sqlalchemy import create_engine, make_url

from .book import BUSY_MS


class Inner(sqlite3.Connection):
    """What nbgrader commits or rolls back is only a savepoint."""

    def commit(self) -> None:
        self.execute("release step")
        self.execute("savepoint step")

    def rollback(self) -> None:
        self.execute("rollback to step")

    def close(self) -> None:
        pass


@functools.cache
def connected(url: str) -> tuple[Inner, Any]:
    """One engine for all, as it keeps the compiled queries."""
    path = make_url(url).database
    connection = sqlite3.connect(path, BUSY_MS / 1000, isolation_level=None, factory=Inner)
    return connection, create_engine(url, creator=lambda: connection)


@contextmanager
def transaction(url: str, is_kept: bool) -> Iterator[None]:
    """An exception undoes it. So does its end, unless `is_kept`."""
    if not url.startswith("sqlite:"):
        yield
        return
    connection, engine = connected(url)
    connection.execute("begin immediate")
    try:
        connection.execute("savepoint step")
        api.create_engine = lambda *_, **__: engine
        yield
        if is_kept:
            connection.execute("commit")
    finally:
        api.create_engine = create_engine
        if connection.in_transaction:
            connection.execute("rollback")

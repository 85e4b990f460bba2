"""A change of this machine: its description for dry runs and the log, and what makes it."""

import os
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import NamedTuple

from cluster_os.system import run


class Change(NamedTuple):
    what: str
    make: Callable[[], object]
    # When a change for a user fails, that user's later ones are left out.
    user: str = ""


Changes = Iterator[Change]


def command(what: str, *argv: str | Path, user: str = "") -> Change:
    return Change(what, partial(run, *argv), user)


def put(path: Path, text: str) -> None:
    """Replaces the file without a flush, which is slow for a class. The next pass repairs a loss."""
    path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
    draft = path.with_name(f".{path.name}.new")
    draft.write_text(text)
    draft.chmod(0o644)
    draft.replace(path)


def has_text(path: Path, text: str) -> bool:
    with suppress(FileNotFoundError), path.open("rb") as file:
        return file.read() == text.encode() and os.fstat(file.fileno()).st_mode & 0o777 == 0o644
    return False


def file(what: str, path: Path, text: str, user: str = "") -> Changes:
    if not has_text(path, text):
        yield Change(what, partial(put, path, text), user)

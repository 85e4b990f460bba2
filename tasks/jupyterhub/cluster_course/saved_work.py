"""The notebooks in ~/COURSE, for a teacher who looks at them. The gate runs this as the student.

It follows no link, not even ~/COURSE itself, and reads no hidden file and none of another owner.
"""

import os
import stat
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from itertools import islice
from pathlib import Path

from cluster_os.hand_in import MAX_DEPTH, MAX_ENTRIES, Skipped, is_plain, names_in, opened
from cluster_os.notebooks import is_notebook, parse
from cluster_os.page_requests import Actions, Request
from cluster_os.system import Failure

from .folders import time_text

MAX_BYTES = 30 * 2**20
MAX_VISITED = 10 * MAX_ENTRIES


def walk(path: Path, parent: int | None, below: Path) -> Iterator[tuple[Path, os.stat_result]]:
    with suppress(Skipped), opened(path, os.getuid(), parent) as fd:
        yield below, (about := os.fstat(fd))
        if stat.S_ISDIR(about.st_mode) and len(below.parts) < MAX_DEPTH:
            for name in filter(is_plain, names_in(fd)):
                yield from walk(Path(name), fd, below / name)


def list_notebooks(request: Request) -> list[dict[str, str]]:
    """The last saved first."""
    every = islice(walk(Path.home() / request["course"], None, Path()), MAX_VISITED)
    found = [(s.st_mtime, p) for p, s in every if is_notebook(p.name) and stat.S_ISREG(s.st_mode)]
    newest = sorted(found, reverse=True)[:MAX_ENTRIES]
    return [{"path": str(path), "saved": time_text(seconds)} for seconds, path in newest]


def read_notebook(request: Request) -> dict[str, object]:
    parts = (path := request["path"]).split("/")
    if not is_notebook(path) or not all(each and is_plain(each) for each in parts):
        raise Failure(f"{path} is not a notebook in the course's folder")
    try:
        with ExitStack() as stack:
            fd = stack.enter_context(opened(Path.home() / request["course"], os.getuid()))
            for each in parts:
                fd = stack.enter_context(opened(each, os.getuid(), fd))
            with open(fd, "rb", closefd=False) as file:
                content, saved = file.read(MAX_BYTES + 1), time_text(os.fstat(fd).st_mtime)
    except Skipped as reason:
        raise Failure(f"{path} cannot be shown: {reason}") from None
    if len(content) > MAX_BYTES:
        raise Failure(f"{path} is larger than {MAX_BYTES >> 20} MiB")
    if not (notebook := parse(content)):
        raise Failure(f"{path} is damaged, or is just being saved")
    return {"notebook": notebook, "saved": saved}


ACTIONS: Actions = {"saved-notebooks": list_notebooks, "saved-notebook": read_notebook}

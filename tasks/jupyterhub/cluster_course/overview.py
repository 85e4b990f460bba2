"""What the pages "Class" and "Courses" list, and work that is no assignment."""

import os
import pwd
from pathlib import Path

from cluster_os import submissions
from cluster_os.hand_in import Work
from cluster_os.page_requests import Actions, Request, in_home
from cluster_os.system import Failure

from .folders import MAX_LISTED, entries_in, time_text
from .repository import handouts_of

MAX_SHOWN, MAX_NAME = 3, 60


def summary(works: list[Work]) -> dict[str, object]:
    latest: dict[str, Work] = {}
    for work in sorted(works, key=lambda each: -each.changed_s):
        if work.files:
            latest.setdefault(work.name.partition("+")[0] or work.name, work)
    listed = [
        [name[:MAX_NAME], work.receipt or time_text(work.changed_s)]
        for name, work in list(latest.items())[:MAX_SHOWN]
    ]
    skipped = sum(len(each.skipped) for each in works)
    return {"latest": listed, "more": len(latest) - len(listed), "skipped": skipped}


def class_work(request: Request) -> dict[str, object]:
    return {name: summary(works) for name, works in submissions.handed_in(request["course"])}


def choices() -> list[str]:
    """For a form: the files and folders of the home, and the folders in those."""
    found: list[str] = []
    for each in (e for e in entries_in(Path.home()) if not e.is_symlink()):
        inner = entries_in(Path(each)) if each.is_dir() and len(found) < MAX_LISTED else []
        found += [each.name, *(f"{each.name}/{e.name}" for e in inner if e.is_dir())]
    return found[:MAX_LISTED]


def overview(request: Request) -> dict[str, object]:
    own = submissions.folder_for(request["course"], pwd.getpwuid(os.getuid()), is_own=True)
    receipts = [
        {
            "name": e.name,
            "at": e.at.timestamp(),
            "text": e.receipt(),
            "path": f"{own.name}/{e.path.name}",
        }
        for e in reversed(submissions.submissions_in(own))
    ]
    handouts = [each.summary() for each in handouts_of(request["course"])]
    return {"handouts": handouts, "receipts": receipts, "choices": choices()}


def submit(request: Request) -> dict[str, object]:
    if (source := in_home(request["path"])) == Path.home():
        raise Failure("name a file or folder in your home")
    stored, warnings = submissions.submit_path(request["course"], source)
    return {"name": stored.name, "receipt": stored.receipt(), "warnings": warnings}


ACTIONS: Actions = {"work": class_work, "overview": overview, "hand-in": submit}

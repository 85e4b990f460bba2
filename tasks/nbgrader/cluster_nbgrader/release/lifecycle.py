"""Creates, renames, withdraws and deletes an assignment."""

import json
from pathlib import Path
from typing import Any

from cluster_os import submissions
from cluster_os.page_requests import in_home
from cluster_os.submissions import names_file, outbound_of, present_names
from cluster_os.system import Failure

from .. import starter
from ..book.history import Change, id_of
from ..book.names import checked
from ..book.results import NOT_HANDED_IN, record_of, results_of
from ..book.transaction import Book, folder_of
from ..grading.released_tests import frozen_folder
from ..notebooks import put
from ..scratch import scratch_folder


def free_name(book: Book, typed: str, own: str = "") -> str:
    name = checked(" ".join(typed.split()))
    if name == "handouts":
        raise Failure("that is the name of the students' folder of handouts; choose another")
    if folder_of(book.coursedir, "source", ".", name).exists() or (own and id_of(book, name)):
        raise Failure(f"the assignment {name} exists")
    if (now := present_names(book.course_id).get(name, own)) != own:
        raise Failure(f"work that was handed in as {name} counts for {now}; choose another name")
    return name


def create(book: Book, typed: str, folder: str) -> list[str]:
    """From a folder in the teacher's home, or else from the starter notebook."""
    name = free_name(book, typed)
    files, skipped = {f"{name}.ipynb": starter.NOTEBOOK.encode()}, list[str]()
    if folder := folder.strip():
        files, skipped = submissions.gather(in_home(folder))
        if not any(each.endswith(".ipynb") and "/" not in each for each in files):
            raise Failure(f"{folder} has no notebook")
    target = folder_of(book.coursedir, "source", ".", name)
    with scratch_folder(book.coursedir.root) as scratch:
        for path, content in files.items():
            put(scratch / name / path, content)
        target.parent.mkdir(parents=True, exist_ok=True)
        (scratch / name).rename(target)
    return [f"{name} is created.", *(f"Left out {each}" for each in skipped)]


def paths_of(book: Book, name: str) -> list[Path]:
    """All that an assignment of that name may have."""
    top = book.coursedir
    paths = [folder_of(top, step, ".", name) for step in ("source", "release")]
    paths += [frozen_folder(top, name), outbound_of(book.course_id) / name]
    for login in sorted(each.id for each in book.students):
        paths += [folder_of(top, e, login, name) for e in ("submitted", "autograded", "feedback")]
        paths.append(record_of(top, login, name))
    return paths


def write_names(change: Change, names: dict[str, str]) -> None:
    with scratch_folder(change.book.coursedir.root) as scratch:
        put(scratch / "names", json.dumps(names).encode())
        change.replace(names_file(change.book.course_id), scratch / "names")


def rename(change: Change, entry: Any, typed: str) -> None:
    book, old = change.book, entry.name
    entry.name = change.assignment = new = free_name(book, typed, old)
    change.lines.append(f"{old} is now called {new}.")
    for source, target in zip(paths_of(book, old), paths_of(book, new), strict=True):
        if target.exists():
            raise Failure(f"{target} is in the way; give it another name")
        if source.exists():
            change.move(source, target)
    # Only then may students have it.
    if entry.notebooks:
        names = {k: new if e == old else e for k, e in present_names(book.course_id).items()}
        write_names(change, {k: each for k, each in (names | {old: new}).items() if k != new})
        change.lines.append(
            "Students keep their folders and receipts, and all marks stay. "
            "The column in the downloads gets the new name."
        )


def involved(change: Change, entry: Any) -> str:
    results = results_of(change.book, entry).values()
    return ", ".join(each.login for each in results if each.state != NOT_HANDED_IN) or "nobody"


def withdraw(change: Change, entry: Any) -> None:
    if not (folder := outbound_of(change.book.course_id) / entry.name).is_dir():
        raise Failure(f"{entry.name} is not released")
    change.lines += [
        f"{entry.name} is withdrawn.",
        "Students can no longer open it, hand it in or read its feedback. They keep their files.",
        f"The work and the marks stay. Handed in by: {involved(change, entry)}.",
    ]
    change.replace(folder, None)


def delete(change: Change, entry: Any) -> None:
    book, name = change.book, entry.name
    change.lines += [
        f"{name} is deleted.",
        f"Its notebooks, marks and feedback go. Handed in by: {involved(change, entry)}.",
        "Students keep their files and receipts. The history can bring it back.",
    ]
    for each in paths_of(book, name):
        change.replace(each, None)
    if name in (names := present_names(book.course_id)).values():
        write_names(change, {old: new for old, new in names.items() if new != name})
    book.remove_assignment(name)

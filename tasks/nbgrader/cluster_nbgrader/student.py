"""A student's assignments, for `nbgrader submit` and for the hub's page "Courses".

It does not import nbgrader, which takes seconds: a whole class hands in just before the deadline.
"""

import os
import pwd
import shutil
import sqlite3
from contextlib import closing, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from cluster_os import submissions
from cluster_os.gradable import notebooks_in
from cluster_os.hand_in import GROUPS
from cluster_os.page_requests import Request, serve
from cluster_os.submissions import SECRET, STAMP, Submission, outbound_of
from cluster_os.system import Failure, read_text

from .book.facts import Facts, has_tables, mark_digests
from .book.names import feedback_file, names_of

MAX_PAGE_BYTES = 6 * 2**20


def released(course: str, name: str) -> Path:
    submissions.check_name(name)
    name = submissions.present_names(course).get(name, name)
    if not (folder := outbound_of(course) / name).is_dir():
        raise Failure(f"{course} has released no assignment {name}")
    return folder


def own_folder(course: str, name: str) -> Path:
    """The student's copy. It keeps its name when the assignment gets another."""
    folders = [
        Path.home() / course / each for each in names_of(course, released(course, name).name)
    ]
    return next((each for each in folders if each.is_dir()), folders[0])


def cache_of(course: str) -> Path:
    """Where nbgrader looks for a student's earlier submissions."""
    return Path.home() / ".local/share/jupyter/nbgrader_cache" / course


def submit(course: str, source: Path, cache: Path, **options: Any) -> tuple[Submission, list[str]]:
    """Hands in the folder of an assignment, as `submit_path` does with these options."""
    released(course, source.name)
    stored, warnings = submissions.submit_path(course, source, **options)
    # A full home must not make a stored submission look like a failure.
    with suppress(OSError):
        entry = cache / f"{pwd.getpwuid(os.getuid()).pw_name}+{stored.path.name}"
        entry.mkdir(parents=True)
        for name in {each.partition("/")[0] for each in stored.sizes}:
            (entry / name).symlink_to(stored.path / name)
        (entry / "timestamp.txt").write_text(f"{stored.at:{STAMP}}")
    return stored, warnings


def feedback_of(course: str, name: str) -> dict[str, Path]:
    """By notebook, the feedback that was returned last."""
    own = submissions.folder_for(course, pwd.getpwuid(os.getuid()), is_own=True)
    names = names_of(course, name)
    copies = [each.path for each in submissions.submissions_in(own) if each.name in names]
    # Those of earlier releases have no receipt.
    copies += [each for each in cache_of(course).glob("*+*+*") if each.name.split("+")[1] in names]
    notebooks = [each.removesuffix(".ipynb") for each in notebooks_in(released(course, name))]
    found = []
    for secret in {read_text(each / SECRET) for each in copies if (each / SECRET).is_file()}:
        for notebook in notebooks:
            if (path := feedback_file(course, secret, notebook)).is_file():
                found.append((path.stat().st_mtime, notebook, path))
    return {notebook: path for _, notebook, path in sorted(found)}


def list_assignments(request: Request) -> list[dict[str, object]]:
    course = request["course"]
    return [
        {
            "name": each.name,
            "is_fetched": own_folder(course, each.name).is_dir(),
            "names": names_of(course, each.name),
            "feedback": sorted(feedback_of(course, each.name)),
        }
        for each in sorted(outbound_of(course).glob("[!.]*"))
        if each.is_dir()
    ]


def fetch(request: Request) -> str:
    """Adds the files that the student's copy lacks. Gives its path in the home."""
    source = released(request["course"], request["name"])
    path = own_folder(request["course"], source.name).relative_to(Path.home())
    for folder, _, names in os.walk(source):
        target = Path.home() / path / Path(folder).relative_to(source)
        target.mkdir(parents=True, exist_ok=True)
        for name in (each for each in names if not os.path.lexists(target / each)):
            shutil.copyfile(Path(folder, name), target / name)
    return str(path)


def submit_from_page(request: Request) -> dict[str, object]:
    course = request["course"]
    stored, warnings = submit(course, own_folder(course, request["name"]), cache_of(course))
    return {"name": stored.name, "receipt": stored.receipt(), "warnings": warnings}


def read_feedback(request: Request) -> str:
    if not (path := feedback_of(request["course"], request["name"]).get(request["notebook"])):
        raise Failure("there is no feedback on that notebook yet")
    if path.stat().st_size > MAX_PAGE_BYTES:
        raise Failure("the feedback is too large for this page; use Fetch Feedback in JupyterLab")
    return path.read_text(errors="replace")


def standing(request: Request) -> dict[str, dict[str, object]]:
    """By assignment, one student's deadline, and whether their marks have changed since the feedback.

    The gate runs this with the group of the teachers.
    """
    path, login = GROUPS / request["course"] / "teachers/gradebook.db", request["student"]
    if not path.is_file() or not path.stat().st_size:
        return {}
    query = """select a.id, a.name, a.duedate, s.extension from assignment a
        left join submitted_assignment s on s.assignment_id = a.id and s.student_id = ?"""

    def seconds(text: str | None) -> float:
        """SQLAlchemy stores a duration as a time since 1970."""
        return datetime.fromisoformat(text).replace(tzinfo=UTC).timestamp() if text else 0

    def is_stale(key: str) -> bool:
        returned = has_tables(book) and Facts(book).get("feedback", key, login)
        return bool(returned) and returned != mark_digests(book, key, login).get(login)

    try:
        with closing(sqlite3.connect(f"{path.as_uri()}?mode=rw", timeout=30, uri=True)) as book:
            book.execute("begin")
            return {
                name: {"due_at": due and seconds(due) + seconds(more), "is_stale": is_stale(key)}
                for key, name, due, more in book.execute(query, [login]).fetchall()
            }
    except sqlite3.Error as error:
        raise Failure(f"the deadlines cannot be read: {error}") from error


ACTIONS = {
    "assignments": list_assignments,
    "fetch": fetch,
    "submit": submit_from_page,
    "feedback": read_feedback,
    "standing": standing,
}


if __name__ == "__main__":
    serve(ACTIONS)

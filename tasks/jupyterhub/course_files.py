"""Handouts and work without nbgrader, for the hub's pages. The gate runs it as the user who asks."""

import os
import pwd
import re
import shutil
from contextlib import suppress
from datetime import UTC, datetime
from itertools import islice
from pathlib import Path

from cluster_os import submissions
from cluster_os.hand_in import GROUPS, Work, check_teacher
from cluster_os.page_requests import Request, serve
from cluster_os.system import Failure, read_text, run, write_file
from cluster_os.times import shown

MAX_SHOWN, MAX_NAME, MAX_CHOICES = 3, 60, 200
HANDOUT = re.compile(r"\w[\w.-]{0,63}")
# In a handout's .git: the folder that it was published from.
SOURCE = "cluster-os-source-v1"
# In the teachers' folder. They hold solutions and students' work.
PRIVATE = ("source", "submitted", "autograded", "feedback", "collected")


def time_text(seconds: float) -> str:
    return shown(datetime.fromtimestamp(seconds, UTC))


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


def entries_in(folder: Path) -> list[os.DirEntry[str]]:
    with suppress(OSError), os.scandir(folder) as entries:
        found = [e for e in islice(entries, MAX_CHOICES) if e.name.isprintable()]
        return sorted((e for e in found if e.name[0] != "."), key=lambda each: each.name)
    return []


def choices() -> list[str]:
    """For a form: the files and folders of the home, and the folders in those."""
    found: list[str] = []
    for each in (e for e in entries_in(Path.home()) if not e.is_symlink()):
        inner = entries_in(Path(each)) if each.is_dir() and len(found) < MAX_CHOICES else []
        found += [each.name, *(f"{each.name}/{e.name}" for e in inner if e.is_dir())]
    return found[:MAX_CHOICES]


def handouts(course: str) -> list[dict[str, str]]:
    found = []
    for each in entries_in(GROUPS / course / "handouts"):
        with suppress(OSError):
            repository = Path(each, ".git")
            branch = (repository / "HEAD").read_text().strip().removeprefix("ref: refs/heads/")
            changed = time_text((repository / "refs/heads" / branch).stat().st_mtime)
            own = {"repo": each.path, "branch": branch, "changed": changed}
            found.append(own | {"name": each.name, "source": read_text(repository / SOURCE)})
    return found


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
    return {"handouts": handouts(request["course"]), "receipts": receipts, "choices": choices()}


def commit(folder: Path, message: str) -> bool:
    """False if nothing has changed."""
    own = pwd.getpwuid(os.getuid())
    settings = [f"safe.directory={folder}", f"user.name={own.pw_name}", "user.email="]
    git = ["git", "-C", str(folder), *(word for each in settings for word in ("-c", each))]
    run(*git, "add", "--all")
    if has_changed := bool(run(*git, "status", "--porcelain")):
        run(*git, "commit", "--quiet", "--message", message)
    return has_changed


def replace_files(folder: Path, files: dict[str, bytes]) -> None:
    for each in (path for path in folder.iterdir() if not path.name.startswith(".")):
        if each.is_dir() and not each.is_symlink():
            shutil.rmtree(each)
        else:
            each.unlink()
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)


def publish(request: Request) -> list[str]:
    """Copies a folder into the Git repository of its name, from which nbgitpuller merges it."""
    check_teacher(course := request["course"])
    source, teachers = (
        (Path.home() / request["folder"].strip()).resolve(),
        GROUPS / course / "teachers",
    )
    if not source.is_dir() or source == Path.home().resolve() or teachers.is_relative_to(source):
        raise Failure(f"{request['folder']!r} is not a folder in your home")
    if any(source.is_relative_to(teachers / each) for each in PRIVATE):
        raise Failure(
            "that folder holds solutions or students' work; release an assignment instead"
        )
    if not HANDOUT.fullmatch(name := source.name):
        raise Failure("a handout's folder needs a name of letters, digits, dots and hyphens")
    target = GROUPS / course / "handouts" / name
    files, skipped = submissions.gather(source)
    if not (is_known := (target / ".git").is_dir()):
        if target.exists() and source != target:
            raise Failure(f"handouts/{name} exists and is no handout; rename one of the folders")
        run("git", "init", "--quiet", "--shared=0664", "--initial-branch=main", target)
    write_file(target / ".git/info/exclude", ".ipynb_checkpoints\n__pycache__\n", 0o664)
    if source != target:
        # What somebody has changed in place stays in the history.
        commit(target, "Changes in the handout's own folder")
        replace_files(target, files)
    write_file(target / ".git" / SOURCE, str(source), 0o664)
    has_changed = commit(target, f"Publish {name}")
    state = "published" if not is_known else "updated" if has_changed else "unchanged"
    return [f"{name} is {state}.", *(f"Left out {each}" for each in skipped)]


def submit(request: Request) -> dict[str, object]:
    if (source := Path.home() / request["path"].strip()) == Path.home():
        raise Failure("name a file or folder in your home")
    stored, skipped = submissions.submit_path(request["course"], source)
    return {"name": stored.name, "receipt": stored.receipt(), "skipped": skipped}


if __name__ == "__main__":
    serve({"work": class_work, "overview": overview, "publish": publish, "hand-in": submit})

"""What teachers do with handouts. Each action is a commit, and asks before students lose anything."""

import os
import re
import shutil
from collections.abc import Callable, Iterable
from contextlib import suppress
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from stat import S_ISDIR, S_ISREG

from cluster_os import hand_in, submissions
from cluster_os.notebooks import grading_of, is_notebook, parse
from cluster_os.page_requests import Actions, Request, confirm, in_home
from cluster_os.system import Failure, link, write_file

from .folders import locked, time_text
from .repository import NESTED, SOURCE, Handout, commit_in, find, git, place_of, trusting_git

Files = dict[str, bytes]
# In the course's folder. They hold solutions and students' work.
PRIVATE = [f"teachers/{e}" for e in ("source", "submitted", "autograded", "feedback", "collected")]
PRIVATE += ["submissions", "hand-in"]
MARKER = re.compile(rb"BEGIN (?:SOLUTION|HIDDEN TESTS|MARK SCHEME)")
FROM = "Source:"
MAX_NAMED, MAX_HISTORY = 20, 100
# A deleted handout's folder is this, a space, and its name.
DELETED_AT = "%Y-%m-%dT%H:%M:%S.%fZ"


def listed(names: Iterable[str]) -> str:
    every = sorted(map(hand_in.printable, names))
    more = len(every[MAX_NAMED:])
    return ", ".join(every[:MAX_NAMED]) + (f" and {more} more" if more else "")


def everybody(course: str) -> str:
    logins = [each.pw_name for each in hand_in.students_of(course)]
    return f"every student of {course} ({listed(logins) or 'none yet'})"


def solutions_in(files: Files) -> list[str]:
    found = []
    for name, content in sorted(files.items()):
        notebook = parse(content) if is_notebook(name) else None
        # Releasing removes an answer's text, and adds the checksum.
        cells = map(grading_of, notebook["cells"] if notebook else [])
        answers = [
            str(e.get("grade_id")) for e in cells if e.get("solution") and "checksum" not in e
        ]
        sign = f"the answer cell {listed(answers)}" if answers else ""
        if marker := MARKER.search(content):
            sign = f'the line "{marker[0].decode()}"'
        if sign:
            found.append(
                f"{name} seems to hold a solution: it has {sign}. Students get a handout exactly as "
                "it is. Only an assignment removes solutions."
            )
    return found


def consequences(course: str, old: Files, new: Files, is_published: bool) -> list[str]:
    lines = solutions_in({name: each for name, each in new.items() if old.get(name) != each})
    changed = [name for name in old if name in new and new[name] != old[name]]
    kinds = {"changes": changed, "removes": list(old.keys() - new.keys())}
    lines += [f"This {verb} {listed(names)}." for verb, names in kinds.items() if names]
    if lines and is_published:
        lines.append(f"It reaches {everybody(course)} when they next open the handout.")
    return lines


def commit(folder: Path, message: str) -> bool:
    """False if nothing has changed."""
    # Git would enter a nested repository that the index has, and use the settings there.
    entries = os.fsdecode(git(folder, "ls-files", "-z", "--stage")).split("\0")
    if nested := [each.partition("\t")[2] for each in entries if each.startswith(NESTED)]:
        git(folder, "update-index", "--force-remove", "--", *nested)
    # Git writes what it takes for large files into one pack, and others into a file each.
    git(folder, "-c", "core.bigFileThreshold=1", "add", "--all")
    if has_changed := bool(git(folder, "diff", "--cached", "--name-only")):
        git(folder, "commit", "--quiet", "--message", message)
    return has_changed


def replace_files(folder: Path, files: Files) -> None:
    """It keeps those that are the same, as /shared makes a file far more slowly than it reads one."""
    folders = {str(parent) for name in files for parent in Path(name).parents}
    waiting = [path for path in folder.iterdir() if not path.name.startswith(".")]
    missing = dict(files)
    while waiting:
        path = waiting.pop()
        name, mode = str(path.relative_to(folder)), path.lstat().st_mode
        if S_ISDIR(mode) and name in folders:
            waiting += path.iterdir()
        elif S_ISDIR(mode):
            shutil.rmtree(path)
        elif S_ISREG(mode) and name in files and path.read_bytes() == files[name]:
            del missing[name]
        else:
            path.unlink()
    for name, content in missing.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)


def commit_from(handout: Handout, source: Path, message: str) -> bool:
    """The commit names its folder, so that going back to it also makes Update use that again."""
    own = "" if source.resolve() == handout.path.resolve() else str(source)
    write_file(handout.path / ".git" / SOURCE, own, 0o664)
    return commit(handout.path, f"{message}\n\n{FROM}{own}")


def keep_changes_in_place(handout: Handout) -> None:
    commit(handout.path, "Changes in the handout's own folder")


def check_name(name: str) -> None:
    if not name or not hand_in.is_plain(name) or len(name.encode()) > submissions.MAX_NAME_BYTES:
        raise Failure(
            f"{name!r} cannot be a handout's name: it has at most {submissions.MAX_NAME_BYTES} "
            "bytes and no slash, and starts with no dot or hyphen"
        )


def claim(course: str, name: str) -> list[str]:
    """Checks that a handout can get this name. Gives the consequence, if it was another's."""
    check_name(name)
    for state in ("published", "withdrawn"):
        if (path := place_of(course, state) / name).exists() and not path.is_symlink():
            raise Failure(f"the name {name} is taken by {path}; rename one of the two")
    if other := find(course, name, "published", "withdrawn"):
        return [f"Earlier links to {name} open {other.path.name} now. They will open this handout."]
    return []


def free(path: Path) -> Path:
    """Removes the link that an earlier name is."""
    if path.is_symlink():
        path.unlink()
    path.parent.mkdir(exist_ok=True)
    return path


def named(request: Request, *states: str) -> Handout:
    if not (
        found := find(request["course"], request["name"], *states or ("published", "withdrawn"))
    ):
        raise Failure(f"there is no such handout {request['name']}; reload the page Class")
    return found


def read_source(course: str, source: Path) -> tuple[Files, list[str]]:
    top = (hand_in.GROUPS / course).resolve()
    inside = [Path.home().resolve(), top / "teachers", top / "handouts"]
    if not os.path.isdir(source):
        raise Failure(f"there is no folder {source} that you can open; publish one of your home")
    if any(each.is_relative_to(source) for each in inside):
        raise Failure(f"{source} holds more than a handout; name one folder in your home")
    if any(source.is_relative_to(top / each) for each in PRIVATE):
        raise Failure(
            "that folder holds solutions or students' work; release an assignment instead"
        )
    files, skipped = submissions.gather(source)
    return files, [f"Left out {each}" for each in skipped]


def store(handout: Handout, source: Path, files: Files, message: str) -> bool:
    write_file(handout.path / ".git/info/exclude", ".ipynb_checkpoints\n__pycache__\n", 0o664)
    if source != handout.path.resolve():
        keep_changes_in_place(handout)
        replace_files(handout.path, files)
    return commit_from(handout, source, message)


def update_from(request: Request, handout: Handout, source: Path) -> list[str]:
    course, name, lines = request["course"], handout.path.name, []
    files, notes = read_source(course, source)
    if source != handout.source().resolve():
        lines.append(
            f"{name} was published from {handout.source()}. This replaces it with {source}. "
            "To keep both, rename one of them first."
        )
    is_published = handout.state == "published"
    confirm(request, lines + consequences(course, handout.files(), files, is_published))
    has_changed = store(handout, source, files, f"Update from {source}")
    notes += [] if is_published else ["It is still withdrawn."]
    return [f"{name} is {'updated' if has_changed else 'unchanged'}.", *notes]


def publish(request: Request) -> list[str]:
    """A folder becomes the handout of its name, or updates it."""
    course, source = request["course"], in_home(request["folder"]).resolve()
    known = find(course, name := source.name, "published", "withdrawn")
    if known and (known.path.name == name or known.source() == source):
        return update_from(request, known, source)
    files, notes = read_source(course, source)
    target = place_of(course) / name
    check_name(name)
    lines = [] if source == place_of(course).resolve() / name else claim(course, name)
    confirm(request, lines + consequences(course, {}, files, is_published=True))
    free(target).mkdir(exist_ok=True)
    trusting_git(target, "init", "--quiet", "--shared=0664", "--initial-branch=main")
    store(Handout(target), source, files, f"Publish {name} from {source}")
    return [f"{name} is published.", *notes]


def update(request: Request) -> list[str]:
    handout = named(request)
    return update_from(request, handout, handout.source().resolve())


def go_back(request: Request) -> list[str]:
    """To the files of an earlier commit, by a new one."""
    handout = named(request)
    if not (version := commit_in(handout.path, request["version"])):
        raise Failure(f"{handout.path.name} has no such version")
    change = handout.files(), handout.files(version), handout.state == "published"
    confirm(request, consequences(request["course"], *change))
    about = os.fsdecode(git(handout.path, "log", "-1", "--format=%ct %b", version)).strip()
    seconds, _, body = about.partition(" ")
    at, source = time_text(int(seconds)), handout.source()
    if body.startswith(FROM):
        source = Path(body.removeprefix(FROM) or handout.path)
    keep_changes_in_place(handout)
    git(handout.path, "read-tree", "--reset", "-u", version)
    commit_from(handout, source, f"Go back to the version of {at}")
    return [f"{handout.path.name} has the files of {at} again."]


def move(handout: Handout, to: Path, message: str) -> None:
    """With a line in the history."""
    if handout.source().resolve() == handout.path.resolve():
        (handout.path / ".git" / SOURCE).unlink(missing_ok=True)
    handout.path.rename(free(to))
    git(to, "commit", "--quiet", "--allow-empty", "--only", "--message", message)


def earlier_names(course: str, name: str) -> list[Path]:
    return [e for e in place_of(course).iterdir() if e.is_symlink() and e.readlink() == Path(name)]


def rename(request: Request) -> list[str]:
    course, handout, name = request["course"], named(request), request["to"].strip()
    old = handout.path.name
    if name == old:
        return [f"{old} is unchanged."]
    lines = claim(course, name)
    confirm(request, [] if find(course, name, handout.state) == handout else lines)
    move(handout, handout.path.with_name(name), f"Rename {old} to {name}")
    free(place_of(course) / name)
    for each in [*earlier_names(course, old), place_of(course) / old]:
        link(each, Path(name))
    return [f"{old} is now {name}. Earlier links and students' folders keep working."]


def loss(course: str, handout: Handout) -> list[str]:
    text = f"{handout.path.name} and its links close for {everybody(course)}. Their copies stay."
    return [text] if handout.state == "published" else []


def withdraw(request: Request) -> list[str]:
    course, handout = request["course"], named(request, "published")
    confirm(request, loss(course, handout))
    move(handout, place_of(course, "withdrawn") / handout.path.name, "Withdraw")
    return [f"{handout.path.name} is withdrawn."]


def publish_again(request: Request) -> list[str]:
    course, handout = request["course"], named(request, "withdrawn")
    confirm(request, consequences(course, {}, handout.files(), is_published=True))
    move(handout, place_of(course) / handout.path.name, "Publish again")
    return [f"{handout.path.name} is published."]


def delete(request: Request) -> list[str]:
    course, handout = request["course"], named(request)
    name = handout.path.name
    confirm(request, [*loss(course, handout), f"{name} moves to the deleted handouts."])
    to = place_of(course, "deleted") / f"{datetime.now(UTC):{DELETED_AT}} {name}"
    move(handout, to, "Delete")
    # They must not lead to a later handout of this name.
    for each in earlier_names(course, name):
        each.unlink()
    return [f"{name} is deleted."]


def undelete(request: Request) -> list[str]:
    course, handout = request["course"], named(request, "deleted")
    confirm(request, claim(course, name := handout.path.name.partition(" ")[2]))
    move(handout, place_of(course, "withdrawn") / name, "Undelete")
    free(place_of(course) / name)
    return [f"{name} is back, and withdrawn until you publish it again."]


def history(request: Request) -> dict[str, object]:
    """The newest change first. A field of Git's output is a commit's line, a status or a path."""
    handout, changes = named(request), list[dict[str, object]]()
    words = "log", "-z", "--name-status", "--no-renames", "--format=%H %ct %T %an%n%s"
    output = b""
    with suppress(Failure):
        output = git(handout.path, *words, f"-{MAX_HISTORY}")
    fields, files = iter(output.decode(errors="replace").split("\0")[:-1]), list[str]()
    verbs, trees = {"A": "added", "D": "removed"}, []
    for text in fields:
        if len(text.strip()) == 1:
            files.append(f"{verbs.get(text.strip(), 'changed')} {next(fields)}")
            continue
        about, _, message = text.partition("\n")
        version, seconds, tree, author = about.split(" ", 3)
        trees.append(tree)
        own = {"version": version, "at": time_text(int(seconds)), "by": author, "message": message}
        changes.append(own | {"files": (files := []), "is_current": tree == trees[0]})
    return handout.summary() | {"changes": changes}


def as_teacher(action: Callable[[Request], object], request: Request) -> object:
    hand_in.check_teacher(request["course"])
    with locked(hand_in.GROUPS / request["course"] / "teachers"):
        return action(request)


ACTIONS: Actions = {
    name: partial(as_teacher, action)
    for name, action in {
        "publish": publish,
        "handout": history,
        "handout-update": update,
        "handout-back": go_back,
        "handout-rename": rename,
        "handout-withdraw": withdraw,
        "handout-publish": publish_again,
        "handout-delete": delete,
        "handout-undelete": undelete,
    }.items()
}

"""A student's copy of a handout: finds or makes its folder, and brings it up to date."""

import json
import os
import secrets
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path

from cluster_os import hand_in
from cluster_os.hand_in import printable
from cluster_os.notebooks import Notebook, is_notebook, parse, serialise
from cluster_os.page_requests import Actions, Request
from cluster_os.system import Failure, commit, read_json, read_text, write_file

from .folders import entries_in, locked
from .merging import is_used, merge_lines, merge_notebooks
from .repository import (
    LINK,
    PROGRAM,
    Entry,
    Handout,
    commit_in,
    find,
    place_of,
    tree_in,
    trusting_git,
)

# In the student's `folder`: the handout's `name`, its `commit`, and the blob of each of its `files`.
RECORD = ".handout-v1.json"
# In an updated notebook's metadata: [the blob in the record, the blob that it has now]. If an open
# tab saves the old notebook over it, this goes too, and the update is repeated.
STAMP = "cluster_os_handout_v1"


@dataclass
class Copy:
    folder: Path
    name: str = ""
    commit: str = ""
    files: dict[str, str] = field(default_factory=dict)

    def save(self) -> None:
        record = {"name": self.name, "commit": self.commit, "files": self.files}
        write_file(self.folder / RECORD, json.dumps(record | {"folder": self.folder.name}), 0o644)


def copy_in(folder: Path, course: str) -> Copy | None:
    """A folder that the student has renamed or copied is theirs alone."""
    with suppress(OSError, ValueError, KeyError, TypeError, Failure):
        if record := read_json(folder / RECORD):
            return Copy(**record | {"folder": folder}) if record["folder"] == folder.name else None
        # nbgitpuller's clone, from a link of release 1.1.
        origin = f"{place_of(course) / folder.name}"
        if str(place_of(course)) in read_text(folder / ".git/config"):
            url = trusting_git(folder, "config", "remote.origin.url").decode()
            if url.strip().rstrip("/") == origin:
                base = trusting_git(folder, "merge-base", "HEAD", "@{upstream}").decode().strip()
                files = {path: each.blob for path, each in tree_in(folder, base).items()}
                return Copy(folder, folder.name, base, files)
    return None


def numbered(path: Path, label: str, suffix: str = "") -> Iterator[Path]:
    for number in count(1):
        text = f"{label} {number}" if number > 1 else label
        yield path.with_name(f"{path.name.removesuffix(suffix)} ({text}){suffix}")


def own_copy(course: str, handout: Handout, top: Path) -> Copy:
    """Known by its commit, as the teacher may rename the handout, and give its name to another."""
    name = handout.path.name
    folders = [Path(e) for each in (top, Path.home()) for e in entries_in(each, None) if e.is_dir()]
    for folder in sorted(folders, key=lambda each: each.name != name):
        if (copy := copy_in(folder, course)) and commit_in(handout.path, copy.commit):
            # A teacher can copy a repository, with its commits.
            named = find(course, copy.name, "published")
            if not named or named == handout or not commit_in(named.path, copy.commit):
                return copy
    path = top / name
    if os.path.lexists(path):
        path = next(each for each in numbered(path, "new") if not os.path.lexists(each))
    return Copy(path)


def content_of(path: Path) -> bytes | None:
    """As Git has it. None for a folder, or if there is nothing."""
    if path.is_symlink():
        return os.fsencode(os.readlink(path))
    return path.read_bytes() if path.is_file() else None


def write(path: Path, content: bytes, mode: str, expected: bytes | None = None) -> None:
    """Atomically, and only over the content `expected`."""
    path.parent.mkdir(parents=True, exist_ok=True)
    draft = path.with_name(f".handout-{secrets.token_hex(4)}")
    try:
        if mode == LINK:
            draft.symlink_to(os.fsdecode(content))
        else:
            draft.write_bytes(content)
            is_replaced = expected is not None and path.is_file() and not path.is_symlink()
            if is_replaced or mode == PROGRAM:
                bits = (path if is_replaced else draft).stat().st_mode
                draft.chmod(bits & 0o777 | 0o110 * (mode == PROGRAM))
        if content_of(path) != expected:
            raise Failure(f"{printable(path.name)} was saved during the update; try again")
        # A new file can be fetched again, so only a replaced one is worth the wait for the disk.
        if expected is None or mode == LINK:
            draft.replace(path)
        else:
            commit(draft, path)
    except BaseException:
        draft.unlink(missing_ok=True)
        raise


@dataclass
class Update:
    handout: Handout
    copy: Copy
    blobs: dict[str, bytes] = field(default_factory=dict)
    # For the student.
    notes: list[str] = field(default_factory=list)

    def own_notebook(self, name: str) -> Notebook | None:
        path = self.copy.folder / name
        is_plain = is_notebook(name) and path.is_file() and not path.is_symlink()
        return parse(path.read_bytes()) if is_plain else None

    def base_of(self, name: str) -> str:
        """The blob that the student's file comes from."""
        recorded, notebook = self.copy.files.get(name, ""), self.own_notebook(name)
        match notebook and notebook["metadata"].get(STAMP):
            case [before, str(now)] if before == recorded:
                return now
        return recorded

    def obstacle(self, name: str) -> Path | None:
        """A file of the student's where the handout has a folder."""
        parents = (self.copy.folder / each for each in Path(name).parents)
        return next((e for e in parents if os.path.lexists(e) and not e.is_dir()), None)

    def put_beside(self, name: str, entry: Entry, reason: str) -> None:
        path, content = self.copy.folder / name, self.blobs[entry.blob]
        taken = self.obstacle(name) or path
        for each in numbered(taken, "new version", path.suffix if taken == path else ""):
            other = each / path.relative_to(taken)
            there = str(other.relative_to(self.copy.folder))
            if not os.path.lexists(other) and not self.obstacle(there):
                write(other, content, entry.mode)
            if content_of(other) == content:
                self.notes.append(f"{reason} Your teacher's version is in {printable(there)}.")
                return

    def merge(self, name: str, entry: Entry, base: bytes | None) -> bool:
        """For a file that the student has. True if the notebook itself records its new version."""
        path, new, shown = self.copy.folder / name, self.blobs[entry.blob], printable(name)
        own = content_of(path)
        if own == new:
            return False
        is_text = not path.is_symlink() and entry.mode != LINK
        mine, before, after = (
            parse(each) if each and is_text and is_notebook(name) else None
            for each in (own, base, new)
        )
        if mine and before and after:
            merged, is_complete = merge_notebooks(mine, before, after)
            if not is_complete:
                both = f"You and your teacher have changed the same cell of {shown}."
                self.put_beside(name, entry, f"{both} Yours stays, and the rest is updated.")
            merged["metadata"][STAMP] = [self.copy.files[name], entry.blob]
            write(path, serialise(merged), entry.mode, own)
            return True
        text = new if own is not None and own == base else None
        if text is None and own and base and is_text and not is_notebook(name):
            text = merge_lines(own, base, new)
        if text is None:
            self.put_beside(name, entry, f"Your {shown} stays as it is.")
        else:
            write(path, text, entry.mode, own)
        return False

    def remove(self, name: str, base: bytes | None) -> None:
        path, own, before = self.copy.folder / name, self.own_notebook(name), parse(base or b"")
        is_unused = base is not None and content_of(path) == base
        if (
            own
            and before
            and STAMP in own["metadata"]
            and len(own["cells"]) == len(before["cells"])
        ):
            is_unused = not any(map(is_used, own["cells"], before["cells"]))
        if is_unused:
            path.unlink()
            # The record keeps the top folder.
            with suppress(OSError):
                os.removedirs(path.parent)
        elif os.path.lexists(path):
            self.notes.append(f"{printable(name)} is no longer in the handout. Yours stays.")

    def run(self, revision: str) -> None:
        """It can be repeated after a failure at any point."""
        copy, tree = self.copy, tree_in(self.handout.path, revision)
        tree.pop(RECORD, None)
        copy.name, copy.commit = self.handout.path.name, revision
        copy.save()
        bases = {name: self.base_of(name) for name in copy.files}
        changed = {name for name, each in tree.items() if bases.get(name) != each.blob}
        missing = {name for name in tree if not os.path.lexists(copy.folder / name)}
        removed = bases.keys() - tree.keys()
        wanted = [tree[name].blob for name in changed | missing]
        self.blobs = self.handout.blobs(wanted + [bases.get(e, "") for e in changed | removed])
        try:
            for name in sorted(removed):
                self.remove(name, self.blobs.get(bases[name]))
                del copy.files[name]
            for name in sorted(changed | missing):
                path, entry = copy.folder / name, tree[name]
                if not os.path.lexists(path) and not self.obstacle(name):
                    write(path, self.blobs[entry.blob], entry.mode)
                elif name in changed and self.merge(
                    name, entry, self.blobs.get(bases.get(name, ""))
                ):
                    continue
                copy.files[name] = entry.blob
        finally:
            copy.save()


def open_handout(request: Request) -> dict[str, object]:
    """Gives the folder's path in the home, and what the student has to know."""
    course, name, branch = request["course"], request["name"], request.get("branch")
    if not (handout := find(course, name, "published")):
        raise Failure(f"{course} has no handout {name}. Your teacher may have withdrawn it")
    if not (revision := commit_in(handout.path, branch or "HEAD")):
        raise Failure(f"{name} has no branch {branch}" if branch else f"{name} is still empty")
    top = Path.home() / course / "handouts"
    if os.path.isfile(top.parent) or top.resolve().is_relative_to(hand_in.GROUPS.resolve()):
        raise Failure(f"rename {course} in your home: the course's folder needs that name")
    with locked(top):
        update = Update(handout, own_copy(course, handout, top))
        if not update.copy.commit and update.copy.folder.name != handout.path.name:
            update.notes.append(f"It is new. Your other folder {handout.path.name} stays as it is.")
        update.run(revision)
    return {"folder": str(update.copy.folder.relative_to(Path.home())), "notes": update.notes}


ACTIONS: Actions = {"open": open_handout}

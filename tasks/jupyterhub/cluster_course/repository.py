"""A handout is a Git repository. The folder in which it lies is its state."""

import io
import os
import pwd
import re
import subprocess
import tempfile
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from cluster_os import hand_in
from cluster_os.system import Failure, read_text

from .folders import entries_in, time_text

# Students can read only the first.
PLACES = {
    "published": "handouts",
    "withdrawn": "teachers/withdrawn-handouts",
    "deleted": "teachers/deleted-handouts",
}
# In a handout's .git: the folder that it was published from.
SOURCE = "cluster-os-source-v1"
LINK, PROGRAM, NESTED = "120000", "100755", "160000"
# The shared parts of .git, as in gitrepository-layout(5), without `config` and `hooks`.
DATA = ("objects", "refs", "packed-refs", "reftable", "shallow", "info", "logs")
# The settings without which Git cannot read those.
FORMAT = re.compile(r"^[ \t]*(?:objectformat|refstorage) = \w+$", re.I | re.M)


class Entry(NamedTuple):
    mode: str
    blob: str


def place_of(course: str, state: str = "published") -> Path:
    return hand_in.GROUPS / course / PLACES[state]


def trusting_git(folder: Path, *words: str, stdin: str = "", **env: str) -> bytes:
    """Without the user's own settings, which could leave files out or change their line ends."""
    settings = {
        "core.excludesFile": os.devnull,
        "core.attributesFile": os.devnull,
        "user.name": pwd.getpwuid(os.getuid()).pw_name,
        "user.email": "",
    }
    options = [word for key, value in settings.items() for word in ("-c", f"{key}={value}")]
    # With --git-dir, Git accepts another teacher's repository, and never takes a parent's.
    ended = subprocess.run(
        ["git", "-C", folder, "--git-dir=.git", *options, *words],
        input=stdin.encode(),
        env=os.environ | {"GIT_CONFIG_GLOBAL": os.devnull} | env,
        capture_output=True,
    )
    if ended.returncode:
        raise Failure(f"git: {ended.stderr.decode(errors='replace').strip()[-300:]}")
    return ended.stdout


def git(folder: Path, *words: str, stdin: str = "") -> bytes:
    """Also without the repository's settings and hooks: they would run a teacher's programs."""
    own = folder.absolute() / ".git"
    settings = [
        "[core]\nrepositoryFormatVersion = 1\nsharedRepository = 0664",
        # It would outlive the temporary folder.
        "[maintenance]\nauto = false",
        "[extensions]",
        *FORMAT.findall(read_text(own / "config")),
    ]
    with tempfile.TemporaryDirectory() as common:
        Path(common, "config").write_text("\n".join(settings))
        for name in DATA:
            Path(common, name).symlink_to(own / name)
        return trusting_git(folder, *words, stdin=stdin, GIT_COMMON_DIR=common)


def commit_in(folder: Path, revision: str) -> str:
    """Empty if the repository has no such commit."""
    with suppress(Failure):
        words = "rev-parse", "--verify", "--end-of-options", f"{revision}^{{commit}}"
        return git(folder, *words).decode().strip()
    return ""


def tree_in(folder: Path, commit: str) -> dict[str, Entry]:
    """The files and links, by path."""
    found = {}
    for line in git(folder, "ls-tree", "-rz", commit).split(b"\0")[:-1] if commit else ():
        about, _, path = os.fsdecode(line).partition("\t")
        mode, kind, blob = about.split()
        if kind == "blob" and not {"", ".", "..", ".git"} & set(path.split("/")):
            found[path] = Entry(mode, blob)
    return found


@dataclass(frozen=True)
class Handout:
    path: Path
    state: str = "published"

    def blobs(self, ids: Iterable[str]) -> dict[str, bytes]:
        """The contents of those that the repository has."""
        asked = "".join(f"{each}\n" for each in set(ids) if each)
        output = io.BytesIO(git(self.path, "cat-file", "--batch", stdin=asked) if asked else b"")
        found = {}
        while header := output.readline().decode().split():
            if header[-1] != "missing":
                found[header[0]] = output.read(int(header[2]) + 1)[:-1]
        return found

    def files(self, revision: str = "HEAD") -> dict[str, bytes]:
        """Without hidden files, as `gather` reads a folder."""
        tree = tree_in(self.path, commit_in(self.path, revision))
        tree = {name: each for name, each in tree.items() if "/." not in f"/{name}"}
        contents = self.blobs(each.blob for each in tree.values())
        return {name: contents[each.blob] for name, each in tree.items()}

    def source(self) -> Path:
        return Path(read_text(self.path / ".git" / SOURCE) or self.path)

    def summary(self) -> dict[str, str]:
        """Starts no program: each page lists all handouts."""
        head = read_text(self.path / ".git/HEAD").strip().removeprefix("ref: ")
        paths = [self.path / ".git" / each for each in (head, "packed-refs", ".")]
        changed = time_text(next(filter(Path.exists, paths)).stat().st_mtime)
        own = {"name": self.path.name, "state": self.state}
        return own | {"changed": changed, "source": str(self.source())}


def is_repository(path: Path) -> bool:
    return os.path.isfile(path / ".git/HEAD")


def handouts_of(course: str) -> list[Handout]:
    """All that the caller can read. A link is a handout's earlier name."""
    return [
        Handout(Path(each), state)
        for state in PLACES
        for each in entries_in(place_of(course, state), None)
        if not each.is_symlink() and is_repository(Path(each))
    ]


def find(course: str, name: str, *states: str) -> Handout | None:
    """By its name, or else by an earlier one."""
    for _ in range(2):
        if not name or not hand_in.is_plain(name):
            break
        for state in states:
            if not (path := place_of(course, state) / name).is_symlink() and is_repository(path):
                return Handout(path, state)
        name = (place_of(course) / name).resolve().name
    return None

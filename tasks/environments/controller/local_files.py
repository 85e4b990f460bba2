"""Writes the files of pip's local requirements, which a recipe carries, into a build's folder."""

import base64
import re
from pathlib import Path
from typing import TypedDict

from cluster_os.system import Failure

from .programs import run


class LocalFile(TypedDict, total=False):
    """A file has `base64` and `executable`; a symbolic link has `link`."""

    path: str
    base64: str
    executable: bool
    link: str


class InCheckout(TypedDict, total=False):
    tag: str


class Local(InCheckout):
    """LocalRequirement in tasks/environments/commands/pip-lines.ts."""

    kind: str
    path: str
    extras: str
    marker: str
    sha256: str
    files: list[LocalFile]


def write_local(local: Local, folder: Path) -> Path:
    """Returns the path to give to pip."""
    folder.mkdir(parents=True)
    for file in local["files"]:
        path = folder / file["path"]
        if not path.resolve().is_relative_to(folder.resolve()):
            raise Failure(f"pip: {file['path']!r} lies outside of {local['path']}", True)
        path.parent.mkdir(parents=True, exist_ok=True)
        if "link" in file:
            path.symlink_to(file["link"])
        else:
            path.write_bytes(base64.b64decode(file["base64"]))
            path.chmod(0o755 if file["executable"] else 0o644)
    if "tag" in local:
        make_checkout(folder, local["tag"])
    return folder / local["files"][0]["path"] if local["kind"] == "file" else folder


def make_checkout(folder: Path, tag: str) -> None:
    """setuptools-scm and its like ask git for a project's version and for its list of files."""
    git = ["git", "-C", str(folder), "-c", "user.name=build", "-c", "user.email=build@localhost"]
    steps = [["init", "--quiet"], ["add", "--all", "--force"], ["commit", "--quiet", "-m", "copy"]]
    for words in steps + ([["tag", "--", tag]] if tag else []):
        run([*git, *words], "git")


def lock_line(local: Local, below: str = "") -> str:
    """The command line reads it back, and compares the content with the hash."""
    if below:
        return f"{local['path']}/{below}"
    option = "-f " if local["kind"] == "links" else ""
    return f"{option}{local['path']} --hash=sha256:{local['sha256']}"


def folder_name(local: Local, index: int) -> str:
    """It appears in pip's messages, and holds nothing that a requirements file would interpret."""
    return f"{index}-" + re.sub(r"[^A-Za-z0-9_-]", "_", Path(local["path"]).name or "project")

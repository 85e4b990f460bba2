"""An assignment's tests as they were released: its cells, and the files that go with them."""

import hashlib
import json
from contextlib import suppress
from dataclasses import asdict, dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from cluster_os.system import Failure

from ..book.cells import Template, stored_template, template_of
from ..book.transaction import Book, folder_of
from ..notebooks import differing, files_in, put, read_notebook
from ..release.markers import has_solution
from .kernels import kernel_for

FROZEN = ".tests-v1"


def frozen_folder(coursedir: Any, name: str) -> Path:
    """The source as it was at the release. Release 1.1 kept none."""
    return Path(coursedir.format_path(FROZEN, ".", name))


def source_of(coursedir: Any, name: str) -> Path:
    frozen = frozen_folder(coursedir, name)
    return frozen if frozen.is_dir() else folder_of(coursedir, "source", ".", name)


def ignored_in(coursedir: Any) -> list[str]:
    return [*coursedir.ignore, ".git", ".DS_Store"]


def unreleased_files(coursedir: Any, name: str) -> list[str]:
    """Those of the source that have changed since the release."""
    frozen, source = frozen_folder(coursedir, name), folder_of(coursedir, "source", ".", name)
    return differing(frozen, source, ignored_in(coursedir)) if frozen.is_dir() else []


def digest_of(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


@dataclass
class Tests:
    coursedir: Any
    # By the notebook's name without its ending.
    templates: dict[str, Template]
    source: Path
    release: Path
    # The digests of the files of earlier releases.
    earlier: list[str]

    def files_of(self, folder: Path) -> dict[str, bytes]:
        """All but the graded notebooks."""
        names = files_in(folder, ignored_in(self.coursedir))
        others = (each for each in names if "/" in each or not each.endswith(".ipynb"))
        return {each: (folder / each).read_bytes() for each in others}

    @cached_property
    def files(self) -> dict[str, bytes]:
        return self.files_of(self.source)

    @cached_property
    def released(self) -> dict[str, bytes]:
        return self.files_of(self.release)

    @cached_property
    def handed_out(self) -> set[str]:
        return {*self.earlier, *map(digest_of, self.released.values())}

    def digest(self) -> str:
        """Of all that can change a score."""
        notebooks = {
            name: [
                kernel_for({"kernelspec": each.kernelspec}, self.coursedir.course_id),
                sorted(str(asdict(cell)) for cell in each.cells),
            ]
            for name, each in self.templates.items()
        }
        files = {k: digest_of(each) for k, each in self.files.items() if not k.endswith(".ipynb")}
        return digest_of(json.dumps([notebooks, files], sort_keys=True).encode())

    def add_files(self, folder: Path, students_own: list[str]) -> list[str]:
        """Gives the student's changed files that the teacher's have replaced.

        A file with a solution is the student's to write, and so is a notebook.
        """
        replaced = []
        for name, content in self.files.items():
            own = (folder / name).read_bytes() if (folder / name).is_file() else None
            if name in students_own or name.endswith(".ipynb") or has_solution(content):
                if own is None and name in self.released:
                    put(folder / name, self.released[name])
            elif own != content:
                put(folder / name, content)
                replaced += [name] * (own is not None and digest_of(own) not in self.handed_out)
        return replaced


def stored_tests(book: Book, assignment: Any) -> Tests:
    top, name = book.coursedir, assignment.name
    source, release = source_of(top, name), folder_of(top, "release", ".", name)
    templates = {}
    for each in assignment.notebooks:
        released = Template({}, [])
        with suppress(Failure, KeyError):
            folder = release if release.is_dir() else source
            released = template_of(read_notebook(folder / f"{each.name}.ipynb"))
        templates[each.name] = stored_template(each, released)
    return Tests(top, templates, source, release, book.facts.get("files", assignment.id) or [])

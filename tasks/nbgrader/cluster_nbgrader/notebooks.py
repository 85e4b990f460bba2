"""Reads notebooks and folders as people save them, and runs nbgrader's steps on a notebook."""

import filecmp
import os
import shutil
from collections.abc import Iterable
from contextlib import suppress
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

import nbformat
from cluster_os.system import Failure
from traitlets.utils.importstring import import_item


def read_notebook(path: Path) -> Any:
    try:
        return nbformat.reads(path.read_text("utf-8-sig"), 4)
    # The reader fails in many ways on JSON that is no notebook.
    except Exception:
        raise Failure(f"{path.name} is {'damaged' if path.exists() else 'missing'}") from None


def files_in(folder: Path, ignored: Iterable[str]) -> list[str]:
    """Their paths in it. It follows links to files."""
    found = []
    for parent, folders, names in os.walk(folder):
        for each in (folders, names):
            each[:] = [name for name in each if not any(fnmatch(name, e) for e in ignored)]
        paths = (Path(parent, name) for name in names)
        found += [str(each.relative_to(folder)) for each in paths if each.is_file()]
    return sorted(found)


def put(target: Path, content: bytes) -> None:
    """A student's file or folder may be in the way."""
    with suppress(FileNotFoundError, NotADirectoryError, IsADirectoryError):
        target.write_bytes(content)
        return
    for each in (e for e in target.parents if e.is_file()):
        each.unlink()
    if target.is_dir():
        shutil.rmtree(target)
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_bytes(content)


def copy_files(source: Path, names: Iterable[str], target: Path) -> Path:
    """Without their modes, so that every teacher can move the copy."""
    target.mkdir(parents=True, exist_ok=True)
    for name in names:
        if "/" in name:
            (target / name).parent.mkdir(parents=True, exist_ok=True)
        # shutil.copyfile would look each file up several times.
        with (source / name).open("rb") as original, (target / name).open("wb") as copy:
            shutil.copyfileobj(original, copy)
    return target


def differing(first: Path, second: Path, ignored: Iterable[str]) -> list[str]:
    """The files that only one folder has, or that differ in more than a notebook's outputs."""

    def cells_of(path: Path) -> list[object]:
        return [(e.source, e.metadata.get("nbgrader")) for e in read_notebook(path).cells]

    def is_same(name: str) -> bool:
        try:
            return filecmp.cmp(first / name, second / name, shallow=False) or (
                name.endswith(".ipynb") and cells_of(first / name) == cells_of(second / name)
            )
        except (Failure, FileNotFoundError):
            return False

    names = {*files_in(first, ignored), *files_in(second, ignored)}
    return sorted(each for each in names if not is_same(each))


def class_of(step: Any) -> Any:
    """A list of preprocessors has classes, their names, or instances."""
    kind = import_item(step) if isinstance(step, str) else step
    return kind if isinstance(kind, type) else type(kind)


def apply(step: Any, parent: Any, notebook: Any, resources: dict[str, Any]) -> Any:
    is_made = not isinstance(step, str | type)
    return (step if is_made else class_of(step)(parent=parent))(notebook, resources)[0]


def resources_for(coursedir: Any, name: str, student: str, path: Path) -> dict[str, Any]:
    about = {"student": student, "assignment": name, "notebook": path.stem}
    return {
        "unique_key": path.stem,
        "metadata": {"name": path.stem, "path": str(path.parent)},
        "nbgrader": about | {"db_url": coursedir.db_url},
    }

"""Puts the teacher's tests into a student's notebook, and notes what else may decide its marks."""

from dataclasses import dataclass, field
from typing import Any

from nbformat import from_dict, v4
from nbgrader.utils import compute_checksum

from ..book.cells import Cell, Template

MAKE = {"code": v4.new_code_cell, "markdown": v4.new_markdown_cell, "raw": v4.new_raw_cell}
# In the metadata of a cell that is not the teacher's.
ADDED = "cluster_os_added"


@dataclass
class Restored:
    notebook: Any
    # What was unusual. A test that has lost points then waits for the teacher.
    remarks: list[str] = field(default_factory=list)
    # The written answers that the student has left as they were.
    blank: set[str] = field(default_factory=set)
    # By cell, why a written answer is not simply blank.
    doubts: dict[str, str] = field(default_factory=dict)


@dataclass
class Entry:
    cell_type: str
    source: str
    # The teacher's cell that it stands for.
    wanted: Cell | None = None
    is_added: bool = False
    is_untouched: bool = False
    original: Any = field(default_factory=dict)


def entry_of(cell: Any, template: Template) -> Entry:
    about, source = cell.get("metadata", {}).get("nbgrader"), str(cell.get("source", ""))
    name = about.get("grade_id") if isinstance(about, dict) else None
    wanted = next((each for each in template.cells if each.name == name), None)
    kind = cell.get("cell_type") if cell.get("cell_type") in MAKE else "raw"
    entry = Entry(kind, source, wanted, not name and source not in template.others, original=cell)
    if wanted:
        # The student may have an earlier release's cell.
        given = finished(Entry(wanted.cell_type, source, wanted))
        given.metadata.nbgrader.update(points=about.get("points", 0) if wanted.points else 0)
        is_as_given = isinstance(given.metadata.nbgrader.points, int | float) and (
            compute_checksum(given) == about.get("checksum")
        )
        entry.is_untouched = is_as_given or source.strip() in (wanted.source.strip(), "")
    return entry


def finished(entry: Entry) -> Any:
    """A valid cell, with none of the student's metadata."""
    cell = MAKE[entry.cell_type](entry.source)
    if entry.cell_type == "markdown" and isinstance(entry.original.get("attachments"), dict):
        bundles = entry.original["attachments"].items()
        cell.attachments = {name: each for name, each in bundles if isinstance(each, dict)}
    if entry.is_added:
        cell.metadata[ADDED] = True
    if wanted := entry.wanted:
        about = {
            "grade_id": wanted.name,
            "grade": wanted.points is not None and not wanted.is_task,
            "solution": wanted.is_answer,
            "locked": wanted.is_locked,
            "task": wanted.is_task,
            "checksum": wanted.checksum or "",
            "schema_version": 3,
        }
        points = {} if wanted.points is None else {"points": wanted.points}
        cell.metadata.nbgrader = from_dict(about | points)
    return cell


def drop_copies(entries: list[Entry], template: Template, remarks: list[str]) -> list[Entry]:
    """Of a copied cell, the last that the student has written in counts as the answer."""
    for wanted in template.cells:
        copies = [each for each in entries if each.wanted is wanted]
        written = [each for each in copies if wanted.is_answer and not each.is_untouched]
        kept = written[-1] if written else next(iter(copies), None)
        for each in (e for e in copies if e is not kept):
            each.wanted, each.is_added = None, True
            if each.is_untouched:
                entries = [e for e in entries if e is not each]
            else:
                remarks.append(f"the cell {wanted.name} was copied")
    return entries


def add_missing(entries: list[Entry], template: Template, restored: Restored) -> None:
    """A test goes after the cell before it, and the student's cells there. An answer stays empty."""
    at = 0
    for number, wanted in enumerate(template.cells):
        places = {each.wanted: n for n, each in enumerate(entries)}
        if wanted in places:
            if places[wanted] < at:
                restored.remarks.append(f"the cell {wanted.name} was moved")
            at = places[wanted] + 1
            continue
        if wanted.is_answer:
            later = [places[each] for each in template.cells[number:] if each in places]
            at = max(at, min(later, default=len(entries)))
            restored.doubts[wanted.name] = f"the answer's cell {wanted.name} is not in the notebook"
            restored.remarks.append(restored.doubts[wanted.name])
        while wanted.is_test and at < len(entries) and entries[at].is_added:
            at += 1
        entries.insert(at, Entry(wanted.cell_type, "", wanted, is_untouched=True))
        at += 1


def restore(notebook: Any, template: Template) -> Restored:
    restored = Restored(v4.new_notebook())
    entries = [entry_of(each, template) for each in notebook.cells]
    entries = drop_copies(entries, template, restored.remarks)
    add_missing(entries, template, restored)
    for entry, following in zip(entries, [*entries[1:], None], strict=False):
        if not (wanted := entry.wanted):
            continue
        entry.cell_type = wanted.cell_type
        if wanted.is_locked:
            entry.source = wanted.source
            if not entry.is_untouched and wanted.cell_type == "code":
                restored.remarks.append(f"the student has changed the cell {wanted.name}")
        elif wanted.is_answer and entry.is_untouched and wanted.name not in restored.doubts:
            if following and following.is_added and following.source.strip():
                restored.doubts[wanted.name] = f"the answer to {wanted.name} may be in a new cell"
                restored.remarks.append(restored.doubts[wanted.name])
            else:
                restored.blank.add(wanted.name)
    restored.notebook.cells = [finished(each) for each in entries]
    if template.kernelspec:
        restored.notebook.metadata.kernelspec = from_dict(template.kernelspec)
    return restored

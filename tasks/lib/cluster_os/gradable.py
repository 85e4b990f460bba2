"""Compares work with the released assignment, so that a receipt means that gradable work arrived.

A fault is certain, and refuses the submission. A warning may be what the student intends.
"""

from dataclasses import dataclass, field
from pathlib import Path

from .notebooks import Notebook, grading_of, is_notebook, parse

Files = dict[str, bytes]
DAMAGED = "is damaged, and cannot be opened as a notebook"
REPAIR = "save it again if it is still open, or get an earlier version from the page Restore"


@dataclass
class Findings:
    faults: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def notebooks_in(folder: Path) -> list[str]:
    return sorted(each.name for each in folder.glob("[!.]*.ipynb"))


def cell_names(notebook: Notebook | None, kind: str = "grade_id") -> set[str]:
    """nbgrader's names of the cells that have this setting."""
    settings = map(grading_of, notebook["cells"] if notebook else [])
    return {str(each.get("grade_id")) for each in settings if each.get(kind)}


def has_work(own: Notebook, given: Notebook) -> bool:
    """Running a notebook is no work, unless it has no place for an answer."""
    has_questions = bool(cell_names(given, "solution") | cell_names(given, "task"))

    def contents(notebook: Notebook) -> list[object]:
        return [
            (each["source"].strip(), None if has_questions else each.get("outputs"))
            for each in notebook["cells"]
            if each["source"].strip()
        ]

    return contents(own) != contents(given)


def answers(notebook: Notebook) -> dict[str, str]:
    cells = [each for each in notebook["cells"] if grading_of(each).get("solution")]
    return {str(grading_of(each).get("grade_id")): each["source"].strip() for each in cells}


def doubts(name: str, own: Notebook, given: Notebook) -> list[str]:
    """About a notebook that the student has changed."""
    if lost := sorted(answers(given).keys() - answers(own).keys()):
        return [
            f"{name} lacks the answer cell {', '.join(lost)}. To get it back, rename the notebook, "
            "press Open, and copy the text of your answers into the fresh one."
        ]
    if answers(given) and answers(own) == answers(given) and not cell_names(given, "task"):
        return [f"No answer cell of {name} has changed. Write each answer in its cell, and save."]
    return []


def has_content(path: Path, content: bytes) -> bool:
    return path.is_file() and path.stat().st_size == len(content) and path.read_bytes() == content


def check_assignment(files: Files, released: Path) -> Findings:
    found = Findings()
    own = {name: parse(content) for name, content in files.items() if is_notebook(name)}
    expected = {name: parse((released / name).read_bytes()) for name in notebooks_in(released)}
    changed = {name for name in files if not has_content(released / name, files[name])}
    for name, given in expected.items():
        if name not in files:
            found.faults.append(
                f"{name} is missing; the assignment {released.name} needs it under that name"
            )
        elif not given:
            continue
        elif not (notebook := own[name]):
            found.faults.append(f"{name} {DAMAGED}; {REPAIR}")
        elif cell_names(given) and not cell_names(given) & cell_names(notebook):
            found.faults.append(
                f"{name} has none of the assignment's cells; rename it, press Open, "
                "and copy the text of your answers into the fresh notebook"
            )
        elif has_work(notebook, given):
            found.warnings += doubts(name, notebook, given)
        else:
            copies = copies_of(given, {k: v for k, v in own.items() if not (released / k).exists()})
            changed -= {name, *copies}
            found.warnings.append(f"{name} has no answers. If you have written some, save it.")
            found.faults += [
                f"your answers are in {each}, but only {name} is graded, and that has none; "
                f"delete {name} and give {each} that name, or move {each} out of the folder"
                for each, copy in copies.items()
                if has_work(copy, given)
            ]
    # JupyterLab leaves an empty Untitled.ipynb behind.
    changed -= {k for k, v in own.items() if v and not any(e["source"] for e in v["cells"])}
    if expected and not changed and not found.faults:
        found.faults.append(
            f"nothing in {released.name} has changed since you got it; "
            f"save your answers in {', '.join(expected)} with Ctrl+S, and hand in again"
        )
    others = [name for name, each in own.items() if not each and name in changed - set(expected)]
    found.warnings += [f"{name} {DAMAGED}." for name in others]
    return found


def copies_of(given: Notebook, others: dict[str, Notebook | None]) -> dict[str, Notebook]:
    names = cell_names(given)
    return {k: v for k, v in others.items() if v and 2 * len(names & cell_names(v)) > len(names)}


def check_other_work(files: Files, outbound: Path) -> Findings:
    """For work that does not have the name of an assignment in `outbound`."""
    found = Findings()
    own = {name: parse(content) for name, content in files.items() if is_notebook(name)}
    damaged = [name for name, each in own.items() if not each]
    if len(damaged) == len(files):
        found.faults += [f"{name} {DAMAGED}; {REPAIR}" for name in damaged]
    else:
        found.warnings += [f"{name} {DAMAGED}." for name in damaged]
    paths = sorted(outbound.glob("[!.]*/[!.]*.ipynb")) if any(map(cell_names, own.values())) else []
    for path in paths:
        given, assignment = parse(path.read_bytes()), path.parent.name
        for name in copies_of(given, own) if given else ():
            text = f"{name} is a notebook of the assignment {assignment}, and is graded only there"
            if Path(name).name == path.name:
                found.faults.append(f"{text}; hand in the folder {assignment}, under that name")
            else:
                found.warnings.append(f"{text}. This is no receipt for {assignment}.")
    return found

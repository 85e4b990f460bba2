"""Merges a teacher's change into a student's file. Where both have changed a part, the student's stays.

Each function takes the student's version, the one that the student started from, and the new one.
"""

import secrets
import subprocess
import tempfile
from collections import Counter
from dataclasses import dataclass
from difflib import SequenceMatcher
from pathlib import Path
from typing import Any

from cluster_os.notebooks import Cell, Notebook

ABSENT = object()
# The first minor version of the format in which cells have ids.
WITH_IDS = 5


def merge_lines(own: bytes, base: bytes, new: bytes) -> bytes | None:
    """None for a conflict, and for a file that is not text."""
    with tempfile.TemporaryDirectory() as folder:
        paths = [Path(folder, name) for name in ("own", "base", "new")]
        for path, content in zip(paths, (own, base, new), strict=True):
            path.write_bytes(content)
        ended = subprocess.run(["git", "merge-file", "-p", *paths], capture_output=True, cwd=folder)
    return None if ended.returncode else ended.stdout


def merge_fields(own: dict[str, Any], base: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    merged = {}
    for key in own | new:
        values = mine, before, after = [each.get(key, ABSENT) for each in (own, base, new)]
        if all(isinstance(each, dict) for each in values):
            merged[key] = merge_fields(*values)
        elif (value := after if mine == before else mine) is not ABSENT:
            merged[key] = value
    return merged


def text_of(cell: Cell) -> tuple[str, str]:
    return cell["cell_type"], cell["source"]


def match(base: list[Cell], cells: list[Cell]) -> dict[int, int]:
    """For the place of a cell, its place in `base`: by id, else by its text, else by position."""

    def by_id(side: list[Cell]) -> dict[tuple[str, str], int]:
        counts = Counter(each.get("id") for each in side)
        unique = [(n, e) for n, e in enumerate(side) if "id" in e and counts[e["id"]] == 1]
        return {(each["id"], each["cell_type"]): n for n, each in unique}

    before, after = by_id(base), by_id(cells)
    found = {n: before[key] for key, n in after.items() if key in before}
    left = sorted(set(range(len(base))) - set(found.values()))
    right = [n for n in range(len(cells)) if n not in found]
    texts = [text_of(base[n]) for n in left], [text_of(cells[n]) for n in right]
    for kind, a, end_a, b, end_b in SequenceMatcher(None, *texts, autojunk=False).get_opcodes():
        # Beside cells that have kept their ids, another id means another cell.
        if kind == "equal" or not before.keys() & after.keys():
            pairs = zip(left[a:end_a], right[b:end_b], strict=False)
            found |= {m: n for n, m in pairs if base[n]["cell_type"] == cells[m]["cell_type"]}
    return found


def weave(first: list[Any], second: list[Any]) -> list[Any]:
    """The order of `first`. What only `second` has stays behind its predecessor there."""
    order, at = list(first), 0
    for each in second:
        if each not in order:
            order.insert(at, each)
        at = order.index(each) + 1
    return order


def is_used(own: Cell, base: Cell) -> bool:
    return any(own.get(key) != base.get(key) for key in ("source", "outputs", "attachments"))


@dataclass
class CellMerge:
    # False once a change of the teacher's is left out.
    is_complete: bool = True

    def cell(self, own: Cell | None, base: Cell | None, new: Cell | None) -> Cell | None:
        if not base:
            self.is_complete &= not (own and new) or own["source"] == new["source"]
            return own or new
        if not new:
            return own if own and is_used(own, base) else None
        if not own:
            return new if new["source"] != base["source"] else None
        merged = merge_fields(own, base, new)
        if len({each["source"] for each in (own, base, new)}) == 3:
            texts = [f"{e['source']}\n".encode(errors="surrogatepass") for e in (own, base, new)]
            if (text := merge_lines(*texts)) is None:
                self.is_complete = False
            else:
                merged["source"] = text.decode(errors="surrogatepass").removesuffix("\n")
        return merged

    def cells(self, own: list[Cell], base: list[Cell], new: list[Cell]) -> list[Cell]:
        in_own, in_new = match(base, own), match(base, new)
        # The same cell has the same key: its place in `base`, if it has one.
        theirs: dict[object, Cell] = {in_new.get(n, f"new {n}"): e for n, e in enumerate(new)}
        added = {(e.get("id"), e["cell_type"]): k for k, e in theirs.items() if isinstance(k, str)}
        mine: dict[object, Cell] = {}
        for n, each in enumerate(own):
            # The student may have a new cell already, as after `git pull`.
            is_known = n not in in_own and "id" in each
            known = added.pop((each["id"], each["cell_type"]), None) if is_known else None
            mine[in_own.get(n, known or f"own {n}")] = each
        places = [key for key in mine if isinstance(key, int)]
        sides = (theirs, mine) if places == sorted(places) else (mine, theirs)
        merged = [
            self.cell(mine.get(key), base[key] if isinstance(key, int) else None, theirs.get(key))
            for key in weave(*map(list, sides))
        ]
        return [dict(each) for each in merged if each]


def merge_notebooks(own: Notebook, base: Notebook, new: Notebook) -> tuple[Notebook, bool]:
    """By cells. Also gives whether it has all of the teacher's changes."""
    merge = CellMerge()
    cells = merge.cells(own["cells"], base["cells"], new["cells"])
    merged = merge_fields(own, base, new) | {"cells": cells}
    if any("id" in each for each in cells) or merged.get("nbformat_minor") == WITH_IDS:
        merged["nbformat_minor"] = WITH_IDS
        taken = {None}
        for each in cells:
            if each.get("id") in taken:
                each["id"] = secrets.token_hex(4)
            taken.add(each["id"])
    return merged, merge.is_complete

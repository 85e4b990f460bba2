"""Finds a batch job's output files, and reads their ends."""

import glob
import os
import re
from pathlib import Path
from typing import Any

MAX_BYTES = 2**16
# What SLURM puts for the index of a job that is no array.
NO_TASK = str(2**32 - 2)


def expand(pattern: str, job: dict[str, str], host: str) -> str:
    """As slurmstepd names a batch script's file: "filename pattern" in sbatch's manual."""
    if "\\" in pattern:
        return re.sub(r"\\(\\?)", r"\1", pattern)
    array, _, task = job["id"].partition("_")
    numbers = {"j": job["number"], "J": job["number"], "A": array if task else job["number"]}
    numbers |= {"a": task or NO_TASK, "b": (task or NO_TASK)[-1], "n": "0", "t": "0"}
    words = {"%": "%", "N": host, "s": "batch", "u": os.environ["USER"], "x": job["name"]}

    def value_of(found: re.Match[str]) -> str:
        if found[2] in numbers:
            return numbers[found[2]].zfill(min(int(found[1] or 0), 10))
        return words.get(found[2], found[0])

    return re.sub(r"%(\d*)(.)", value_of, pattern)


def existing(*paths: Path) -> Path:
    """The first that is there, or else the first. The history has one sign for " and `."""
    patterns = [glob.escape(str(each)).replace('"', '["`]') for each in paths]
    found = (each for pattern in patterns for each in sorted(glob.glob(pattern)))
    return Path(next(found, paths[0]))


def path_of(pattern: str, job: dict[str, str], hosts: list[str]) -> Path:
    """The record does not say which node ran the script, nor whether the name is the default."""
    folder, default = Path(job["folder"]), "slurm-%A_%a.out" if "_" in job["id"] else "slurm-%j.out"
    whole = str(folder / (pattern or default))
    paths = [Path(expand(whole, job, host)) for host in hosts or [""]]
    # SLURM replaces nothing in the folder of the default name.
    if whole == str(folder / default):
        paths.insert(0, folder / expand(default, job, ""))
    return existing(*paths)


def tail(path: Path) -> dict[str, object]:
    if not os.path.isfile(path):
        return {"path": str(path), "error": "missing"}
    try:
        with path.open("rb") as file:
            start = file.seek(max(file.seek(0, os.SEEK_END) - MAX_BYTES, 0))
            text = file.read(MAX_BYTES).decode(errors="replace")
    except OSError as error:
        return {"path": str(path), "error": error.strerror}
    return {"path": str(path), "text": text, "is_cut": start > 0}


def read(request: dict[str, Any]) -> list[dict[str, object]]:
    job = request["job"]
    paths = [
        path_of(each, job, request["hosts"]) for each in (job["out"], job["err"] or job["out"])
    ]
    return [tail(each) for each in dict.fromkeys(paths) if each != Path(os.devnull)]

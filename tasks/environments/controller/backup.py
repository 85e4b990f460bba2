"""The `backup` hook: users' records, the locks, and which artifact is which version's image."""

import json
from pathlib import Path

from cluster_os.system import NOT_HERE, read_json, read_text, write_file

from . import own
from .common import ENVS, INFO, RESTORED, STATE

FILE = "environments-v1.json"


def hook(verb: str, folder: Path) -> int:
    if verb not in ("save", "prepare", "load"):
        return 0
    installed = read_json(STATE / "installed.json")
    if installed is None:
        return NOT_HERE
    with own.stored_records() as records:
        if verb == "save":
            write_file(folder / FILE, json.dumps({"images": installed["images"], "own": records}))
            for key in installed["images"]:
                lock = ENVS / key / INFO / "lock.txt"
                # In a user's environment it could be a link to anything.
                if lock.is_file() and lock.resolve().is_relative_to((ENVS / key).resolve()):
                    write_file(folder / "locks" / f"{key}.txt", read_text(lock))
        else:
            saved = read_json(folder / FILE)
            write_file(RESTORED, json.dumps(saved["images"]))
            own.merge(records, own.read_records(saved["own"]))
    return 0

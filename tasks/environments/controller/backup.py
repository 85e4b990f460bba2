"""The `backup` hook: users' records, the locks, and which artifact is which version's image."""

import json
from pathlib import Path

from cluster_os.system import NOT_HERE, read_json, read_text, write_file

from . import own, stick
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
            saved = {"images": installed["images"], "own": records, "stick": stick.of_site()}
            write_file(folder / FILE, json.dumps(saved))
            for key in installed["images"]:
                lock = ENVS / key / INFO / "lock.txt"
                # In a user's environment it could be a link to anything.
                if lock.is_file() and lock.resolve().is_relative_to((ENVS / key).resolve()):
                    write_file(folder / "locks" / f"{key}.txt", read_text(lock))
        else:
            saved = read_json(folder / FILE)
            write_file(RESTORED, json.dumps(saved["images"]))
            # Backups of 1.0.0 and earlier lack this key.
            if saved.get("stick"):
                write_file(stick.RECOVERED, json.dumps(saved["stick"]))
            own.merge(records, own.read_records(saved["own"]))
    return 0

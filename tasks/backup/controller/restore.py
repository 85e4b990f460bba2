"""Lists and restores paths. An ordinary user gets only what was in their own home."""

import json
import os
import pwd
import subprocess
from pathlib import Path

from cluster_os.system import Failure
from cluster_os.view import Values
from restic import Backup, Repository, confined, time_of
from settings import Say

PROGRAM = Path(__file__).resolve().parent.parent / "run"
MAX_PATH = 4096


def path_in(folders: list[str], given: object, what: str) -> Path:
    if not isinstance(given, str) or len(given) > MAX_PATH or "\0" in given:
        raise Failure("the path is not valid")
    path = Path(os.path.normpath(given))
    if not any(path.is_relative_to(folder) for folder in folders):
        raise Failure(
            f"{path} is not in {what}, {' or '.join(folders) or 'of which there is none'}"
        )
    return path


def find(repository: Repository, backup: Backup, uid: int, given: object) -> list[Values]:
    """The path's entry, and then those directly in it."""
    tops = [pwd.getpwuid(uid).pw_dir] if uid else backup.paths
    path = path_in(tops, given, "your home" if uid else "a folder that is backed up")
    entries = repository.entries(backup, str(path), *tops)
    # An earlier user may have had the same name.
    is_own = uid == 0 or entries.get(tops[0], {}).get("uid") == uid
    if not is_own or str(path) not in entries:
        raise Failure(f"{path} is not in the backup {backup}; choose another with --at")
    return [entries[str(path)], *(e for name, e in entries.items() if Path(name).parent == path)]


def listing(entries: list[Values]) -> list[Values]:
    return [
        {
            "name": each["name"],
            "type": each["type"],
            "bytes": each.get("size", 0),
            "modified": time_of(each["mtime"]).isoformat(),
        }
        for each in (entries[1:] if entries[0]["type"] == "dir" else entries)
    ]


def restore(
    repository: Repository, backup: Backup, folders: list[str], request: Values, say: Say
) -> Values:
    entry = find(repository, backup, request["uid"], request["path"])[0]
    if entry["type"] not in ("file", "dir"):
        raise Failure(f"{entry['path']} is a {entry['type']}; restore the folder that it is in")
    job = {
        "uid": request["uid"],
        "entry": entry | {"mtime": time_of(entry["mtime"]).timestamp()},
        # This may be another node than the user's.
        "to": str(path_in(folders, request.get("to", request["path"]), "a shared folder")),
        "overwrite": request.get("overwrite") is True,
    }
    say(f"restoring from the backup {backup}")
    command = [*confined({each: each for each in folders}), str(PROGRAM), "unpack"]
    result: Values = {"error": "the restore was cut off"}
    with (
        repository.stream("dump", "--no-lock", backup.id, entry["path"]) as content,
        subprocess.Popen(
            [*command, json.dumps(job)], stdin=content, stdout=subprocess.PIPE
        ) as child,
    ):
        for message in map(json.loads, child.stdout or []):
            if "progress" in message:
                say(message["progress"])
            else:
                result = message
        # Where the data ends early, restic has the cause.
        if "error" in result and not result.get("is_cut_off"):
            raise Failure(result["error"])
    if "error" in result:
        raise Failure(result["error"])
    return result

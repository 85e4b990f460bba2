"""Lists and restores paths. An ordinary user gets only what they could read."""

import json
import os
import pwd
import subprocess
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from cluster_os.system import Failure
from cluster_os.view import Values

from . import dump, room
from .restic import Backup, Repository, confined, time_of
from .settings import Say
from .unpack import ENTER, READ, may_access, mode_of

PROGRAM = Path(__file__).resolve().parent.parent / "run"
MAX_PATH = 4096
# The job has to fit into one argument.
MAX_PIPES = 50
# A list is one message, and commands/client.ts takes 128 MiB.
MAX_LISTED = 1_000_000


def path_in(folders: list[str], given: object, what: str) -> Path:
    if not isinstance(given, str) or len(given) > MAX_PATH or "\0" in given:
        raise Failure("the path is not valid")
    path = Path(os.path.normpath(given))
    if not any(path.is_relative_to(folder) for folder in folders):
        raise Failure(
            f"{path} is not in {what}, {' or '.join(folders) or 'of which there is none'}"
        )
    return path


@dataclass(frozen=True)
class Reader:
    """Who asks, with the groups that they had at the time."""

    uid: int
    groups: list[int]
    # The folders that they may look into, the home first. Root may look into all.
    tops: list[str]
    noun: str = "backup"

    def top_of(self, path: str | Path) -> str:
        return next((each for each in self.tops if Path(path).is_relative_to(each)), "/")


def home_reader(uid: int) -> Reader:
    account = pwd.getpwuid(uid)
    return Reader(uid, os.getgrouplist(account.pw_name, account.pw_gid), [account.pw_dir])


def find(
    repository: Repository, backup: Backup, reader: Reader, given: object, kind: str = ""
) -> list[Values]:
    """The path's entry, and then those directly in it: all, or those of one type.
    It stops at one more than MAX_LISTED."""
    uid, own = reader.uid, "your home" if len(reader.tops) == 1 else "your folders"
    tops, what = (reader.tops, own) if uid else (backup.paths, "a folder that is backed up")
    path = path_in(tops, given, what)
    top = reader.top_of(path)
    way = {str(each) for each in path.parents if uid and each.is_relative_to(top)}
    above, found = [], []
    inside: list[Values] = []
    for entry in repository.walk(backup, str(path), *way):
        if entry["path"] in way:
            above.append(entry)
        elif entry["path"] == str(path):
            found.append(entry)
        elif entry["path"].rpartition("/")[0] == str(path) and kind in ("", entry["type"]):
            if len(inside) <= MAX_LISTED:
                inside.append({key: entry.get(key, 0) for key in ("name", "type", "size", "mtime")})

    def allows(entry: Values, access: int) -> bool:
        mode = entry.get("mode", 0)
        return may_access(uid, reader.groups, entry["uid"], entry["gid"], mode, access)

    # An earlier user may have had the same name.
    is_own = bool(found) and (top != tops[0] or uid in (0, (above + found)[0]["uid"]))
    if not is_own or not all(allows(each, ENTER) for each in above):
        raise Failure(f"{path} is not in the {reader.noun} {backup}; choose another with --at")
    if not all(allows(each, READ | ENTER if each["type"] == "dir" else READ) for each in found):
        raise Failure(f"{path} belongs to another user, and you had no permission to read it")
    # Missing folders get these modes back. Those in a home are made private.
    modes = {each["path"]: mode_of(each) for each in above if top != tops[0]}
    return [found[0] | {"above": modes}, *inside]


def listing(entries: list[Values], say: Say) -> list[Values]:
    if len(entries) - 1 > MAX_LISTED:
        say(f"only the first {MAX_LISTED} entries are listed; a restore takes all")
    return [
        {
            "name": each["name"],
            "type": each["type"],
            "bytes": each.get("size", 0),
            "modified": time_of(each["mtime"]).isoformat(),
        }
        for each in (entries[1 : MAX_LISTED + 1] if entries[0]["type"] == "dir" else entries)
    ]


def restore(
    repository: Repository,
    backup: Backup,
    reader: Reader,
    folders: list[str],
    request: Values,
    say: Say,
) -> Values:
    entry, *pipes = find(repository, backup, reader, request["path"], "fifo")
    if entry["type"] not in ("file", "dir"):
        raise Failure(f"{entry['path']} is a {entry['type']}; restore the folder that it is in")
    job: Values = {
        "uid": reader.uid,
        "groups": reader.groups,
        "entry": entry | {"mtime": time_of(entry["mtime"]).timestamp()},
        # This may be another node than the user's.
        "to": str(path_in(folders, request.get("to", request["path"]), "a shared folder")),
        "overwrite": request.get("overwrite") is True,
        # `dump` prints those at the top as empty files, and leaves out the others.
        "pipes": [each["name"] for each in pipes[:MAX_PIPES]],
    }
    say(f"restoring from the {reader.noun} {backup}")
    disk = next(each for each in folders if Path(job["to"]).is_relative_to(each))
    is_into_folder = entry["type"] == "file" and os.path.isdir(job["to"])
    to = f"{job['to']}/{entry['name']}" if is_into_folder else job["to"]
    job["bytes"] = room.require(repository, backup, entry["path"], to, disk, reader.uid)
    command = [*confined({each: each for each in folders}), str(PROGRAM), "unpack"]
    result: Values = {"error": "the restore was cut off"}
    pipe = subprocess.PIPE
    with (
        ThreadPoolExecutor() as pool,
        subprocess.Popen([*command, json.dumps(job)], stdin=pipe, stdout=pipe) as child,
    ):
        assert child.stdin
        feeding = pool.submit(dump.feed, repository, backup, entry["path"], child.stdin)
        for message in map(json.loads, child.stdout or []):
            if "progress" in message:
                say(message["progress"])
            else:
                result = message
        # Where the data ends early, restic has the cause.
        if "error" in result and not result.get("is_cut_off"):
            raise Failure(result["error"])
        feeding.result()
    if "error" in result:
        raise Failure(result["error"])
    if count := result.pop("skipped"):
        raise Failure(f"restored {result['restored']} files to {result['to']}, but skipped {count}")
    return result

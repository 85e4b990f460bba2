"""The two halves of a disaster recovery. Between them, the operator's command signs the
configuration that the first has returned."""

import json
import os
import re
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from cluster_os.progress import estimate
from cluster_os.system import Failure, read_json, run
from cluster_os.view import Values, View

from . import parts, room
from .restic import Backup, Repository, choose, confined, time_of
from .settings import MANIFEST, STAGING, STATE, Say
from .skipped import Skipped

LOAD_WAIT_S = 600
# Errors that a repeat would meet again. GlusterFS answers a very deep path with "stale".
ODD_FILE = re.compile(
    "too (long|large|many l)|stale .*handle|invalid argument|not (supported|permitted)|"
    "out of range|a directory|directory not empty|file exists"
)


def is_odd_file(_path: str, reason: str) -> bool:
    return bool(ODD_FILE.search(reason))


def chosen(backups: list[Backup], at: str) -> Backup:
    """An incomplete backup is neither taken nor passed over, unless an id says so."""
    backup = choose(backups, at)
    if backup.complete or (at and backup.id.startswith(at)):
        return backup
    complete = [each for each in backups[: backups.index(backup)] if each.complete]
    other = f"the last complete one is {complete[-1]}" if complete else "none before it is complete"
    raise Failure(f"the backup {backup} is incomplete, and {other}; choose one with --at ID")


@contextmanager
def staged(repository: Repository, backup: Backup) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(dir=STATE, prefix="tmp") as top:
        repository.read(
            "restore", "--no-lock", backup.id, f"--target={top}", f"--include={STAGING}"
        )
        yield Path(f"{top}{STAGING}")


def saved_parts(staging: Path) -> list[Path]:
    return sorted(each for each in staging.glob("roles/*") if any(each.iterdir()))


def prepare(
    view: View, repository: Repository, backup: Backup, say: Say, is_foreign: bool = False
) -> Values:
    """Brings back what the configuration refers to. Another cluster's bundles would be refused."""
    say(f"recovering from the backup {backup}")
    with staged(repository, backup) as staging:
        manifest = read_json(staging / MANIFEST.name)
        for reason in manifest.get("missing", []):
            say(f"this backup is incomplete: {reason}")
        entries = repository.walk(backup, manifest["artifacts"])
        artifacts = [each["path"] for each in entries if each["type"] == "file"]
        for number, path in enumerate(artifacts, 1):
            say(f"restoring environments and other artifacts: {number} of {len(artifacts)}")
            with (
                repository.stream("dump", "--no-lock", backup.id, path) as content,
                (staging / "artifact").open("wb") as file,
            ):
                shutil.copyfileobj(content, file)
            run("cluster-os", "artifact", "add", staging / "artifact", timeout=None)
        for bundle in [] if is_foreign else staging.glob("bundles/*"):
            run("cluster-os", "bundle", "push", bundle, timeout=None)
        for part in saved_parts(staging):
            parts.exchange(view, part.name, "prepare", part)
        return {"id": backup.id, "config": (staging / "config.yml").read_text()}


def remove_half_restored(repository: Repository, backup: Backup, folder: str) -> None:
    """restic fills the holes of a file that it continues, so such a file starts again."""
    for entry in repository.walk(backup, "--recursive", folder):
        if entry.get("size", 0) > 2 * room.HOLE:
            with suppress(OSError, Failure):
                found = os.lstat(entry["path"])
                is_whole = int(found.st_mtime) == time_of(entry["mtime"]).timestamp()
                if not is_whole and found.st_blocks * 512 < entry["size"]:
                    run(*confined({folder: folder}), "rm", "--", entry["path"])


def restore_folder(
    repository: Repository, backup: Backup, folder: str, skipped: Skipped, say: Say
) -> None:
    say(f"restoring {folder}")
    remove_half_restored(repository, backup, folder)
    words = ["restore", "--no-lock", "--json", backup.id, "--target=/", f"--include={folder}"]
    words += repository.supported("restore", "--sparse", "--overwrite=if-changed")
    began = time.monotonic()
    with repository.stream(*words, prefix=confined({folder: folder}), skip=skipped.add) as output:
        for message in (json.loads(line) for line in output if line.startswith(b"{")):
            if (done := message.get("percent_done")) is not None:
                say(f"restoring {folder}: {done:.0%}{estimate(done, 1, began)}")


def load(current: Callable[[], View], repository: Repository, backup: Backup, say: Say) -> int:
    """The files first: restored pods may use them. Returns how many were skipped."""
    skipped = Skipped(is_odd_file)
    with staged(repository, backup) as staging:
        mounted = [each["path"] for each in parts.folders_of(current())]
        for folder in read_json(staging / MANIFEST.name)["folders"]:
            if folder not in mounted:
                raise Failure(f"no role provides {folder} on {current().me.name}")
            say(f"comparing the backup with the free space of {folder}")
            room.require(repository, backup, folder, folder, folder)
            restore_folder(repository, backup, folder, skipped, say)
        for part in saved_parts(staging):
            say(f"restoring {part.name}")
            deadline = time.monotonic() + LOAD_WAIT_S
            while not parts.exchange(current(), part.name, "load", part):
                if time.monotonic() > deadline:
                    raise Failure(f"no node serves {part.name}; see: cluster-os status")
                time.sleep(5)
    for line in (line for own in skipped.lines.values() for line in own):
        say(f"skipped {line}")
    if skipped.fault:
        raise Failure(
            f"the services are restored, but {skipped.count} files are not: {skipped.fault}; "
            "fix the cause, and repeat the recovery with --force"
        )
    return skipped.count

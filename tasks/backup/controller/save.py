"""Makes one backup, and removes old ones."""

import json
import shutil
import time
from contextlib import suppress
from datetime import timedelta
from pathlib import Path

from cluster_os.progress import size_text
from cluster_os.system import Failure, read_text, run, write_file
from cluster_os.view import View

from . import parts
from .restic import COMPLETE, TAG, Backup, Repository, TargetFull
from .settings import MANIFEST, SKIPPED, STAGING, STATE, UNFINISHED, Say, Target, keep_of
from .skipped import Skipped
from .store import store

DAYS = {"daily": 1, "weekly": 7, "monthly": 31, "yearly": 366}
DISCONNECTED = ("transport endpoint is not connected", "software caused connection abort")


def save_configuration() -> None:
    text = run("cluster-os", "config", "show")
    write_file(STAGING / "config.yml", text)
    (STAGING / "bundles").mkdir()
    for bundle in json.loads(run("cluster-os", "bundle", "list", "--json")):
        if bundle["sha256"] in text:
            shutil.copyfile(bundle["path"], STAGING / "bundles" / bundle["sha256"])


def save_parts(view: View, say: Say) -> list[str]:
    """Returns what is missing. The users' files are backed up all the same."""
    missing, deadline = [], time.monotonic() + parts.WAIT_S
    for role in parts.roles_of(view):
        say(f"saving {role}")
        try:
            parts.await_exchange(view, role, "save", STAGING / "roles" / role, deadline)
        except Failure as error:
            missing.append(str(error))
    return missing


def is_users_file(folders: list[str], path: str, reason: str) -> bool:
    """Not if a whole home, such as /shared/home/ann, or the mount has failed."""
    return reason not in DISCONNECTED and any(str(e) in folders for e in Path(path).parents[2:])


def forget(repository: Repository, keep: dict[str, int]) -> None:
    """By tags, so that incomplete backups never displace a complete one."""
    counts = [f"--keep-{name}={count}" for name, count in keep.items()]
    repository.read("forget", f"--tag={TAG}", "--group-by=tags", "--keep-within=2d", *counts)


def leftovers(earlier: list[Backup], keep: dict[str, int]) -> list[str]:
    """Checkpoints, and old incomplete backups, which `forget` keeps until newer ones follow."""
    days = max(2, *(DAYS[name] * count for name, count in keep.items()))
    newest = max((each.time for each in earlier if each.complete), default=None)
    return [
        each.id
        for each in earlier
        if each.is_checkpoint
        or (newest and not each.complete and (newest - each.time) / timedelta(days=1) > days)
    ]


def forget_leftovers(repository: Repository, earlier: list[Backup], keep: dict[str, int]) -> None:
    if ids := leftovers(earlier, keep):
        repository.read("forget", *ids)


def back_up(view: View, target: Target, repository: Repository, say: Say) -> str:
    artifacts, keep = read_text(STATE / "artifact-folder"), keep_of(view.vars)
    was_interrupted = UNFINISHED.exists()
    shutil.rmtree(STAGING, ignore_errors=True)
    try:
        # Only locks whose process has ended.
        repository.read("unlock")
        earlier = repository.backups(with_checkpoints=True)
        save_configuration()
        missing = save_parts(view, say)
        folders = parts.folders_of(view, "source")
        paths = [each["path"] for each in folders]
        manifest = {"folders": paths, "artifacts": artifacts, "missing": missing}
        write_file(MANIFEST, json.dumps(manifest))
        say("copying the files")
        more = [str(STAGING), artifacts, f"--exclude={artifacts}/*.*"]
        skipped = Skipped(lambda path, reason: is_users_file(paths, path, reason))
        summary = store(repository, earlier, folders, more, skipped.add_unless_vanished, say)
    except TargetFull:
        # Removes what this try has left, and what is past its time. That needs no free space.
        UNFINISHED.unlink(missing_ok=True)
        with suppress(Failure):
            repository.read("unlock")
            forget_leftovers(repository, repository.backups(with_checkpoints=True), keep)
            forget(repository, keep)
            repository.read("prune", "--max-repack-size=0")
        raise
    finally:
        shutil.rmtree(STAGING, ignore_errors=True)
    write_file(SKIPPED, json.dumps({target.id: skipped.lines}))
    if skipped.fault:
        missing.append(f"cannot read {skipped.fault}")
    if not missing:
        repository.read("tag", f"--add={COMPLETE}", summary["snapshot_id"])
    if was_interrupted:
        earlier = repository.backups(with_checkpoints=True)
    forget_leftovers(repository, earlier, keep)
    forget(repository, keep)
    if missing:
        raise Failure(f"the backup is incomplete: {'; '.join(missing)}")
    total, added = size_text(summary["total_bytes_processed"]), size_text(summary["data_added"])
    note = f"; skipped {skipped.count}, see: cluster-os backup list" if skipped.count else ""
    return f"backed up {summary['total_files_processed']} files, {total}; {added} were new{note}"

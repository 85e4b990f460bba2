"""Copies the files with `restic backup`, so that as few as possible are read again.

restic rereads a file whose inode or times differ from those in the parent snapshot, and each brick
and the mount have their own. So the parent is the last snapshot that was made from the same source.
"""

import json
import os
import re
from pathlib import Path

from cluster_os.progress import left_text, size_text
from cluster_os.system import Failure, read_json, write_file
from cluster_os.view import Values

from .restic import CHECKPOINT, TAG, Backup, Repository, Skip, confined
from .settings import STATE, UNFINISHED, Say

# For each source, its last snapshot and the number of stages in it.
PARENTS = STATE / "parents-v1.json"
LATER = STATE / "tmp-later"
STAGES = 8
# restic 0.18 deadlocks without a message if an upload fails while it queues its last pack.
STALL_S = 3600
STALLED = "restic has made no progress for an hour; check whether the target is full"
COUNTERS = ("files_done", "bytes_done", "total_files", "error_count")


def store(
    repository: Repository,
    earlier: list[Backup],
    folders: list[Values],
    more: list[str],
    skip: Skip,
    say: Say,
) -> Values:
    """Returns restic's summary. `earlier` includes checkpoints. `more`: further paths and options.

    The first reading of a source, once interrupted, goes in stages. Each adds some homes to the
    one before, and ends in a checkpoint."""
    mounts = {each["path"]: each.get("source") or each["path"] for each in folders}
    excluded = [f"--exclude={e['path']}/{name}" for e in folders for name in e.get("exclude", [])]
    source = json.dumps([(e, os.statvfs(e).f_fsid, os.stat(e).st_ino) for e in mounts.values()])
    ids = {each.first_id[:8]: each.id for each in earlier}
    parents = {key: e for key, e in (read_json(PARENTS) or {}).items() if e[0] in ids}
    last, done = parents.get(source, ("", 0 if UNFINISHED.exists() else STAGES))
    parent = ids.get(last)
    write_file(UNFINISHED, "")
    for stage in range(min(done + 1, STAGES), STAGES + 1):
        words = [f"--parent={parent}" if parent else "--ignore-inode", *excluded, *mounts, *more]
        if stage == STAGES:
            summary = copy(repository, [f"--tag={TAG}", *words], mounts, skip, say)
        else:
            say(f"stage {stage} of {STAGES}")
            write_file(LATER, "\n".join(homes_after(stage, mounts)))
            words += [f"--tag={CHECKPOINT}", f"--exclude-file={LATER}"]
            summary = copy(repository, words, mounts, lambda *_: None, say)
        parent = str(summary["snapshot_id"])
        write_file(PARENTS, json.dumps(parents | {source: (parent[:8], stage)}))
    UNFINISHED.unlink()
    return summary


def homes_after(stage: int, mounts: dict[str, str]) -> list[str]:
    homes = sorted(
        f"{path}/home/{each.name}"
        for path, source in mounts.items()
        for each in Path(source).glob("home/*")
        if re.fullmatch(r"[\w.-]+", each.name)
    )
    return homes[len(homes) * stage // STAGES :]


def copy(
    repository: Repository, words: list[str], mounts: dict[str, str], skip: Skip, say: Say
) -> Values:
    summary: Values = {}
    counted: list[object] = []
    advanced_s = 0
    command = ["backup", "--json", "--host=cluster-os", *words]
    with repository.stream(*command, prefix=confined(mounts), skip=skip) as output:
        for message in (json.loads(line) for line in output if line.startswith(b"{")):
            if message["message_type"] == "summary":
                summary = message
            elif elapsed_s := message.get("seconds_elapsed"):
                if counted != (counters := [message.get(key) for key in COUNTERS]):
                    counted, advanced_s = counters, elapsed_s
                elif elapsed_s - advanced_s > STALL_S:
                    raise Failure(STALLED)
                done, total = (size_text(message.get(k, 0)) for k in ("bytes_done", "total_bytes"))
                left = left_text(message.get("seconds_remaining", 0))
                say(f"{message.get('files_done', 0)} files, {done} of {total}{left}")
    return summary

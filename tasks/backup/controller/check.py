"""The weekly check of the repository, and the test that the newest backup restores."""

import heapq
import random
import re
import tempfile
import time
from pathlib import Path

from cluster_os.progress import estimate
from cluster_os.system import Failure, read_json
from cluster_os.view import View

from . import parts, recover, room
from .restic import Backup, Repository, choose
from .settings import MANIFEST, STAGING, STATE, UNFINISHED, WEEK_S, Say
from .skipped import Skipped, line_of

# The weekly check reads one of so many parts of the data.
CHECK_PARTS = 8
SAMPLE_FILES, MAX_SAMPLE_BYTES = 20, 8 * 2**20
# restic takes a path as a pattern.
PLAIN_PATH = re.compile(r"[\w ./+-]{1,500}")


def check(repository: Repository, is_whole: bool, say: Say) -> str:
    """Space is freed only in a repository that has passed."""
    part, began = int(time.time() / WEEK_S) % CHECK_PARTS + 1, time.monotonic()
    repository.read("unlock")
    data = "--read-data" if is_whole else f"--read-data-subset={part}/{CHECK_PARTS}"
    with repository.stream("check", data) as output:
        for line in output:
            if found := re.search(rb"(\d+) / (\d+) packs", line):
                say(f"read {found[0].decode()}{estimate(int(found[1]), int(found[2]), began)}")
    # A prune would remove what an interrupted backup has stored so far.
    if not UNFINISHED.exists():
        say("freeing the space of removed backups")
        repository.read("prune")
    return "the backups are intact"


def restore_test(view: View, repository: Repository, say: Say) -> str:
    backup = choose(repository.backups(), "")
    room.require(repository, backup, str(STAGING), str(STAGING), str(STATE))
    with recover.staged(repository, backup) as staging:
        say(f"restoring a sample of the backup {backup}")
        count = restore_sample(repository, backup, read_json(staging / MANIFEST.name)["folders"])
        for part in recover.saved_parts(staging):
            if part.name in parts.roles_of(view):
                say(f"verifying {part.name}")
                parts.await_exchange(view, part.name, "verify", part)
    return f"restored {count} files and the services' data as a test"


def restore_sample(repository: Repository, backup: Backup, folders: list[str]) -> int:
    files = (
        each
        for each in repository.walk(backup, "--recursive", *folders)
        if each["type"] == "file"
        and 0 < each.get("size", 0) <= MAX_SAMPLE_BYTES
        and PLAIN_PATH.fullmatch(each["path"])
    )
    if not (sample := heapq.nsmallest(SAMPLE_FILES, files, key=lambda _: random.random())):
        return 0
    skipped = Skipped(recover.is_odd_file)
    with tempfile.TemporaryDirectory(dir=STATE, prefix="tmp") as top:
        words = ["restore", "--no-lock", "--json", "--verify", backup.id, f"--target={top}"]
        repository.read(*words, *(f"--include={e['path']}" for e in sample), skip=skipped.add)
        if skipped.fault:
            raise Failure(f"cannot restore {skipped.fault}")
        for each in sample:
            file = Path(top + each["path"])
            if not file.is_file() or file.stat().st_size != each["size"]:
                raise Failure(line_of(each["path"], "it was not restored whole"))
    return len(sample)

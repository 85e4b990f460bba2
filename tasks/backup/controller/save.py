"""Makes one backup, removes old ones, and checks the repository."""

import json
import re
import shutil
import time
from contextlib import suppress

import parts
from cluster_os.system import Failure, read_text, run, write_file
from cluster_os.view import Values, View
from restic import COMPLETE, TAG, Repository, TargetFull, confined
from settings import MANIFEST, STAGING, STATE, Say, keep_of

# A role's leader may be moving.
PART_WAIT_S = 60
# The weekly check reads one of so many parts of the data.
CHECK_PARTS = 8
WEEK_S = 7 * 86400


def size_text(count: float) -> str:
    return f"{count / 2**20:.1f} MiB" if count < 2**30 else f"{count / 2**30:.1f} GiB"


def save_configuration() -> None:
    text = run("cluster-os", "config", "show")
    write_file(STAGING / "config.yml", text)
    (STAGING / "bundles").mkdir()
    for bundle in json.loads(run("cluster-os", "bundle", "list", "--json")):
        if bundle["sha256"] in text:
            shutil.copyfile(bundle["path"], STAGING / "bundles" / bundle["sha256"])


def save_parts(view: View, say: Say) -> list[str]:
    """Returns what is missing. The users' files are backed up all the same."""
    missing, deadline = [], time.monotonic() + PART_WAIT_S
    for role in parts.roles_of(view):
        say(f"saving {role}")
        try:
            while not parts.exchange(view, role, "save", STAGING / "roles" / role):
                if time.monotonic() > deadline:
                    raise Failure(f"no node serves {role}")
                time.sleep(5)
        except Failure as error:
            missing.append(str(error))
    return missing


def store(repository: Repository, folders: list[Values], more: list[str], say: Say) -> Values:
    """Returns restic's summary. `more`: further paths and options."""
    mounts = {each["path"]: each.get("source") or each["path"] for each in folders}
    skipped = [f"--exclude={e['path']}/{name}" for e in folders for name in e.get("exclude", [])]
    words = ["backup", "--json", "--host=cluster-os", f"--tag={TAG}", *skipped, *mounts, *more]
    summary: Values = {}
    with repository.stream(*words, prefix=confined(mounts)) as output:
        for message in (json.loads(line) for line in output if line.startswith(b"{")):
            if message["message_type"] == "summary":
                summary = message
            elif message.get("seconds_elapsed"):
                done, total = (size_text(message.get(k, 0)) for k in ("bytes_done", "total_bytes"))
                say(f"{message.get('files_done', 0)} files, {done} of {total}")
    return summary


def forget(repository: Repository, keep: dict[str, int]) -> None:
    """By tags, so that incomplete backups never displace a complete one."""
    counts = [f"--keep-{name}={count}" for name, count in keep.items()]
    repository.read("forget", f"--tag={TAG}", "--group-by=tags", "--keep-within=2d", *counts)


def back_up(view: View, repository: Repository, say: Say) -> str:
    artifacts, keep = read_text(STATE / "artifact-folder"), keep_of(view.vars)
    shutil.rmtree(STAGING, ignore_errors=True)
    try:
        # Only locks whose process has ended.
        repository.read("unlock")
        save_configuration()
        missing = save_parts(view, say)
        folders = parts.folders_of(view, "source")
        manifest = {"folders": [each["path"] for each in folders], "artifacts": artifacts}
        write_file(MANIFEST, json.dumps(manifest))
        say("copying the files")
        more = [str(STAGING), artifacts, f"--exclude={artifacts}/*.*"]
        summary = store(repository, folders, more, say)
    except TargetFull:
        # Removes what this try has left, and what is past its time. That needs no free space.
        with suppress(Failure):
            repository.read("unlock")
            forget(repository, keep)
            repository.read("prune", "--max-repack-size=0")
        raise
    finally:
        shutil.rmtree(STAGING, ignore_errors=True)
    if repository.unread:
        missing.append(f"cannot read {repository.unread}")
    if missing:
        raise Failure(f"the backup is incomplete: {'; '.join(missing)}")
    repository.read("tag", f"--add={COMPLETE}", summary["snapshot_id"])
    forget(repository, keep)
    total, added = size_text(summary["total_bytes_processed"]), size_text(summary["data_added"])
    return f"backed up {summary['total_files_processed']} files, {total}; {added} were new"


def check(repository: Repository, is_whole: bool, say: Say) -> str:
    """Space is freed only in a repository that has passed."""
    part = int(time.time() / WEEK_S) % CHECK_PARTS + 1
    repository.read("unlock")
    data = "--read-data" if is_whole else f"--read-data-subset={part}/{CHECK_PARTS}"
    with repository.stream("check", data) as output:
        for line in output:
            if found := re.search(rb"\d+ / \d+ packs", line):
                say(f"read {found[0].decode()}")
    say("freeing the space of removed backups")
    repository.read("prune")
    return "the backups are intact"

"""The two halves of a disaster recovery. Between them, the operator's command signs the
configuration that the first has returned."""

import json
import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import parts
from cluster_os.system import Failure, read_json, run
from cluster_os.view import Values, View
from restic import Backup, Repository, confined
from settings import MANIFEST, STAGING, STATE, Say

LOAD_WAIT_S = 600


@contextmanager
def staged(repository: Repository, backup: Backup) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(dir=STATE, prefix="tmp") as top:
        repository.read(
            "restore", "--no-lock", backup.id, f"--target={top}", f"--include={STAGING}"
        )
        yield Path(f"{top}{STAGING}")


def saved_parts(staging: Path) -> list[Path]:
    return sorted(each for each in staging.glob("roles/*") if any(each.iterdir()))


def prepare(view: View, repository: Repository, backup: Backup, say: Say) -> Values:
    """Brings back what the configuration refers to."""
    say(f"recovering from the backup {backup}")
    with staged(repository, backup) as staging:
        entries = repository.entries(backup, read_json(staging / MANIFEST.name)["artifacts"])
        artifacts = [path for path, entry in entries.items() if entry["type"] == "file"]
        for number, path in enumerate(artifacts, 1):
            say(f"restoring environments and other artifacts: {number} of {len(artifacts)}")
            with (
                repository.stream("dump", "--no-lock", backup.id, path) as content,
                (staging / "artifact").open("wb") as file,
            ):
                shutil.copyfileobj(content, file)
            run("cluster-os", "artifact", "add", staging / "artifact", timeout=None)
        for bundle in staging.glob("bundles/*"):
            run("cluster-os", "bundle", "push", bundle, timeout=None)
        for part in saved_parts(staging):
            parts.exchange(view, part.name, "prepare", part)
        return {"id": backup.id, "config": (staging / "config.yml").read_text()}


def restore_folder(repository: Repository, backup: Backup, folder: str, say: Say) -> None:
    say(f"restoring {folder}")
    words = ["restore", "--no-lock", "--json", backup.id, "--target=/", f"--include={folder}"]
    with repository.stream(*words, prefix=confined({folder: folder})) as output:
        for message in (json.loads(line) for line in output if line.startswith(b"{")):
            if "percent_done" in message:
                say(f"restoring {folder}: {message['percent_done']:.0%}")


def load(current: Callable[[], View], repository: Repository, backup: Backup, say: Say) -> None:
    """The files first: restored pods may use them."""
    with staged(repository, backup) as staging:
        mounted = [each["path"] for each in parts.folders_of(current())]
        for folder in read_json(staging / MANIFEST.name)["folders"]:
            if folder not in mounted:
                raise Failure(f"no role provides {folder} on {current().me.name}")
            restore_folder(repository, backup, folder, say)
        for part in saved_parts(staging):
            say(f"restoring {part.name}")
            deadline = time.monotonic() + LOAD_WAIT_S
            while not parts.exchange(current(), part.name, "load", part):
                if time.monotonic() > deadline:
                    raise Failure(f"no node serves {part.name}; see: cluster-os status")
                time.sleep(5)

"""A brick's index of the files that another copy lacks.

A new brick can get the id of the one that it replaces. Files that changed while that one was down
still carry their mark for this id, but have left the index. GlusterFS 11.1 takes the mark to mean
that they are queued (afr_new_entry_mark_status), and would leave them empty on the new brick."""

import os
import threading
from contextlib import suppress
from pathlib import Path

INDEX = ".glusterfs/indices/xattrop"


def count(brick: str) -> int:
    with suppress(OSError):
        return sum(not each.name.startswith("xattrop-") for each in os.scandir(Path(brick, INDEX)))
    return 0


def queue_marked(brick: str, marks: list[str]) -> None:
    """Each file has a hard link there, named by its gfid."""
    for folder in Path(brick).glob(".glusterfs/??/??"):
        for file in os.scandir(folder):
            with suppress(FileNotFoundError):
                found = set(os.listxattr(file, follow_symlinks=False)).intersection(marks)
                if any(any(os.getxattr(file, each, follow_symlinks=False)) for each in found):
                    Path(brick, INDEX, file.name).touch(0o600)


class Scan:
    """Runs `queue_marked` in the background, once for each list of bricks."""

    def __init__(self) -> None:
        self._thread: threading.Thread | None = None
        self._marks: list[str] = []
        self._done = threading.Event()

    def is_done(self, brick: str, brick_ids: tuple[str, ...]) -> bool:
        marks = [f"trusted.afr.{each}" for each in brick_ids]
        if marks != self._marks:
            self._marks, self._done = marks, threading.Event()
        done = self._done

        def run() -> None:
            if len(marks) > 1:
                queue_marked(brick, marks)
            done.set()

        if not done.is_set() and not (self._thread and self._thread.is_alive()):
            self._thread = threading.Thread(target=run, daemon=True)
            self._thread.start()
            self._thread.join(2)
        return done.is_set()


SCAN = Scan()

"""Asks the role backup for backups: regularly, before the end time, and at a shutdown."""

import math
import subprocess
import threading
import time
from dataclasses import dataclass

from cluster_os.controller import wake
from cluster_os.system import Failure, log
from cluster_os.view import View

# A target that fails is noticed long before the end, and the last backup has little to copy.
EVERY_S = 1200
# After jobs have ended, notebooks in pods and logins still write.
CLOSING_EVERY_S = 120
RETRY_S = 60
COMMAND = ("cluster-os", "backup", "now")
NO_TARGET = (
    "this cluster runs from memory and has no backup: switching off loses all users and files"
)
SET_UP = "cluster-os backup setup TARGET"


@dataclass(frozen=True)
class Saved:
    # The start of the last good backup, in seconds since 1970; 0 before the first.
    at: int
    # Why a later one has failed.
    failure: str = ""


def is_asker(view: View) -> bool:
    """One node asks, whichever has the target."""
    return next(node.id for node in view.nodes.values() if node.is_up) == view.me.id


def saved_of(view: View) -> Saved | None:
    """None without a target."""
    reports = [each for each in view.published.get("backup", {}).values() if each.get("target")]
    if not reports:
        return None
    at = max((each["backup"] for each in reports if type(each.get("backup")) is int), default=0)
    failures = [
        str(node.values.get("failure"))
        for node in view.nodes.values()
        if node.is_up and type(tried := node.values.get("failed_at")) is int and tried > at
    ]
    return Saved(at, failures[0] if failures else "")


def is_due(saved: Saved, now: float, closes: int | None, end: int | None) -> bool:
    if closes is None or end is None or now < closes:
        return now - saved.at >= EVERY_S
    # One that the restart cuts off would leave its lock.
    return saved.at < closes or saved.at + CLOSING_EVERY_S <= now < end - CLOSING_EVERY_S


class Asker:
    def __init__(self) -> None:
        self.failure, self.failed_at = "", 0
        self._retry_at = 0.0

    def ask(self) -> None:
        if time.monotonic() >= self._retry_at:
            self._retry_at = math.inf
            threading.Thread(target=self._work, daemon=True).start()

    def _work(self) -> None:
        began = int(time.time())
        ended = subprocess.run(COMMAND, capture_output=True, text=True, check=False)
        if ended.returncode:
            # Progress comes before the error, and a hint after it.
            lines = ended.stderr.rpartition("error")[2].lstrip(": ").splitlines()
            self.failure, self.failed_at = (lines or ["no reason is given"])[0][:150], began
            log(f"the backup has failed: {self.failure}")
        self._retry_at = time.monotonic() + RETRY_S
        wake()


def refuse_loss(view: View) -> None:
    if is_asker(view) and saved_of(view) is None:
        raise Failure(f"{NO_TARGET}\nto keep them, first run: {SET_UP}")


def make_last(view: View) -> None:
    if is_asker(view) and saved_of(view) is not None:
        log("making the last backup")
        if subprocess.run(COMMAND, check=False).returncode:
            raise Failure("switching off would lose all that has changed since the last backup")

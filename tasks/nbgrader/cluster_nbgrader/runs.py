"""Starts the page's long work, which goes on without the page, and reads its log."""

import fcntl
import json
import os
import re
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from typing import IO

from cluster_os.hand_in import GROUPS, check_teacher
from cluster_os.page_requests import Request, serve
from cluster_os.system import read_text

from .book.names import checked

LAUNCH = Path(__file__).resolve().parent.parent / "launch"
# It begins a log's last line, before the JSON of long_work.py.
OUTCOME = "Outcome: "
SHOWN_LINES = 300
LOCK_TRIES = 10


def tidy(log: str) -> list[str]:
    """Without colours and the command's name."""
    return re.sub(r"\x1b\[[\d;]*m|(?<=\[)\w+ \| ", "", log).replace("[INFO] ", "").splitlines()


def log_of(request: Request) -> Path:
    check_teacher(request["course"])
    return GROUPS / request["course"] / "teachers/logs" / f"{checked(request['name'])}.v2.log"


def try_lock(file: IO[str], kind: int) -> bool:
    try:
        fcntl.flock(file, kind | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def start(request: Request) -> None:
    """Returns once a child holds the log's lock, or another run does."""
    (path := log_of(request)).parent.mkdir(exist_ok=True)
    log = path.open("a", buffering=1)
    for _ in range(LOCK_TRIES):
        if try_lock(log, fcntl.LOCK_EX):
            break
        # A page may be looking.
        time.sleep(0.2)
    else:
        return
    if request["run"] == "cancel":
        return path.unlink()
    log.truncate(0)
    if os.fork():
        return
    ended = subprocess.run(
        [LAUNCH, "--run"], input=json.dumps(request).encode(), stdout=log, stderr=log
    )
    if ended.returncode > 0:
        print(OUTCOME + json.dumps({"state": "failed", "summary": ["see the log"]}), file=log)
    os._exit(0)


def progress(request: Request) -> dict[str, object] | None:
    """Of the last long work. Its lock ends with its process, and with its node."""
    path = log_of(request)
    with suppress(FileNotFoundError), path.open() as file:
        is_running = not try_lock(file, fcntl.LOCK_SH)
        lines = tidy(read_text(path))
        outcome: dict[str, object] = {"state": "interrupted"}
        if lines and lines[-1].startswith(OUTCOME):
            with suppress(ValueError):
                outcome = json.loads(lines.pop().removeprefix(OUTCOME))
        outcome = {"state": "running"} if is_running else outcome
        return outcome | {"lines": lines[-SHOWN_LINES:] or ["Starting"]}
    return None


ACTIONS = {"run": start, "progress": progress}


if __name__ == "__main__":
    serve(ACTIONS)

"""nbgrader's commands for the teacher's page. Long ones go on without it, and write a log."""

import fcntl
import os
import re
import subprocess
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import IO

from cluster_os.hand_in import GROUPS, check_teacher
from cluster_os.page_requests import Request, serve
from cluster_os.system import Failure, read_text

LAUNCH = Path(__file__).resolve().parent.parent / "launch"
# nbgrader puts the name into patterns for files.
NAME = re.compile(r"\w[\w .-]{0,63}")
COLLECT = ["collect", "--update"]
STEPS = {
    "grade": [[*COLLECT, "--before-duedate"], ["autograde"]],
    "grade-latest": [COLLECT, ["autograde"]],
    "feedback": [["generate_feedback", "--force"], ["release_feedback"]],
}
DONE, FAILED = "Done.", "It has ended with an error."
SHOWN_LINES = 300
LOCK_TRIES = 10


def name_of(request: Request) -> str:
    if not NAME.fullmatch(request["name"]):
        raise Failure("an assignment's name has up to 64 letters, digits, spaces, dots and hyphens")
    return request["name"]


def command(course: str, name: str, words: Sequence[str]) -> list[str]:
    return [str(LAUNCH), *words, name, f"--course={course}"]


def tidy(log: str) -> list[str]:
    """Without colours and the command's name."""
    return re.sub(r"\x1b\[[\d;]*m|(?<=\[)\w+App \| ", "", log).replace("[INFO] ", "").splitlines()


def run_now(course: str, name: str, *words: str) -> list[str]:
    """Gives the command's warnings, or raises Failure with its errors."""
    argv = command(course, name, words)
    ended = subprocess.run(argv, capture_output=True, text=True, errors="replace", check=False)
    lines = tidy(ended.stderr)
    if ended.returncode:
        # A traceback ends with its reason.
        found = re.findall(
            r"(?m)^(?:\[(?:ERROR|CRITICAL)\] |error: |[\w.]+Error: )(.*)", "\n".join(lines)
        )
        reasons = [
            e for e in found if not re.match("Traceback|There was an|Please see|nbgrader ", e)
        ]
        raise Failure("; ".join(dict.fromkeys(reasons or lines[-1:]))[:1000])
    warnings = [each.removeprefix("[WARNING] ") for each in lines if each.startswith("[WARNING]")]
    return [each for each in warnings if not re.match("Removing existing|No nbgrader_config", each)]


def log_of(request: Request) -> Path:
    check_teacher(request["course"])
    return GROUPS / request["course"] / "teachers/logs" / f"{name_of(request)}.log"


def try_lock(file: IO[str], kind: int) -> bool:
    try:
        fcntl.flock(file, kind | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def start(request: Request) -> None:
    """Returns once a child holds the log's lock, or another run does."""
    *steps, last = STEPS[request["run"]]
    steps.append([*last, "--force"] if request["again"] else last)
    course, name, path = request["course"], request["name"], log_of(request)
    path.parent.mkdir(exist_ok=True)
    log = path.open("a", buffering=1)
    for _ in range(LOCK_TRIES):
        if try_lock(log, fcntl.LOCK_EX):
            break
        # A page may be looking.
        time.sleep(0.2)
    else:
        return
    log.truncate(0)
    if os.fork():
        return
    outcome = DONE
    for words in steps:
        if subprocess.run(command(course, name, words), stdout=log, stderr=log).returncode:
            outcome = FAILED
            break
    print(outcome, file=log)
    os._exit(0)


def progress(request: Request) -> dict[str, object] | None:
    """Of the last long command. Its lock ends with its process, and with its node."""
    path = log_of(request)
    with suppress(FileNotFoundError), path.open() as file:
        is_running = not try_lock(file, fcntl.LOCK_SH)
        lines = tidy(read_text(path)) or ["Starting"]
        state = {DONE: "done", FAILED: "failed"}.get(lines[-1], "interrupted")
        return {"state": "running" if is_running else state, "lines": lines[-SHOWN_LINES:]}
    return None


ACTIONS = {"run": start, "progress": progress}


if __name__ == "__main__":
    serve(ACTIONS)

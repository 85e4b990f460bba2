"""The folder through which the teacher's program and its jobs share the work. A task is a notebook.

It has only one file for each task, as a file is slow to create on the shared folder.

plan.json   `seconds`, the time limit of a task, and `tasks`, a list of `Task`
requests    the code of all tasks
jobs.log    the errors of the jobs themselves
claims/N    The job that creates it runs task N. It has a `Head`, the task's log and its result.
"""

import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

PLAN, REQUESTS, JOBS_LOG, CLAIMS = "plan.json", "requests", "jobs.log", "claims"
HEAD_BYTES = 64
# A job claims tasks for so long. Then the next one takes over, or another user's job gets its turn.
SHIFT_S = 60


class Task(NamedTuple):
    kernel: str
    folder: str
    # Of its request, in bytes.
    start: int
    size: int


class Head(NamedTuple):
    job: str = ""
    # None until the task has ended.
    log_bytes: int | None = None
    result_bytes: int = 0

    def encoded(self) -> bytes:
        return json.dumps(self).ljust(HEAD_BYTES).encode()


def head_of(claim: Path) -> Head:
    """It reads nothing of the student's."""
    with suppress(FileNotFoundError, ValueError), claim.open("rb", buffering=0) as file:
        return Head(*json.loads(file.read(HEAD_BYTES)))
    return Head()


def outcome_of(claim: Path) -> tuple[bytes, bytes] | None:
    """The log and the result, or None if the task has not ended."""
    with suppress(FileNotFoundError, ValueError), claim.open("rb") as file:
        head = Head(*json.loads(file.read(HEAD_BYTES)))
        if head.log_bytes is not None:
            return file.read(head.log_bytes), file.read(head.result_bytes)
    return None


def copy_request(folder: Path, task: Task, target: Path) -> None:
    """Here and in `finish`, another program handles the student's data: see forks.py."""
    part = [f"skip={task.start}", f"count={task.size}", "iflag=skip_bytes,count_bytes", "bs=64K"]
    files = [f"if={folder / REQUESTS}", f"of={target}"]
    subprocess.run(["dd", "status=none", *part, *files], check=True)


def finish(claim: Path, job: str, log: Path, result: Path) -> None:
    with claim.open("r+b", buffering=0) as file:
        file.seek(HEAD_BYTES)
        # `cat` closes the file, which flushes it, so other nodes never see the head first.
        subprocess.run(["cat", log, result], stdout=file, check=True)
        head = Head(job, log.stat().st_size, result.stat().st_size)
        os.pwrite(file.fileno(), head.encoded(), 0)


def claimed_by(job: str, claims: Path, count: int, is_requeued: bool = False) -> Iterator[int]:
    """Claims a task each time it is asked. Jobs that start together begin with different ones."""
    taken = os.listdir(claims)
    if is_requeued:
        yield from (int(each) for each in taken if head_of(claims / each) == Head(job))
    for number in (int(job.partition("_")[2]), *range(count)):
        if str(number) not in taken:
            try:
                with (claims / str(number)).open("xb") as file:
                    file.write(Head(job).encoded())
            except FileExistsError:
                taken = os.listdir(claims)
            else:
                yield number

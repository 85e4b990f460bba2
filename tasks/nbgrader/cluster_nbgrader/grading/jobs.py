"""Runs notebooks as a SLURM job array. tasks.py describes the files that it shares."""

import json
import math
import os
import subprocess
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from cluster_os import launch
from cluster_os.system import Failure, run
from nbgrader.preprocessors import Execute
from traitlets import Integer, List, Unicode
from traitlets.config import LoggingConfigurable

from .kernels import OF_ENVIRONMENT, kernel_for, sandbox_kernels
from .tasks import CLAIMS, PLAN, REQUESTS, SHIFT_S, Task, head_of

HERE = Path(__file__).resolve().parent
# SLURM's default MaxArraySize allows these.
MAX_JOBS = 1000
# For the start of a job and of its kernels.
SPARE_S = 120
POLL_S = 0.2


def code_cells(notebook: Any) -> list[Any]:
    return [cell for cell in notebook.cells if cell.cell_type == "code"]


class GradingJobs(LoggingConfigurable):
    seconds = Integer(600, min=1, help="The time limit of one notebook.").tag(config=True)
    sbatch_options = List(Unicode(), help="More options for sbatch.").tag(config=True)

    def __init__(self, folder: Path, **more: Any) -> None:
        super().__init__(**more)
        self.folder, self.name = folder, f"nbgrader-{folder.name}"
        self.tasks: list[Task] = []
        self.requests = bytearray()
        self.started = 0

    def add(self, notebook: Any, files: Path) -> Path:
        """Returns the task's claim. It gets only the code, as a cell's tags could skip a test."""
        settings, course = Execute(parent=self), self.parent.coursedir.course_id
        sources = [cell.source for cell in code_cells(notebook)]
        request = json.dumps({"cell_timeout_s": settings.timeout, "sources": sources}).encode()
        kernel = settings.kernel_name or kernel_for(notebook.metadata, course)
        self.tasks.append(Task(kernel, str(files), len(self.requests), len(request)))
        self.requests += request
        return self.folder / CLAIMS / str(len(self.tasks) - 1)

    def options(self) -> list[str]:
        options = ["--mem=1G", f"--time={(self.seconds + SHIFT_S + SPARE_S) // 60}"]
        # SLURM would refuse the whole array for one unknown feature.
        known = sandbox_kernels() & {each.kernel for each in self.tasks}
        if features := {f"env_{e[1]}" for e in map(OF_ENVIRONMENT.fullmatch, known) if e}:
            options.append(f"--constraint={'&'.join(sorted(features))}")
        options += self.sbatch_options
        # A job for each task, so that every free CPU helps, and any job may end early.
        last = min(len(self.tasks), MAX_JOBS) - 1
        return [*options, f"--array=0-{last}", f"--job-name={self.name}", "--output=/dev/null"]

    @contextmanager
    def running(self) -> Iterator[None]:
        (self.folder / CLAIMS).mkdir()
        (self.folder / PLAN).write_text(json.dumps({"seconds": self.seconds, "tasks": self.tasks}))
        (self.folder / REQUESTS).write_bytes(self.requests)
        with self.submitted() as self.sbatch:
            yield

    @contextmanager
    def submitted(self) -> Iterator[subprocess.Popen[bytes]]:
        script = [HERE.parents[1] / "grade-job", self.folder, launch.__file__, HERE / "worker.py"]
        words = ["sbatch", "--wait", *self.options(), *map(str, script)]
        with subprocess.Popen(words) as sbatch:
            try:
                yield sbatch
            except BaseException:
                subprocess.run(["scancel", "--me", f"--name={self.name}"], check=False)
                raise
            finally:
                sbatch.terminate()

    def wait_for(self, claims: Iterable[Path], patience_s: float = math.inf) -> None:
        """Or for the end of all jobs. Failure: no task has started within `patience_s`."""
        start_by = time.monotonic() + patience_s
        for claim in claims:
            while head_of(claim).log_bytes is None and self.sbatch.poll() is None:
                if not self.count_started() and time.monotonic() > start_by:
                    raise Failure("no node has room for the job now")
                time.sleep(POLL_S)
        self.count_started()

    def count_started(self) -> int:
        if self.started < len(self.tasks):
            claims = os.listdir(self.folder / CLAIMS)
            if len(claims) != self.started:
                self.log.info("%d of %d notebooks have started", len(claims), len(self.tasks))
            if len(claims) == len(self.tasks):
                self.cancel_spare_jobs()
            self.started = len(claims)
        return self.started

    def cancel_spare_jobs(self) -> None:
        """They would find nothing to do, unless they have lost their node and their task with it."""
        words = ["squeue", "--me", "--noheader", "--states=PENDING", f"--name={self.name}"]
        with suppress(Failure):
            rows = map(str.split, run(*words, "--Format=JobArrayID: ,RestartCnt:").splitlines())
            if spare := [job for job, restarts in rows if restarts == "0"]:
                run("scancel", "--state=PENDING", *spare)

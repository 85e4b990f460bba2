"""Runs notebooks as a SLURM job array. grade-job describes the files of a task."""

import json
import math
import os
import re
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_os.system import Failure
from nbgrader.preprocessors import Execute
from traitlets import Integer, List, Unicode
from traitlets.config import LoggingConfigurable

from .kernels import kernel_for, sandbox_kernels

HERE = Path(__file__).resolve().parent
# SLURM's default MaxArraySize allows these.
MAX_TASKS = 1000
# The kernel of an environment, for Python or R.
OF_ENVIRONMENT = re.compile(r"cluster-os-(?:-r-)?([\w.-]+)")


def code_cells(notebook: Any) -> list[Any]:
    return [cell for cell in notebook.cells if cell.cell_type == "code"]


class GradingJobs(LoggingConfigurable):
    seconds = Integer(600, min=1, help="The time limit of one notebook.").tag(config=True)
    sbatch_options = List(Unicode(), help="More options for sbatch.").tag(config=True)

    def __init__(self, folder: Path, **more: Any) -> None:
        super().__init__(**more)
        self.folder = folder
        self.count = 0
        self.features: set[str] = set()

    def add(self, notebook: Any, files: Path) -> Path:
        """Returns the task's path. It gets only the code, as a cell's tags could skip a test."""
        task, settings = self.folder / str(self.count), Execute(parent=self)
        kernel = kernel_for(notebook.metadata, self.parent.coursedir.course_id)
        request = {
            "kernel": settings.kernel_name or kernel,
            "cell_timeout_s": settings.timeout,
            "sources": [cell.source for cell in code_cells(notebook)],
        }
        task.with_suffix(".request").write_text(json.dumps(request))
        task.with_suffix(".files").symlink_to(files)
        found = OF_ENVIRONMENT.fullmatch(request["kernel"])
        # SLURM would refuse the whole array for one unknown feature.
        if found and found[0] in sandbox_kernels():
            self.features.add(f"env_{found[1]}")
        self.count += 1
        return task

    def run(self, patience_s: float = math.inf) -> None:
        """Failure: no task has started within `patience_s`."""
        if self.count > MAX_TASKS:
            raise Failure(f"more than {MAX_TASKS} notebooks; choose some with --student 'a*'")
        name = f"nbgrader-{self.folder.name}"
        options = ["--mem=1G", f"--time={self.seconds // 60 + 3}"]
        if self.features:
            options.append(f"--constraint={'&'.join(sorted(self.features))}")
        options += self.sbatch_options
        options += [f"--array=0-{self.count - 1}", f"--job-name={name}", "--output=/dev/null"]
        script = [HERE.parents[1] / "grade-job", self.folder, HERE / "runner.py", self.seconds]
        with subprocess.Popen(["sbatch", "--wait", *options, *map(str, script)]) as sbatch:
            try:
                self.wait(sbatch, time.monotonic() + patience_s)
            except BaseException:
                subprocess.run(["scancel", "--me", f"--name={name}"], check=False)
                raise
            finally:
                sbatch.terminate()

    def wait(self, sbatch: subprocess.Popen[bytes], start_by: float) -> None:
        shown = -1
        while shown < self.count and sbatch.returncode is None:
            with suppress(subprocess.TimeoutExpired):
                sbatch.wait(3)
            names = os.listdir(self.folder)
            if time.monotonic() > start_by and not any(each.endswith(".log") for each in names):
                raise Failure("no node has room for the job now")
            if (done := sum(each.endswith(".result") for each in names)) != shown:
                self.log.info("%d of %d notebooks have run", done, self.count)
            shown = done

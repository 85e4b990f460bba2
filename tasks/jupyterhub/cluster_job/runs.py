"""Runs a notebook or a script as a job. Each run has a numbered folder beside the file.

The folder has the batch script, the output, and a notebook's copies: docs/reference/formats.md.
"""

import json
import math
import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_os.page_requests import in_home
from cluster_os.system import Failure, read_json

from . import environments, sweep
from .output import existing

RECORD = "run-v1.json"
RUNNER = "/usr/local/lib/cluster-os-notebook/run-notebook"
ROLES = Path("/run/cluster-os-environments/roles.json")
PROGRAMS = {".py": "python3", ".r": "Rscript", ".jl": "julia"}
SHELL_ENDINGS = (".sh", ".bash", ".sbatch", ".slurm")
# The label, sbatch's option, its units in one of the form's, and the default.
AMOUNTS = {
    "cpus": ("CPUs", "--cpus-per-task={}", 1, "1"),
    "memory": ("Memory", "--mem={}M", 1024, "1"),
    "gpus": ("GPUs", "--gres=gpu:{}", 1, "0"),
    "hours": ("Hours", "--time={}", 60, "1"),
}
# What a run gets twice as much of, after it has ended so.
LACKING = {"OUT_OF_MEMORY": "memory", "TIMEOUT": "hours"}
Request = dict[str, Any]
Fields = dict[str, str]


class Source:
    """The file to run."""

    def __init__(self, typed: str) -> None:
        self.path = Path(os.path.normpath(in_home(typed)))
        if "\0" in typed or not os.path.isfile(self.path):
            raise Failure(f"there is no file {self.path}")
        self.notebook: dict[str, Any] = {}
        self.parameters: dict[str, str] = {}
        self.directives: list[str] = []
        if self.path.suffix == ".ipynb":
            self.read_notebook()
        else:
            self.read_script()

    def read_notebook(self) -> None:
        try:
            self.notebook = json.loads(self.path.read_bytes())
            self.parameters = sweep.parameters_of(self.notebook)
            self.choices = environments.for_notebooks()
            self.default = environments.kernel_for(self.notebook, self.choices)
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            raise Failure(f"{self.path.name} is not a valid notebook") from error

    def read_script(self) -> None:
        with self.path.open(errors="replace") as file:
            head, ending = file.read(2**16), self.path.suffix.lower()
        named = head.partition("\n")[0][2:].strip().split(None, 1) if head[:2] == "#!" else []
        self.program = [PROGRAMS[ending]] if ending in PROGRAMS else named
        if not self.program and ending not in SHELL_ENDINGS:
            raise Failure(
                "choose a notebook, or a script: .py, .R, .jl, .sh, or one that starts with #!"
            )
        self.program = self.program or ["bash"]
        # sbatch reads them up to the first command.
        comments = re.split(r"(?m)^[ \t]*[^#\s]", head, maxsplit=1)[0]
        self.directives = re.findall(r"(?m)^#SBATCH.*", comments)
        self.choices, self.default = environments.for_scripts(), environments.module_for(self.path)

    def next_folder(self) -> Path:
        """From the file's folder. Its name needs no quotes, so it can be found in SLURM's record."""
        name = re.sub(r"^\W+|[^\w.-]+", "_", self.path.stem)[:50] + ".runs"
        taken = [int(e.name) for e in (self.path.parent / name).glob("*") if e.name.isdecimal()]
        return Path(name, str(max(taken, default=0) + 1))


def amount_options(fields: Fields) -> list[str]:
    """An empty field leaves the amount to the script's own lines, or to SLURM's default."""
    options = []
    for key, (label, option, units, _) in AMOUNTS.items():
        if not (text := fields.get(key, "").strip()) or (key, text) == ("gpus", "0"):
            continue
        amount = float(text) if re.fullmatch(r"\d{0,6}\.?\d{1,6}", text) else 0
        if amount == 0 or (units == 1 and amount % 1):
            raise Failure(f"{label}: give a {'whole ' * (units == 1)}number above 0")
        options.append(option.format(math.ceil(round(amount * units, 6))))
    return [re.sub(r"\d+(?=M$)M", in_gib, each) for each in options]


def in_gib(mib: re.Match[str]) -> str:
    whole, rest = divmod(int(mib[0][:-1]), 1024)
    return mib[0] if rest else f"{whole}G"


def completed_values(earlier: Request) -> list[sweep.Values]:
    states, tasks = earlier["states"], earlier["run"]["tasks"]
    return [each for at, each in enumerate(tasks, 1) if states.get(str(at)) == "COMPLETED"]


class Run:
    """What a form asks for."""

    def __init__(self, request: Request) -> None:
        self.fields = fields = request["fields"]
        self.source = source = Source(fields["file"])
        if not (environment := source.choices.get(fields["environment"])):
            raise Failure("that environment is not there any more; choose another")
        self.environment, self.folder = environment, source.next_folder()
        typed = {key[6:]: text for key, text in fields.items() if key.startswith("value:")}
        if gone := [key for key, text in typed.items() if text and key not in source.parameters]:
            raise Failure(f"the notebook has no parameter {gone[0]} any more")
        self.tasks = sweep.tasks_of(typed)
        if fields.get("skip") and request["earlier"]:
            done = set(map(sweep.label_of, completed_values(request["earlier"])))
            self.tasks = [each for each in self.tasks if sweep.label_of(each) not in done]
        if not self.tasks:
            raise Failure("all of these values have completed already")
        self.words, self.script = self.sbatch(), self.batch_script()
        self.line = f"cd {shlex.quote(str(source.path.parent))}\n{shlex.join(self.words)}"

    def sbatch(self) -> list[str]:
        path, is_sweep = self.source.path, len(self.tasks) > 1
        options = [f"--job-name={path.name}", *amount_options(self.fields)]
        options += [f"--array=1-{len(self.tasks)}"] * is_sweep
        has_own = any(re.search(r"\s(-o|--output)", each) for each in self.source.directives)
        # SLURM would read those signs of the folder as a pattern, except with its default name.
        if not has_own and not re.search(r"[%\\]", str(path.parent.resolve())):
            options.append(f"--output={self.folder}/{'%A_%a' if is_sweep else '%j'}.out")
        return ["sbatch", *options, f"{self.folder}/job.sh"]

    def batch_script(self) -> str:
        source, module = self.source, self.environment["module"]
        if source.notebook:
            # The nodes with this feature have papermill.
            head, command = ["#SBATCH --constraint=jupyter"], [RUNNER, str(self.folder)]
        else:
            try:
                arguments = shlex.split(self.fields.get("arguments", ""))
            except ValueError as error:
                raise Failure(f"Arguments: {str(error).lower()}") from error
            head = source.directives
            command = [*source.program, str(source.path), *arguments]
        load = [f"module load {module} || exit"] if module else []
        lines = ["#!/bin/bash", *head, ". /etc/profile", *load, f"exec {shlex.join(command)}"]
        return "\n".join(lines) + "\n"

    def write(self, folder: Path) -> None:
        fields = {key: text for key, text in self.fields.items() if key not in ("again", "skip")}
        record = {"fields": fields, "tasks": self.tasks, "line": self.line}
        (folder / RECORD).write_text(json.dumps(record))
        (folder / "job.sh").write_text(self.script)
        if notebook := self.source.notebook:
            label, language = self.environment["label"], self.environment["language"]
            kernel = {"name": fields["environment"], "display_name": label, "language": language}
            notebook["metadata"]["kernelspec"] = kernel
            # The run replaces them, and each task of a sweep would read them first.
            for cell in (each for each in notebook["cells"] if "outputs" in each):
                cell["outputs"] = []
            (folder / "input.ipynb").write_text(json.dumps(notebook))


def form(request: Request) -> dict[str, object]:
    """The choices for a file, and the fields' first values."""
    fields, earlier = request["fields"], request["earlier"]
    if earlier and "file" not in fields:
        fields = earlier["run"]["fields"] | fields | {"skip": "on"}
        for key in {LACKING[each] for each in earlier["states"].values() if each in LACKING}:
            fields[key] = fields.get(key) and f"{2 * float(fields[key]):g}"
    source = Source(fields["file"])
    defaults = {key: "" if source.directives else each[3] for key, each in AMOUNTS.items()}
    done = len(completed_values(earlier)) if earlier else 0
    return {
        "fields": defaults | {"environment": source.default} | fields,
        "environments": source.choices,
        "is_notebook": bool(source.notebook),
        "has_directives": bool(source.directives),
        "parameters": source.parameters,
        "completed": done if earlier and done < len(earlier["run"]["tasks"]) else 0,
    }


def preview(request: Request) -> dict[str, object]:
    run = Run(request)
    return {"line": run.line, "script": run.script, "count": len(run.tasks)}


def has_papermill() -> bool:
    """A cluster without internet keeps the hub's environment of an earlier release."""
    prefix = (read_json(ROLES) or {}).get("jupyter", {}).get("prefix")
    return bool(prefix) and Path(prefix, "bin/papermill").exists()


def submit(request: Request) -> str:
    """Gives the job's id, unless the script has `#SBATCH --quiet`."""
    run = Run(request)
    if run.source.notebook and not has_papermill():
        raise Failure("the hub's environment has no papermill yet; ask the operator to update it")
    home = run.source.path.parent
    folder = home / run.folder
    try:
        folder.mkdir(parents=True)
    except OSError as error:
        raise Failure(
            f"the results cannot go to {folder}: {error.strerror}. Run a copy in your home"
        ) from error
    try:
        run.write(folder)
        ended = subprocess.run(run.words, cwd=home, capture_output=True, text=True, check=False)
        if ended.returncode:
            why = re.sub(r"(?m)^sbatch: (error: )?", "", ended.stderr)
            raise Failure(f"SLURM has refused it: {why}")
    except (OSError, Failure):
        shutil.rmtree(folder, ignore_errors=True)
        with suppress(OSError):
            folder.parent.rmdir()
        raise
    return "".join(re.findall(r"\d+", ended.stdout)[:1])


def read(request: Request) -> dict[str, object] | None:
    """A run's record, with the path of each of this job's results from the home, by task."""
    folder = existing(Path(request["folder"]))
    try:
        record: dict[str, Any] = json.loads((folder / RECORD).read_text())
        # JupyterLab reaches a course's folder only by its link in the home.
        typed = Path(os.path.normpath(in_home(record["fields"]["file"])))
        labels = [sweep.label_of(each) for each in record["tasks"]]
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return None
    shown, results = typed.parent.joinpath(*folder.parts[-2:]), {}
    path = str(shown.relative_to(Path.home())) if shown.is_relative_to(Path.home()) else ""
    for name in os.listdir(folder):
        if found := re.fullmatch(rf"({request['job']}(?:_\d+)?)(?: .*)?\.ipynb", name):
            results[found[1]] = name
    return record | {"labels": labels, "folder": str(shown), "path": path, "results": results}


ACTIONS: dict[str, Callable[[Request], object]] = {
    each.__name__: each for each in (form, preview, submit, read)
}

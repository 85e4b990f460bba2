"""Runs one copy of a run's notebook with papermill. cluster_job/runs.py has made the folder."""

import json
import logging
import os
import re
import signal
import sys
import tempfile
from pathlib import Path
from typing import Any

# jsonschema would import it, which takes as long as all other imports. Jupyter checks no IRI.
sys.modules["rfc3987_syntax"] = None  # type: ignore[assignment]

import nbformat  # noqa: E402
import papermill  # noqa: E402
from jupyter_client.kernelspec import KernelSpec, KernelSpecManager  # noqa: E402
from jupyter_client.manager import AsyncKernelManager  # noqa: E402
from papermill.iorw import papermill_io  # noqa: E402
from papermill.translators import RTranslator  # noqa: E402

COMMANDS = {
    "python": ["python", "-m", "ipykernel_launcher", "-f"],
    "R": ["R", "-s", "-e", "IRkernel::main()", "--args"],
}
STOPPED = """This cell did not finish: its kernel has ended, or the job was stopped.
The job's page, under "Cluster", says why.
"""
START_S = 600


class Copy:
    """papermill's files. It would read a path as a template, and empty the file before each save."""

    def __init__(self, source: Path, target: Path) -> None:
        self.source, self.target = source, target

    def read(self, _: str) -> str:
        return self.source.read_text()

    def write(self, text: str, _: str = "") -> None:
        partial = self.target.with_name(f".{self.target.name}")
        partial.write_text(text)
        partial.replace(self.target)

    def pretty_path(self, path: str) -> str:
        return path

    def mark_stopped(self) -> None:
        notebook = nbformat.read(self.target, 4)
        begun = [e for e in notebook.cells if "outputs" in e and e.metadata.papermill.start_time]
        for cell in begun[-1:]:
            cell.outputs.append(nbformat.v4.new_output("stream", name="stderr", text=STOPPED))
        self.write(nbformat.writes(notebook))


def result_name(values: dict[str, Any]) -> str:
    """It starts with the job's id, so no run replaces another's result."""
    array, task = (os.environ.get(f"SLURM_ARRAY_{each}_ID") for each in ("JOB", "TASK"))
    words = [f"{array}_{task}" if task else os.environ["SLURM_JOB_ID"]]
    words += [re.sub(r"[^\w.=+-]+", "_", f"{name}={value}") for name, value in values.items()]
    return " ".join(words)[:60] + ".ipynb"


def manager_for(kernel: dict[str, str], sockets: str) -> type:
    """An environment's own kernel starts its newest version, and this one the version that is loaded."""
    if kernel["name"].startswith("cluster-os-"):
        program, *words = COMMANDS[kernel["language"]]
        argv = [f"{os.environ['CONDA_PREFIX']}/bin/{program}", *words, "{connection_file}"]
        spec = KernelSpec(argv=argv, language=kernel["language"])
    else:
        spec = KernelSpecManager().get_kernel_spec(kernel["name"])

    class Manager(AsyncKernelManager):
        kernel_spec = spec

        def __init__(self, **given: Any) -> None:
            # Every user of a node can connect to a TCP port there.
            super().__init__(transport="ipc", ip=f"{sockets}/kernel", **given)

    return Manager


def main(folder: Path) -> int:
    tasks = json.loads((folder / "run-v1.json").read_text())["tasks"]
    values = tasks[int(os.environ.get("SLURM_ARRAY_TASK_ID", 1)) - 1]
    copy = Copy(folder / "input.ipynb", folder / result_name(values))
    papermill_io.register("copy:", copy)
    # Its own writes é as a byte that is no UTF-8.
    RTranslator.translate_escaped_str = lambda text: json.dumps(str(text), ensure_ascii=False)
    # When the time is up, papermill then saves what the running cell has printed.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    logging.disable(logging.WARNING)
    kernel = json.loads(copy.read(""))["metadata"]["kernelspec"]
    with tempfile.TemporaryDirectory() as sockets:
        try:
            papermill.execute_notebook(
                "copy:input.ipynb",
                "copy:result.ipynb",
                values,
                progress_bar=False,
                stdout_file=sys.stdout,
                stderr_file=sys.stderr,
                start_timeout=START_S,
                kernel_manager_class=manager_for(kernel, sockets),
            )
        except papermill.PapermillExecutionError as error:
            print(error, file=sys.stderr)
            return 1
        except (Exception, KeyboardInterrupt) as error:
            print(f"The notebook did not finish: {str(error) or 'it was stopped'}", file=sys.stderr)
            if copy.target.exists():
                copy.mark_stopped()
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).absolute()))

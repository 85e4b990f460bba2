"""Runs inside the sandbox. It prints an empty list once the kernel has started, and then a line of
JSON with the outputs of each cell, so that the cells before a crash count."""

import json
import os
import re
import resource
import runpy
import shutil
from pathlib import Path

runpy.run_path(str(Path(__file__).parents[1] / "quick_start.py"))["skip_package_imports"]()
from jupyter_client.kernelspec import get_kernel_spec  # noqa: E402
from nbformat.v4 import new_code_cell, new_notebook  # noqa: E402
from nbgrader.preprocessors import Execute, LimitOutput  # noqa: E402

MAX_THREADS = 512


def set_origin(kernel: str) -> None:
    """Without /proc, the loader needs this variable to find the libraries beside a program."""
    found = re.search(r"CONDA_PREFIX=(\S+)", " ".join(get_kernel_spec(kernel).argv))
    if found and "LD_ORIGIN_PATH" in os.environ:
        os.environ["LD_ORIGIN_PATH"] = f"{found[1]}/bin"


def main() -> None:
    request = json.loads(Path("/request").read_text())
    set_origin(request["kernel"])
    resource.setrlimit(resource.RLIMIT_NPROC, (MAX_THREADS, MAX_THREADS))
    os.chdir(shutil.copytree("/files", "/tmp/work"))
    # The kernel inherits the standard output.
    results = os.fdopen(os.dup(1), "w", buffering=1)
    os.dup2(2, 1)
    client = Execute(kernel_name=request["kernel"], timeout=request["cell_timeout_s"])
    client.nb = new_notebook(cells=[new_code_cell(each) for each in request["sources"]])
    with client.setup_kernel():
        print([], file=results)
        for index, cell in enumerate(client.nb.cells):
            client.execute_cell(cell, index)
            LimitOutput().preprocess_cell(cell, {}, index)
            print(json.dumps(cell.outputs), file=results)
        # The kernel ends with the sandbox, even if it would ignore a request to stop.
        os._exit(0)


if __name__ == "__main__":
    main()

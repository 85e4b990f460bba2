"""Runs one task inside its sandbox. It prints an empty list once the kernel has started, and then a
line of JSON with the outputs of each cell, so that the cells before a crash count."""

import json
import os
import re
import shutil
from pathlib import Path
from typing import Any

from jupyter_client.kernelspec import get_kernel_spec
from jupyter_client.provisioning import LocalProvisioner
from nbformat.v4 import new_code_cell, new_notebook, new_output
from nbgrader.preprocessors import Execute, LimitOutput

from .forks import WORK


class ForkedKernel(LocalProvisioner):
    """The kernel waits in this sandbox, at the other end of standard input: see forks.py."""

    async def launch_kernel(self, cmd: list[str], **more: Any) -> Any:
        os.write(0, os.fsencode(self.parent.connection_file))
        kernel = int(os.read(0, 32))
        # It is no child of ours. `cat` ends when it does, and signals go to the kernel's group.
        connection = await super().launch_kernel(["cat"], **more, stdin=0)
        self.pgid = kernel
        return connection


def variables_for(kernel: str) -> dict[str, str]:
    """Without /proc, the loader needs a variable to find the libraries beside a program."""
    found = re.search(r"CONDA_PREFIX=(\S+)", " ".join(get_kernel_spec(kernel).argv))
    if found and "LD_ORIGIN_PATH" in os.environ:
        return os.environ | {"LD_ORIGIN_PATH": f"{found[1]}/bin"}
    return dict(os.environ)


def warm_up() -> None:
    """Compiles the notebook's schemas, which every run needs."""
    new_notebook(cells=[new_code_cell(outputs=[new_output("stream")])])


def run(kernel: str, is_forked: bool) -> None:
    request = json.loads(Path("/request").read_text())
    os.chdir(shutil.copytree("/files", WORK))
    # A kernel that starts here inherits the standard output.
    results = os.fdopen(os.dup(1), "w", buffering=1)
    os.dup2(2, 1)
    client = Execute(kernel_name=kernel, timeout=request["cell_timeout_s"])
    client.nb = new_notebook(cells=[new_code_cell(each) for each in request["sources"]])
    if is_forked:
        manager = client.create_kernel_manager()
        manager.provisioner = ForkedKernel(kernel_spec=manager.kernel_spec, parent=manager)
    with client.setup_kernel(env=variables_for(kernel)):
        print([], file=results)
        for index, cell in enumerate(client.nb.cells):
            client.execute_cell(cell, index)
            LimitOutput().preprocess_cell(cell, {}, index)
            print(json.dumps(cell.outputs), file=results)
        # The kernel ends with the sandbox, even if it would ignore a request to stop.
        os._exit(0)

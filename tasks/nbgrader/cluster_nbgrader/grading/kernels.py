"""Chooses a kernel that the sandbox has, for a notebook that was written elsewhere."""

import getpass
import re
from pathlib import Path
from typing import Any

# nbgrader's own Python, which has no scientific packages.
MINIMAL = "python3"
PREFIX = "cluster-os-"
# The kernel of an environment, for Python or R.
OF_ENVIRONMENT = re.compile(rf"{PREFIX}(?:-r-)?([\w.-]+)")


def sandbox_kernels() -> set[str]:
    """grade-job shows it these folders, and no home."""
    own = f"/opt/cluster-os/envs/.jupyter/{getpass.getuser()}"
    folders = ["/usr/share/jupyter", "/usr/local/share/jupyter", own]
    found = {e.parent.name for top in folders for e in Path(top).glob("kernels/*/kernel.json")}
    return found | {MINIMAL}


def kernel_for(metadata: Any, course: str) -> str:
    """The notebook's own, or else the course's. If there is neither, the sandbox lacks the result."""
    spec, known = metadata.get("kernelspec", {}), sandbox_kernels()
    name = str(spec.get("name", MINIMAL))
    language = str(spec.get("language", "python")).lower()
    choices = [name]
    if name == MINIMAL and spec.get("display_name") != "Python (minimal)":
        # JupyterLab opens such a notebook with that kernel too.
        choices = [PREFIX + course, f"{PREFIX}science", name]
    elif language == "python" and not name.startswith(PREFIX):
        choices += [PREFIX + course, f"{PREFIX}science", MINIMAL]
    elif language == "r" and not name.startswith(PREFIX):
        choices += [f"{PREFIX}-r-{course}"]
    return next((each for each in choices if each in known), name)

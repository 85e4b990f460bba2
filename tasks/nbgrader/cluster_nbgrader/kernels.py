"""Chooses a kernel that the sandbox has, for a notebook that was written elsewhere."""

import getpass
from pathlib import Path
from typing import Any

from nbgrader.preprocessors import NbGraderPreprocessor

# nbgrader's own Python, which has no scientific packages.
MINIMAL = "python3"
PREFIX = "cluster-os-"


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
    if name == MINIMAL:
        # JupyterLab opens such a notebook with the course's kernel too.
        choices = [PREFIX + course, name]
    elif language == "python" and not name.startswith(PREFIX):
        choices += [PREFIX + course, f"{PREFIX}science", MINIMAL]
    elif language == "r" and not name.startswith(PREFIX):
        choices += [f"{PREFIX}-r-{course}"]
    return next((each for each in choices if each in known), name)


class ChooseKernel(NbGraderPreprocessor):
    """A step of generate_assignment, so that students and grading use the same kernel."""

    def preprocess(self, notebook: Any, resources: Any) -> tuple[Any, Any]:
        spec, name = notebook.metadata.get("kernelspec", {}), resources["unique_key"]
        chosen = kernel_for(notebook.metadata, self.config.CourseDirectory.course_id)
        if chosen not in sandbox_kernels():
            self.log.warning("%s has the kernel %s, which grading does not have", name, chosen)
        elif chosen != spec.get("name", MINIMAL):
            if spec.get("name", MINIMAL) != MINIMAL:
                self.log.warning("%s has the kernel %s; it gets %s", name, spec["name"], chosen)
            shown = chosen.removeprefix(PREFIX)
            notebook.metadata["kernelspec"] = {**spec, "name": chosen, "display_name": shown}
        return notebook, resources

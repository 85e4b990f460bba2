"""The controller: links the current version of the environment role.nbgrader."""

from pathlib import Path

from cluster_os.controller import Controller
from cluster_os.view import View

LINK = Path("/opt/cluster-os/nbgrader")


class Nbgrader(Controller):
    environment = "nbgrader"

    def reconcile(self, view: View) -> None:
        prefix = Path(view.environment(self.environment))
        if LINK.resolve() != prefix.resolve():
            new = LINK.with_suffix(".new")
            new.unlink(missing_ok=True)
            new.symlink_to(prefix)
            new.replace(LINK)


Nbgrader().run()

"""Adds nbgrader to the JupyterLab of a course's member, from the environment role.nbgrader.

Its packages come last, so that the server keeps its own. Formgrader stays off: it grades without the
sandbox, and shows students' HTML in the teacher's session.
"""

import runpy
import site
import sys
from pathlib import Path

from jupyter_core.paths import jupyter_path

c = get_config()  # type: ignore[name-defined]  # noqa: F821

ROLE = Path(__file__).resolve().parent.parent
PREFIX = Path("/opt/cluster-os/nbgrader")
PACKAGES = PREFIX / f"lib/python3.{sys.version_info.minor}/site-packages"
LIBRARY = ROLE.parent / "lib/cluster_os"

load_package = runpy.run_path(str(LIBRARY / "launch.py"))["load_package"]
load_package(LIBRARY)
load_package(ROLE / "cluster_nbgrader")
from cluster_os.hand_in import own_courses  # noqa: E402

if PACKAGES.is_dir() and own_courses():
    site.addsitedir(str(PACKAGES))
    extensions = str(PREFIX / "share/jupyter/labextensions")
    c.LabApp.labextensions_path = [*jupyter_path("labextensions"), extensions]
    for name in ("assignment_list", "validate_assignment"):
        c.ServerApp.jpserver_extensions.update({f"nbgrader.server_extensions.{name}": True})

    from cluster_nbgrader.assignment_list import explain_refusals

    explain_refusals()

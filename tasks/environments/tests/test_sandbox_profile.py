"""Ubuntu's AppArmor is not run. Its profile must name the place where environments are mounted."""

import re
from fnmatch import fnmatch
from pathlib import Path

from ..controller.common import ENVS

ROLE = Path(__file__).parents[2] / "nbgrader"


def test_the_sandbox_of_graded_notebooks_may_use_user_namespaces() -> None:
    profile = (ROLE / "sandbox.apparmor").read_text()
    [pattern] = re.findall(r"^profile \S+ (\S+) .*\{\n  userns,", profile, re.M)
    assert fnmatch(f"{ENVS}/role.nbgrader/0123456789/bin/bwrap", pattern)
    assert not fnmatch(f"{ENVS}/ada.nbgrader/0123456789/bin/bwrap", pattern)
    assert "src: sandbox.apparmor" in (ROLE / "site.yml").read_text()

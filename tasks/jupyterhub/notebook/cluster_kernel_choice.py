"""Which kernel is a user's default, and which notebooks open with it."""

import grp
import os
import platform
from typing import Any

# The role environments names its kernels so.
PREFIX = "cluster-os-"
R_PREFIX = f"{PREFIX}-r-"
# A new cluster's environment.
SCIENCE = f"{PREFIX}science"
# The hub's own Python: its name, and the one that users see.
NATIVE = "python3"
MINIMAL = "Python (minimal)"


def own_groups() -> list[str]:
    gids = set(os.getgroups()) - {os.getgid()}
    return [each.gr_name for each in grp.getgrall() if each.gr_gid in gids]


def default_kernel(shared: list[str], groups: list[str], language: str = "") -> str:
    prefixes = [PREFIX] if language == "python" else [PREFIX, R_PREFIX]
    wanted = [prefix + group for prefix in prefixes for group in sorted(groups)]
    wanted += [SCIENCE, *sorted(name for name in shared if not name.startswith(R_PREFIX))]
    return next((name for name in wanted if name in shared), NATIVE)


def takes_default(metadata: dict[str, Any], default: str, groups: list[str]) -> bool:
    """Nearly every notebook from another computer names `python3`."""
    named = metadata.get("kernelspec", {})
    if named.get("name") != NATIVE or named.get("display_name") == MINIMAL or default == NATIVE:
        return False
    # Earlier releases did not write MINIMAL, so only the version shows that it has run here.
    has_run_here = metadata.get("language_info", {}).get("version") == platform.python_version()
    return default.removeprefix(PREFIX) in groups or not has_run_here

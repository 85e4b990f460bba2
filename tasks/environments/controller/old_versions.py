"""Warnings about the space of versions that the cluster no longer lists."""

import json
import os
import shutil
from pathlib import Path

from cluster_os.retained import Retained, used_bytes
from cluster_os.system import run
from cluster_os.view import Values

from .common import ENVS


def installed_bytes(key: str) -> int:
    """A mount holds its image, also after the agent has deleted that file."""
    prefix = ENVS / key
    return shutil.disk_usage(prefix).total if os.path.ismount(prefix) else used_bytes(prefix)


def unused_bytes(installed: set[str]) -> int:
    listed = json.loads(run("cluster-os", "artifact", "list", "--json"))
    return sum(e["bytes"] for e in listed if not e["isWanted"] and e["sha256"] not in installed)


class OldVersions:
    def __init__(self) -> None:
        self._installed = Retained(
            "NODE: old versions of environments and data sets",
            "end the processes that use them, or lower roles.environments.vars.environments_replaced_days",
        )
        self._unused = Retained(
            "NODE: unused images and other artifacts",
            "each is deleted after a day; until then, add no large environment or data set",
        )

    def warnings(self, artifacts: Path, dropped: dict[str, str]) -> list[Values]:
        """`dropped`: by NAME/VERSION, the images of those that are still installed."""
        return [
            *self._installed.warnings(
                artifacts, lambda: sum(map(installed_bytes, dropped)), dropped
            ),
            *self._unused.warnings(artifacts, lambda: unused_bytes(set(dropped.values())), dropped),
        ]

"""Protects the jobs that run while a cluster of release 1.1 gets private folders for them."""

import re
from pathlib import Path

from cluster_os.system import read_text, write_file


def keep_common_tmp(etc: Path) -> None:
    """1.1 switched the plugin off in slurm.conf, and each node now does so for itself. This has to
    happen before the leader's play switches the plugin on, or running jobs could start no step."""
    conf = read_text(etc / "slurm.conf")
    is_off = conf and not re.search("(?im)^JobContainerType", conf)
    if is_off and not (etc / "node-job_container.next").exists():
        write_file(etc / "node-job_container.conf", "BasePath=none\n", 0o644)

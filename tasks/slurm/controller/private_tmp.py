"""Each node switches the jobs' private folders on or off for itself, when it is idle.

A job can start no step once that has changed under it.
"""

import re
from pathlib import Path

from cluster_os.system import read_text, write_file

IN_USE = Path("/etc/slurm/node-job_container.conf")
WANTED = IN_USE.with_suffix(".next")
SERVED = Path("/var/lib/slurm/slurmd/conf-cache/slurm.conf")


def lacks_plugin() -> bool:
    """Release 1.1 could switch it off in slurm.conf, and a job that starts then gets no folders."""
    served = read_text(SERVED)
    return bool(served) and not re.search("(?im)^JobContainerType", served)


def keep_common() -> None:
    """The leader's play can switch the plugin on at any moment."""
    if lacks_plugin():
        write_file(IN_USE, "BasePath=none\n", 0o644)


def is_current() -> bool:
    return not WANTED.exists() or read_text(WANTED) == read_text(IN_USE)


def switch() -> None:
    """Call it only while no job can start here."""
    if not is_current() and not lacks_plugin():
        write_file(IN_USE, read_text(WANTED), 0o644)

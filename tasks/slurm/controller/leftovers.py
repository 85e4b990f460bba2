"""Deletes the shared memory, semaphores and message queues of users who have no process left here.

logind would do so at a user's last logout, also under a running job, so the role switches that off.
"""

import pwd
import shutil
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path

from cluster_os.system import ACCOUNTS, read_text, succeeds

from .job_processes import owners

FOLDERS = (Path("/dev/shm"), Path("/dev/mqueue"))
# By their table in /proc/sysvipc: the option of ipcrm.
SYSTEM_V = {"shm": "-m", "sem": "-s", "msg": "-q"}


def remove(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path, ignore_errors=True)
    else:
        path.unlink(missing_ok=True)


def objects() -> Iterator[tuple[int, Callable[[], object]]]:
    """The owner of each, and the call that deletes it."""
    for path in (each for folder in FOLDERS for each in folder.glob("*")):
        with suppress(OSError):
            yield path.lstat().st_uid, partial(remove, path)
    for table, option in SYSTEM_V.items():
        rows = [line.split() for line in read_text(Path("/proc/sysvipc", table)).splitlines()]
        for row in rows[1:]:
            yield int(row[rows[0].index("uid")]), partial(succeeds, "ipcrm", option, row[1])


def is_cluster_user(uid: int) -> bool:
    try:
        return (ACCOUNTS / pwd.getpwuid(uid).pw_name).exists()
    except KeyError:
        return False


def sweep() -> None:
    # Listed first, so that nothing of a process that starts meanwhile is deleted.
    listed = [(uid, delete) for uid, delete in objects() if uid and is_cluster_user(uid)]
    active = set(owners().values()) if listed else set()
    for uid, delete in listed:
        if uid not in active:
            delete()

"""Keeps a standby's database near the leader's dump, so that a failover has little to load.

MariaDB runs only meanwhile. The database is a cache: a new leader compares it with the newest dump.
"""

import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster_os.system import Failure, read_text, succeeds

from . import database, difference
from .client import OPTIONS
from .common import DATABASE, DUMP, OWN_TOKEN, RUN, STANDBY_FAILURE, STATE, last_line, write
from .parts import Dump, open_dump

INCOMING = STATE / "incoming"
SERVER = "/usr/sbin/mariadbd"
# Less SQL than this is left to the failover, which loads it in a second or two.
MIN_BYTES = 4 * 2**20
# Tables with their indexes take up to this multiple of their SQL.
SPACE_FACTOR = 4
# It stays free for the node's other work.
SPARE_BYTES = 2**30


def follow() -> None:
    """Standard input is a snapshot of the role's state."""
    try:
        unpack()
        if not database.is_current(INCOMING / "token"):
            update(INCOMING / DUMP.name)
        STANDBY_FAILURE.unlink(missing_ok=True)
    except (Failure, OSError) as error:
        write(STANDBY_FAILURE, f"{error}\n")
        raise
    finally:
        shutil.rmtree(INCOMING, ignore_errors=True)


def unpack() -> None:
    shutil.rmtree(INCOMING, ignore_errors=True)
    INCOMING.mkdir()
    depth = f"--strip-components={len(DUMP.parent.parts) - 1}"
    argv = ["tar", "--ignore-zeros", "-xzf", "-", "-C", str(INCOMING), depth]
    ended = subprocess.run(argv, capture_output=True, text=True, errors="replace")
    if ended.returncode != 0:
        raise Failure(f"tar failed: {last_line(ended.stderr)}")


def update(dump: Path) -> None:
    if dump.is_symlink():
        raise Failure("the snapshot's dump is not a file")
    with open_dump(database.HELD) as own, open_dump(dump) as wanted:
        old, new = Dump(own), Dump(wanted)
        if difference.bytes_to_load(old, new) < MIN_BYTES:
            return
        growth = SPACE_FACTOR * (new.sql_bytes - old.sql_bytes)
    # A former leader has the tables already.
    needed = SPARE_BYTES + (0 if read_text(OWN_TOKEN) else max(growth, 0))
    if shutil.disk_usage(STATE).free < needed:
        raise Failure(f"it needs {needed // 2**20} MiB of free space in {STATE}")
    database.prepare_for(dump)
    with running_server():
        database.hold(dump)


@contextmanager
def running_server() -> Iterator[None]:
    with (
        tempfile.TemporaryFile("w+", dir=RUN, errors="replace") as log,
        subprocess.Popen([SERVER, OPTIONS], stdout=log, stderr=log) as server,
    ):
        try:
            while not succeeds("mariadb", OPTIONS, stdin="do 0"):
                if server.poll() is not None:
                    log.seek(0)
                    reason = next((line.strip() for line in log if "ERROR" in line), "")
                    raise Failure(f"MariaDB does not start in {DATABASE}: {reason}")
                time.sleep(0.2)
            yield
        finally:
            server.terminate()

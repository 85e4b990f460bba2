"""MariaDB's folder on this node, and the dump that the agent copies to the standbys.

A leader that loads the dump writes a new random token to its database's folder and to the dump's.
While the two are equal, no other node has led since, so the database is at least as new as the dump.
"""

import filecmp
import gzip
import os
import secrets
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import IO

from cluster_os.system import Failure, commit, read_text

from .common import DUMP, DUMP_FAILURE, RECENT, RUN, SETTINGS, STATE, last_line, run, write

DATABASE = STATE / "db"
DUMP_TOKEN = STATE / "dump/token"
OWN_TOKEN = DATABASE / "cluster-os-token"
# Exists from a load until slurmctld has sent what the dump lacked.
LOADED = STATE / "loaded"
OPTIONS = f"--defaults-file={SETTINGS}/mariadb.cnf"
# Dumps take at most a twentieth of the time.
PAUSE_FACTOR = 20
# More than the jobs that a dump can lack.
SKIPPED_ROWS = 1_000_000


def query(statement: str) -> str:
    return run(["mariadb", OPTIONS, "--batch", "--skip-column-names"], statement).strip()


def prepare() -> None:
    """Before MariaDB starts: replaces a database that is stale, or whose load was cut off."""
    token = read_text(OWN_TOKEN)
    if token and (token == read_text(DUMP_TOKEN) or not DUMP.exists()):
        return
    if token:
        replaced = STATE / "db.replaced"
        shutil.rmtree(replaced, ignore_errors=True)
        DATABASE.rename(replaced)
    shutil.rmtree(DATABASE, ignore_errors=True)
    account = "--auth-root-socket-user=slurm"
    run(["mariadb-install-db", OPTIONS, account, "--skip-test-db", "--skip-name-resolve"])


def load() -> None:
    """After MariaDB has started: fills a new database from the dump."""
    if not read_text(OWN_TOKEN):
        query("create database if not exists slurm")
        if DUMP.exists():
            with (
                gzip.open(DUMP) as source,
                piped(["mariadb", OPTIONS, "slurm"], stdin=subprocess.PIPE) as pipe,
            ):
                shutil.copyfileobj(source, pipe)
                pipe.write(RECENT.read_bytes() if RECENT.exists() else b"")
            skip_row_numbers()
            write(LOADED, "")
            print("loaded the dump")
        query("flush engine logs")
        write(OWN_TOKEN, secrets.token_hex(16))
    write(DUMP_TOKEN, read_text(OWN_TOKEN))


def skip_row_numbers() -> None:
    """SLURM 23.11 updates a job by the number of its row, also if the dump lacks that row."""
    counters = query(
        "select table_name, auto_increment from information_schema.tables"
        " where table_schema = 'slurm' and table_name like '%_job_table' and auto_increment > 0"
    )
    for table, counter in map(str.split, counters.splitlines()):
        query(f"alter table slurm.`{table}` auto_increment = {int(counter) + SKIPPED_ROWS}")


def dump(is_urgent: bool) -> None:
    """Writes a dump if the database has changed. A failure leaves the last one, and is noted."""
    try:
        if not read_text(OWN_TOKEN):
            raise Failure("the database has not been loaded")
        position = query("show global status like 'Innodb_lsn_current'").split()[-1]
        dumped, due = read_text(RUN / "dumped").split() or ["", "0"]
        if position != dumped:
            if not is_urgent and time.monotonic() < float(due):
                return
            started = time.monotonic()
            write_dump()
            next_due = started + PAUSE_FACTOR * (time.monotonic() - started)
            write(RUN / "dumped", f"{position} {next_due}")
        DUMP_FAILURE.unlink(missing_ok=True)
    except (Failure, OSError) as error:
        write(DUMP_FAILURE, f"{error}\n")
        raise


def write_dump() -> None:
    # Outside the dump's folder, so that no snapshot has half a file.
    draft = STATE / "dump.new"
    command = ["mariadb-dump", OPTIONS, "--single-transaction", "--skip-dump-date", "slurm"]
    began = time.time()
    try:
        with (
            gzip.GzipFile(draft, "wb", compresslevel=3, mtime=0) as target,
            piped(command, stdout=subprocess.PIPE) as pipe,
        ):
            shutil.copyfileobj(pipe, target)
        # A new file would go to the standbys, even with the same content.
        if not (DUMP.exists() and filecmp.cmp(draft, DUMP, shallow=False)):
            os.utime(draft, (began, began))
            commit(draft, DUMP)
    finally:
        draft.unlink(missing_ok=True)


@contextmanager
def piped(
    argv: list[str], stdin: int | None = None, stdout: int | None = None
) -> Iterator[IO[bytes]]:
    """The one pipe to or from a program, which has to succeed."""
    with tempfile.TemporaryFile(dir=RUN) as errors:
        try:
            with subprocess.Popen(argv, stdin=stdin, stdout=stdout, stderr=errors) as process:
                pipe = process.stdin or process.stdout
                assert pipe
                yield pipe
            has_failed = process.returncode != 0
        except BrokenPipeError:
            has_failed = True
        if has_failed:
            errors.seek(0)
            reason = last_line(errors.read().decode(errors="replace"))
            raise Failure(f"{argv[0]} failed: {reason}")

"""MariaDB's folder on this node, and how it comes to equal the dump.

A leader that loads the dump writes a new random token to its database's folder and to the dump's.
While the two are equal, no other node has led since, so the database is at least as new as the dump.
A standby's database has no token, but a link to the dump that it equals.
"""

import gzip
import os
import secrets
import shutil
from pathlib import Path

from cluster_os.system import Failure, fsync, read_text

from . import changes, difference, dumps
from .client import OPTIONS, execute, query
from .common import DATABASE, DUMP, OWN_TOKEN, RECENT, STATE, run, write
from .parts import Dump, open_dump

DUMP_TOKEN = STATE / "dump/token"
HELD = DATABASE / "cluster-os-held.sql.gz"
# Exists from MariaDB's start until its database equals a dump.
UNFINISHED = DATABASE / "cluster-os-unfinished"
# What a former leader's database had, when another node's dump replaced it.
REPLACED = STATE / "replaced.sql.gz"
# Exists from a load until slurmctld has sent what the dump lacked.
LOADED = STATE / "loaded"
# More than the jobs that a dump can lack.
SKIPPED_ROWS = 1_000_000


def is_current(token: Path) -> bool:
    own = read_text(OWN_TOKEN)
    return bool(own) and own == read_text(token)


def prepare() -> None:
    """Before the leader's MariaDB starts."""
    if is_current(DUMP_TOKEN) or (read_text(OWN_TOKEN) and not DUMP.exists()):
        return
    prepare_for(DUMP)


def prepare_for(dump: Path) -> None:
    """Keeps a stale database, unless it has once failed to start or to load."""
    is_known = HELD.exists() or read_text(OWN_TOKEN)
    if UNFINISHED.exists() or not is_known or not dump.exists():
        if read_text(OWN_TOKEN):
            replaced = STATE / "db.replaced"
            shutil.rmtree(replaced, ignore_errors=True)
            DATABASE.rename(replaced)
        shutil.rmtree(DATABASE, ignore_errors=True)
        account = "--auth-root-socket-user=slurm"
        run(["mariadb-install-db", OPTIONS, account, "--skip-test-db", "--skip-name-resolve"])
    write(UNFINISHED, "")


def load() -> None:
    """After the leader's MariaDB has started."""
    if not UNFINISHED.exists():
        changes.track(has_changes=True)
    else:
        if DUMP.exists():
            dumps.merge_accounts()
            make_equal(DUMP)
            changes.track(has_changes=False)
            execute([RECENT.read_bytes() if RECENT.exists() else b""])
            skip_row_numbers()
            write(LOADED, "")
        query("create database if not exists slurm; flush engine logs")
        write(OWN_TOKEN, secrets.token_hex(16))
        finish()
    write(DUMP_TOKEN, read_text(OWN_TOKEN))


def hold(dump: Path) -> None:
    """After a standby's MariaDB has started."""
    make_equal(dump)
    query("flush engine logs")
    fsync(dump)
    os.link(dump, HELD)
    finish()


def finish() -> None:
    UNFINISHED.unlink()
    fsync(DATABASE)


def make_equal(dump: Path) -> None:
    """Changes only the rows that differ, if it can tell which."""
    changes.untrack()
    if read_text(OWN_TOKEN):
        dumps.write_whole(REPLACED, earlier=dump)
    with open_dump(REPLACED if read_text(OWN_TOKEN) else HELD) as own, open_dump(dump) as wanted:
        for each in (OWN_TOKEN, HELD):
            each.unlink(missing_ok=True)
        fsync(DATABASE)
        old, new = Dump(own), Dump(wanted)
        if difference.is_comparable(old, new):
            try:
                execute(difference.statements(old, new))
                return print("loaded the dump's changes")
            except Failure as failure:
                print(failure)
    query("drop database if exists slurm; create database slurm")
    with gzip.open(dump) as source:
        execute(iter(lambda: source.read(2**20), b""))
    print("loaded the dump")


def skip_row_numbers() -> None:
    """SLURM 23.11 updates a job by the number of its row, also if the dump lacks that row."""
    counters = query(
        "select table_name, auto_increment from information_schema.tables"
        " where table_schema = 'slurm' and table_name like '%_job_table' and auto_increment > 0"
    )
    for table, counter in map(str.split, counters.splitlines()):
        query(f"alter table slurm.`{table}` auto_increment = {int(counter) + SKIPPED_ROWS}")

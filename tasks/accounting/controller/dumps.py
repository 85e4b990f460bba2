"""Writes the dump that the agent copies to the standbys."""

import filecmp
import os
import re
import subprocess
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from itertools import chain
from pathlib import Path

from cluster_os.system import Failure, commit, read_text

from . import changes, difference, parts
from .client import OPTIONS, piped, query
from .common import ACCOUNTS, DUMP, DUMP_FAILURE, OWN_TOKEN, RUN, STATE, write
from .parts import Dump, Part, open_dump

# Outside the dump's folder, so that no snapshot has half a file.
DRAFT = STATE / "dump.new"
FORM = "--compact --skip-extended-insert --skip-no-autocommit --skip-triggers"
# The tables that grow with time. `last_ran` says how far the sums of usage have come.
HISTORY = re.compile(rb"`.+_(job|step|job_script|job_env|suspend|last_ran|usage_[a-z]+)_table`")
# Dumps take at most a twentieth of the time.
PAUSE_FACTOR = 20


@contextmanager
def noting_failure() -> Iterator[None]:
    """A failure leaves the last dump."""
    try:
        if not read_text(OWN_TOKEN):
            raise Failure("the database has not been loaded")
        yield
    except (Failure, OSError) as error:
        write(DUMP_FAILURE, f"{error}\n")
        raise


def dump(is_urgent: bool) -> None:
    """Writes a dump if the database has changed."""
    with noting_failure():
        position = query("show global status like 'Innodb_lsn_current'").split()[-1]
        dumped, due = read_text(RUN / "dumped").split() or ["", "0"]
        if position != dumped:
            if not is_urgent and time.monotonic() < float(due):
                return
            started = time.monotonic()
            write_whole(DUMP, earlier=DUMP)
            next_due = started + PAUSE_FACTOR * (time.monotonic() - started)
            write(RUN / "dumped", f"{position} {next_due}")
            changes.forget_dumped()
        DUMP_FAILURE.unlink(missing_ok=True)


def history_of(dump: Dump) -> list[Part]:
    return [each for each in dump.parts if HISTORY.fullmatch(each.table)]


def dump_accounts() -> None:
    """All but the history, which ../commit keeps safe. The standbys then need no new copy of that."""
    with noting_failure(), open_dump(DUMP) as file:
        earlier = Dump(file)
        tables = {each.table[1:-1].decode() for each in history_of(earlier)}
        # An empty table has no part, and is dumped like the accounts.
        fresh = list(read_parts(*(f"--ignore-table-data=slurm.{name}" for name in tables)))
        definitions = b"".join(sql for table, sql in fresh if not table)
        if tables and difference.schema(definitions) == difference.schema(earlier.definitions()):
            members = chain([earlier.identity, b"\n"], parts.members(fresh, earlier))
            return replace(ACCOUNTS, members, time.time())
    dump(is_urgent=True)


def merge_accounts() -> None:
    """Into the dump that they were written for. It keeps its time, for ../commit."""
    with open_dump(ACCOUNTS) as accounts, open_dump(DUMP) as file:
        earlier = Dump(file)
        if accounts.readline().strip() == earlier.identity:
            members = chain([accounts.read()], map(earlier.member, history_of(earlier)))
            replace(DUMP, members, DUMP.stat().st_mtime)


def read_parts(*options: str) -> Iterator[tuple[bytes, bytes]]:
    command = ["mariadb-dump", OPTIONS, "--single-transaction", *FORM.split(), *options, "slurm"]
    with piped(command, stdout=subprocess.PIPE) as pipe:
        yield from parts.split(chain([parts.SESSION], pipe))


def write_whole(path: Path, earlier: Path) -> None:
    with open_dump(earlier) as file:
        replace(path, parts.members(read_parts(), Dump(file)), time.time())


def replace(path: Path, members: Iterable[bytes], began: float) -> None:
    try:
        with DRAFT.open("wb") as draft:
            draft.writelines(members)
        # A new file would go to the standbys, even with the same content.
        if not (path.exists() and filecmp.cmp(DRAFT, path, shallow=False)):
            os.utime(DRAFT, (began, began))
            commit(DRAFT, path)
    finally:
        DRAFT.unlink(missing_ok=True)

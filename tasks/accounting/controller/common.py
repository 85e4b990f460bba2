"""Paths, and this role's defaults for the library's functions."""

from collections.abc import Sequence
from pathlib import Path

from cluster_os import system

SETTINGS = Path("/etc/cluster-os-accounting")
STATE = Path("/var/lib/cluster-os-accounting")
RUN = Path("/run/cluster-os-accounting")
DATABASE = STATE / "db"
OWN_TOKEN = DATABASE / "cluster-os-token"
# The folder that follows the leader. Version 1 is a gzipped SQL dump and the token.
DUMP = STATE / "dump/slurm-v1.sql.gz"
# Written by ../commit: the jobs and steps that have changed since the dump began.
RECENT = DUMP.with_name("recent-v1.sql")
# A line with the identity of a dump, and then the parts that replace all of it but the history.
ACCOUNTS = DUMP.with_name("accounts-v1")
# Has the reason while dumps fail.
DUMP_FAILURE = RUN / "dump-failure"
# Has the reason while this node cannot keep its database near the leader's.
STANDBY_FAILURE = STATE / "standby-failure"
# Work whose inputs have not changed is repeated after this time, to repair drift.
REPAIR_S = 900


def run(argv: Sequence[str], text: str = "") -> str:
    """Without a time limit: the units have theirs."""
    return system.run(*argv, stdin=text, timeout=None)


def write(path: Path, text: str) -> None:
    system.write_file(path, text, 0o644)


def last_line(text: str) -> str:
    return text.strip().rpartition("\n")[2].strip()

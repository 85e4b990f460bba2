"""MariaDB's client programs."""

import subprocess
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import IO

from cluster_os.system import Failure

from .common import RUN, SETTINGS, last_line, run

OPTIONS = f"--defaults-file={SETTINGS}/mariadb.cnf"


def query(statement: str) -> str:
    return run(["mariadb", OPTIONS, "--batch", "--skip-column-names"], statement).strip()


def execute(sql: Iterable[bytes]) -> None:
    with piped(["mariadb", OPTIONS, "slurm"], stdin=subprocess.PIPE) as pipe:
        pipe.writelines(sql)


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

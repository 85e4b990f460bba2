"""Whether a folder can be listed. A process on a hung mount may never end, so a child does that.
It stays for the next time."""

import select
import subprocess
from pathlib import Path

PROGRAM = (
    "$| = 1; while (<STDIN>) { print opendir(D, $ARGV[0]) && (() = readdir D) ? 1 : 0; closedir D }"
)


class Lister:
    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._child: subprocess.Popen[bytes] | None = None

    def answers(self, timeout: float) -> bool:
        if self._child is None or self._child.poll() is not None:
            argv, pipe = ["perl", "-e", PROGRAM, str(self._folder)], subprocess.PIPE
            self._child = subprocess.Popen(argv, stdin=pipe, stdout=pipe, bufsize=0, cwd="/")
        child = self._child
        assert child.stdin and child.stdout
        child.stdin.write(b"\n")
        if select.select([child.stdout], [], [], timeout)[0]:
            return child.stdout.read(1) == b"1"
        child.kill()
        self._child = None
        return False

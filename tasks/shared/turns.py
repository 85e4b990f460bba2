"""Processes on several nodes take turns at files in one folder, and each checks what the last wrote.

usage: turns.py FOLDER RANK COUNT ROUNDS. The self-test runs it as a user, by `python3 -c`.
"""

import fcntl
import os
import sys
import time
from collections.abc import Callable

# Covers the start of the slowest process, and the pause at a server's death.
TURN_LIMIT_S = 90
WIDTH = 8


def text_of(turn: int) -> bytes:
    """Always of one length: a change of size alone would make the kernel drop its cache."""
    return b"%0*d" % (WIDTH, turn)


def write(name: str, text: bytes, flags: int = 0) -> None:
    with open(os.open(name, os.O_WRONLY | os.O_CREAT | flags, 0o600), "wb") as file:
        file.write(text)


def replace(name: str, text: bytes) -> None:
    write(f"{name}.new", text)
    os.rename(f"{name}.new", name)


def replace_keeping(name: str, text: bytes) -> None:
    if os.path.exists(name):
        os.link(name, f"{name}.{text.decode()}")
    replace(name, text)


CHANGES: dict[str, Callable[[str, bytes], None]] = {
    "overwritten": write,
    "truncated": lambda name, text: write(name, text, os.O_TRUNC),
    "appended": lambda name, text: write(name, text, os.O_APPEND),
    "renamed": replace,
    "renamed-and-kept": replace_keeping,
}


def check_and_change(prefix: str, turn: int) -> None:
    for kind, change in CHANGES.items():
        name = f"{prefix}-{kind}"
        if turn > 0:
            with open(name, "rb") as file:
                found = file.read()[-WIDTH:]
            if found != text_of(turn):
                sys.exit(f"stale read of {name} in turn {turn}: {found.decode()!r}")
        change(name, text_of(turn + 1))
        # So that this node has it cached at its next turn.
        with open(name, "rb") as file:
            file.read()


def take_turns(
    name: str, lock: Callable[[int, int], object], rank: int, count: int, rounds: int
) -> None:
    """The counter's file stays open, and its lock is all that orders the processes."""
    counter = os.open(name, os.O_RDWR | os.O_CREAT, 0o600)
    for turn in range(rank, count * rounds, count):
        deadline = time.monotonic() + TURN_LIMIT_S
        while True:
            lock(counter, fcntl.LOCK_EX)
            found = int(os.pread(counter, WIDTH, 0) or 0)
            if found == turn:
                check_and_change(name, turn)
                os.pwrite(counter, text_of(turn + 1), 0)
            lock(counter, fcntl.LOCK_UN)
            if found == turn:
                break
            if not turn - count < found < turn or time.monotonic() > deadline:
                sys.exit(f"the counter under {name} reads {found} while turn {turn} is due")
            time.sleep(0.01)
    os.close(counter)


def main(folder: str, rank: int, count: int, rounds: int) -> None:
    os.chdir(folder)
    take_turns("fcntl", fcntl.lockf, rank, count, rounds)
    take_turns("flock", fcntl.flock, rank, count, rounds)


if __name__ == "__main__":
    try:
        main(sys.argv[1], *map(int, sys.argv[2:]))
    except OSError as error:
        sys.exit(str(error))

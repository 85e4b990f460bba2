"""Which process makes which file grow on one file system, from the kernel's fanotify."""

import ctypes
import os
import re
import select
import struct
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

LIBC = ctypes.CDLL(None, use_errno=True)
# linux/fanotify.h
FAN_CLOEXEC, FAN_NONBLOCK = 0x1, 0x2
FAN_MARK_ADD, FAN_MARK_FILESYSTEM = 0x1, 0x100
FAN_MODIFY = 0x2
AT_FDCWD = -100
# Of struct fanotify_event_metadata: the file's descriptor, and the pid.
EVENT = struct.Struct("=16xii")
MAX_EVENTS = 256
MAX_FILES = 100_000
# What a process may have written that has ended before its first write is read.
BRIEF_WRITER_BYTES = 16 * 2**20


def checked(result: int) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), f"fanotify: {os.strerror(ctypes.get_errno())}")
    return result


def bytes_written_by(pid: int) -> int:
    """In its life, to anything."""
    with suppress(OSError):
        text = Path(f"/proc/{pid}/io").read_text()
        return max(map(int, re.findall(r"(?m)^(?:wchar|write_bytes): (\d+)", text)))
    return BRIEF_WRITER_BYTES


class Write(NamedTuple):
    pid: int
    inode: int
    owner: int
    grown: int


class Writes:
    def __init__(self, path: Path) -> None:
        flags = os.O_RDONLY | os.O_NONBLOCK | os.O_CLOEXEC
        self._descriptor = checked(LIBC.fanotify_init(FAN_CLOEXEC | FAN_NONBLOCK, flags))
        self._sizes: dict[int, int] = {}
        # A mark on the mount would miss the jobs that have their own mount namespace.
        how, mask = FAN_MARK_ADD | FAN_MARK_FILESYSTEM, ctypes.c_uint64(FAN_MODIFY)
        try:
            checked(LIBC.fanotify_mark(self._descriptor, how, mask, AT_FDCWD, bytes(path)))
        except OSError:
            self.close()
            raise

    def close(self) -> None:
        os.close(self._descriptor)

    def read(self, timeout_s: float) -> list[Write]:
        """The writes since the last call."""
        select.select([self._descriptor], [], [], timeout_s)
        try:
            events = os.read(self._descriptor, MAX_EVENTS * EVENT.size)
        # No event, or its file cannot be opened.
        except OSError:
            return []
        found = []
        for file, pid in EVENT.iter_unpack(events):
            # A full queue is reported without a file.
            if file >= 0:
                with suppress(OSError):
                    about = os.fstat(file)
                    found.append(Write(pid, about.st_ino, about.st_uid, self._growth(about, pid)))
                with suppress(OSError):
                    os.close(file)
        return found

    def _growth(self, about: os.stat_result, pid: int) -> int:
        if len(self._sizes) >= MAX_FILES:
            self._sizes.clear()
        size, before = about.st_blocks * 512, self._sizes.get(about.st_ino)
        self._sizes[about.st_ino] = size
        # The file may be large and old.
        return min(size, bytes_written_by(pid)) if before is None else max(size - before, 0)

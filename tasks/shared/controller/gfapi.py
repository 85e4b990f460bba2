"""The calls of GlusterFS' client library that catch_up.py and rivals.py need."""

import ctypes
import os
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Any, NamedTuple
from uuid import UUID

Handle = ctypes.c_void_p
LOG_WARNINGS = 5
# More than a struct stat, or the value of a mark.
BUFFER_BYTES = 512
# GFAPI_SET_ATTR_MODE, _UID and _GID.
MODE_AND_OWNER = 0x7
# Of d_name in Linux's struct dirent64.
NAME_OFFSET = 19
# st_mode and st_size in Linux's struct stat.
STAT = struct.Struct("=24xI20xq" if os.uname().machine == "x86_64" else "=16xI28xq")


class Entry(NamedTuple):
    gfid: bytes
    mode: int
    size: int


class Client:
    """Connects to the bricks that `volfile` names. It lasts as long as the process."""

    def __init__(self, name: str, volfile: str, log: Path) -> None:
        self._library = ctypes.CDLL("libgfapi.so.0", use_errno=True)
        self._buffer = ctypes.create_string_buffer(BUFFER_BYTES)
        self._fs = self._pointer("glfs_new", name.encode())
        with NamedTemporaryFile("w") as file:
            file.write(volfile)
            file.flush()
            self._number("glfs_set_logging", self._fs, bytes(log), LOG_WARNINGS)
            self._number("glfs_set_volfile", self._fs, file.name.encode())
            self._number("glfs_init", self._fs)

    @contextmanager
    def open(self, gfid: str) -> Iterator[Handle]:
        key = UUID(gfid).bytes
        handle = self._pointer("glfs_h_create_from_handle", self._fs, key, len(key), self._buffer)
        try:
            yield handle
        finally:
            self._library.glfs_h_close(handle)

    def look_up(self, folder: Handle, name: str) -> None:
        """It follows no link."""
        found = self._pointer(
            "glfs_h_lookupat", self._fs, folder, os.fsencode(name), self._buffer, 0
        )
        self._library.glfs_h_close(found)

    def entry(self, folder: Handle, name: str) -> Entry:
        found = self._pointer(
            "glfs_h_lookupat", self._fs, folder, os.fsencode(name), self._buffer, 0
        )
        try:
            gfid = ctypes.create_string_buffer(16)
            self._number("glfs_h_extract_handle", found, gfid, len(gfid))
            return Entry(gfid.raw, *STAT.unpack_from(self._buffer.raw))
        finally:
            self._library.glfs_h_close(found)

    def remove(self, folder: Handle, name: str) -> None:
        """A file, or an empty folder."""
        self._number("glfs_h_unlink", self._fs, folder, os.fsencode(name))

    def names(self, folder: Handle) -> set[str]:
        listing = self._pointer("glfs_h_opendir", self._fs, folder)
        read = self._library.glfs_readdir
        read.restype = Handle
        found = set()
        try:
            while entry := read(listing):
                found.add(os.fsdecode(ctypes.string_at(entry + NAME_OFFSET)))
            # The library sets it to 0 at the end of the list.
            if ctypes.get_errno():
                raise last_error("glfs_readdir")
        finally:
            self._library.glfs_closedir(listing)
        return found - {".", ".."}

    def attribute(self, folder: Handle, name: str) -> bytes:
        room = self._buffer, ctypes.c_size_t(BUFFER_BYTES)
        size = self._number("glfs_h_getxattrs", self._fs, folder, name.encode(), *room)
        return self._buffer.raw[:size]

    def copy_owner(self, source: Path, target: Handle) -> None:
        """With the mode. The C library fills the struct, whose layout depends on the machine."""
        if ctypes.CDLL(None, use_errno=True).lstat(bytes(source), self._buffer) < 0:
            raise last_error("lstat")
        self._number("glfs_h_setattrs", self._fs, target, self._buffer, MODE_AND_OWNER)

    def _number(self, name: str, *arguments: Any) -> int:
        result: int = getattr(self._library, name)(*arguments)
        if result < 0:
            raise last_error(name)
        return result

    def _pointer(self, name: str, *arguments: Any) -> Handle:
        function = getattr(self._library, name)
        function.restype = Handle
        if not (result := function(*arguments)):
            raise last_error(name)
        return Handle(result)


def last_error(name: str) -> OSError:
    return OSError(ctypes.get_errno(), f"{name}: {os.strerror(ctypes.get_errno())}")

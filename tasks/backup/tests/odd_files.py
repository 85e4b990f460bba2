"""Fills the current folder with odd files. test/lab/odd-files.test.ts runs it too."""

import os
import socket
import struct
from contextlib import suppress
from pathlib import Path

NAMES = [b"a\xff", b"a\xfe", b"line\n{break", b"[a]*\\ $(x) ", b"-rf", b"\x1b[2J", b"n" * 255]
for name in [*NAMES, b"wrong password", b"linked", b"acl", b"old"]:
    Path(os.fsdecode(name)).write_bytes(name)
os.link("linked", "linked too")
os.symlink("nowhere", "dangling")
os.symlink("loop", "loop")
os.mkfifo("pipe")
socket.socket(socket.AF_UNIX).bind("socket")
os.utime("old", (1, 1))
# Not every mount has ACLs.
with suppress(OSError):
    entries = [(1, 6, -1), (2, 4, 1234), (4, 4, -1), (16, 4, -1), (32, 4, -1)]
    acl = b"\2\0\0\0" + b"".join(struct.pack("<HHi", *each) for each in entries)
    os.setxattr("acl", "system.posix_acl_access", acl)
with open("sparse", "wb") as file:
    file.seek(50 * 2**20)
    file.write(b"middle")
    file.truncate(100 * 2**20)
for folder, count in [("many", 200), ("deep/" * 30, 1), (f"{'long' * 50}/" * 10, 1), ("closed", 1)]:
    os.makedirs(folder)
    for number in range(count):
        Path(folder, str(number)).write_text(str(number))
os.chmod("closed", 0o500)

"""The dump's file: gzipped SQL, in parts that can be compared without unpacking them.

Each part is a gzip member, so the file is an ordinary dump to any other reader. A member's comment is
its label. A part has either rows of one table, or other SQL. A row decides by its own text whether a
part ends after it, so a change to a table leaves most of its parts as they were.
"""

import gzip
import hashlib
import re
import zlib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO

# The mean size of a part's SQL. The largest stays far below max_allowed_packet.
PART_BYTES = 2**18
MAX_PART_BYTES = 16 * PART_BYTES
# RFC 1952: deflate, with a comment and no time. Python's own header has the same length.
HEADER = b"\x1f\x8b\x08\x10\0\0\0\0\0\xff"
LABEL = re.compile(rb"part-v1 (\w+) (\d+) (\d+) ([^\0]*)\0")
MAX_LABEL_BYTES = 512
ROW = re.compile(rb"INSERT INTO (`.+?`) VALUES ")
# A dump's first line. After it and their tables, the rows may come in any order.
SESSION = (
    b"set names utf8mb4, time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO',"
    b" foreign_key_checks = 0;\n"
)


@dataclass(frozen=True)
class Part:
    # Quoted. Empty for other SQL.
    table: bytes
    digest: bytes
    sql_bytes: int
    # Of its member in the file.
    start: int
    length: int


class Dump:
    """An open file. It has no parts if it is plain gzip, as from a backup or from release 1.1."""

    def __init__(self, file: IO[bytes]) -> None:
        self._file = file
        self.parts: list[Part] = []
        file.seek(start := 0)
        while head := file.read(MAX_LABEL_BYTES):
            if not (label := head.startswith(HEADER) and LABEL.match(head, len(HEADER))):
                self.parts = []
                break
            length = label.end() + int(label[3])
            self.parts.append(Part(label[4], label[1], int(label[2]), start, length))
            file.seek(start := start + length)

    @property
    def sql_bytes(self) -> int:
        return sum(each.sql_bytes for each in self.parts)

    @property
    def identity(self) -> bytes:
        return hashlib.sha256(b"".join(each.digest for each in self.parts)).hexdigest().encode()

    def member(self, part: Part) -> bytes:
        self._file.seek(part.start)
        return self._file.read(part.length)

    def rows(self, part: Part) -> list[bytes]:
        return gzip.decompress(self.member(part)).partition(b"\n")[2][:-2].split(b",\n")

    def definitions(self) -> bytes:
        """All SQL but the rows."""
        return b"".join(gzip.decompress(self.member(e)) for e in self.parts if not e.table)

    def beyond(self, other: "Dump") -> list[Part]:
        """The parts with rows that the other lacks."""
        digests = {each.digest for each in other.parts}
        return [each for each in self.parts if each.table and each.digest not in digests]


def open_dump(path: Path) -> IO[bytes]:
    """A missing file is an empty dump."""
    return (path if path.exists() else Path("/dev/null")).open("rb")


def insert(table: bytes, rows: Iterable[bytes]) -> bytes:
    return b"INSERT INTO %s VALUES\n%s;\n" % (table, b",\n".join(rows))


def split(lines: Iterable[bytes]) -> Iterator[tuple[bytes, bytes]]:
    """The table and the SQL of each part, from mariadb-dump's output with a statement for each row."""
    table, prefix, size = b"", b"", 0
    held: list[bytes] = []

    def part() -> Iterator[tuple[bytes, bytes]]:
        nonlocal size
        if held:
            yield table, insert(table, held) if table else b"".join(held)
        held.clear()
        size = 0

    for line in lines:
        if not (prefix and line.startswith(prefix)):
            found = ROW.match(line)
            if found or table:
                yield from part()
            table, prefix = (found[1], found[0]) if found else (b"", b"")
        if not table:
            held.append(line)
            continue
        held.append(row := line[len(prefix) : -2])
        size += len(row)
        if zlib.crc32(row) % PART_BYTES < len(row) or size > MAX_PART_BYTES:
            yield from part()
    yield from part()


def members(parts: Iterable[tuple[bytes, bytes]], earlier: Dump) -> Iterator[bytes]:
    """Compresses only the parts that the earlier dump lacks."""
    known = {each.digest: each for each in earlier.parts}
    for table, sql in parts:
        digest = hashlib.sha256(sql).hexdigest()[:32].encode()
        if digest in known and is_intact(member := earlier.member(known[digest])):
            yield member
        else:
            body = gzip.compress(sql, 3, mtime=0)[len(HEADER) :]
            yield b"%spart-v1 %s %d %d %s\0%s" % (HEADER, digest, len(sql), len(body), table, body)


def is_intact(member: bytes) -> bool:
    """Damage on the disk must not pass from one dump to the next."""
    try:
        zlib.decompress(member, wbits=31)
    except zlib.error:
        return False
    return True

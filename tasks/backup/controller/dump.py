"""Feeds unpack.py with a file's content, or with a folder as a tar archive.

restic's tar ends at an entry that it cannot encode, as with `=` in the name of an extended attribute.
The archive then starts over, made here from restic's zip, which has no attributes. That is slower,
and has no owners, so those come from the listing.
"""

import shutil
import struct
import tarfile
import zlib
from collections.abc import Iterator
from contextlib import closing, suppress
from io import BufferedReader
from typing import IO, cast

from cluster_os.system import Failure
from cluster_os.view import Values

from .restic import Backup, Repository, TarRefused, time_of
from .unpack import info_of

# PKWARE's APPNOTE.TXT, 4.3: the signature, the method, and the lengths of the name and the extras.
HEADER = struct.Struct("<4s4xH16xHH")
ENTRY, DESCRIPTOR, STORED = b"PK\3\4", b"PK\7\10", 0
ZIP64_FROM = 2**32 - 1
BLOCK = 2**20
DAMAGED = "restic's zip archive does not match the backup's list of files"


def feed(repository: Repository, backup: Backup, path: str, to: IO[bytes]) -> None:
    """Closes `to`. If its reader has ended, that has the cause."""
    with suppress(BrokenPipeError), to:
        try:
            with repository.stream("dump", "--no-lock", backup.id, path) as content:
                shutil.copyfileobj(content, to)
        except TarRefused:
            feed_from_zip(repository, backup, path, to)


def feed_from_zip(repository: Repository, backup: Backup, path: str, to: IO[bytes]) -> None:
    with (
        closing(repository.walk(backup, "--recursive", path)) as listed,
        repository.stream("dump", "--no-lock", "--archive=zip", backup.id, path) as source,
        # Where the data ends early, restic has the cause.
        suppress(EOFError),
    ):
        # Both come in the order of the tree. Pipes at the top are dumped as empty files.
        entries = (
            each
            for each in listed
            if each["type"] in ("file", "dir", "symlink") or each["path"].rpartition("/")[0] == path
        )
        while copy_entry(cast(BufferedReader, source), entries, to):
            pass
        return
    raise Failure(DAMAGED)


def copy_entry(source: BufferedReader, entries: Iterator[Values], to: IO[bytes]) -> bool:
    """False after the last."""
    signature, method, name_length, extra_length = HEADER.unpack(read(source, HEADER.size))
    if signature == b"PK\1\2":
        return False
    name = read(source, name_length + extra_length)[:name_length].rstrip(b"/")
    # The listing replaces bytes that are not UTF-8.
    wanted = f"/{name.decode(errors='ignore')}".replace("\ufffd", "")
    entry = next((each for each in entries if each["path"].replace("\ufffd", "") == wanted), None)
    if signature != ENTRY or entry is None:
        raise Failure(DAMAGED)
    about = info_of(entry | {"mtime": time_of(entry["mtime"]).timestamp()})
    about.name = name.decode(tarfile.ENCODING, "surrogateescape")
    is_link = entry["type"] == "symlink"
    blocks = (
        inflated(source) if method != STORED else stored(source, None if is_link else about.size)
    )
    if is_link:
        about.type, about.size = tarfile.SYMTYPE, 0
        about.linkname = b"".join(blocks).decode(tarfile.ENCODING, "surrogateescape")
    to.write(about.tobuf())
    if about.isfile():
        if sum(map(to.write, blocks)) != about.size:
            raise Failure(DAMAGED)
        to.write(bytes(-about.size % tarfile.BLOCKSIZE))
    return True


def inflated(source: BufferedReader) -> Iterator[bytes]:
    inflater, packed, size = zlib.decompressobj(-zlib.MAX_WBITS), 0, 0
    while not inflater.eof:
        if not (given := source.peek()):
            raise EOFError
        block = inflater.decompress(given, BLOCK)
        left = inflater.unused_data if inflater.eof else inflater.unconsumed_tail
        packed += len(source.read(len(given) - len(left)))
        size += len(block)
        yield block
    skip_descriptor(source, max(packed, size))


def stored(source: BufferedReader, size: int | None) -> Iterator[bytes]:
    """A link's size is not listed. Its target ends at the descriptor, which has that size."""
    if size is None:
        data = read(source, 16)
        while data[-16:-12] != DESCRIPTOR or data[-4:] != struct.pack("<I", len(data) - 16):
            data += read(source, 1)
        yield data[:-16]
        return
    for start in range(0, size, BLOCK):
        yield read(source, min(BLOCK, size - start))
    skip_descriptor(source, size)


def skip_descriptor(source: BufferedReader, size: int) -> None:
    if not read(source, 24 if size >= ZIP64_FROM else 16).startswith(DESCRIPTOR):
        raise Failure(DAMAGED)


def read(source: BufferedReader, count: int) -> bytes:
    if len(data := source.read(count)) < count:
        raise EOFError
    return data

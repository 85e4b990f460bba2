"""The SQL that turns a database that equals one dump into one that equals another."""

import hashlib
import re
from collections.abc import Iterable, Iterator

from .parts import SESSION, Dump, Part, insert

COUNTER = re.compile(rb"(?m)^(\) ENGINE=\w+) AUTO_INCREMENT=(\d+)")
TABLE = re.compile(rb"(?ms)^CREATE TABLE (`.+?`) \(\n.*?^\) .*?;$")
KEY = re.compile(rb"(?m)^  PRIMARY KEY \((.*)\)")


def schema(definitions: bytes) -> bytes:
    return COUNTER.sub(rb"\1", definitions)


def is_comparable(old: Dump, new: Dump) -> bool:
    return bool(new.parts) and schema(old.definitions()) == schema(new.definitions())


def bytes_to_load(old: Dump, new: Dump) -> int:
    changed = new.beyond(old) + old.beyond(new) if is_comparable(old, new) else new.parts
    return sum(each.sql_bytes for each in changed)


def statements(old: Dump, new: Dump) -> Iterator[bytes]:
    """For dumps that are comparable. It reads only the parts that differ."""
    yield SESSION
    stale, fresh = old.beyond(new), new.beyond(old)
    for definition in TABLE.finditer(new.definitions()):
        table = definition[1]
        if key := KEY.search(definition[0]):
            columns = b", ".join(re.findall(rb"`[^`]+`", key[1]))
            yield from deletions(table, columns, lacking(old, of(table, stale), new, fresh))
            batches = lacking(new, of(table, fresh), old, stale)
        else:
            yield b"delete from %s;\n" % table
            batches = map(new.rows, of(table, new.parts))
        yield from (insert(table, rows) for rows in batches)
        if counter := COUNTER.search(definition[0]):
            yield b"alter table %s auto_increment = %s;\n" % (table, counter[2])


def of(table: bytes, parts: list[Part]) -> list[Part]:
    return [each for each in parts if each.table == table]


def lacking(dump: Dump, own: list[Part], other: Dump, others: list[Part]) -> Iterator[list[bytes]]:
    """The rows of one table's parts that are in none of the other parts."""
    if not own:
        return
    known = {mark(row) for each in of(own[0].table, others) for row in other.rows(each)}
    for part in own:
        if rows := [row for row in dump.rows(part) if mark(row) not in known]:
            yield rows


def mark(row: bytes) -> bytes:
    return hashlib.blake2b(row, digest_size=16).digest()


def deletions(table: bytes, key: bytes, batches: Iterable[list[bytes]]) -> Iterator[bytes]:
    """The server reads the rows' keys, so nothing here has to parse SQL's values."""
    for rows in batches:
        yield b"create or replace temporary table gone like %s;\n" % table
        yield insert(b"gone", rows)
        yield b"delete own from gone straight_join %s own using (%s);\n" % (table, key)

import stat

import pytest

from ..controller.gfapi import Entry
from ..controller.rivals import loser

FILE, FOLDER = Entry(b"a", stat.S_IFREG, 9), Entry(b"a", stat.S_IFDIR, 4096)
EMPTY = Entry(b"b", stat.S_IFREG, 0)


@pytest.mark.parametrize(
    ("entries", "expected"),
    [
        ([FILE, EMPTY, FILE], 1),
        ([FOLDER._replace(gfid=b"b"), FOLDER, FOLDER], 0),
        ([FILE, FILE, Entry(b"b", stat.S_IFLNK, 2)], 2),
        ([FILE, FILE, FILE], None),
        ([FILE, FILE, FILE._replace(gfid=b"b")], None),
        ([EMPTY, EMPTY, FILE], None),
        ([FILE, EMPTY, None], None),
        ([EMPTY, None, None], None),
        ([FILE, EMPTY, EMPTY._replace(gfid=b"c")], None),
        ([FILE, EMPTY], None),
    ],
)
def test_only_an_outvoted_entry_with_nothing_in_it_goes(entries, expected):
    assert loser(entries) == expected

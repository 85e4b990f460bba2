"""Uses one SQLite database in WAL mode by two paths, which stand for two nodes."""

import multiprocessing
import sqlite3
import sys

here, there = sys.argv[1:]


def insert(path, times=1):
    """Returns how many commits SQLite has confirmed. Each has its own connection."""
    done = 0
    for _ in range(times):
        db = sqlite3.connect(path, timeout=60, isolation_level=None)
        try:
            db.execute("insert into t values (1)")
            done += 1
        except sqlite3.OperationalError:
            pass
        db.close()
    return done


with multiprocessing.get_context("fork").Pool(4) as pool:
    held = sqlite3.connect(here, isolation_level=None)
    held.executescript("pragma journal_mode=wal; create table t (n); insert into t values (1)")
    assert pool.apply(insert, [there]) == 0, "the second node has written"
    assert sum(pool.starmap(insert, [(here, 5)] * 4, 1)) == 20, "the same node was refused"
    held.close()
    assert sum(pool.starmap(insert, [(here, 10)] * 4, 1)) == 40, "the same node was refused"
    assert [pool.apply(insert, [path]) for path in (there, here, there)] == [1, 1, 1]
    confirmed = 64 + sum(pool.starmap(insert, [(here, 15), (there, 15)] * 2, 1))
db = sqlite3.connect(there)
assert db.execute("select count(*) from t").fetchone() == (confirmed,), "commits were lost"
print(*db.execute("pragma integrity_check").fetchone())

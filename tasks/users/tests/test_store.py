import time

import pytest

from ..controller.store import KEEP_UNUSED_S, Store

OLD, NEW = "$6$" + "b" * 30, "$6$" + "a" * 30


def test_a_change_wins_over_one_from_a_fast_clock_and_keeps_the_key(tmp_path):
    store, ahead = Store(tmp_path / "s"), {"k": [2**50, OLD, "ssh-ed25519 AAAA"]}
    store.merge(ahead)
    store.set("k", NEW)
    store.merge(ahead)
    assert Store(tmp_path / "s").records["k"][1:] == (NEW, "ssh-ed25519 AAAA")


@pytest.mark.parametrize(
    "record",
    [
        [1, "", ""],
        [1, f"{NEW}\nroot:{NEW}", ""],
        [1, NEW, 'command="x" ssh-rsa AAAA'],
        ["1", NEW, ""],
        None,
    ],
)
def test_a_malformed_record_is_ignored(tmp_path, record):
    store = Store(tmp_path / "s")
    store.merge({"bad": record, "good": [1, NEW, ""]})
    assert list(store.records) == ["good"]


def test_a_removed_users_record_is_kept_for_a_month(tmp_path, monkeypatch):
    store, now = Store(tmp_path / "s"), time.time()
    store.merge({"gone": [1, OLD, ""], "here": [1, NEW, ""]})
    for later_s, kept in [(0, ["gone", "here"]), (KEEP_UNUSED_S, ["here"])]:
        monkeypatch.setattr("time.time", lambda at=now + later_s: at)
        store = Store(tmp_path / "s")
        store.prune(["here"])
        assert list(store.records) == kept

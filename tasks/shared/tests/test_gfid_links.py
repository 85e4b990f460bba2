import os
import tempfile
import time
from pathlib import Path
from unittest.mock import patch
from uuid import UUID

from hypothesis import given
from hypothesis import strategies as st

from ..controller import gfid_links
from ..controller.heal_queue import gfid_path
from .views import A


def test_only_an_old_file_of_the_brick_without_a_link_gets_one(tmp_path, monkeypatch):
    monkeypatch.setattr("tasks.shared.controller.gfid_links.GFID", "user.gfid")
    brick, outside = tmp_path / "brick", tmp_path / "outside"
    for folder in (brick / ".glusterfs/indices", brick / "home", outside):
        folder.mkdir(parents=True)
    file = brick / "home" / os.fsdecode(b"odd \xff\nname")
    others = [brick / ".glusterfs/indices/own", outside / "file"]
    for number, path in enumerate([file, *others]):
        path.touch()
        os.setxattr(path, "user.gfid", UUID(int=UUID(A).int + number).bytes)
    (brick / "home/without-gfid").touch()
    (brick / "home/elsewhere").symlink_to(outside)

    assert gfid_links.restore(str(brick), time.time() - 3600) == 0
    assert gfid_links.restore(str(brick), time.time() + 1) == 1
    assert file.samefile(brick / ".glusterfs" / A[:2] / A[2:4] / A)
    assert [path.stat().st_nlink for path in others] == [1, 1]
    assert gfid_links.restore(str(brick), time.time() + 1) == 0


def test_a_heal_has_stalled_after_a_minute_without_a_new_low():
    stall = gfid_links.Stall()
    counts = [0, 0, 0, 9, 5, 2, 4, 2, 3, 1, 0, 0, 0]
    stalled = [at for at, count in enumerate(counts) if stall.update(count, 30.0 * at)]
    assert stalled == [7, 8]


def test_a_brick_is_scanned_once_after_each_start_when_its_files_are_old_enough(monkeypatch):
    scans = []
    monkeypatch.setattr("tasks.shared.controller.gfid_links.repair", scans.append)
    relinker = gfid_links.Relinker()
    for at, pid in enumerate(["7", "7", "7", "7", "", "", "", "9", "9", "9", "9"]):
        relinker.update(f"at {at}", pid, False, 20.0 * at)
        if thread := relinker._scans._thread:
            thread.join()
    assert scans == ["at 2", "at 9"]


@given(st.lists(st.tuples(st.integers(0, 5), st.integers(1, 40)), max_size=30))
def test_a_repair_starts_only_when_a_waiting_queue_has_had_no_new_low_for_a_minute(readings):
    stall, now, busy = gfid_links.Stall(), 0, []
    for pending, seconds in readings:
        now += seconds
        busy = [*busy, (pending, now)] if pending else []
        assert stall.update(pending, now) == bool(busy and now - min(busy)[1] >= 60)


@given(st.lists(st.sampled_from(["linked", "unlinked", "taken"]), max_size=6))
def test_a_repair_only_adds_missing_links_and_replaces_no_file(kinds):
    with tempfile.TemporaryDirectory() as brick, patch.object(gfid_links, "GFID", "user.gfid"):
        pairs = [(Path(brick, str(n)), UUID(int=n)) for n in range(len(kinds))]
        for kind, (file, gfid) in zip(kinds, pairs, strict=True):
            file.write_text("own")
            os.setxattr(file, "user.gfid", gfid.bytes)
            (link := gfid_path(brick, str(gfid))).parent.mkdir(parents=True, exist_ok=True)
            if kind == "linked":
                os.link(file, link)
            elif kind == "taken":
                link.write_text("other")
        Path(brick, ".glusterfs").mkdir(exist_ok=True)
        assert gfid_links.restore(brick, time.time() + 1) == kinds.count("unlinked")
        for kind, (file, gfid) in zip(kinds, pairs, strict=True):
            texts = file.read_text(), gfid_path(brick, str(gfid)).read_text()
            assert texts == ("own", "other" if kind == "taken" else "own")

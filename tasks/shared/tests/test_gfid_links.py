import os
import time
from uuid import UUID

from ..controller import gfid_links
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

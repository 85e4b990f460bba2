"""A restore, here a copy that replaces the files, keeps the times of work in a hand-in folder."""

import os
import pwd
import shutil

import pytest
from cluster_os import hand_in, submissions, work_times

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="the records belong to root")
ME = pwd.getpwuid(0)


@pytest.fixture
def week(monkeypatch, tmp_path):
    monkeypatch.setattr(hand_in, "GROUPS", tmp_path / "groups")
    (folder := hand_in.folder_of("physics", ME.pw_name) / "week1").mkdir(parents=True)
    (folder / "a.txt").write_text("42")
    (folder / "b.txt").write_text("43")
    return folder


def record():
    (theirs := submissions.folder_for("physics", ME)).mkdir(parents=True, exist_ok=True)
    records = work_times.records_in(theirs)
    now = work_times.present(hand_in.folder_of("physics", ME.pw_name), 0, records)
    work_times.store(theirs, records, now)


def changed_s(to=None):
    [work] = submissions.work_of("physics", ME, "week1", to)
    return work.changed_s


def tick(folder):
    """Waits until the file system's clock has moved."""
    (probe := folder / "probe").touch()
    before = probe.stat().st_ctime
    while probe.stat().st_ctime == before:
        probe.touch()


@pytest.mark.parametrize("is_recorded", [True, False])
def test_work_has_its_time_after_a_recovery_only_by_its_record(week, tmp_path, is_recorded):
    handed_in_s = changed_s()
    if is_recorded:
        record()
    tick(tmp_path)
    shutil.copytree(hand_in.GROUPS.rename(tmp_path / "backup"), hand_in.GROUPS)
    times = [changed_s(), changed_s(tmp_path / "collected")]
    record()
    assert [each == handed_in_s for each in (*times, changed_s())] == [is_recorded] * 3


def test_a_file_that_was_missing_for_a_while_brings_the_time_back(week, tmp_path):
    handed_in_s = changed_s()
    record()
    tick(tmp_path)
    (week / "a.txt").unlink()
    record()
    assert changed_s() > handed_in_s
    (week / "a.txt").write_text("42")
    assert changed_s() == handed_in_s


@pytest.mark.parametrize("change", ["echo -n 41 >a.txt", "mv a.txt a.py"])
def test_changed_work_of_the_same_size_and_mtime_is_late(week, tmp_path, change):
    handed_in_s = changed_s()
    record()
    tick(tmp_path)
    assert os.system(f"cd {week} && {change} && touch -d 2020-01-01 . *") == 0
    assert changed_s() > handed_in_s and changed_s(tmp_path / "collected") > handed_in_s


def test_old_records_go_but_not_the_first_of_the_present_work(week, tmp_path, monkeypatch):
    monkeypatch.setattr(work_times, "MAX_RECORDS", 2)
    handed_in_s = changed_s()
    for _ in range(8):
        record()
        tick(tmp_path)
        (week / "a.txt").touch()
    assert changed_s() == handed_in_s
    assert len(work_times.records_in(submissions.folder_for("physics", ME))) == 4

import csv
import os
from pathlib import Path

import pytest
from cluster_os import hand_in
from cluster_os.hand_in import Work, read_work, write_csv


@pytest.fixture
def week(tmp_path: Path) -> Path:
    folder = tmp_path / "lise/week1"
    folder.mkdir(parents=True)
    (folder / "Lösung 1.txt").write_text("42")
    (tmp_path / "key").write_text("secret")
    return folder


def collect(week: Path) -> tuple[list[Work], list[str]]:
    to = week.parent.with_name("copy")
    found = read_work(week.parent, os.getuid(), "week1", to)
    return found, sorted(each.name for each in to.rglob("*") if not each.is_dir())


def test_one_entry_is_copied_under_another_name(week, tmp_path):
    week.with_name("week1+later").mkdir()
    [work] = read_work(week.parent, os.getuid(), "week1", tmp_path / "copy", is_exact=True)
    assert (work.name, os.listdir(tmp_path / "copy")) == ("week1", ["Lösung 1.txt"])


def sparse(path: Path, size: int) -> None:
    path.touch()
    os.truncate(path, size)


@pytest.mark.parametrize(
    ("name", "make", "reason"),
    [
        ("key", lambda path: path.symlink_to("../../key"), "a link"),
        ("up", lambda path: path.symlink_to("../.."), "a link"),
        ("pipe", os.mkfifo, "special file"),
        ("huge", lambda path: sparse(path, 2**40), "100 MiB"),
        ("a/" * 12, lambda path: path.mkdir(parents=True), "deeper"),
        *[(name, Path.touch, "name") for name in ("a\nb", "\x1b[2J", "\udcff", "-rf", "HEAD")],
    ],
)
def test_an_odd_entry_is_named_and_the_rest_is_copied(week, name, make, reason):
    make(week / name)
    [work], copied = collect(week)
    [skipped] = work.skipped
    assert reason in skipped and skipped.isprintable()
    assert (copied, work.files, work.size_bytes) == (["Lösung 1.txt"], 1, 2)


def test_a_file_that_becomes_a_link_after_its_check_is_not_followed(week, monkeypatch):
    real_open = os.open

    def swap_and_open(name, *more, **named):
        if name == "Lösung 1.txt":
            (week / name).unlink()
            (week / name).symlink_to("../../key")
        return real_open(name, *more, **named)

    monkeypatch.setattr(os, "open", swap_and_open)
    assert collect(week)[1] == []


def test_only_the_named_work_is_copied_without_hidden_files_or_modes(week, tmp_path):
    for name in ("week1.pdf", "week10", "week1/.bashrc"):
        (week.parent / name).touch(mode=0o4755)
    assert collect(week)[1] == ["Lösung 1.txt", "week1.pdf"]
    assert not (tmp_path / "copy/week1.pdf").stat().st_mode & 0o7111


@pytest.mark.parametrize(("limit", "value"), [("MAX_BYTES", 5), ("MAX_ENTRIES", 3)])
def test_the_limits_hold_for_all_of_a_students_copy(week, monkeypatch, limit, value):
    monkeypatch.setattr(hand_in, limit, value)
    for name in ("week1.a", "week1.b"):
        (week.parent / name).write_text("42")
    found, copied = collect(week)
    assert copied == ["Lösung 1.txt", "week1.a"] and "more than" in found[2].skipped[0]


def test_the_time_cannot_be_set_back(week):
    before = week.stat().st_ctime
    for each in (week, *week.iterdir()):
        os.utime(each, (0, 0))
    assert collect(week)[0][0].changed_s >= before


def test_another_owner_is_refused(week):
    [work] = read_work(week.parent, os.getuid() + 1)
    assert work == Work("", skipped=["the hand-in folder: owned by another user"])


def test_an_error_of_the_destination_is_not_blamed_on_the_student(week, tmp_path):
    with pytest.raises(NotADirectoryError):
        read_work(week.parent, os.getuid(), to=tmp_path / "key")


@pytest.mark.parametrize("delimiter", ",;\t")
def test_no_cell_is_a_formula(tmp_path, delimiter):
    texts = ["=1", "+1", "-1", "@a", " =1", "a,=1", "a;=1", 'a;"=1', "a\t=1", "a\n=1", "a\r=1"]
    texts += ["＝1", "＋1", "－1", "＠a", "a;＝1"]
    write_csv(tmp_path / "a", [["x", text] for text in texts])
    with (tmp_path / "a").open(newline="") as file:
        cells = [cell for row in csv.reader(file, delimiter=delimiter) for cell in row]
    assert not [cell for cell in cells if cell.strip().startswith(tuple("=+-@＝＋－＠"))]


def test_numbers_and_plain_text_stay_as_they_are(tmp_path):
    write_csv(tmp_path / "a", [[-1.5, None, "Joliot-Curie, Irène"]])
    assert (tmp_path / "a").read_text() == '-1.5,,"Joliot-Curie, Irène"\n'

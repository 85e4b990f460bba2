"""Handing in, through the server's own socket. This process is the student, and root."""

import grp
import json
import os
import pwd
import shutil
import tempfile
from pathlib import Path

import pytest
from cluster_os import hand_in, submissions
from cluster_os.submissions import submit, submit_path, work_of
from cluster_os.system import Failure
from cluster_os.view import Node, View

from ..controller import submission_server

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="submissions belong to root")
ME = pwd.getpwuid(0)


def member(name, uid, *groups):
    return {"name": name, "uid": uid, "groups": [{"name": each} for each in groups]}


@pytest.fixture
def week(monkeypatch):
    # A socket's path has at most 107 bytes.
    top = Path(tempfile.mkdtemp())
    monkeypatch.setattr(hand_in, "GROUPS", top)
    monkeypatch.setattr(submissions, "SOCKET", top / "socket")
    monkeypatch.setattr(submission_server, "STATE", top)
    monkeypatch.setattr(grp, "getgrnam", lambda name: grp.struct_group((name, "", len(name), [])))
    (top / "physics").mkdir(0o750)
    hand_in.folder_of("physics", ME.pw_name).mkdir(parents=True)
    users = [member("root", 0, "physics", "club"), member("ada", 1, "physics", "physics-teachers")]
    submission_server.SubmissionServer().follow(View(Node("", "", ""), {}, users=users))
    (top / "week1/.git").mkdir(parents=True)
    (top / "week1/.git/HEAD").touch()
    (top / "week1/Lösung 1.txt").write_text("42")
    yield top / "week1"
    shutil.rmtree(top)


def test_both_sides_have_one_receipt_and_the_copy_stays_as_it_was(week):
    stored, skipped = submit_path("physics", week)
    (week / "Lösung 1.txt").write_text("43")
    theirs = submissions.folder_for("physics", ME)
    # A restore from the backup does the same to the files' times.
    for each in theirs.rglob("*"):
        os.utime(each)
    [work] = work_of("physics", ME, "week1", week.with_name("copy"))
    assert (work.changed_s, work.receipt, skipped) == (stored.at.timestamp(), stored.receipt(), [])
    assert work.receipt.endswith(", 1 file, 2 bytes")
    assert [each.read_text() for each in week.with_name("copy").glob("*/*")] == ["42"]
    assert not [each for each in stored.path.parent.rglob("*") if each.stat().st_mode & 0o022]
    assert (theirs.parent.stat().st_gid, theirs.parent.stat().st_mode & 0o777) == (16, 0o750)
    assert stored.path.parent.stat().st_mode & 0o777 == 0o750


def test_a_plain_copy_is_listed_too_but_cannot_pass_for_a_submission(week):
    stored, _ = submit_path("physics", week / "Lösung 1.txt")
    for name in ("week1", stored.path.name):
        shutil.copytree(week, hand_in.folder_of("physics", ME.pw_name) / name)
    found = [(each.name, bool(each.receipt)) for each in work_of("physics", ME)]
    assert found == [("week1", False), (stored.path.name, True)]


def test_too_much_is_refused_before_it_is_read_and_the_earlier_one_stays(week):
    stored, _ = submit_path("physics", week)
    os.truncate(week / "Lösung 1.txt", 2**40)
    with pytest.raises(Failure, match=r"earlier submissions stay.*100 MiB.*Lösung"):
        submit_path("physics", week)
    assert [each.name for each in work_of("physics", ME)] == [stored.path.name]


def test_a_students_submissions_have_a_limit_together(week, monkeypatch):
    monkeypatch.setattr(submission_server, "MAX_TOTAL_BYTES", 3)
    submit_path("physics", week)
    with pytest.raises(Failure, match="hand-in folder instead"):
        submit_path("physics", week)


@pytest.mark.parametrize(
    "sizes",
    [
        {"../a": 0},
        {"/a": 0},
        {submissions.RECEIPT: 0},
        {"a": -1},
        {"a": "1"},
        {"a": 2**40},
        {"a": 0, "a/b": 0},
        {"a": 1},
        {str(each): 0 for each in range(1000)},
        [],
    ],
    ids=lambda sizes: json.dumps(sizes)[:30],
)
def test_the_server_checks_for_itself_and_stores_no_part(week, sizes):
    request = {"ask": "submit", "course": "physics", "name": "week1"}
    with submissions.asking(request) as connection, pytest.raises(Failure):
        connection.send(sizes)
        connection.socket.shutdown(1)
        connection.result()
    assert not list(hand_in.GROUPS.glob("physics/submissions/*/*"))


def test_only_a_student_submits_and_only_a_teacher_gets_the_class_list(week):
    for course in ("club", "algebra", "../physics"):
        with pytest.raises(Failure, match="not a student"):
            submit(course, "week1", {"a": bytes(2**22)})
    with pytest.raises(Failure, match="not a teacher"):
        submissions.class_list("physics")


def test_a_full_copy_of_the_largest_submission_leaves_nothing_out(week):
    files = {f"{'a/' * 9}{number}": b"" for number in range(hand_in.MAX_ENTRIES - 10)}
    submit("physics", "deep", files)
    [work] = work_of("physics", ME, "deep", week.with_name("copy"))
    assert (work.files, work.skipped) == (len(files), [])

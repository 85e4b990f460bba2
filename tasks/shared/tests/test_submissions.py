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


def cell(source, name="", **more):
    settings = {"nbgrader": {"grade_id": name, "solution": name.startswith("answer")}}
    return {"cell_type": "code", "source": source, "metadata": settings if name else {}, **more}


def exercise(answer="raise NotImplementedError", *more, suffix=""):
    cells = [cell(answer, f"answer{suffix}"), cell("assert x", f"test{suffix}"), *more]
    return json.dumps({"cells": cells, "metadata": {}})


BLANK, SOLVED = exercise(), exercise("x = 1")
RUN = BLANK.replace('"source"', '"outputs": [{"text": "error"}], "source"')


@pytest.fixture
def ps1(week):
    released = submissions.outbound_of("physics") / "ps1"
    released.mkdir(parents=True)
    files = {"p.ipynb": BLANK, "q.ipynb": exercise(suffix="2"), "model.py": "pass"}
    for name, text in files.items():
        (released / name).write_text(text)
    return shutil.copytree(released, week.with_name("ps1"))


def edit(folder, files):
    for name, text in files.items():
        (folder / name).unlink() if text is None else (folder / name).write_text(text)


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        ({}, "nothing in ps1 has changed"),
        ({"p.ipynb": RUN, "p-Copy1.ipynb": BLANK}, "nothing in ps1 has changed"),
        ({"Untitled.ipynb": json.dumps({"cells": [cell("")], "metadata": {}})}, "nothing in ps1"),
        ({"p.ipynb": exercise(" raise NotImplementedError\n", cell(""))}, "nothing in ps1"),
        ({"mine.ipynb": SOLVED, "p.ipynb": None}, "p.ipynb is missing"),
        ({"mine.ipynb": SOLVED}, "your answers are in mine.ipynb, but only p.ipynb is graded"),
        ({"p.ipynb": SOLVED[:-20]}, "p.ipynb is damaged"),
        ({"p.ipynb": "", "model.py": "x = 1"}, "p.ipynb is damaged"),
        ({"p.ipynb": '{"cells": [1], "metadata": {}}'}, "p.ipynb is damaged"),
        ({"p.ipynb": exercise("x = 1", suffix="2")}, "p.ipynb has none of the assignment's cells"),
    ],
)
def test_work_that_cannot_be_graded_gets_no_receipt(ps1, files, reason):
    edit(ps1, files)
    with pytest.raises(Failure, match=f"nothing was handed in.*{reason}"):
        submit_path("physics", ps1)
    assert work_of("physics", ME) == []
    assert any(reason in each for each in submit_path("physics", ps1, is_strict=False)[1])


@pytest.mark.parametrize(
    ("files", "warnings"),
    [
        ({"p.ipynb": SOLVED, "q.ipynb": exercise("1", suffix="2"), "old.ipynb": SOLVED}, []),
        ({"p.ipynb": SOLVED}, ["q.ipynb has no answers"]),
        ({"model.py": "x = 1"}, ["p.ipynb has no answers", "q.ipynb has no answers"]),
        ({"p.ipynb": BLANK.replace("assert x", "1")}, ["No answer cell of p.ipynb", "q.ipynb"]),
        ({"p.ipynb": SOLVED.replace("answer", "a")}, ["p.ipynb lacks the answer cell", "q.ipynb"]),
    ],
)
def test_partial_work_gets_a_receipt_and_a_warning(ps1, files, warnings):
    edit(ps1, files)
    stored, found = submit_path("physics", ps1)
    assert all(a.startswith(b) for a, b in zip(found, warnings, strict=True))
    assert submissions.SECRET in stored.sizes
    assert "Nothing has changed since you handed in" in submit_path("physics", ps1)[1][-1]


def test_work_arrives_while_the_receipts_cannot_be_read(ps1, monkeypatch):
    def refuse(folder, *_):
        if folder.parent.name == "receipts":
            raise PermissionError
        return []

    edit(ps1, {"p.ipynb": SOLVED})
    monkeypatch.setattr(submissions, "submissions_in", refuse)
    assert submit_path("physics", ps1)[0].name == "ps1"


def test_a_folder_with_a_former_name_counts_for_the_renamed_assignment(ps1):
    outbound = submissions.outbound_of("physics")
    (outbound / "ps1").rename(outbound / "ps2")
    submissions.names_file("physics").write_text('{"ps1": "ps2"}')
    edit(ps1, {"p.ipynb": SOLVED})
    assert submit_path("physics", ps1)[0].name == "ps2"


def test_an_assignment_cannot_pass_for_other_work(ps1):
    edit(ps1, {"p.ipynb": SOLVED, "mine.ipynb": SOLVED, "ps1.pdf": "1", "cut.ipynb": "{"})
    for path, reason in {
        shutil.copytree(ps1, ps1.with_name("ps1 final")): "hand in the folder ps1",
        ps1 / "p.ipynb": "hand in the folder ps1",
        ps1 / "ps1.pdf": "p.ipynb is missing",
        ps1 / "cut.ipynb": "cut.ipynb is damaged",
    }.items():
        with pytest.raises(Failure, match=reason):
            submit_path("physics", path)
    assert "no receipt for ps1" in submit_path("physics", ps1 / "mine.ipynb")[1][0]


def test_a_link_to_the_courses_folder_is_refused_in_words(week):
    (link := week / "physics-shared").symlink_to(hand_in.GROUPS / "physics")
    with pytest.raises(Failure, match="physics-shared is the course's shared folder"):
        submit_path("physics", link)

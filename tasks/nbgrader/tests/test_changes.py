"""No action changes a mark unasked, and the history undoes it."""

import sqlite3
import sys
from contextlib import closing

import pytest
from cluster_os.system import Failure

from .course import WRONG, student, transaction

LATE = "2027-01-25 12:00"


@pytest.fixture
def marked(released):
    released.do("deadline", day="2027-01-20", time="")
    released.hand_in("lise", WRONG)
    released.do("grade")
    released.mark("lise", 1, comment="Why?")
    return released


def test_late_work_that_was_taken_stays_when_a_latecomer_is_graded(marked):
    marked.hand_in("lise", at=LATE)
    assert marked.result("lise") == (1, "marked") and "handed in again" in marked.notes("lise")
    assert "lise: the work of Mon 25 Jan" in marked.do("grade-latest")
    marked.mark("lise", 3)
    marked.hand_in("otto", at=LATE)
    assert not marked.do("grade")
    assert marked.nbgrader("collect", "ps1", "--update", "--before-duedate")[0] == 0
    assert marked.nbgrader("autograde", "ps1")[0] == 0
    assert marked.result("lise") == (5, "marked")


@pytest.mark.parametrize("way", ["undo", "choice"])
def test_earlier_work_comes_back_with_its_marks_and_stays(marked, way):
    marked.hand_in("lise", at="2027-01-11 12:00")
    assert marked.result("lise") == (1, "out of date")
    assert "replaces that of Sun 10 Jan" in marked.do("grade")
    if way == "undo":
        marked.undo("grade")
    else:
        marked.mark("lise", 3, comment="Good.")
        marked.do("grade", work=f"lise {marked.rows()['lise']['works'][1][0]}")
    assert marked.nbgrader("autograde", "ps1")[0] == 0
    assert not marked.do("grade")
    assert marked.result("lise") == (1, "marked")
    (answer,) = marked.get("answers", notebook="p", cell="why", start="")["answers"]
    assert answer["comment"] == "Why?"
    assert "x + x" in (marked.root / "autograded/lise/ps1/p.ipynb").read_text()


def test_the_command_collects_by_the_pages_rule(released):
    released.do("deadline", day="2027-01-20", time="")
    released.hand_in("lise", WRONG)
    released.hand_in("lise", at=LATE)
    for words in ("collect", "autograde"):
        assert released.nbgrader(words, "ps1")[0] == 0
    assert released.result("lise")[0] == 0
    released.hand_in("lise", at="2027-01-11 12:00")
    assert "--update collects it" in released.nbgrader("collect", "ps1")[1]
    log = released.nbgrader("collect", "ps1", "--even-late")[1]
    assert "collected, handed in Mon 25" in log


def test_the_command_names_whom_taking_late_work_affects(marked):
    marked.hand_in("lise", at=LATE)
    assert 'lise: "1 of 5" becomes' in marked.nbgrader("collect", "ps1", "--even-late")[1]


def test_an_extension_outlasts_a_deadline_that_passes_it(marked):
    marked.do("extension", student="otto", day="2027-01-26", time="")
    marked.hand_in("otto", at=LATE)
    assert "otto: the extension until Tue 26 Jan" in marked.do(
        "deadline", day="2027-02-20", time=""
    )
    marked.do("deadline", day="2027-01-20", time="")
    row = marked.rows()["otto"]
    assert row["extension"] == "Tue 26 Jan 2027 23:59:59 CET" and not row["is_late"]
    assert marked.download("details")[2]["duedate"] == "2027-01-26 22:59:59.999999"


def test_a_deadline_names_who_becomes_late(marked):
    assert 'lise: "1 of 5" becomes "1 of 5, late"' in marked.do(
        "deadline", day="2027-01-09", time=""
    )
    assert "is more than a year ahead" in str(marked.press("deadline", day="2207-01-31", time=""))
    assert "ago" in str(marked.press("deadline", day="2017-01-31", time=""))
    with pytest.raises(Failure, match="four digits"):
        marked.press("deadline", day="0027-01-31", time="18:00")


@pytest.mark.parametrize(
    ("typed", "due"),
    [
        ("2027-07-01", "Thu 01 Jul 2027 23:59:59 CEST"),
        ("1.7.2027", "Thu 01 Jul 2027 23:59:59 CEST"),
        ("Jul 1 2027 6pm", "Thu 01 Jul 2027 18:00 CEST"),
        ("2027-07-01 00:00", "Thu 01 Jul 2027 00:00 CEST"),
        ("2027-07-01 18:00 +0100", "Thu 01 Jul 2027 19:00 CEST"),
        ("01/07/2027", ""),
    ],
)
def test_the_command_reads_a_deadline_as_the_page_does(course, typed, due):
    course.write()
    assert course.nbgrader("db", "assignment", "add", "ps1", "--duedate", typed)[0] == (not due)
    assert course.nbgrader("db", "assignment", "add", "ps1")[0] == 0
    assert course.get("assignment")["due"] == due


def test_feedback_shows_when_it_is_out_of_date(released):
    with pytest.raises(Failure, match="grade it first"):
        released.press("feedback")
    released.hand_in("lise")
    released.do("grade")
    assert "lise: their feedback has the hidden tests, and is not final" in released.do("feedback")
    assert released.rows()["lise"]["feedback"] == "returned"
    released.mark("lise", 3)
    assert released.rows()["lise"]["feedback"] == "out of date"
    assert "generate_feedback first" in released.nbgrader("release_feedback", "ps1")[1]
    for words in ("generate_feedback", "release_feedback"):
        assert released.nbgrader(words, "ps1")[0] == 0
    assert released.rows()["lise"]["feedback"] == "returned"
    (page,) = released.outbound.with_name("feedback").iterdir()
    assert "Score: 5.0 / 5.0" in page.read_text() and page.parent.stat().st_mode & 0o6 == 0
    released.undo()
    assert "Score: 2.0 / 5.0" in page.read_text()


def test_a_renamed_assignment_keeps_its_work_and_marks(marked):
    marked.hand_in("otto")
    marked.do("rename", new="Week 1")
    marked.name = "Week 1"
    marked.hand_in("max")
    assert not marked.do("grade")
    assert [marked.result(each)[0] for each in ("lise", "max", "otto")] == [1, 2, 2]
    assert marked.download("moodle")[0]["Week 1"] == "1.0"
    with pytest.raises(Failure, match="counts for Week 1"):
        marked.press("create", name="ps1", folder="")
    with pytest.raises(Failure, match="undo the later change first"):
        marked.undo("rename")


@pytest.mark.parametrize("action", ["withdraw", "delete", "rename", "command"])
def test_undo_brings_an_assignment_back_whole(marked, action):
    def everything():
        paths = marked.root.parent.rglob("*")
        files = [e for e in paths if e.suffix == ".ipynb" and ".history-v1" not in e.parts]
        return marked.get("assignment"), sorted(files)

    before = everything()
    if action == "command":
        assert marked.nbgrader("db", "assignment", "remove", "ps1", "--force")[0] == 0
    else:
        assert marked.do(action, new="ps2")
        assert not (marked.outbound / "ps1").exists()
    for _ in range(3):
        marked.undo("undo" if _ else "")
    assert everything() == before


def test_a_change_that_a_later_one_builds_on_is_not_undone(marked):
    marked.mark("lise", 2)
    first = next(each for each in reversed(marked.history()) if each["kind"] == "mark")
    with pytest.raises(Failure, match="undo the later change first"):
        marked.do("undo", change=str(first["id"]))
    assert marked.result("lise") == (2, "marked")
    assert marked.history()[0]["lines"] == [
        "lise, p.ipynb, cell why: 2 of 3 points (before: 1), and another comment."
    ]


def test_a_stale_answer_to_a_question_is_asked_again(marked):
    marked.hand_in("lise", at="2027-01-11 12:00")
    token = marked.press("grade").token
    marked.hand_in("lise", at="2027-01-12 12:00")
    assert marked.press("grade", confirmed=token)


def test_after_a_crash_the_next_request_finishes_the_moves(marked, monkeypatch):
    history = sys.modules["cluster_nbgrader.book.history"]
    with monkeypatch.context() as patch:
        patch.setattr(history, "finish_moves", lambda book: book.facts.get("moves") and sys.exit())
        with pytest.raises(SystemExit):
            marked.do("rename", new="ps2")
    marked.name = "ps2"
    assert marked.result("lise") == (1, "marked") and (marked.outbound / "ps2").is_dir()


def test_a_student_keeps_their_folder_and_feedback_through_a_new_name(marked, monkeypatch):
    asked = {"course": "physics", "name": "ps1", "student": "lise"}
    assert student.fetch(asked) == "physics/ps1"
    marked.do("feedback")
    marked.do("rename", new="ps2")
    top = marked.root.parent
    monkeypatch.setattr(
        student.submissions, "folder_for", lambda *_, **__: top / "submissions/lise@1000"
    )
    assert student.fetch(asked | {"name": "ps2"}) == "physics/ps1"
    assert student.list_assignments(asked) == [
        {"name": "ps2", "names": ["ps2", "ps1"], "is_fetched": True, "feedback": ["p"]}
    ]
    assert not student.standing(asked)["ps2"]["is_stale"]
    marked.name = "ps2"
    monkeypatch.undo()
    marked.mark("lise", 2)
    assert student.standing(asked)["ps2"]["is_stale"]


def test_a_mark_above_its_maximum_from_the_last_release_is_not_final(marked):
    with closing(sqlite3.connect(marked.root / "gradebook.db")) as book:
        book.executescript("""drop table cluster_os_facts_v1; drop table cluster_os_history_v1;
            update grade set manual_score = 4 where manual_score = 1""")
    transaction.connected.cache_clear()
    assert marked.result("lise") == (4, "out of date")
    assert "a mark exceeds" in marked.do("grade")
    assert marked.result("lise") == (3, "not marked yet")

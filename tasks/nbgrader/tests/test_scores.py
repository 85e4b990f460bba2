"""A mark follows the student's own work, or the teacher is asked to look."""

import pytest

from .course import RIGHT, WRONG, cell, cells

FINAL, WAITS = "marked", "not marked yet"
MODEL = "def square(x):\r\n    ### BEGIN SOLUTION\r\n    return x * x\r\n    ### END SOLUTION\r\n"


def copy_answer(listed):
    listed.insert(2, listed[1] | {"id": "copy"})


def copy_stub(listed):
    listed.insert(2, listed[1] | {"source": "# YOUR CODE HERE\nraise NotImplementedError()"})


def to_markdown(listed):
    listed[1] = cell("answer", RIGHT, "markdown") | {"metadata": listed[1]["metadata"]}


def paste(listed):
    for each in listed:
        each["metadata"] = {}


def tamper(listed):
    listed[2]["source"] = "pass"
    listed[2]["metadata"]["nbgrader"] |= {"points": 99, "schema_version": 9}
    listed[2]["metadata"]["tags"] = ["skip-execution"]


def calling(body):
    return f"import sys, warnings\ndef square(x):\n    {body}\n    return x * x"


CASES = {
    "right": ({}, 2, FINAL, ""),
    "wrong": ({"code": WRONG}, 0, FINAL, ""),
    "copied": ({"edit": copy_answer}, 2, FINAL, ""),
    "copied stub": ({"edit": copy_stub}, 2, FINAL, ""),
    "copied and wrong": ({"code": WRONG, "edit": copy_answer}, 0, WAITS, "answer was copied"),
    "deleted test": ({"edit": lambda listed: listed.pop(2)}, 2, FINAL, ""),
    "deleted test, wrong": ({"code": WRONG, "edit": lambda e: e.pop(2)}, 0, FINAL, ""),
    "markdown": ({"edit": to_markdown}, 2, FINAL, ""),
    "pasted": ({"edit": paste}, 2, FINAL, ""),
    "moved": ({"edit": lambda listed: listed.reverse()}, 0, WAITS, "was moved"),
    "tampered": ({"code": WRONG, "edit": tamper}, 0, WAITS, "changed the cell tests"),
    "warning": ({"code": calling("warnings.warn('old')")}, 2, FINAL, ""),
    "stderr": ({"code": calling("print('FAILED', file=sys.stderr)")}, 0, WAITS, "stderr"),
    "whole path": ({"code": calling("open('/shared/x')")}, 0, WAITS, "the sandbox lacks"),
    "package": ({"code": f"import nowhere\n{RIGHT}"}, 0, WAITS, "answer needs a package"),
    "crash": ({"code": "import os; os._exit(1)"}, 0, WAITS, "crashed"),
    "cut off": ({"p.ipynb": '{"cells": ['}, 0, WAITS, "p.ipynb is damaged"),
    "no cells": ({"p.ipynb": '{"nbformat": 4, "cells": [7]}'}, 0, WAITS, "p.ipynb is damaged"),
    "renamed": ({"p.ipynb": None, "q.ipynb": "{}"}, 0, WAITS, "missing, but there is q.ipynb"),
    "changed data": ({"code": WRONG, "data": "5"}, 0, WAITS, "data was replaced"),
    "changed data, right": ({"data": "5"}, 2, FINAL, ""),
}


@pytest.mark.parametrize(("work", "score", "state", "note"), CASES.values(), ids=CASES)
def test_a_mark_is_right_or_waits_with_its_cause(course, work, score, state, note):
    course.write(cells(points=0), data="4")
    course.do("release")
    course.hand_in("lise", **work)
    course.do("grade")
    assert course.result("lise") == (score, state)
    assert note in course.notes("lise") if note else not course.notes("lise")


def test_a_teacher_settles_a_doubt_and_sees_its_cause(course):
    course.write(cells(points=0))
    course.do("release")
    course.hand_in("lise", calling("open('/shared/x')"))
    course.hand_in("otto")
    course.do("grade")
    (answer,) = course.get("answers", notebook="p", cell="tests", start="")["answers"]
    assert "the sandbox lacks" in answer["doubt"]
    assert "shared" in course.get("graded", notebook="p", student="lise")
    course.mark("lise", 2, "tests")
    course.do("grade", again="on")
    assert course.result("lise") == (2, FINAL)
    course.mark("lise", "", "tests")
    assert course.result("lise") == (0, WAITS)


def test_a_module_with_a_solution_is_the_students_to_write(course):
    listed = [cell("tests", "from model import *\nassert square(-3) == 9", grade=True, points=2)]
    course.write(listed, **{"model.py": MODEL})
    assert not course.do("release")
    stub = b"def square(x):\r\n    # YOUR CODE HERE\r\n    raise NotImplementedError()\r\n"
    assert (course.outbound / "ps1/model.py").read_bytes() == stub
    for login, content in {"lise": RIGHT, "max": WRONG, "otto": None}.items():
        course.hand_in(login, **{"model.py": content})
    course.do("grade")
    assert [course.result(e) for e in ("lise", "max", "otto")] == [(2, FINAL), *[(0, FINAL)] * 2]


def test_full_marks_by_the_teachers_own_module_are_not_final(course):
    listed = [cell("tests", "from model import *\nassert square(-3) == 9", grade=True, points=2)]
    course.write(listed, **{"model.py": RIGHT})
    assert "The blank version gets 2 of 2" in course.do("release")
    course.hand_in("lise", **{"model.py": WRONG})
    course.do("grade")
    assert course.result("lise") == (2, WAITS)
    assert "model.py was replaced" in course.notes("lise")


def test_a_file_of_an_earlier_release_is_no_change_of_the_students(course):
    course.write(cells(points=0), data="4")
    course.do("release")
    course.hand_in("lise", WRONG)
    course.write(cells(points=0), data="5")
    course.do("release")
    course.do("grade")
    assert course.result("lise") == (0, FINAL)


def test_an_answer_in_a_new_cell_is_shown_and_a_blank_one_is_final(released):
    below = cell("new", "It is even.", "markdown")
    released.hand_in("lise", why=None, edit=lambda listed: listed.append(below))
    released.hand_in("otto", why=None)
    released.do("grade")
    assert [released.result(each) for each in ("lise", "otto")] == [(2, WAITS), (2, FINAL)]
    answer, _ = released.get("answers", notebook="p", cell="why", start="")["answers"]
    assert "It is even." in answer["html"] and "new cell" in answer["doubt"]


def test_partial_credit_never_exceeds_the_points(course):
    course.write(cells("square(1)", 0, "def square(x): return 2"))
    course.do("release")
    course.hand_in("lise", "def square(x): return 1.5")
    course.hand_in("otto", "def square(x): return 9")
    course.do("grade")
    assert [course.result(each) for each in ("lise", "otto")] == [(1.5, FINAL), (0, WAITS)]


def test_a_late_penalty_follows_the_deadline(released):
    setting = "c.LateSubmissionPlugin.penalty_method = 'zero'"
    (released.root / "nbgrader_config.py").write_text(setting)
    released.do("deadline", day="2027-01-09", time="")
    released.hand_in("lise", why=None)
    released.do("grade")
    assert released.result("lise") == (0, FINAL)
    assert "out of date" in released.do("extension", student="lise", day="2027-01-11", time="")
    released.do("grade")
    assert released.result("lise") == (2, FINAL)


def test_an_answer_for_marking_by_hand_names_an_error_of_the_sandbox(course):
    course.write([cell("answer", "plot()", grade=True, solution=True, points=1)])
    course.do("release")
    course.hand_in("lise", "open('/shared/x')")
    course.do("grade")
    assert course.notes("lise") == "cell answer opens a file that the sandbox lacks"

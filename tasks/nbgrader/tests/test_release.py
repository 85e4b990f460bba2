"""What goes out to students, and what stops it."""

import json
import os
import re
import subprocess

import pytest
from cluster_os.system import Failure

from .course import RIGHT, TESTS, cell, cells, jobs, notebook

REGION = f"### BEGIN SOLUTION\n{RIGHT}\n### END SOLUTION"


def files_in(folder):
    return {str(e.relative_to(folder)): e.read_bytes() for e in folder.rglob("*") if e.is_file()}


def test_the_preview_lists_exactly_what_goes_out_and_no_solution_does(course):
    drawn = cell("why", "![](attachment:a.png)", "markdown", grade=True, solution=True, points=1)
    drawn["attachments"] = {"a.png": {"image/png": "c2VjcmV0"}}
    extra = notebook([cell("own", REGION, solution=True)])
    files = {"helper.py": f"\ufeff{REGION}\n{TESTS}\n", "part2/extra.ipynb": extra, ".key": "9"}
    course.write([*cells(points=0), drawn], **files, **{"data/ü.bin": b"\0\xff solution"})
    preview = course.get("preview")
    assert not course.outbound.exists() and not course.history()
    assert not course.do("release")
    given = files_in(course.outbound / "ps1")
    assert sorted(given) == ["data/ü.bin", "helper.py", "p.ipynb", "part2/extra.ipynb"]
    listed = dict(re.findall(r"<li>(.*?), ([\d,]+) bytes", preview))
    assert listed == {name: f"{len(content):,}" for name, content in given.items()}
    assert "Students do not get .key" in preview and "YOUR CODE HERE" in preview
    for text in (preview.encode(), *given.values()):
        assert not re.search(rb"x \* x|square\(-3\)|c2VjcmV0", text)


REFUSED = {
    "unmarked": ([cell("a", REGION)], {}, r'p.ipynb, cell 1 \(### BEGIN.*"Autograded answer"'),
    "no beginning": (
        cells("assert 1\n### END HIDDEN TESTS"),
        {},
        r"p.ipynb, cell 3 \(tests\): END HIDDEN TESTS has no beginning; add",
    ),
    "lower case": (cells(TESTS.lower()), {}, r"cell 3 \(tests\): students would get the line"),
    "same id": ([*cells(), cells()[1] | {"id": "b"}], {}, r"cell 5 \(answer\).*has its ID"),
    "no points": ([cell("t", "", grade=True)], {}, r"cell 1 \(t\): .*its points"),
    "nested": (None, {"a/b.ipynb": notebook(cells())}, "a/b.ipynb: .*move it"),
    "damaged": (None, {"b.ipynb": "{"}, "b.ipynb: it is damaged"),
    "no end": (None, {"a.py": "# BEGIN SOLUTION\nx"}, "a.py: BEGIN SOLUTION has no end"),
    "no-break": (None, {"a.py": REGION.replace(" ", "\xa0")}, "a.py: students would get the line"),
    "UTF-16": (None, {"a.py": REGION.encode("utf-16")}, "a.py: .*UTF-8"),
    "kernel": (
        None,
        {"b.ipynb": notebook([]).replace("python3", "cluster-os-x")},
        "b.ipynb.*kernel",
    ),
}


@pytest.mark.parametrize(("listed", "files", "reason"), REFUSED.values(), ids=REFUSED)
def test_a_refusal_names_the_notebook_the_cell_and_the_cure(course, listed, files, reason):
    course.write(listed, **files)
    for action in ("preview", "release"):
        with pytest.raises(Failure, match=reason):
            course.press(action)
    assert not course.outbound.exists()


def test_a_release_asks_about_questions_without_points(course):
    more = cell("more", "assert square(2) == 4", grade=True, locked=True, points=0)
    course.write([*cells(), more])
    assert "p.ipynb gives no points for more." in course.do("release")
    assert course.outbound.exists()


def test_a_release_asks_about_its_own_grading_and_a_suspect_name(course):
    course.write(cells("assert square(-3) == -9"), **{"Lösung.pdf": "x"})
    asked = str(course.press("release"))
    assert "Your solution gets 0 of 2 in p.ipynb, cell tests: cell tests ended with Asse" in asked
    assert "Lösung.pdf, whose name suggests a solution" in asked
    assert not course.outbound.exists()
    assert course.nbgrader("generate_assignment", "ps1")[0] == 0
    code, log = course.nbgrader("release_assignment", "ps1")
    assert code and "Your solution gets 0 of 2" in log and not course.outbound.exists()
    assert course.nbgrader("release_assignment", "ps1", "--anyway")[0] == 0
    assert (course.outbound / "ps1/p.ipynb").is_file()


def test_a_corrected_test_counts_after_its_release_and_the_page_says_so(course):
    course.write(cells("assert square(-3) == -9", 0))
    course.do("release")
    course.hand_in("lise")
    course.do("grade")
    course.write(cells(points=0))
    assert course.get("assignment")["unreleased"] == ["p.ipynb"]
    assert "changed p.ipynb since the release" in course.do("grade", again="on")
    assert 'lise: "0 of 2" becomes "0 of 2, out of date"' in course.do("release")
    assert course.download("moodle")[0]["ps1"] == ""
    assert "lise: graded again, as the tests have changed" in course.do("grade")
    assert course.result("lise") == (2, "marked")


def test_fewer_points_cap_a_mark_until_it_is_confirmed_and_undo_brings_it_back(released):
    released.hand_in("lise")
    released.do("grade")
    released.mark("lise", 3)
    before = files_in(released.outbound)
    released.write(cells(points=1))
    assert "why has 1 points in place of 3. Confirm the marks of lise" in released.do("release")
    assert released.result("lise") == (3, "out of date")
    released.undo()
    assert released.result("lise") == (5, "marked") and files_in(released.outbound) == before
    released.do("release")
    released.do("grade")
    assert released.result("lise") == (3, "not marked yet")


def test_cells_and_notebooks_come_and_go_after_grading_and_an_extension(released):
    released.do("deadline", day="2027-01-20", time="")
    released.do("extension", student="max", day="2027-01-22", time="")
    released.hand_in("lise")
    released.do("grade")
    released.mark("lise", 3)
    more = cell("more", "assert square(4) == 16", grade=True, points=4)
    released.write([*cells(), more], **{"q.ipynb": notebook([cell("a", "1")])})
    released.do("release")
    released.do("grade")
    assert released.result("lise") == (9, "marked")
    (released.root / "source/ps1/q.ipynb").unlink()
    released.write([*cells(points=0), more])
    assert "why is gone, and with it the marks of lise" in released.do("release")
    released.undo()
    assert released.result("lise") == (9, "marked")


def test_a_release_of_the_same_tests_leaves_the_marks(released):
    released.hand_in("lise", why=None)
    released.do("grade")
    released.write([cell("new", "A hint.", "markdown"), *cells()])
    assert "This changes p.ipynb" in released.do("release")
    assert released.result("lise") == (2, "marked")
    assert "A hint." in json.dumps(json.loads((released.outbound / "ps1/p.ipynb").read_text()))


def test_a_name_is_trimmed(course):
    course.get("create", name=" Problem  Set 3 ", folder="")
    with pytest.raises(Failure, match="folder of handouts"):
        course.press("create", name="handouts", folder="")
    course.name = "Problem Set 3"
    assert not course.do("release")


def test_a_folder_that_no_sandbox_holds_is_refused(course):
    course.write(data="")
    os.truncate(course.root / "source/ps1/data", 2**30)
    with pytest.raises(Failure, match="more than 512 MiB"):
        course.press("release")


def test_a_teachers_own_lines_for_solutions_work(course):
    setting = "c.ClearSolutions.begin_solution_delimeter = 'START SOLUTION'"
    (course.root / "nbgrader_config.py").write_text(setting)
    course.write(cells(solution=REGION.replace("BEGIN", "START")))
    assert not course.do("release")
    assert "x * x" not in (course.outbound / "ps1/p.ipynb").read_text()


def test_a_full_queue_does_not_hold_up_a_release(course, monkeypatch):
    def stay_queued(_):
        return subprocess.Popen(["cat"], stdin=subprocess.PIPE)

    monkeypatch.setattr(jobs.GradingJobs, "submitted", stay_queued)
    monkeypatch.setattr("cluster_nbgrader.release.trial.PATIENCE_S", 0)
    course.write()
    assert "could not be graded: no node has room" in course.do("release")
    assert (course.outbound / "ps1/p.ipynb").is_file()

"""A student's copy of a handout, with real Git."""

import json
import re
import shutil
import subprocess
from itertools import count

import pytest
from cluster_os.notebooks import parse
from cluster_os.system import Failure
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from ..cluster_course import saved_work
from ..cluster_course.merging import merge_notebooks


def notebook(**sources):
    cells = [
        {"cell_type": "code", "id": key, "metadata": {}, "outputs": [], "source": text}
        for key, text in sources.items()
    ]
    return {"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 5}


def sources(path):
    return [each["source"] for each in parse(path.read_bytes())["cells"]]


def names(folder):
    return sorted(each.name for each in folder.glob("[!.]*"))


def test_two_courses_and_an_assignment_of_one_name_have_a_folder_each(course):
    (course.handouts.parents[1] / "algebra/handouts").mkdir(parents=True)
    course.publish({"a": "physics"})
    course.publish({"a": "algebra"}, course="algebra")
    for name in ("physics", "algebra"):
        folder, _ = course.open(course=name)
        assert folder == course.student / name / "handouts/week1"
        assert (folder / "a").read_text() == name


def test_an_exercise_arrives_behind_an_answer_also_after_an_open_tab_has_saved_over_it(course):
    course.publish({"w.ipynb": notebook(q1="One", a1="")})
    folder, _ = course.open()
    course.publish({"w.ipynb": notebook(q1="One!", a1="", q2="Two", a2="")})
    for _ in range(2):
        course.write(folder, {"w.ipynb": notebook(q1="One", a1="x = 42", own="x")})
        assert course.open() == (folder, [])
        assert sources(folder / "w.ipynb") == ["One!", "x = 42", "x", "Two", ""]
    saved = (folder / "w.ipynb").stat().st_mtime_ns
    assert (course.open()[1], (folder / "w.ipynb").stat().st_mtime_ns) == ([], saved)


def test_what_cannot_be_merged_arrives_beside_and_is_told_once(course):
    course.publish({"w.ipynb": notebook(a="1"), "cut.ipynb": notebook(a="1"), "t.py": "a\nb\nc\n"})
    folder, _ = course.open()
    own = {"cut.ipynb": "{", "Lösung.py": "mine", "data": "a file"}
    course.write(folder, own | {"w.ipynb": notebook(a="mine"), "t.py": "A\nb\nc\n"})
    new = {"w.ipynb": notebook(a="2", b="3"), "cut.ipynb": notebook(a="2"), "t.py": "a\nb\nC\n"}
    course.publish(new | {"Lösung.py": "theirs", "data/x": "1"})
    beside = [each.rpartition(" is in ")[2][:-1] for each in course.open()[1]]
    assert beside == [
        "Lösung (new version).py",
        "cut (new version).ipynb",
        "data (new version)/x",
        "w (new version).ipynb",
    ]
    assert all((folder / each).is_file() for each in beside)
    assert {name: (folder / name).read_text() for name in own} == own
    assert sources(folder / "w.ipynb") == ["mine", "3"]
    assert (folder / "t.py").read_text() == "A\nb\nC\n"
    assert course.open()[1] == []


def test_a_removed_file_goes_unless_the_student_has_used_it_and_a_deleted_one_returns(course):
    course.publish({"a/gone.ipynb": notebook(a="1"), "used": "1", "fresh": "1"})
    folder, _ = course.open()
    course.publish({"a/gone.ipynb": notebook(a="2")})
    course.open()
    (folder / "used").write_text("mine")
    (folder / "fresh").unlink()
    shutil.rmtree(course.teacher / "week1")
    course.publish({"fresh": "1"})
    assert course.open()[1] == ["used is no longer in the handout. Yours stays."]
    assert names(folder) == ["fresh", "used"]


def test_a_folder_of_release_1_1_is_updated_where_it_is_and_only_by_its_own_course(course):
    (course.handouts.parents[1] / "algebra/handouts").mkdir(parents=True)
    course.publish({"w.ipynb": notebook(a1="")})
    course.publish({"other": "1"}, "algebra/week1", course="algebra")
    old = course.student / "week1"
    subprocess.run(["git", "clone", "-q", "--depth=1", course.handouts / "week1", old], check=True)
    course.write(old, {"w.ipynb": notebook(a1="42")})
    commit = "git -c user.name=a -c user.email=a@example.edu commit -qam Automatic"
    subprocess.run(commit.split(), cwd=old, check=True)
    course.publish({"w.ipynb": notebook(a1="", q2="Two")})
    course.do("handout-rename", name="week1", to="intro")
    assert course.open(branch="main") == (old, [])
    assert sources(old / "w.ipynb") == ["42", "Two"]
    assert course.open(course="algebra")[0] == course.student / "algebra/handouts/week1"


def test_a_folder_that_is_in_the_way_stays_and_so_does_a_renamed_copy(course):
    course.publish({"a": "1"})
    course.write(course.student, {"physics": "a file"})
    with pytest.raises(Failure, match="rename physics in your home"):
        course.open()
    (course.student / "physics").unlink()
    course.write(course.student, {"physics/handouts/week1/a": "mine"})
    folder, [note] = course.open()
    assert "Your other folder week1 stays" in note
    assert (folder.name, (folder.with_name("week1") / "a").read_text()) == ("week1 (new)", "mine")
    assert course.open()[0] == folder
    folder.rename(course.student / "mine")
    course.publish({"a": "2"})
    assert (course.open()[0], (course.student / "mine/a").read_text()) == (folder, "1")


def test_a_teacher_sees_only_the_notebooks_that_lie_in_the_courses_folder(course, monkeypatch):
    monkeypatch.setenv("HOME", str(course.student))
    seen, hidden = "physics/ps1/Ü.ipynb", ["diary/d.ipynb", "physics/.hidden/d.ipynb"]
    course.write(course.student, dict.fromkeys([seen, *hidden], notebook(a="1")))
    for name, target in {"physics/l": "../diary", "physics/l.ipynb": "../diary/d.ipynb"}.items():
        (course.student / name).symlink_to(target)
    (course.student / "algebra").symlink_to("diary")
    [listed] = saved_work.list_notebooks({"course": "physics"})
    found = saved_work.read_notebook({"course": "physics", "path": listed["path"]})
    assert (listed["path"], found["notebook"]) == ("ps1/Ü.ipynb", notebook(a="1"))
    assert saved_work.list_notebooks({"course": "algebra"}) == []
    outside = [
        "l/d.ipynb",
        "l.ipynb",
        "../diary/d.ipynb",
        ".hidden/d.ipynb",
        f"{course.student}/{seen}",
    ]
    for name, path in [*(("physics", each) for each in outside), ("algebra", "d.ipynb")]:
        with pytest.raises(Failure, match="a link|not a notebook in the course's folder"):
            saved_work.read_notebook({"course": name, "path": path})


KINDS = ["add", "add", "append", "prepend", "replace", "run", "delete", "move"]
EDITS = st.tuples(st.sampled_from(KINDS), st.integers(0, 5))


def edit(cells, kind, at, word, has_ids):
    """Each edit writes a word of its own, which can be looked for."""
    if kind == "add" or not cells:
        [new] = notebook(**{f"id{word[1:]}x": word})["cells"]
        return cells.insert(at, {k: v for k, v in new.items() if has_ids or k != "id"})
    cell = cells[at % len(cells)]
    if kind in ("delete", "move"):
        cells.remove(cell)
        cells[:0] = [cell] * (kind == "move")
    elif kind == "run":
        cell["outputs"] = [{"text": word}] if word[0] == "S" else []
    else:
        old = "".join(cell["source"])
        cell["source"] = {"append": f"{old}\n{word}", "prepend": f"{word}\n{old}"}.get(kind, word)


def words(text, who):
    return set(re.findall(rf"{who}\d+", text))


@given(st.lists(EDITS, max_size=6), st.lists(EDITS, max_size=6), st.booleans())
def test_a_merge_keeps_every_word_of_the_students_and_brings_or_reports_every_new_one(
    by_student, by_teacher, has_ids
):
    numbers, base = count(), notebook()
    for at in range(4):
        edit(base["cells"], "add", at, f"B{next(numbers)}", has_ids)
    own, new = (parse(json.dumps(base).encode()) for _ in range(2))
    for version, who, edits in ((own, "S", by_student), (new, "T", by_teacher)):
        for kind, at in edits:
            edit(version["cells"], kind, at, f"{who}{next(numbers)}", has_ids)
    merged, is_complete = merge_notebooks(own, base, new)
    assert words(str(own), "S") == words(str(merged), "S")
    assert not is_complete or words(str(new), "T") == words(str(merged), "T")
    assert len({each["id"] for each in merged["cells"]}) == len(merged["cells"])
    if has_ids:
        assert {e["id"] for e in new["cells"]} - {e["id"] for e in base["cells"]} <= {
            each["id"] for each in merged["cells"]
        }
    if not by_student:
        assert is_complete
        assert [each["source"] for each in merged["cells"]] == [e["source"] for e in new["cells"]]


PATHS = ["w.ipynb", "w.ipynb", "Lösung ü.py", "d", "d/x.txt", "w (new version).ipynb"]
CHANGES = st.lists(st.tuples(st.sampled_from(PATHS), EDITS), max_size=4)


def change(folder, name, kind, at, word):
    path = folder / name
    if path.is_dir() or path.parent.is_file():
        shutil.rmtree(path) if path.is_dir() else path.parent.unlink()
    path.parent.mkdir(exist_ok=True)
    text = path.read_text() if path.exists() else ""
    if kind == "delete" and at == 0:
        path.unlink(missing_ok=True)
    elif name.endswith(".ipynb"):
        own = parse(text.encode()) or notebook()
        edit(own["cells"], kind, at, word, has_ids=True)
        path.write_text(json.dumps(own))
    else:
        cells = notebook(**{f"l{n}": line for n, line in enumerate(text.splitlines())})["cells"]
        edit(cells, kind, at, word, has_ids=False)
        path.write_text("".join(f"{each['source']}\n" for each in cells))


def words_by_file(folder, who):
    files = (each for each in folder.rglob("[!.]*") if each.is_file())
    return {(str(e.relative_to(folder)), word) for e in files for word in words(e.read_text(), who)}


# Each round starts Git some twenty times.
@settings(
    max_examples=max(1, settings.default.max_examples // 10),
    suppress_health_check=list(HealthCheck),
)
@given(st.lists(st.tuples(CHANGES, CHANGES), min_size=2, max_size=4))
def test_updates_lose_nothing_of_the_students_and_bring_all_that_is_new(new_course, rounds):
    course, numbers, seen = new_course(), count(), set()
    course.publish({"w.ipynb": notebook(a="1", b="2"), "Lösung ü.py": "1\n2\n3\n", "keep": "1"})
    folder, _ = course.open()
    for by_student, by_teacher in rounds:
        for top, who, changes in (
            (folder, "S", by_student),
            (course.teacher / "week1", "T", by_teacher),
        ):
            for name, (kind, at) in changes:
                change(top, name, kind, at, f"{who}{next(numbers)}")
        course.publish({})
        before, new = (
            words_by_file(folder, "S"),
            words_by_file(course.teacher / "week1", "T") - seen,
        )
        notes = course.open()[1]
        assert words_by_file(folder, "S") == before
        arrived = words_by_file(folder, "T")
        for name, word in new - arrived:
            beside = [other for other, each in arrived if each == word]
            assert any(name in note and other in note for note in notes for other in beside)
        seen |= new

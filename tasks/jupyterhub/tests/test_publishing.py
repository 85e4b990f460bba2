"""What teachers do with handouts, with real Git."""

import subprocess

import pytest
from cluster_os.system import Failure

from ..cluster_course.repository import handouts_of


def states():
    return [(each.path.name.split("Z ")[-1], each.state) for each in handouts_of("physics")]


@pytest.mark.parametrize("typed", ["~/week1", " week1/ ", "Woche 2 ü", "C++ & <b>"])
def test_a_folder_is_published_under_its_name(course, typed):
    name = typed.strip("~/ ")
    course.write(name, {"a.csv": "1\r\n"})
    course.write(".config/git", {"ignore": "*.csv", "attributes": "* text"})
    assert course.do("publish", folder=typed) == [f"{name} is published."]
    assert (course.open(name)[0] / "a.csv").read_bytes() == b"1\r\n"


@pytest.mark.parametrize(
    ("typed", "error"),
    [
        ("~", "more than a handout"),
        ("gone", "no folder"),
        (".hidden", "cannot be a handout's name"),
        ("../groups/physics/handouts", "more than a handout"),
        ("../groups/physics/teachers/source/ps1", "holds solutions"),
    ],
)
def test_a_wrong_folder_is_refused(course, typed, error):
    for each in (".hidden", "../groups/physics/teachers/source/ps1"):
        course.write(each, {"a": "1"})
    with pytest.raises(Failure, match=error):
        course.do("publish", folder=typed)
    assert states() == []


def test_only_new_files_go_out_without_a_question(course):
    course.publish({"a": "1", "b": "1"})
    course.write("week1", {"c": "1"})
    assert course.do("handout-update", name="week1") == ["week1 is updated."]
    assert course.do("handout-update", name="week1") == ["week1 is unchanged."]
    course.write("week1", {"a": "2"})
    (course.teacher / "week1/b").unlink()
    asked = course.question("handout-update", name="week1")
    assert "changes a.\nThis removes b.\nIt reaches every student of physics (lise)" in asked
    assert (course.open()[0] / "a").read_text() == "1"


def test_another_folder_of_the_same_name_asks_and_can_be_undone(course):
    course.publish({"Ü b": "1"})
    course.write("other/week1", {"c": "2"})
    assert "This replaces it with" in course.question("publish", folder="other/week1")
    course.agree("publish", folder="other/week1")
    last, first = course.do("handout", name="week1")["changes"]
    assert (last["files"], first["files"]) == (["added c", "removed Ü b"], ["added Ü b"])
    course.agree("handout-back", name="week1", version=first["version"])
    assert [each.name for each in course.open()[0].glob("[!.]*")] == ["Ü b"]
    changes = course.do("handout", name="week1")["changes"]
    assert [each["is_current"] for each in changes] == [True, False, True]
    assert course.do("handout-update", name="week1") == ["week1 is unchanged."]


def answer(**settings):
    metadata = {"nbgrader": {"solution": True, "grade_id": "why", **settings}}
    cell = {"cell_type": "markdown", "metadata": metadata, "source": "Because"}
    return {"cells": [cell], "metadata": {}}


@pytest.mark.parametrize(
    "files",
    [{"a/b.py": "### BEGIN SOLUTION"}, {"t.R": "# BEGIN HIDDEN TESTS"}, {"a.ipynb": answer()}],
)
def test_a_solution_goes_out_only_after_a_question(course, files):
    course.write("week1", files | {"released.ipynb": answer(checksum="1")})
    asked = course.question("publish", folder="week1")
    assert asked.startswith(f"{next(iter(files))} seems to hold a solution")
    assert "released" not in asked
    assert list(course.handouts.iterdir()) == []


def test_a_renamed_handout_keeps_its_links_and_folders_and_frees_its_name(course):
    course.publish({"a": "1"})
    folder, _ = course.open()
    course.do("handout-rename", name="week1", to="Woche 1")
    course.do("handout-rename", name="Woche 1", to="intro")
    assert course.publish({"a": "2"}) == ["intro is updated."]
    assert [course.open(each)[0] for each in ("week1", "Woche 1", "intro")] == [folder] * 3
    course.write("new/week1", {"a": "other"})
    assert "Earlier links to week1 open intro" in course.question("publish", folder="new/week1")
    course.agree("publish", folder="new/week1")
    assert (course.open("week1")[0] / "a").read_text() == "other"
    assert (course.open("intro")[0], (folder / "a").read_text()) == (folder, "2")
    with pytest.raises(Failure, match="is taken"):
        course.do("handout-rename", name="intro", to="week1")
    course.do("handout-rename", name="intro", to="Woche 1")
    course.do("handout-rename", name="Woche 1", to="last")
    course.publish({"a": "third"}, "Woche 1")
    assert course.open("intro")[0] == folder
    assert states() == [("Woche 1", "published"), ("last", "published"), ("week1", "published")]


def test_withdrawing_and_deleting_ask_and_can_be_undone(course):
    course.publish({"a": "1"})
    folder, _ = course.open()
    assert "(lise). Their copies stay" in course.question("handout-withdraw", name="week1")
    course.agree("handout-withdraw", name="week1")
    assert course.publish({"a": "2"}) == ["week1 is updated.", "It is still withdrawn."]
    with pytest.raises(Failure, match="may have withdrawn it"):
        course.open()
    course.question("handout-delete", name="week1")
    course.agree("handout-delete", name="week1")
    assert (states(), list(course.handouts.iterdir())) == ([("week1", "deleted")], [])
    course.do("handout-undelete", name=handouts_of("physics")[0].path.name)
    course.do("handout-publish", name="week1")
    assert (course.open()[0], (folder / "a").read_text()) == (folder, "2")
    messages = [
        each["message"].split()[0] for each in course.do("handout", name="week1")["changes"]
    ]
    assert messages == ["Publish", "Undelete", "Delete", "Update", "Withdraw", "Publish"]


def test_a_repository_made_by_hand_is_a_handout_with_its_links_and_programs(course):
    script = """git init -qb trunk own; cd own; echo 1 >run; chmod +x run; ln -s /shared/data data
        git add .; git -c user.name=a -c user.email=a@example.edu commit -qm One; git gc -q"""
    subprocess.run(["sh", "-ec", script], cwd=course.handouts, check=True)
    assert handouts_of("physics")[0].summary()["name"] == "own"
    folder, _ = course.open("own", branch="trunk")
    assert str((folder / "data").readlink()) == "/shared/data"
    assert (folder / "run").stat().st_mode & 0o100
    course.do("handout-rename", name="own", to="mine")
    (course.handouts / "mine/run").write_text("2")
    course.agree("handout-update", name="mine")
    assert (course.open("own")[0] / "run").read_text() == "2"
    with pytest.raises(Failure, match="has no branch typo"):
        course.open("own", branch="typo")


def plant_programs(folder, trace):
    """Settings and hooks that append to `trace` when Git uses them."""
    program = folder / ".git/hooks/post-commit"
    program.parent.mkdir(exist_ok=True)
    program.write_text(f'#!/bin/sh\necho "$0 $*" >>{trace}\nexit 1\n')
    program.chmod(0o755)
    (folder / ".git/info/attributes").write_text("* filter=own\n")
    with (folder / ".git/config").open("a") as config:
        config.write(f"""[core]\nfsmonitor = {program}\n[filter "own"]\nclean = {program}
            [remote "lazy"]\npromisor = true\nurl = .\nuploadpack = {program}\n""")


def test_no_hook_or_setting_of_a_handout_runs_for_a_teacher_or_a_student(course, monkeypatch):
    monkeypatch.delenv("GIT_NO_LAZY_FETCH", raising=False)
    course.publish({"a": "1"})
    trace, handout = course.teacher / "trace", course.handouts / "week1"
    commit = "git -c user.name=a -c user.email=a@example.edu commit -qm One"
    script = f"git init -q .inner; cd .inner; echo 1 >a; git add a; {commit}"
    subprocess.run(["sh", "-ec", script], cwd=handout, check=True)
    course.publish({"a": "2"})
    for folder in (handout, handout / ".inner"):
        plant_programs(folder, trace)
    course.publish({"a": "3"})
    course.do("handout-rename", name="week1", to="intro")
    first = course.do("handout", name="intro")["changes"][-1]["version"]
    course.agree("handout-back", name="intro", version=first)
    assert (course.open("intro")[0] / "a").read_text() == "1"
    # Git would fetch a commit that is missing.
    with pytest.raises(Failure, match="has no branch"):
        course.open("intro", branch="1" * 40)
    assert not trace.exists(), trace.read_text()


def test_a_repository_with_sha256_is_a_handout_too(course):
    subprocess.run(["git", "init", "-q", "--object-format=sha256", course.handouts / "week1"])
    course.publish({"a": "1"})
    assert (course.open()[0] / "a").read_text() == "1"


def test_the_other_teachers_can_write_what_git_creates(course):
    course.publish({"a": "1"})
    course.publish({"a": "2"})
    folders = [*(course.handouts / "week1/.git/objects").glob("??")]
    assert {each.stat().st_mode & 0o777 for each in folders} == {0o775}


def test_many_files_make_few_of_git_s_own(course):
    course.publish({f"data/{n}": f"{n} of many" for n in range(50)})
    made = [e for e in (course.handouts / "week1/.git/objects").rglob("*") if e.is_file()]
    assert len(made) < 10
    assert {each.stat().st_mode & 0o044 for each in made} == {0o044}
    assert (course.open()[0] / "data/49").read_text() == "49 of many"


def test_an_update_writes_only_what_has_changed(course):
    course.publish({"data/same": "1", "data/new": "1", "data/gone": "1", "a": "1", "b/c": "1"})
    handout, source = course.handouts / "week1", course.teacher / "week1"
    before = (handout / "data/same").stat().st_ctime_ns
    for each in ("data/gone", "a", "b/c"):
        (source / each).unlink()
    (source / "b").rmdir()
    course.publish({"data/new": "2", "a/now": "a folder", "b": "a file"})
    assert (handout / "data/same").stat().st_ctime_ns == before
    folder = course.open()[0]
    files = (e for e in folder.rglob("[!.]*") if e.is_file())
    assert {str(e.relative_to(folder)): e.read_text() for e in files} == {
        "data/same": "1",
        "data/new": "2",
        "a/now": "a folder",
        "b": "a file",
    }

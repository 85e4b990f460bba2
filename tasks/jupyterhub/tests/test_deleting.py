"""JupyterLab's files beside the trash, and beside programs that delete."""

import asyncio

import pytest

# `make test` installs it, with the group `nbgrader` of pyproject.toml.
pytest.importorskip("jupyter_server")

TEXT = {"type": "file", "format": "text", "content": "new"}


@pytest.fixture
def contents(tmp_path, monkeypatch):
    import cluster_trash
    from cluster_course_files import CourseContents

    monkeypatch.setenv("HOME", str(tmp_path))
    trash = tmp_path / ".local/share/Trash"
    for name, path in {"TRASH": trash, "FILES": trash / "files", "INFO": trash / "info"}.items():
        monkeypatch.setattr(cluster_trash, name, path)
    (tmp_path / "old").mkdir()
    (tmp_path / "old/a.txt").write_text("old")
    cluster_trash.delete(tmp_path / "old")
    return CourseContents(root_dir=str(tmp_path))


WORK = {
    "new notebook": lambda contents: contents.new_untitled("Trash", "notebook"),
    "new folder": lambda contents: contents.new_untitled("Trash/old", "directory"),
    "edit": lambda contents: contents.save(TEXT, "/Trash/old/a.txt"),
    "upload": lambda contents: contents.save(TEXT | {"chunk": 1}, "Trash/b.txt"),
}


@pytest.mark.parametrize("work", WORK.values(), ids=WORK)
def test_no_work_is_saved_in_the_trash(contents, tmp_path, work):
    from tornado.web import HTTPError

    with pytest.raises(HTTPError, match="Save in another folder"):
        asyncio.run(work(contents))
    assert sorted(each.name for each in (tmp_path / "Trash").rglob("*")) == ["a.txt", "old"]
    assert (tmp_path / "Trash/old/a.txt").read_text() == "old"


def test_a_folder_is_listed_while_one_of_its_files_goes(contents, tmp_path, monkeypatch):
    for name in ("stays", "goes"):
        asyncio.run(contents.save(TEXT, name))

    def should_list(name):
        if name == "goes":
            (tmp_path / name).unlink()
        return True

    monkeypatch.setattr(contents, "should_list", should_list)
    listed = asyncio.run(contents.get(""))["content"]
    assert sorted(each["name"] for each in listed) == ["Trash", "stays"]

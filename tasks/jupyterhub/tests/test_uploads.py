"""Large uploads, which JupyterLab sends in chunks: 1, 2 and so on, and -1 for the last."""

import asyncio
from base64 import b64encode

import pytest

# `make test` installs it, with the group `nbgrader` of pyproject.toml.
pytest.importorskip("jupyter_server")


@pytest.fixture
def send(tmp_path):
    from cluster_course_files import CourseContents

    contents = CourseContents(root_dir=str(tmp_path))

    def send(chunk, content):
        model = {"type": "file", "format": "base64", "content": b64encode(content).decode()}
        return asyncio.run(contents.save(model | {"chunk": chunk}, "/data.csv"))

    return send


def files_in(folder):
    return {each.name: each.read_bytes() for each in folder.iterdir()}


def test_a_file_gets_its_name_only_when_it_is_whole(send, tmp_path):
    send(1, b"interrupted")
    assert files_in(tmp_path) == {"data.csv.uploading": b"interrupted"}
    send(1, b"a")
    send(2, b"b")
    model = send(-1, b"c")
    assert (model["path"], model["size"]) == ("data.csv", 3)
    assert files_in(tmp_path) == {"data.csv": b"abc"}


def test_an_existing_file_stays_until_the_end_and_keeps_its_mode_and_links(send, tmp_path):
    (tmp_path / "target").write_text("old")
    (tmp_path / "target").chmod(0o640)
    (tmp_path / "data.csv").symlink_to("target")
    send(1, b"a")
    assert (tmp_path / "data.csv").read_text() == "old"
    send(-1, b"b")
    assert files_in(tmp_path) == {"data.csv": b"ab", "target": b"ab"}
    assert (tmp_path / "target").stat().st_mode & 0o777 == 0o640


def test_an_upload_fails_if_its_start_was_deleted(send, tmp_path):
    from tornado.web import HTTPError

    send(1, b"a")
    for each in tmp_path.iterdir():
        each.unlink()
    with pytest.raises(HTTPError, match="Upload it again"):
        send(-1, b"b")
    assert files_in(tmp_path) == {}


def test_a_link_under_the_temporary_name_is_not_followed(send, tmp_path):
    (tmp_path / "marks").write_text("kept")
    (tmp_path / "data.csv.uploading").symlink_to("marks")
    send(1, b"a")
    send(-1, b"b")
    assert files_in(tmp_path) == {"data.csv": b"ab", "marks": b"kept"}

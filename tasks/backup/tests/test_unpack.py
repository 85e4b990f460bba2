import io
import os
import tarfile

import pytest

from ..controller.unpack import Writer, unpack, unpack_folder


def test_data_that_ends_early_replaces_nothing_and_leaves_no_draft(tmp_path):
    (tmp_path / "thesis").write_text("mine")
    entry = {"type": "file", "size": 10, "uid": os.getuid(), "gid": os.getgid(), "mtime": 0}
    job = {"entry": entry, "to": str(tmp_path / "thesis"), "overwrite": True}
    with pytest.raises(tarfile.ReadError):
        unpack(job, io.BytesIO(b"half"))
    assert [(each.name, each.read_text()) for each in tmp_path.iterdir()] == [("thesis", "mine")]


def test_a_file_that_is_created_during_the_copy_is_kept(tmp_path):
    class Slow(io.BytesIO):
        def read(self, size):
            (tmp_path / "thesis").write_text("mine")
            return super().read(size)

    entry = {"type": "file", "size": 3, "uid": os.getuid(), "gid": os.getgid(), "mtime": 0}
    unpack({"entry": entry, "to": str(tmp_path / "thesis"), "overwrite": False}, Slow(b"old"))
    assert [(each.name, each.read_text()) for each in tmp_path.iterdir()] == [("thesis", "mine")]


def test_a_complete_folder_gets_its_time_and_is_not_kept_in_memory(tmp_path):
    source, writer = io.BytesIO(), Writer(False, 0, [])
    with tarfile.open(fileobj=source, mode="w") as archive:
        for name in ("a", "a/b", "a/c", "ab"):
            about = tarfile.TarInfo(name)
            about.type, about.mode, about.mtime = tarfile.DIRTYPE, 0o555, 7
            archive.addfile(about)
    source.seek(0)
    unpack_folder({"entry": {"path": "/"}, "to": str(tmp_path)}, source, writer)
    assert [path.name for path, _ in writer.folders] == ["ab"]
    assert (tmp_path / "a").stat().st_mtime == 7

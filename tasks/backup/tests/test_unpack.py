import io
import os
import tarfile

import pytest
from unpack import unpack


def test_data_that_ends_early_replaces_nothing_and_leaves_no_draft(tmp_path):
    (tmp_path / "thesis").write_text("mine")
    entry = {"type": "file", "size": 10, "uid": os.getuid(), "gid": os.getgid(), "mtime": 0}
    job = {"entry": entry, "to": str(tmp_path / "thesis"), "overwrite": True}
    with pytest.raises(tarfile.ReadError):
        unpack(job, io.BytesIO(b"half"))
    assert [(each.name, each.read_text()) for each in tmp_path.iterdir()] == [("thesis", "mine")]
